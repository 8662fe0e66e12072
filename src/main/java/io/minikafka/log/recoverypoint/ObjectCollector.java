package io.minikafka.log.recoverypoint;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.Timers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Deletes the objects that neither the log nor the latest recovery point needs. Once per delay:
 *
 * <ol>
 *   <li>{@link #survey}: list the objects, and leave out the segments that the log uses.
 *   <li>The caller takes a snapshot and, as the owner, writes a head for it.
 *   <li>{@link #mark} the rest, apart from what that recovery point uses. Condemn what the previous
 *       pass has marked too.
 * </ol>
 *
 * <p>An ID is never used again, so no head since the first mark needs a condemned object. A restore
 * that read an older head has had the whole delay to claim the prefix. Marks are kept in memory, so
 * a process deletes nothing before it has been the owner for the delay.
 */
final class ObjectCollector {
  /** Limits the memory. The rest is left to later passes. */
  private static final int MAX_UNUSED = 20_000;

  private static final int PARALLEL_DELETES = 4;

  private final Prefix prefix;
  private final BucketBackup.RemoteSegments segments;
  private final Timers timers;
  private final Executor executor;
  private final long delayNanos;

  private final Queue<Item> condemned = new ArrayDeque<>();
  private Set<Item> marked = Set.of();
  private long dueNanos;
  private long deleted;
  private int lostSegments;

  /** A remote segment, or one object under {@code recovery/}. */
  record Item(UUID id, boolean segment) {}

  /**
   * @param missing objects of the recovery point that the bucket has lost
   */
  record Survey(Set<Item> unused, Set<UUID> missing) {}

  ObjectCollector(
      Prefix prefix,
      BucketBackup.RemoteSegments segments,
      Timers timers,
      Executor executor,
      long delayMs) {
    this.prefix = prefix;
    this.segments = segments;
    this.timers = timers;
    this.executor = executor;
    this.delayNanos = MILLISECONDS.toNanos(delayMs);
    this.dueNanos = timers.nanoTime();
  }

  boolean isDue() {
    return timers.nanoTime() - dueNanos >= 0;
  }

  /**
   * @param pointObjects what the previous recovery point uses
   */
  Survey survey(Set<UUID> pointObjects) throws IOException {
    Set<Item> unused = new HashSet<>();
    Optional<Set<UUID>> before = segments.inUse();
    listSegments(
        id -> {
          if (before.isPresent() && !before.get().contains(id) && unused.size() < MAX_UNUSED / 2) {
            unused.add(new Item(id, true));
          }
        });
    // Again, for the uploads that began during the listing.
    Optional<Set<UUID>> after = unused.isEmpty() ? before : segments.inUse();
    unused.removeIf(item -> after.isEmpty() || after.get().contains(item.id));
    Set<UUID> missing = new HashSet<>(pointObjects);
    prefix.forEachRecoveryObject(
        id -> {
          if (!missing.remove(id) && unused.size() < MAX_UNUSED) {
            unused.add(new Item(id, false));
          }
        });
    return new Survey(unused, missing);
  }

  /** Notices when an operator has put lost segments back, or deleted their records. */
  void recheckLostSegments() throws IOException {
    if (lostSegments > 0) {
      listSegments(_ -> {});
    }
  }

  private void listSegments(Consumer<UUID> action) throws IOException {
    Set<UUID> lost = new HashSet<>(segments.committed());
    prefix.forEachSegment(action.andThen(lost::remove));
    lostSegments = lost.size();
  }

  int lostSegmentCount() {
    return lostSegments;
  }

  /**
   * @param pointObjects what the recovery point uses that was taken after the survey
   */
  void mark(Survey survey, Set<UUID> pointObjects) {
    Set<Item> unused = survey.unused;
    unused.removeIf(item -> pointObjects.contains(item.id));
    condemned.clear();
    unused.stream().filter(marked::contains).forEach(condemned::add);
    marked = unused;
    dueNanos = timers.nanoTime() + delayNanos;
  }

  /** Deletes condemned objects while the condition holds. */
  void delete(BooleanSupplier mayContinue) throws IOException {
    try (Requests deletes = new Requests(executor, PARALLEL_DELETES)) {
      while (!condemned.isEmpty() && mayContinue.getAsBoolean()) {
        // After a failure it is still marked, and the next pass condemns it again.
        Item item = condemned.remove();
        List<String> keys =
            item.segment ? prefix.partKeys(item.id) : List.of(Prefix.recoveryKey(item.id));
        for (String key : keys) {
          if (!mayContinue.getAsBoolean()) {
            condemned.add(item);
            deletes.awaitAll();
            return;
          }
          deletes.submit(() -> prefix.bucket().delete(key), () -> deleted++);
        }
        deletes.submit(() -> {}, () -> marked.remove(item));
      }
      deletes.awaitAll();
    }
  }

  /** Starts again, because another owner may have used the marked objects. */
  void reset() {
    marked = Set.of();
    condemned.clear();
    dueNanos = timers.nanoTime();
  }

  int unusedCount() {
    return marked.size();
  }

  long deletedCount() {
    return deleted;
  }
}
