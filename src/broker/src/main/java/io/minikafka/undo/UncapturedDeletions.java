package io.minikafka.undo;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import io.minikafka.directory.MetaStore;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Where topics ended that were deleted without a last recovery point, so that a restore can say
 * what it lacks. Any thread; blocks.
 *
 * <p>Such a topic can be missing from every recovery point, so those with records are also listed
 * by name. That list is a separate value, which release 0.10.0 ignores.
 *
 * <pre>
 * uncaptured-deletions  list(id topic, u64 sum of the log end offsets)
 * uncaptured-topics     list(id topic, str name, u64 sum of the log end offsets, i64 timeMs)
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

  private static final String NAMED = "uncaptured-topics";

  /** With the longest names, they take a quarter of a full disk's reserve. */
  private static final int MAX_NAMED = 1000;

  private static final Codec<List<Named>> NAMED_FORMAT =
      Codecs.list(
          Messages.of(
              Named::new,
              field("topic", Codecs.ID, Named::topic),
              field("name", Codecs.STR, Named::name),
              field("endOffsets", Codecs.U64, Named::endOffsets),
              field("timeMs", Codecs.I64, Named::timeMs)));

  private record Deletion(UUID topic, long endOffsets) {}

  record Named(UUID topic, String name, long endOffsets, long timeMs) {}

  private final MetaStore meta;
  private final InstantSource wallClock;
  private final long historyMs;

  UncapturedDeletions(MetaStore meta, InstantSource wallClock, long historyMs) {
    this.meta = meta;
    this.wallClock = wallClock;
    this.historyMs = historyMs;
  }

  synchronized void add(List<Topic> topics) throws IOException {
    Stream<Deletion> added = topics.stream().map(one -> new Deletion(one.id(), one.endOffsets()));
    store(NAME, FORMAT, Stream.concat(added, read(NAME, FORMAT)).limit(MAX_ENTRIES));
    List<Named> withRecords =
        topics.stream()
            .filter(one -> one.endOffsets() > 0)
            .map(one -> new Named(one.id(), one.name(), one.endOffsets(), wallClock.millis()))
            .toList();
    if (!withRecords.isEmpty()) {
      store(NAMED, NAMED_FORMAT, Stream.concat(withRecords.stream(), recent()).limit(MAX_NAMED));
    }
  }

  /** The topics of this name that had records, newest first. */
  List<Named> named(String name) throws IOException {
    return recent().filter(one -> one.name.equals(name)).toList();
  }

  private Stream<Named> recent() throws IOException {
    return read(NAMED, NAMED_FORMAT).filter(one -> wallClock.millis() - one.timeMs < historyMs);
  }

  /** 0 if the topic is not listed. */
  long endOffsets(UUID topic) throws IOException {
    return read(NAME, FORMAT)
        .filter(one -> one.topic.equals(topic))
        .mapToLong(Deletion::endOffsets)
        .max()
        .orElse(0);
  }

  private <T> Stream<T> read(String name, Codec<List<T>> format) throws IOException {
    return meta.read(name).stream().flatMap(found -> format.readAll(found.value()).stream());
  }

  private <T> void store(String name, Codec<List<T>> format, Stream<T> entries) throws IOException {
    long version = meta.read(name).map(MetaStore.Versioned::version).orElse(0L);
    meta.replaceFromReserve(name, BufferSink.encode(format, entries.toList()), version);
  }
}
