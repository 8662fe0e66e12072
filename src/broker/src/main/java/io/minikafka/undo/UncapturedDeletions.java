package io.minikafka.undo;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import io.minikafka.directory.MetaStore;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Where topics ended that were deleted without a last recovery point, so that a restore can say
 * what it lacks. Any thread; blocks.
 *
 * <pre>
 * list(id topic, u64 sum of the log end offsets)
 * </pre>
 */
final class UncapturedDeletions {
  private static final String NAME = "uncaptured-deletions";
  private static final int MAX_ENTRIES = 4096;
  private static final Codec<List<Deletion>> FORMAT =
      Codecs.list(
          Messages.of(
              Deletion::new,
              field("topic", Codecs.ID, Deletion::topic),
              field("endOffsets", Codecs.U64, Deletion::endOffsets)));

  private record Deletion(UUID topic, long endOffsets) {}

  private final MetaStore meta;

  UncapturedDeletions(MetaStore meta) {
    this.meta = meta;
  }

  synchronized void add(List<Topic> topics) throws IOException {
    Optional<MetaStore.Versioned> stored = meta.read(NAME);
    List<Deletion> all =
        Stream.concat(
                topics.stream().map(topic -> new Deletion(topic.id(), topic.endOffsets())),
                decode(stored))
            .limit(MAX_ENTRIES)
            .toList();
    meta.replaceFromReserve(
        NAME, BufferSink.encode(FORMAT, all), stored.map(MetaStore.Versioned::version).orElse(0L));
  }

  /** 0 if the topic is not listed. */
  long endOffsets(UUID topic) throws IOException {
    return decode(meta.read(NAME))
        .filter(one -> one.topic.equals(topic))
        .mapToLong(Deletion::endOffsets)
        .max()
        .orElse(0);
  }

  private static Stream<Deletion> decode(Optional<MetaStore.Versioned> stored) {
    return stored.stream().flatMap(found -> FORMAT.readAll(found.value()).stream());
  }
}
