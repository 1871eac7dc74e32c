import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.TreeCache;
import org.apache.curator.framework.recipes.shared.SharedValue;
import org.apache.curator.retry.RetryForever;

/** Follows the children of /billing/config in three ways, and prints what each believes when that changes. */
public class Caches {
  static final String CONFIG = "/billing/config";

  public static void main(String[] args) throws Exception {
    CuratorFramework client = CuratorFrameworkFactory.newClient(args[0], 10_000, 10_000, new RetryForever(200));
    client.start();
    TreeCache treeCache = new TreeCache(client, CONFIG).start();
    SharedValue shared = new SharedValue(client, CONFIG + "/rate", new byte[0]);
    shared.start();

    Map<String, String> heard = new ConcurrentSkipListMap<>();
    CuratorCache curatorCache = CuratorCache.build(client, CONFIG);
    curatorCache.listenable().addListener((type, before, now) -> {
      String path = (now == null ? before : now).getPath();
      if (path.equals(CONFIG)) return;
      String name = path.substring(CONFIG.length() + 1);
      if (now == null) heard.remove(name);
      else heard.put(name, new String(now.getData()));
    });
    curatorCache.start();

    for (String last = ""; ; Thread.sleep(50)) {
      Map<String, String> tree = new TreeMap<>();
      var children = treeCache.getCurrentChildren(CONFIG);
      if (children != null) children.forEach((name, child) -> tree.put(name, new String(child.getData())));
      String line = "caches " + tree + " " + heard + " " + new String(shared.getValue());
      if (!line.equals(last)) System.out.println(line);
      last = line;
    }
  }
}
