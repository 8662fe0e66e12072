package io.minikafka.group.classic;

import io.minikafka.PartitionId;
import io.minikafka.codec.Bytes;
import io.minikafka.group.TopicsView;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The subscriptions and assignments of protocol type "consumer". Later versions only add fields.
 * Clients may send any bytes, so no count is trusted for an allocation. A malformed payload reads
 * as empty, and partitions that do not exist are skipped.
 */
public final class ConsumerPayloads {
  private static final int OWNED_SINCE = 1;
  private static final int RACK_SINCE = 3;

  private ConsumerPayloads() {}

  /**
   * What a member sends when it joins.
   *
   * @param topics sorted
   * @param owned what a cooperative member keeps consuming during the rebalance
   */
  public record Subscribed(List<String> topics, Set<PartitionId> owned, String rack) {}

  /** What the leader assigned. User data means something only to the members' assignor. */
  public record Assigned(Set<PartitionId> partitions, boolean hasUserData) {}

  /** The subscribed topics, even if the later fields are malformed. */
  public static List<String> topics(Bytes subscription) {
    return read(subscription, ConsumerPayloads::readTopics).orElse(List.of());
  }

  /** The assigned partitions, even if the later fields are malformed. */
  public static Set<PartitionId> partitions(Bytes assignment, TopicsView view) {
    return read(assignment, in -> readPartitions(in, view)).orElse(Set.of());
  }

  public static Optional<Subscribed> subscribed(Bytes subscription, TopicsView view) {
    return read(
        subscription,
        in -> {
          int version = in.getShort(in.position() - Short.BYTES);
          List<String> topics = readTopics(in);
          slice(in, in.getInt()); // The user data.
          Set<PartitionId> owned = version >= OWNED_SINCE ? readPartitions(in, view) : Set.of();
          if (version < RACK_SINCE) {
            return new Subscribed(topics, owned, "");
          }
          in.getInt(); // The generation.
          return new Subscribed(topics, owned, string(in));
        });
  }

  public static Optional<Assigned> assigned(Bytes assignment, TopicsView view) {
    return assignment.length() == 0
        ? Optional.of(new Assigned(Set.of(), false))
        : read(assignment, in -> new Assigned(readPartitions(in, view), in.getInt() > 0));
  }

  /** Encodes an assignment in version 0, which every client reads. */
  public static Bytes assignment(Set<PartitionId> partitions, TopicsView view) {
    Map<String, Set<Integer>> byTopic = new TreeMap<>();
    partitions.stream()
        .filter(view::hasPartition)
        .forEach(id ->
            byTopic.computeIfAbsent(view.nameOf(id), _ -> new TreeSet<>()).add(id.partition()));
    int size = Short.BYTES + 2 * Integer.BYTES;
    for (var topic : byTopic.entrySet()) {
      // Topic names are ASCII.
      size += Short.BYTES + topic.getKey().length() + Integer.BYTES * (1 + topic.getValue().size());
    }
    ByteBuffer out = ByteBuffer.allocate(size).putShort((short) 0).putInt(byTopic.size());
    byTopic.forEach((topic, indexes) -> {
      out.putShort((short) topic.length()).put(topic.getBytes(StandardCharsets.US_ASCII));
      out.putInt(indexes.size());
      indexes.forEach(out::putInt);
    });
    return Bytes.of(out.putInt(-1).array()); // No user data.
  }

  /** Reads the fields after the version. */
  private static <T> Optional<T> read(Bytes payload, Function<ByteBuffer, T> fields) {
    try {
      ByteBuffer in = payload.buffer().order(ByteOrder.BIG_ENDIAN);
      in.getShort();
      return Optional.of(fields.apply(in));
    } catch (BufferUnderflowException malformed) {
      return Optional.empty();
    }
  }

  private static List<String> readTopics(ByteBuffer in) {
    Set<String> topics = new TreeSet<>();
    for (int left = in.getInt(); left > 0; left--) {
      topics.add(string(in));
    }
    return List.copyOf(topics);
  }

  private static Set<PartitionId> readPartitions(ByteBuffer in, TopicsView view) {
    Set<PartitionId> partitions = new LinkedHashSet<>();
    for (int topics = in.getInt(); topics > 0; topics--) {
      String topic = string(in);
      for (int left = in.getInt(); left > 0; left--) {
        view.partition(topic, in.getInt()).ifPresent(partitions::add);
      }
    }
    return partitions;
  }

  private static String string(ByteBuffer in) {
    return StandardCharsets.UTF_8.decode(slice(in, in.getShort())).toString();
  }

  /** Takes the next bytes. A negative length stands for null, and gives none. */
  private static ByteBuffer slice(ByteBuffer in, int length) {
    if (length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    ByteBuffer bytes = in.slice(in.position(), Math.max(0, length));
    in.position(in.position() + bytes.remaining());
    return bytes;
  }
}
