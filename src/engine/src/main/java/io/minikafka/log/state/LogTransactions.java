package io.minikafka.log.state;

import io.minikafka.disk.FsyncFailedException;
import io.minikafka.kafkabatch.TransactionFlags;
import io.minikafka.log.file.TransactionFiles;
import io.minikafka.log.file.TransactionFiles.Aborted;
import io.minikafka.log.file.TransactionFiles.Chunk;
import io.minikafka.log.file.TransactionFiles.Snapshot;
import io.minikafka.log.producer.TransactionTracker;
import io.minikafka.partition.OpenTransaction;
import io.minikafka.partition.StampedBatch;
import io.minikafka.partition.TransactionIndex;
import io.minikafka.record.BatchMarker;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Maintains a log's {@link TransactionTracker}, which knows the open and aborted transactions. The
 * tracker is saved in a snapshot file, and in chunk files that list aborted transactions. These
 * files can be rebuilt from the log. A log without transactions has no tracker or files.
 *
 * <p>Thread-safe. The files change under the same lock as the log's sealed segments (the segments
 * lock), so a backup sees a consistent set.
 */
public final class LogTransactions implements TransactionIndex {
  /** The last chunk is extended until it has this many aborted transactions (48 KiB). */
  private static final int CHUNK_ENTRIES = 2048;

  /**
   * Closing saves a snapshot only if at least this many batches follow the last snapshot. Replaying
   * fewer at startup is faster than fsyncing a snapshot.
   */
  private static final int MIN_BATCHES_TO_SAVE_ON_CLOSE = 100;

  private static final System.Logger LOG = System.getLogger(LogTransactions.class.getName());

  private final OpenLog log;
  private final AtomicBoolean saving = new AtomicBoolean();
  private final AtomicLong generation = new AtomicLong();
  private volatile @Nullable TransactionTracker state;
  private volatile Replay replay = (_, _) -> {};
  private volatile boolean mayHaveLostWrites;

  /** The state could not be recovered, so no offset is known to be stable. */
  private volatile boolean failed;

  /** Updates a tracker with the log's batches after the tracker's end offset. */
  public interface Replay {
    void run(TransactionTracker state, Runnable afterBatch) throws IOException;
  }

  LogTransactions(OpenLog log) {
    this.log = log;
  }

  public TransactionFiles files() {
    return new TransactionFiles(log.disk(), log.directory());
  }

  /** Call once, before the log is used. Blocks. */
  public void load(boolean hasKafkaBatches, Replay replay) {
    this.replay = replay;
    if (hasKafkaBatches && log.state().readable()) {
      recover(true);
    }
  }

  /**
   * Call after a repair of the log's end, while still holding the segments lock and the end lock,
   * which guards appends.
   */
  public void onNewEnd() {
    TransactionTracker now = state;
    if (failed || (now != null && now.end() != log.state().end())) {
      recover(true);
    }
  }

  private void recover(boolean useSnapshot) {
    try {
      if (useSnapshot && state == null && !files().exist()) {
        return;
      }
      LogState now = log.state();
      Optional<Snapshot> saved =
          files()
              .load()
              .filter(
                  found -> useSnapshot && found.end() >= now.start() && found.end() <= now.end());
      if (saved.isEmpty()) {
        files().createFlag();
        // After a truncation the snapshot describes offsets that will be reused.
        files().deleteSnapshot();
        log.context().orderNames(log.directory(), log.id().toString());
        files().retainChunks(List.of());
      }
      files().markKafkaFlag();
      var recovered = new TransactionTracker(saved.orElse(Snapshot.empty(now.start())));
      recovered.onLogStart(now.start());
      replay.run(
          recovered,
          () -> {
            recovered.advance(now.durable());
            if (recovered.isSaveDue()) {
              save(recovered, 0);
            }
          });
      recovered.advance(now.durable());
      generation.incrementAndGet();
      state = recovered;
      failed = false;
      if (inDoubt(0).isPresent()) {
        noteLostWrites();
      }
    } catch (IOException e) {
      failed = true;
      log.goOffline("cannot recover transaction state: " + e.getMessage());
    }
  }

