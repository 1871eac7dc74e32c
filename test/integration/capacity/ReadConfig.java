import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.util.Base64;
import java.util.Properties;
import java.util.StringJoiner;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;

/** Reads one zoo.cfg per line, in Base64, and prints what ZooKeeper makes of it as a line of JSON. */
class ReadConfig {
  public static void main(String[] args) throws Exception {
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      // Parsing leaves global state behind.
      System.getProperties().keySet().removeIf(key -> key.toString().startsWith("zookeeper."));
      var file = new Properties();
      file.load(new ByteArrayInputStream(Base64.getDecoder().decode(line)));
      // The working folder has a myid.
      file.setProperty("dataDir", System.getProperty("user.dir"));
      try {
        var config = new QuorumPeerConfig();
        config.parseProperties(file);
        System.out.println(describe(config));
      } catch (Exception error) {
        System.out.println("{\"error\":\"" + error.toString().replaceAll("[\"\\\\\\s]", " ") + "\"}");
      }
    }
  }

  static String describe(QuorumPeerConfig config) {
    var servers = new StringJoiner(",");
    config.getServers().forEach((id, server) -> servers.add(String.format(
        "{\"id\":%s,\"host\":\"%s\",\"role\":\"%s\"}", id, server.hostname, server.type)));
    return String.format(
        "{\"servers\":[%s],\"values\":{\"tickTime\":%s,\"initLimit\":%s,\"syncLimit\":%s,"
            + "\"minSessionTimeout\":%s,\"maxSessionTimeout\":%s,\"maxClientCnxns\":%s,"
            + "\"autopurge.snapRetainCount\":%s,\"autopurge.purgeInterval\":%s,"
            + "\"snapCount\":%s,\"globalOutstandingLimit\":%s}}",
        servers, config.getTickTime(), config.getInitLimit(), config.getSyncLimit(),
        config.getMinSessionTimeout(), config.getMaxSessionTimeout(), config.getMaxClientCnxns(),
        config.getSnapRetainCount(), config.getPurgeInterval(),
        Integer.getInteger("zookeeper.snapCount", 100000),
        Integer.getInteger("zookeeper.globalOutstandingLimit", 1000));
  }
}
