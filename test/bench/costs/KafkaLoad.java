import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

/**
 * The clients of pools.bench.ts. The arguments are a broker's address and the bytes per message.
 * Each line of input is a number of messages to write and read back. The reply is "done" and the
 * mean bytes per produce request.
 */
public class KafkaLoad {
  // With one partition, a request holds one batch, of Kafka's default size.
  static final TopicPartition PARTITION = new TopicPartition("load", 0);

  public static void main(String[] args) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", args[0], "linger.ms", 100);
    var value = new byte[Integer.parseInt(args[1])];
    try (var admin = Admin.create(config);
        var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
        var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      admin.createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 1))).all().get();
      consumer.assign(List.of(PARTITION));
      // This waits until the partition has a leader.
      long end = consumer.position(PARTITION);
      for (var input = new Scanner(System.in); input.hasNextInt(); ) {
        int messages = input.nextInt();
        end += messages;
        new Thread(() -> {
          for (int i = 0; i < messages; i++)
            producer.send(new ProducerRecord<>(PARTITION.topic(), value), KafkaLoad::exitOnError);
        }).start();
        while (consumer.position(PARTITION) < end) consumer.poll(Duration.ofSeconds(1));
        // Unlike a retention limit, this never deletes what the consumer has yet to read.
        admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(end))).all().get();
        producer.metrics().forEach((name, metric) -> {
          if (name.group().equals("producer-metrics") && name.name().equals("request-size-avg"))
            System.out.println("done " + metric.metricValue());
        });
      }
    }
  }

  static void exitOnError(RecordMetadata record, Exception error) {
    if (error == null) return;
    error.printStackTrace();
    System.exit(1);
  }
}
