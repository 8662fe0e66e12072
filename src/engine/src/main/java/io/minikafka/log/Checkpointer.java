package io.minikafka.log;

import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.file.CheckpointEntry;
import io.minikafka.log.file.CheckpointFile;
import io.minikafka.log.file.Reserve;
import io.minikafka.log.file.RewritePacer;
import io.minikafka.log.state.LogContext;
import io.minikafka.log.state.OpenLog;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Writes the checkpoints of a data directory: periodically after changes, and immediately when a
 * caller needs one. A checkpoint stores every log's offsets and log epoch, a counter that rises at
 * each startup and truncation. Callers that arrive during a write share the next write.
 *
 * <p>Checkpoints must succeed on a full disk, because retention deletes segments only after a
 * checkpoint. {@link Reserve} sets space aside for them.
 *
 * <p>If a batch survives a crash, so must the checkpoint that introduced its log epoch. Normally an
 * fsync of each checkpoint ensures this. A cluster's disk already makes writes durable in order, so
 * it may skip that fsync (see {@link Disk#omitsOrderingFsyncs}). A caller that needs a durable
 * checkpoint then runs a separate fsync, outside this object's lock.
 *
 * <p>Thread-safe. A failed fsync is fatal for the data directory.
 */
final class Checkpointer implements LogContext.Checkpoints {
  /**
   * The minimum reserved space, enough for a catalog of a few thousand topics. Deleting a topic on
   * a full disk needs this space to rewrite the catalog.
   */
  private static final int LEAST_RESERVE_BYTES = 1 << 20;

  private static final int ENTRY_BYTES = 72;

  private final CheckpointFile file;
  private final Disk.DiskLock directoryLock;
  private final Reserve reserve;
  private final Supplier<Collection<OpenLog>> logs;
  private final Timers timers;
  private final Executor worker;
  private final long intervalNanos;
  private final RewritePacer pacer;
  private final BiConsumer<String, Throwable> onForceFailure;

  private final AtomicBoolean timerSet = new AtomicBoolean();
  private final AtomicLong requests = new AtomicLong();

  // Guarded by this.
  private Map<PartitionId, CheckpointEntry> entries;
  private Map<OpenLog, CheckpointEntry> unforced = Map.of();
  private long coveredRequests;
  private boolean ended;

  /** Written once, under this. */
  private volatile boolean endedClean;

  /**
   * @param entries the entries of the checkpoint loaded at startup
   * @param logs supplies the open logs
   * @param onForceFailure is notified of a fatal write or fsync failure
   */
  Checkpointer(
      CheckpointFile file,
      Disk.DiskLock directoryLock,
      Reserve reserve,
      Map<PartitionId, CheckpointEntry> entries,
      Supplier<Collection<OpenLog>> logs,
      Timers timers,
      Executor worker,
      long intervalMs,
      RewritePacer pacer,
      BiConsumer<String, Throwable> onForceFailure) {
    this.file = file;
    this.directoryLock = directoryLock;
    this.reserve = reserve;
    this.entries = new HashMap<>(entries);
    this.logs = logs;
    this.timers = timers;
    this.worker = worker;
    this.intervalNanos = intervalMs * 1_000_000;
    this.pacer = pacer;
    this.onForceFailure = onForceFailure;
  }

  /** Returns the last known entry of a log that is not open. */
  synchronized Optional<CheckpointEntry> entry(PartitionId id) {
    return Optional.ofNullable(entries.get(id));
  }

  synchronized Set<PartitionId> ids() {
    return Set.copyOf(entries.keySet());
  }

  /** Keeps the entry of a closing or restored log for later checkpoints. */
  synchronized void remember(CheckpointEntry entry) {
    entries.put(entry.id(), entry);
  }

  synchronized void forgetTopics(Set<UUID> topicIds) {
    entries.keySet().removeIf(id -> topicIds.contains(id.topicId()));
  }

  @Override
  public void soon() {
    if (!timerSet.get() && timerSet.compareAndSet(false, true)) {
      timers.after(intervalNanos, () -> worker.execute(this::writeInBackground));
    }
  }

  private void writeInBackground() {
    timerSet.set(false);
    synchronized (this) {
      if (ended) {
        return;
      }
    }
    if (!pacer.tryAcquire()) {
      soon();
      return;
    }
    try {
      writeOrdered();
    } catch (IOException e) {
      System.getLogger(Checkpointer.class.getName())
          .log(System.Logger.Level.WARNING, "Checkpoint write failed: {0}", e.getMessage());
      if (e instanceof DiskFullException || e instanceof OpenFileLimitException) {
        soon();
      }
    }
  }

  @Override
  public void writeDurably() throws IOException {
    writeOrdered();
    if (file.defersFsync()) {
      force();
    }
  }

  private void force() throws IOException {
    Map<OpenLog, CheckpointEntry> covered;
    synchronized (this) {
      covered = unforced;
    }
    try {
      file.force();
    } catch (IOException e) {
      onForceFailure.accept("checkpoint", e);
      throw e;
    }
    synchronized (this) {
      covered.forEach((log, entry) -> log.checkpoint().onDurable(entry));
    }
  }

  /**
   * Writes a checkpoint, possibly without an fsync. If any later change to the disk survives a
   * crash, so does this checkpoint.
   */
  private void writeOrdered() throws IOException {
    long request = requests.incrementAndGet();
    synchronized (this) {
      if (coveredRequests >= request) {
        return;
      }
      if (ended) {
        throw new IOException("the data directory is closed for writes");
      }
      long covered = requests.get();
      writeUnshared(false);
      coveredRequests = covered;
    }
  }

  @Override
  public void writeWithTopic(OpenLog log) throws IOException {
    for (OpenLog other : logs.get()) {
      if (other.id().topicId().equals(log.id().topicId())) {
        other.checkpoint().include();
      }
    }
    writeOrdered();
  }

  /** Raises an unopened log's durable offset to the offset that the journal shows as fsynced. */
  synchronized void raiseDurable(PartitionId id, long durable) {
    entries.computeIfPresent(id, (_, entry) -> entry.durableTo(durable));
  }

  /**
   * Writes the final checkpoint.
   *
   * @param clean whether every log is fsynced and closed
   */
  synchronized void writeLast(boolean clean) throws IOException {
    writeUnshared(clean);
    if (file.defersFsync()) {
      force();
    }
    ended = true;
    endedClean = clean;
  }

  /**
   * Raises the format version. Writes twice, so that the previous checkpoint has the version too.
   */
  synchronized void raiseFormat(int version) throws IOException {
    file.raiseFormat(version);
    writeDurably();
    writeDurably();
  }

  boolean hasEndedClean() {
    return endedClean;
  }

  /** Refuses further checkpoints. */
  synchronized void end() {
    ended = true;
  }

  /** Clears the clean-shutdown flag. Call before any log is written. */
  synchronized void begin(boolean wasClean) throws IOException {
    if (wasClean) {
      writeUnshared(false);
    }
    keepReserve();
  }

  /**
   * Gives the guarantee of {@link #writeOrdered}, but always writes, and never shares a write with
   * another caller. The caller holds this object's lock.
   */
  private void writeUnshared(boolean clean) throws IOException {
    Map<PartitionId, CheckpointEntry> now = new HashMap<>(entries);
    Collection<OpenLog> open = logs.get();
    for (OpenLog log : open) {
      log.checkpoint().entry().ifPresent(entry -> now.put(entry.id(), entry));
    }
    try {
      // Without its lock file, the directory has probably been emptied. A new checkpoint there
      // would keep the next start from restoring the data.
      if (directoryLock.isDeleted()) {
        throw new IOException("the data directory has lost its lock file");
      }
      reserve.runMakingRoom(() -> reserve.run(() -> file.write(now.values(), clean)));
    } catch (DiskFullException | OpenFileLimitException e) {
      throw e;
    } catch (IOException e) {
      onForceFailure.accept("checkpoint", e);
      throw e;
    }
    entries = now;
    unforced = new HashMap<>();
    for (OpenLog log : open) {
      CheckpointEntry written = now.get(log.id());
      if (written != null) {
        log.checkpoint().onWritten(written);
        if (file.defersFsync()) {
          unforced.put(log, written);
        } else {
          log.checkpoint().onDurable(written);
        }
      }
    }
    keepReserve();
  }

  private void keepReserve() {
    reserve.keep(Math.max(LEAST_RESERVE_BYTES, 2 * ENTRY_BYTES * entries.size()));
  }
}
