import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;

/** Writes why ZooKeeper refuses each of the files 0.cfg to (N-1).cfg, or an empty line, to verdicts.txt. */
class JudgeConfig {
  public static void main(String[] args) throws Exception {
    var verdicts = new StringBuilder();
    var properties = System.getProperties();
    for (int i = 0; i < Integer.parseInt(args[0]); i++) {
      // Parsing leaves global state behind.
      System.setProperties((Properties) properties.clone());
      QuorumPeerConfig.setStandaloneEnabled(true);
      QuorumPeerConfig.setReconfigEnabled(false);
      try {
        var config = new QuorumPeerConfig();
        config.parse("./" + i + ".cfg");
        // The parser takes any text for a host, such as "=127.0.0.1", and the server fails later.
        for (var server : config.getServers().values()) {
          if (server.addr.getOne().isUnresolved()) verdicts.append("unknown peer");
        }
      } catch (Exception error) {
        verdicts.append((error + " " + error.getCause()).replaceAll("\\s", " "));
      }
      verdicts.append('\n');
    }
    Files.writeString(Path.of("verdicts.txt"), verdicts);
  }
}
