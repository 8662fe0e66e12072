package io.minikafka.kafkabatch;

import io.minikafka.TopicPartition;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerRecord;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.codec.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Uses only the client's released API, so that a test can load it next to the released jar. */
public final class NativeReader {
  private NativeReader() {}

  /** The records of partition 0 from an offset to the end, as {@link #describe} writes them. */
  public static List<String> read(String address, String topic, long from, int maxBytes) {
    TopicPartition partition = new TopicPartition(topic, 0);
    List<String> records = new ArrayList<>();
    try (Consumer consumer =
        Consumer.open(
            ConsumerSettings.builder(ClientSettings.of(ServerAddress.parse(address)))
                .partitionMaxBytes(maxBytes)
                .build())) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, from);
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      while (consumer.position(partition) < end) {
        for (ConsumerRecord record : consumer.poll(Duration.ofMillis(50))) {
          records.add(describe(record.offset(), record.key(), record.value()));
        }
      }
    }
    return records;
  }

  static String describe(long offset, Optional<Bytes> key, Optional<Bytes> value) {
    return offset + ":" + text(key) + "=" + text(value);
  }

  private static String text(Optional<Bytes> bytes) {
    return bytes.map(some -> new String(some.toArray(), StandardCharsets.UTF_8).strip()).orElse("");
  }
}
