package io.minikafka.undo;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.directory.MetaStore;
import io.minikafka.limit.NameFamily;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * The partition counts of the topics that were deleted within the history's duration. A producer
 * caches a count for minutes, so its keys would move if auto-creation and then a restore changed
 * it. Any thread.
 */
final class DeletedTopics {
  private static final System.Logger LOG = System.getLogger(DeletedTopics.class.getName());
  private static final String NAME = "deleted-topics";
  private static final int MAX_ENTRIES = 1000;
  private static final Codec<List<Deleted>> FORMAT =
      Codecs.list(
          Messages.of(
              Deleted::new,
              field("name", Codecs.STR, Deleted::name),
              field("partitions", Codecs.U32, Deleted::partitions),
              field("timeMs", Codecs.I64, Deleted::timeMs)));

  private record Deleted(String name, int partitions, long timeMs) {}

  private final MetaStore meta;
  private final InstantSource wallClock;
  private final long historyMs;

  /** Newest first. */
  private final AtomicReference<List<Deleted>> entries;

  /** Guarded by this. */
  private List<Deleted> stored = List.of();

  /** Blocks. */
  DeletedTopics(MetaStore meta, InstantSource wallClock, long historyMs) {
    this.meta = meta;
    this.wallClock = wallClock;
    this.historyMs = historyMs;
    try {
      stored = meta.read(NAME).map(found -> FORMAT.readAll(found.value())).orElse(List.of());
    } catch (IOException | MalformedException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Cannot read the partition counts of deleted topics; delete {0}: {1}",
          meta.place(NAME),
          e.getMessage());
    }
    entries = new AtomicReference<>(stored);
  }

  OptionalInt partitions(String name) {
    return Objects.requireNonNull(entries.get()).stream()
        .filter(one -> one.name.equals(name) && isRecent(one))
        .mapToInt(Deleted::partitions)
        .findFirst();
  }

  /** Changes only memory, so that concurrent deletions share one {@link #store}. */
  void add(String name, int partitions) {
    var added = new Deleted(name, partitions, wallClock.millis());
    entries.updateAndGet(old ->
        withinLimit(
            Stream.concat(
                    Stream.of(added),
                    old.stream().filter(one -> !one.name.equals(name) && isRecent(one)))
                .toList()));
  }

  /** Like the history, it forgets the oldest of the largest family. */
  private static List<Deleted> withinLimit(List<Deleted> newestFirst) {
    if (newestFirst.size() <= MAX_ENTRIES) {
      return newestFirst;
    }
    NameFamily family = NameFamily.largest(newestFirst, Deleted::name, _ -> 1);
    Deleted oldest =
        newestFirst.reversed().stream()
            .filter(one -> !family.isDominant() || family.contains(one.name))
            .findFirst()
            .orElseThrow();
    return newestFirst.stream().filter(one -> !one.equals(oldest)).toList();
  }

  /** Blocks. A failure is only logged, because a deletion must work on a full disk. */
  synchronized void store() {
    List<Deleted> next = Objects.requireNonNull(entries.get());
    if (next.equals(stored)) {
      return;
    }
    try {
      meta.replace(
          NAME,
          BufferSink.encode(FORMAT, next),
          meta.read(NAME).map(MetaStore.Versioned::version).orElse(0L));
      stored = next;
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Cannot store the partition counts of deleted topics: {0}",
          e.getMessage());
    }
  }

  private boolean isRecent(Deleted one) {
    return wallClock.millis() - one.timeMs < historyMs;
  }
}