  /** Creates the files before the first transactional batch. The caller holds the end lock. */
  public void prepare(List<StampedBatch> batches) throws IOException {
    for (int i = 0; i < batches.size() && state == null; i++) {
      if (TransactionFlags.of(batches.get(i).buffer(), batches.get(i).markerAt()) != 0) {
        LogState now = log.state();
        log.context()
            .reserve()
            .runMakingRoom(() ->
                log.forcing(() -> {
                  files().createFlag();
                  files().write(Snapshot.empty(now.durable()));
                }));
        files().markKafkaFlag();
        state =
            new TransactionTracker(
                new Snapshot(now.durable(), now.end(), List.of(), List.of(), List.of()));
      }
    }
  }

  /** Call after the batches are written and before they are published. */
  public void apply(List<StampedBatch> batches) {
    TransactionTracker now = state;
    if (now != null) {
      now.onLogStart(log.state().start());
      batches.forEach(batch -> now.apply(BatchMarker.read(batch.buffer(), batch.markerAt())));
    }
  }

  @Override
  public boolean advance() {
    TransactionTracker now = state;
    if (now == null) {
      return false;
    }
    boolean rose = now.advance(log.state().durable());
    if (now.isSaveDue() && !log.isClosed() && saving.compareAndSet(false, true)) {
      log.context()
          .schedule(
              0,
              () -> {
                try {
                  save();
                } finally {
                  saving.set(false);
                }
              });
    }
    return rose;
  }

  /** Saves a snapshot if it can. Blocks. */
  public void save() {
    whileOpen(() -> {
      TransactionTracker now = state;
      if (now != null && now.savedEnd() < log.state().durable()) {
        save(now, 0);
      }
    });
  }

  private void save(TransactionTracker from, long cleanedTo) {
    if (log.state().isOffline()) {
      return;
    }
    long start = log.state().start();
    TransactionTracker.Pending pending = from.beginSave(start);
    Snapshot taken = pending.snapshot();
    List<Chunk> chunks = new ArrayList<>(taken.chunks());
    boolean pruned = chunks.removeIf(chunk -> chunk.lastOffset() < Math.max(start, cleanedTo));
    try {
      addToChunks(chunks, pending.unsaved());
      files()
          .write(
              new Snapshot(
                  taken.end(), taken.committedRecordsEnd(), taken.open(), chunks, taken.inDoubt()));
      from.saved(pending, chunks);
      if (pruned) {
        files().retainChunks(chunks);
      }
    } catch (FsyncFailedException e) {
      log.fsyncFailed(e);
    } catch (IOException e) {
      log.context()
          .observer()
          .onUpkeepFailed(log.id(), "transaction snapshot", String.valueOf(e.getMessage()));
    }
  }

  /**
   * Deletes the chunks that end below {@code cleanedTo}. Compaction must have durably removed all
   * aborted records below that offset. Without pruning, one small read of a compacted log would
   * load every abort in the log's history. Blocks.
   */
  public void pruneBelow(long cleanedTo) {
    whileOpen(() -> {
      TransactionTracker now = state;
      if (now != null && now.hasChunkBelow(cleanedTo)) {
        // Increment the counter before deleting chunks. A concurrent reader that still needs
        // those chunks then sees the change, and repeats its read.
        generation.incrementAndGet();
        save(now, cleanedTo);
      }
    });
  }

  @Override
  public long generation() {
    return generation.get();
  }

  private void addToChunks(List<Chunk> chunks, List<Aborted> added) throws IOException {
    if (added.isEmpty()) {
      return;
    }
    List<Aborted> entries = new ArrayList<>();
    if (!chunks.isEmpty()) {
      files()
          .loadChunk(chunks.getLast())
          .filter(last -> last.size() < CHUNK_ENTRIES)
          .ifPresent(entries::addAll);
    }
    if (!entries.isEmpty()) {
      chunks.removeLast();
    }
    entries.addAll(added);
    chunks.add(files().writeChunk(entries));
  }

  /** Call after the last fsync. Also waits for a save that is in progress. */
  public void close() {
    TransactionTracker now = state;
    if (now != null) {
      try (var _ = log.locks().changeSegments()) {
        if (now.unsavedBatches() >= MIN_BATCHES_TO_SAVE_ON_CLOSE) {
          save(now, 0);
        }
      }
    }
  }

