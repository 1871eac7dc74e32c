import java.io.File;
import java.net.InetSocketAddress;
import java.util.*;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import kafka.server.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Time;
import org.apache.zookeeper.server.*;

/**
 * Sends days of keyed messages to brokers in three racks, whose clock it advances. Prints the most
 * bytes that any broker's segments took. The arguments are system properties; see poolPrograms.long.test.ts.
 */
public class KafkaDisks {
  static final String TOPIC = "events";
  static final int RACKS = 3, STEPS = 40, KEY_BYTES = 16, INDEX_BYTES = 4096;
  static volatile long aheadMs;

  static final Time CLOCK = new Time() {
    public long milliseconds() { return System.currentTimeMillis() + aheadMs; }
    public long nanoseconds() { return System.nanoTime(); }
    public void sleep(long ms) { SYSTEM.sleep(ms); }
    public void waitObject(Object monitor, Supplier<Boolean> isDone, long deadlineMs) throws InterruptedException {
      SYSTEM.waitObject(monitor, isDone, deadlineMs - aheadMs);
    }
  };

  public static void main(String[] args) {
    int status = 0;
    try {
      System.out.println("peak " + measurePeak());
    } catch (Throwable error) {
      error.printStackTrace();
      status = 1;
    }
    // The servers' threads would keep the JVM alive.
    Runtime.getRuntime().halt(status);
  }

  static long measurePeak() throws Exception {
    String[] ports = System.getProperty("ports").split(",");
    var address = new InetSocketAddress("127.0.0.1", Integer.parseInt(ports[0]));
    ServerCnxnFactory.createFactory(address, 0).startup(new ZooKeeperServer(new File("zk"), new File("zk"), 30_000));
    var brokers = new ArrayList<KafkaServer>();
    for (int id = 1; id < ports.length; id++) brokers.add(startBroker(id, ports[id], ports[0]));

    // Keys spread a producer's messages over all partitions, which leaves most batches with one.
    Map<String, Object> client = Map.of("bootstrap.servers", "127.0.0.1:" + ports[1], "batch.size", 0,
        "request.timeout.ms", 600_000, "default.api.timeout.ms", 600_000, "delivery.timeout.ms", 900_000,
        "max.block.ms", 600_000, "max.in.flight.requests.per.connection", 1, "enable.idempotence", false);
    createTopic(client);
    var producer = new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer());
    var random = new Random(1);
    long start = CLOCK.milliseconds(), stepMs = Long.getLong("durationMs") / STEPS, peak = 0;
    int each = Integer.getInteger("messages") / STEPS;
    for (int step = 0; step < STEPS; step++) {
      var sent = new ArrayList<Future<RecordMetadata>>();
      for (int i = 0; i < each; i++) {
        byte[] key = new byte[KEY_BYTES], value = new byte[Integer.getInteger("messageBytes") - KEY_BYTES];
        random.nextBytes(key);
        sent.add(producer.send(new ProducerRecord<>(TOPIC, null, start + step * stepMs + i * stepMs / each, key, value)));
      }
      for (var reply : sent) reply.get();

      aheadMs = Math.max(aheadMs, start + (step + 1) * stepMs - System.currentTimeMillis());
      for (var broker : brokers) {
        broker.logManager().logsByTopic(TOPIC).foreach(log -> log.deleteOldSegments());
        peak = Math.max(peak, measureSegments(new File("broker" + broker.config().brokerId())));
      }
    }
    return peak;
  }

  static KafkaServer startBroker(int id, String port, String zooKeeperPort) {
    var config = new HashMap<String, Object>(Map.of("broker.id", id, "broker.rack", "rack" + id % RACKS,
        "listeners", "PLAINTEXT://127.0.0.1:" + port, "log.dirs", "broker" + id,
        "zookeeper.connect", "127.0.0.1:" + zooKeeperPort, "zookeeper.session.timeout.ms", 600_000,
        "log.cleaner.enable", false, "log.index.size.max.bytes", INDEX_BYTES, "num.io.threads", 1, "num.network.threads", 1));
    // A jump of the clock must not look like a timeout.
    for (String timeout : List.of("request.timeout.ms", "controller.socket.timeout.ms", "replica.lag.time.max.ms", "replica.socket.timeout.ms"))
      config.put(timeout, 2_000_000_000);
    var broker = new KafkaServer(new KafkaConfig(config), CLOCK, scala.Option.empty(), false);
    broker.startup();
    return broker;
  }

  /** Kafka itself places the copies. */
  static void createTopic(Map<String, Object> client) throws Exception {
    var settings = new HashMap<String, String>();
    for (String setting : System.getProperty("settings").split(",")) settings.put(setting.split("=")[0], setting.split("=")[1]);
    var topic = new NewTopic(TOPIC, Integer.getInteger("partitions"), Integer.getInteger("copies").shortValue());
    try (var admin = Admin.create(client)) {
      admin.createTopics(List.of(topic.configs(settings))).all().get();
    }
  }

  /** Leaves out the indexes of open segments, which are sparse files of a fixed size. */
  static long measureSegments(File broker) {
    long sum = 0;
    for (File partition : broker.listFiles((folder, name) -> name.startsWith(TOPIC)))
      for (File file : partition.listFiles()) {
        boolean isClosedIndex = file.getName().endsWith("index") && file.length() < INDEX_BYTES / 2;
        if (isClosedIndex || file.getName().endsWith(".log")) sum += file.length();
      }
    return sum;
  }
}
