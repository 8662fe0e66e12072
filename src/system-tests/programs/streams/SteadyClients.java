import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A default producer sends 30 records a second to topic "java", and a group reads them. Prints the
 * outcome as NAME=VALUE lines. Arguments: broker address, seconds.
 */
public final class SteadyClients {
  private static final int RECORDS_PER_SECOND = 30;

  public static void main(String[] args) throws Exception {
    int count = RECORDS_PER_SECOND * Integer.parseInt(args[1]);
    List<Long> waitsMs = new CopyOnWriteArrayList<>();
    List<String> read = new ArrayList<>();
    Map<String, Object> config =
        Map.of("bootstrap.servers", args[0], "group.id", "java", "auto.offset.reset", "earliest");
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("java"));
    // Connecting and getting a producer ID are not a part of the measurement.
    producer.send(new ProducerRecord<>("warm-up", "")).get();

    long startMs = nowMs();
    for (int i = 0; i < count; i++) {
      consumer.poll(Duration.ZERO).forEach(record -> read.add(record.key()));
      Thread.sleep(Math.max(0, startMs + i * 1_000L / RECORDS_PER_SECOND - nowMs()));
      long sentMs = nowMs();
      producer.send(
          new ProducerRecord<>("java", "" + i, "x".repeat(100)),
          (_, error) -> {
            if (error == null) {
              waitsMs.add(nowMs() - sentMs);
            }
          });
    }
    for (long endMs = nowMs() + 40_000;
        Math.min(read.size(), waitsMs.size()) < count && nowMs() < endMs; ) {
      consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.key()));
    }

    List<Long> sorted = waitsMs.stream().sorted().toList();
    System.out.println("unacknowledged=" + (count - sorted.size()));
    System.out.println("unread=" + (count - read.stream().distinct().count()));
    System.out.println("duplicates=" + (read.size() - read.stream().distinct().count()));
    if (!sorted.isEmpty()) {
      System.out.println("median-ms=" + sorted.get(sorted.size() / 2));
      System.out.println("longest-ms=" + sorted.getLast());
      long warmMs = waitsMs.stream().skip(5 * RECORDS_PER_SECOND).reduce(0L, Math::max);
      System.out.println("longest-after-5-s-ms=" + warmMs);
    }
    // Closing the clients would log disconnections.
    System.exit(0);
  }

  private static long nowMs() {
    return System.nanoTime() / 1_000_000;
  }
}