  private void whileOpen(Runnable work) {
    try (var _ = log.locks().changeSegments()) {
      if (!log.isClosed()) {
        work.run();
      }
    }
  }

  /**
   * Returns the saved snapshot's end offset. Recovery replays the control batches from this offset
   * on.
   */
  public long savedEnd() {
    TransactionTracker now = state;
    return now == null ? 0 : now.savedEnd();
  }

  @Override
  public Predicate<BatchMarker> aborted(long from, long to) throws IOException {
    Map<Long, NavigableMap<Long, Long>> ranges = new HashMap<>();
    Consumer<Aborted> collect =
        one -> {
          if (one.firstOffset() < to && one.lastOffset() >= from) {
            ranges
                .computeIfAbsent(one.producerId(), _ -> new TreeMap<>())
                .put(one.firstOffset(), one.lastOffset());
          }
        };
    TransactionTracker now = state;
    if (now != null) {
      for (Chunk chunk : now.visitAborted(collect)) {
        if (chunk.firstOffset() < to && chunk.lastOffset() >= from) {
          read(now, chunk).forEach(collect);
        }
      }
    }
    return header -> {
      var own = ranges.get(header.producerId());
      var range = own == null ? null : own.floorEntry(header.baseOffset());
      return range != null && header.baseOffset() < range.getValue();
    };
  }

  private List<Aborted> read(TransactionTracker owner, Chunk chunk) throws IOException {
    Optional<List<Aborted>> found = files().loadChunk(chunk);
    if (found.isEmpty() && chunk.lastOffset() >= log.state().start() && owner.hasChunk(chunk)) {
      rebuildSoon(owner);
      throw new IOException("the index of aborted transactions is being rebuilt");
    }
    return found.orElse(List.of());
  }

  @Override
  public void onMissing() {
    rebuildSoon(null);
  }

  private void rebuildSoon(@Nullable TransactionTracker corrupt) {
    log.context()
        .schedule(
            0,
            () -> {
              whileOpen(() -> rebuild(corrupt));
              log.listener().onDurable(log.state().durable());
            });
  }

  private void rebuild(@Nullable TransactionTracker corrupt) {
    if (Objects.equals(corrupt, state) && !log.state().isOffline()) {
      LOG.log(
          Level.WARNING,
          "The transaction index of {0} is corrupt or missing; rebuilding it from the log",
          log.id());
      try (var _ = log.locks().changeEnd()) {
        recover(false);
      }
    }
  }

  @Override
  public boolean inUse() {
    return state != null;
  }

  @Override
  public long firstUnstableOffset() {
    if (failed) {
      return 0;
    }
    TransactionTracker now = state;
    return now == null ? Long.MAX_VALUE : now.firstUnstable();
  }

  @Override
  public List<OpenTransaction> open() {
    TransactionTracker now = state;
    return now == null ? List.of() : now.open();
  }

  @Override
  public Optional<OpenTransaction> open(long producerId) {
    TransactionTracker now = state;
    return now == null ? Optional.empty() : now.open(producerId);
  }

  @Override
  public long committedRecordsEnd() {
    TransactionTracker now = state;
    return now == null ? Long.MAX_VALUE : now.committedRecordsEnd();
  }

  @Override
  public long deletedRecordsEnd(long logStart) {
    TransactionTracker now = state;
    return now == null ? logStart : now.deletedRecordsEnd(logStart);
  }

  @Override
  public boolean hasAbortedFrom(long offset) {
    TransactionTracker now = state;
    return now != null && offset < now.lastAborted();
  }

  @Override
  public Optional<InDoubt> inDoubt(long offset) {
    TransactionTracker now = state;
    return now == null
        ? Optional.empty()
        : now.inDoubt().stream()
            .filter(doubt ->
                offset < doubt.corruptFrom()
                    && log.state().damage().at(doubt.corruptFrom()).isPresent())
            .findFirst();
  }

  public void noteLostWrites() {
    mayHaveLostWrites = true;
  }

  @Override
  public boolean mayHaveLostWrites() {
    return mayHaveLostWrites;
  }
}
