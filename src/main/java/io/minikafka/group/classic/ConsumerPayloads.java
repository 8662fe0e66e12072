package io.minikafka.group.classic;

import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import io.minikafka.codec.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Reads the subscriptions and assignments of protocol type "consumer". Every version starts with
 * the fields read here. Clients may send any bytes, so no count is trusted for an allocation.
 */
public final class ConsumerPayloads {

  private ConsumerPayloads() {}

  /** The subscribed topics; none if the payload is malformed. */
  public static List<String> topics(Bytes subscription) {
    try {
      ByteBuffer in = afterVersion(subscription);
      Set<String> topics = new TreeSet<>();
      for (int left = in.getInt(); left > 0; left--) {
        topics.add(string(in));
      }
      return List.copyOf(topics);
    } catch (BufferUnderflowException malformed) {
      return List.of();
    }
  }

  /** The assigned partitions that {@code resolve} knows; none if the payload is malformed. */
  public static Set<PartitionId> partitions(
      Bytes assignment, Function<TopicPartition, Optional<PartitionId>> resolve) {
    try {
      ByteBuffer in = afterVersion(assignment);
      Set<PartitionId> partitions = new LinkedHashSet<>();
      for (int topics = in.getInt(); topics > 0; topics--) {
        String topic = string(in);
        for (int left = in.getInt(); left > 0; left--) {
          resolve.apply(new TopicPartition(topic, in.getInt())).ifPresent(partitions::add);
        }
      }
      return partitions;
    } catch (BufferUnderflowException malformed) {
      return Set.of();
    }
  }

  private static ByteBuffer afterVersion(Bytes payload) {
    ByteBuffer in = payload.buffer().order(ByteOrder.BIG_ENDIAN);
    in.getShort();
    return in;
  }

  private static String string(ByteBuffer in) {
    byte[] utf8 = new byte[Short.toUnsignedInt(in.getShort())];
    in.get(utf8);
    return new String(utf8, StandardCharsets.UTF_8);
  }
}
