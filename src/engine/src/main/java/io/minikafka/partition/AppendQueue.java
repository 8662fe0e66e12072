package io.minikafka.partition;

import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.kafkabatch.GapBatch;
import io.minikafka.kafkabatch.KafkaBatch;
import io.minikafka.kafkabatch.TransactionFlags;
import io.minikafka.partition.Acknowledgements.Position;
import io.minikafka.partition.AppendResult.Refused;
import io.minikafka.partition.ProducerStates.Check;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.Crc32c;
import io.minikafka.record.EntriesHash;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordCursor;
import io.minikafka.result.BrokerError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes one partition's batches to its log (the store) in arrival order, without a lock. The
 * queue's items are batches, and tasks that run between batches. The thread that adds an item to an
 * idle queue becomes the queue's only <em>writer</em>. The writer combines consecutive batches into
 * one append to the store.
 *
 * <p>The writer continues until the queue is empty or a worker thread takes over. A writer that
 * must not block, such as an event loop, hands over when a write may block, after reaching {@link
 * #APPEND_BATCHES} or {@link #APPEND_BYTES}, or while writes are slow.
 *
 * <p>A callback's exception is only logged ({@link Callbacks}). A bug in this package or the store
 * takes the partition offline: all waiting and future appends fail, and {@link #broken} gives the
 * reason.
 */
final class AppendQueue {
  /** The most batches that are combined, and that a non-blocking writer handles in one turn. */
  static final int APPEND_BATCHES = 8;

  static final int APPEND_BYTES = 1 << 20;

  /** The most batches that the worker handles before yielding to other partitions. */
  static final int WORKER_BATCHES = 8 * APPEND_BATCHES;

  static final long WORKER_BYTES = 8L * APPEND_BYTES;

  /** A batch above this size goes to the worker if more items are queued. */
  static final int LARGE_BATCH_BYTES = 256 << 10;

  /** A write that takes longer than this moves subsequent writes to the worker. */
  static final long SLOW_WRITE_NANOS = 5_000_000;

  /** Writes stay on the worker until this many in a row were fast. */
  static final int FAST_WRITES = 8;

  private static final Refused PAUSED =
      new Refused(BrokerError.NOT_LEADER, "the topic is being deleted or replaced; retry");

  private static final System.Logger LOG = System.getLogger(AppendQueue.class.getName());

  private final PartitionId id;
  private final PartitionStore store;
  private final long partitionHash;
  private final Partition.Dependencies dependencies;
  private final EngineObserver observer;
  private final Supplier<PartitionSettings> settings;
  private final Acknowledgements acknowledgements;
  private final Runnable onWritten;
  private final Admissions admissions;

  private final Queue<Item> items = new ConcurrentLinkedQueue<>();

  /**
   * The number of unfinished items. The thread that raises it from 0 becomes the writer. An item is
   * always queued before it is counted, and the writer must not take more items than are counted.
   */
  private final AtomicInteger pending = new AtomicInteger();

  // Only the current writer accesses these fields.
  private final ArrayList<Batch> combined = new ArrayList<>(APPEND_BATCHES);
  private final ArrayList<StampedBatch> stamped = new ArrayList<>(APPEND_BATCHES);

  /** How many of the combined batches were completed or passed to {@link Acknowledgements}. */
  private int dispatchedBatches;

  private int slowWrites;
  private int pauses;

  /** The error for all further batches; empty until {@link #end} or a bug stops the queue. */
  private Optional<Refused> ended = Optional.empty();

  /** Set once by the writer when a bug takes the partition offline; otherwise empty. */
  private volatile String broken = "";

  private sealed interface Item {}

  private record Batch(
      CheckedBatch batch,
      Durability wanted,
      Consumer<AppendResult> done,
      long offeredNanos,
      @Nullable Refused unlessDuplicate)
      implements Item {
    boolean isLarge() {
      return batch.bytes() > LARGE_BATCH_BYTES;
    }
  }

  /** A task that runs between two batches. */
  private record Barrier(Runnable work, boolean mayBlock) implements Item {}

  /**
   * Makes later items wait without blocking a thread.
   *
   * @param begin runs when the earlier batches are written
   * @param end completes with the task that runs before the later items
   */
  private record Hold(Runnable begin, CompletableFuture<Runnable> end) implements Item {}

  /** A final task, which may block. Later batches are refused. */
  private record End(Refused later, Runnable work) implements Item {}

  AppendQueue(
      PartitionId id,
      PartitionStore store,
      long partitionHash,
      Partition.Dependencies dependencies,
      Supplier<PartitionSettings> settings,
      Acknowledgements acknowledgements,
      Runnable onWritten) {
    this.id = id;
    this.store = store;
    this.partitionHash = partitionHash;
    this.dependencies = dependencies;
    this.observer = dependencies.observer();
    this.settings = settings;
    this.acknowledgements = acknowledgements;
    this.onWritten = onWritten;
    this.admissions = new Admissions(store);
  }

  Admissions admissions() {
    return admissions;
  }

  /** Returns true if the caller has become the writer and must call {@link #drain}. */
  boolean offer(CheckedBatch batch, Durability wanted, Consumer<AppendResult> done) {
    return offer(batch, wanted, null, done);
  }

  /**
   * Queues a batch. If {@code unlessDuplicate} is set, the batch is only checked, never written. A
   * duplicate of a batch in the log is acknowledged, and any other batch fails with that error. The
   * check waits its turn, because the original batch may still be in the queue.
   */
  boolean offer(
      CheckedBatch batch,
      Durability wanted,
      @Nullable Refused unlessDuplicate,
      Consumer<AppendResult> done) {
    return enqueue(
        new Batch(batch, wanted, done, dependencies.nanoTime().getAsLong(), unlessDuplicate));
  }

  /** Runs a short task after all earlier batches are written, and before any later one. */
  void barrier(Runnable work) {
    barrier(new Barrier(work, false));
  }

  /** Like {@link #barrier(Runnable)}, but the task may block. Later batches wait for it. */
  void blockingBarrier(Runnable work) {
    barrier(new Barrier(work, true));
  }

  private void barrier(Barrier barrier) {
    if (enqueue(barrier)) {
      drain();
    }
  }

  /** See {@link Hold}. The future must not fail, or complete before {@code begin} has started. */
  void hold(Runnable begin, CompletableFuture<Runnable> end) {
    if (enqueue(new Hold(begin, end))) {
      drain();
    }
  }

  /** Returns the offline reason if a bug has stopped the queue permanently, or an empty string. */
  String broken() {
    return broken;
  }

  /**
   * Runs a final task after all earlier batches are written. The task may block. Later batches are
   * refused.
   */
  void end(Refused later, Runnable work) {
    if (enqueue(new End(later, work))) {
      drain();
    }
  }

  private boolean enqueue(Item item) {
    items.add(item);
    return pending.getAndIncrement() == 0;
  }

  /** Processes queued items on a thread that must not block. Only the writer calls this. */
  void drain() {
    if (!work(true, APPEND_BATCHES, APPEND_BYTES)) {
      handToWorker();
    }
  }

  /** Like {@link #drain}, on a thread that may block. */
  void drainHere() {
    if (!work(false, WORKER_BATCHES, WORKER_BYTES)) {
      handToWorker();
    }
  }

  private void handToWorker() {
    if (items.element() instanceof Batch next && isFirstWrite(next)) {
      // No other thread can become the writer while the store creates its first files. A close or a
      // truncation therefore waits for those files too.
      store.prepareFirstAppend(next.batch, this::drainOnWorker);
    } else {
      drainOnWorker();
    }
  }

  /**
   * Whether the batch will be the first in the log. Always false for a control batch (a transaction
   * marker), because validating one has side effects and must happen only once.
   */
  private boolean isFirstWrite(Batch next) {
    return ended.isEmpty()
        && store.snapshot().end() == 0
        && !TransactionFlags.isControl(TransactionFlags.of(next.batch))
        && check(next) instanceof Check.Accepted;
  }

  private void drainOnWorker() {
    try {
      dependencies.worker().execute(this::drainHere);
    } catch (RejectedExecutionException e) {
      // The worker has shut down. Blocking here is better than never responding.
      while (!work(false, WORKER_BATCHES, WORKER_BYTES)) {}
    }
  }

  /**
   * Processes queued items, up to the given limits.
   *
   * @return true if the queue is empty or held, so this thread is no longer its writer
   */
  private boolean work(boolean mustNotBlock, int batches, long bytes) {
    while (batches > 0 && bytes > 0) {
      if (mustNotBlock && mayBlock()) {
        return false;
      }
      int taken = 1;
      switch (items.element()) {
        case Barrier barrier -> {
          items.remove();
          Callbacks.run(id, barrier.work);
        }
        case Hold hold -> {
          if (!hold.end.isDone()) {
            // The item stays in the queue, so no other thread can become the writer.
            Callbacks.run(id, hold.begin);
            var _ = hold.end.thenRun(this::drainOnWorker);
            return true;
          }
          items.remove();
          Callbacks.run(id, hold.end.join());
        }
        case End end -> {
          items.remove();
          ended = ended.or(() -> Optional.of(end.later));
          Callbacks.run(id, end.work);
        }
        case Batch first -> {
          Check check = check(first);
          // A control batch, a duplicate or a refused batch is not combined with others.
          boolean isData =
              check instanceof Check.Accepted
                  && !TransactionFlags.isControl(TransactionFlags.of(first.batch));
          long sum = takeForAppend(first, mustNotBlock, isData ? batches : 1, bytes);
          taken = combined.size();
          bytes -= sum;
          if (isData) {
            prependGap(first.offeredNanos);
          }
          appendCombined(check, sum, mustNotBlock);
        }
      }
      batches -= taken;
      if (pending.addAndGet(-taken) == 0) {
        return true;
      }
    }
    return false;
  }

  private boolean mayBlock() {
    return switch (items.element()) {
      case Barrier barrier -> barrier.mayBlock;
      case Hold hold -> false;
      case End end -> true;
      case Batch next ->
          ended.isEmpty()
              && (slowWrites > 0
                  || appendMayBlock(next.batch, 0)
                  || (next.isLarge() && pending.get() > 1));
    };
  }

  private boolean appendMayBlock(CheckedBatch batch, int precedingBytes) {
    try {
      return store.appendMayBlock(precedingBytes + batch.bytes())
          || pendingGap() > 0
          || (batch.producerId() >= 0 && store.idempotentAppendMayBlock())
          || (TransactionFlags.of(batch) != 0 && !store.transactions().inUse())
          || (KafkaBatch.isEntry(batch.buffer(), batch.entriesAt()) && !store.hasKafkaBatches());
    } catch (RuntimeException | Error bug) {
      takeOffline(bug);
      return false;
    }
  }

  /**
   * Moves one or more batches from the head of the queue to {@link #combined}, and returns their
   * size in bytes.
   */
  private long takeForAppend(Batch first, boolean mustNotBlock, int shareBatches, long shareBytes) {
    int mostBatches = Math.min(Math.min(shareBatches, APPEND_BATCHES), pending.get());
    long mostBytes = Math.min(shareBytes, APPEND_BYTES);
    items.remove();
    combined.add(first);
    long bytes = first.batch.bytes();
    while (combined.size() < mostBatches
        && items.peek() instanceof Batch next
        && bytes + next.batch.bytes() <= mostBytes
        && next.unlessDuplicate == null
        && isInSequence(next.batch)
        && !(mustNotBlock && (next.isLarge() || appendMayBlock(next.batch, (int) bytes)))) {
      items.remove();
      combined.add(next);
      bytes += next.batch.bytes();
    }
    return bytes;
  }

  private long pendingGap() {
    return store.resumeOffset() - store.snapshot().end();
  }

  /**
   * Starts the append with gap batches, which occupy offsets but hold no records. After data loss,
   * the log uses them to skip the lost records' offsets. Gap batches are written together with the
   * next records, so that the log never ends in this gap.
   */
  private void prependGap(long offeredNanos) {
    for (long left = pendingGap(); left > 0; left -= Integer.MAX_VALUE) {
      CheckedBatch gap = GapBatch.of((int) Math.min(left, Integer.MAX_VALUE));
      combined.addFirst(new Batch(gap, Durability.WRITTEN, _ -> {}, offeredNanos, null));
    }
  }

  /** Only the writer calls this; see {@link Partition#pauseAppends}. */
  void addPauses(int change) {
    pauses += change;
  }

  private Check check(Batch offered) {
    Check check = check(offered.batch);
    if (offered.unlessDuplicate == null || !(check instanceof Check.Accepted)) {
      return check;
    }
    // An offline log cannot tell whether the batch is a duplicate.
    String offline = store.snapshot().offline();
    return new Check.Rejected(
        offline.isEmpty()
            ? offered.unlessDuplicate
            : new Refused(BrokerError.STORAGE_FAILED, offline));
  }

  private Check check(CheckedBatch batch) {
    if (pauses > 0 && !TransactionFlags.isControl(TransactionFlags.of(batch))) {
      return new Check.Rejected(PAUSED);
    }
    if (batch.producerId() < 0 || store.snapshot().isOffline()) {
      return ProducerStates.ACCEPTED;
    }
    if (TransactionFlags.isControl(TransactionFlags.of(batch))) {
      return admissions.checkControl(batch);
    }
    Check sequence =
        store
            .producers()
            .map(states -> states.check(ProducerSequence.of(batch)))
            .orElse(ProducerStates.ACCEPTED);
    return admissions.checkData(batch, sequence);
  }

  /**
   * Whether the batch may join the append. If the append already has batches of the same producer,
   * this batch's sequence number must follow the last of them. The log's producer state cannot
   * check that, because it is updated only after a successful write.
   */
  private boolean isInSequence(CheckedBatch batch) {
    if (batch.producerId() >= 0) {
      if (TransactionFlags.isControl(TransactionFlags.of(batch))) {
        return false;
      }
      for (Batch earlier : combined.reversed()) {
        if (earlier.batch.producerId() == batch.producerId()) {
          return TransactionFlags.of(batch) == TransactionFlags.of(earlier.batch)
              && ProducerSequence.of(batch).follows(ProducerSequence.of(earlier.batch));
        }
      }
    }
    return check(batch) instanceof Check.Accepted;
  }

  /**
   * Notes that a batch was not written ({@link ProducerStates#failed}). Only the writer calls this.
   */
  void failed(ProducerSequence batch) {
    if (batch.producerId() >= 0 && batch.first() >= 0 && ended.isEmpty()) {
      store
          .producers()
          .ifPresent(states -> states.failed(batch, dependencies.wallClock().millis()));
    }
  }

  /** Only the writer calls this; see {@link Partition#appendAt}. */
  void writeAt(long expectedEnd, List<CheckedBatch> batches, Consumer<Optional<Refused>> durable) {
    long end = store.snapshot().end();
    if (ended.isPresent()) {
      durable.accept(ended);
    } else if (pauses > 0) {
      durable.accept(Optional.of(PAUSED));
    } else if (end != expectedEnd) {
      String message = "the log ends at offset %d, not at %d".formatted(end, expectedEnd);
      durable.accept(Optional.of(new Refused(BrokerError.OFFSET_OUT_OF_RANGE, message)));
    } else if (batches.isEmpty()) {
      acknowledgements.whenDurable(end, () -> durable.accept(unlessDurable(end)));
      store.flush(1);
    } else {
      writeTogether(batches, durable);
    }
  }

  /** Only the writer calls this; see {@link Partition#appendExclusively}. */
  void writeNow(List<CheckedBatch> batches, Consumer<Optional<Refused>> durable) {
    if (batches.isEmpty()) {
      durable.accept(Optional.empty());
    } else if (pauses > 0) {
      durable.accept(Optional.of(PAUSED));
    } else {
      prependGap(dependencies.nanoTime().getAsLong());
      writeTogether(batches, durable);
    }
  }

  private void writeTogether(List<CheckedBatch> batches, Consumer<Optional<Refused>> durable) {
    long now = dependencies.nanoTime().getAsLong();
    for (CheckedBatch batch : batches.subList(0, batches.size() - 1)) {
      combined.add(new Batch(batch, Durability.WRITTEN, _ -> {}, now, null));
    }
    Consumer<AppendResult> done =
        result ->
            durable.accept(result instanceof Refused why ? Optional.of(why) : Optional.empty());
    combined.add(new Batch(batches.getLast(), Durability.FLUSHED, done, now, null));
    appendCombined(
        ProducerStates.ACCEPTED, batches.stream().mapToLong(CheckedBatch::bytes).sum(), false);
    // This append may have been long. Shrink the lists, so that thousands of partitions do not
    // each keep that memory.
    combined.trimToSize();
    stamped.trimToSize();
  }

  private Optional<Refused> unlessDurable(long offset) {
    return store.snapshot().durable() >= offset
        ? Optional.empty()
        : Optional.of(new Refused(BrokerError.STORAGE_FAILED, "the log could not be fsynced"));
  }

  private static boolean isGap(ByteBuffer in, int entryAt) {
    return Entry.kind(Entry.kword(in, entryAt)) == Entry.KIND_GAP;
  }

  private void appendCombined(Check check, long bytes, boolean mustNotBlock) {
    try {
      if (ended.isEmpty()) {
        switch (check) {
          case Check.Accepted() -> write(bytes, mustNotBlock);
          case Check.Duplicate(ProducerState.Batch original) -> acknowledgeDuplicate(original);
          case Check.Rejected(Refused refusal) -> refuseRest(refusal);
        }
      }
    } catch (RuntimeException | Error bug) {
      takeOffline(bug);
    } finally {
      ended.ifPresent(this::refuseRest);
      combined.clear();
      stamped.clear();
      dispatchedBatches = 0;
    }
  }

  private void write(long bytes, boolean mustNotBlock) {
    PartitionStore.Snapshot before = store.snapshot();
    long began = dependencies.nanoTime().getAsLong();
    try {
      stamp(before);
      store.append(stamped);
    } catch (StorageExhaustedException e) {
      observer.onWriteFailed(id, true, String.valueOf(e.getMessage()));
      refuseRest(
          new Refused(
              BrokerError.DISK_FULL,
              "the broker's disk is full or at its reserve; the batch was not written"));
      return;
    } catch (IOException e) {
      observer.onWriteFailed(id, false, String.valueOf(e.getMessage()));
      refuseRest(new Refused(BrokerError.STORAGE_FAILED, "the append failed: " + e.getMessage()));
      return;
    }
    long took = dependencies.nanoTime().getAsLong() - began;
    boolean slow = took > SLOW_WRITE_NANOS;
    slowWrites = slow ? FAST_WRITES : Math.max(0, slowWrites - 1);
    long records = 0;
    for (StampedBatch batch : stamped) {
      records += isGap(batch.buffer(), batch.markerAt() + BatchMarker.BYTES) ? 0 : batch.span();
    }
    observer.onWrite(id, stamped.size(), records, bytes, took);
    if (slow && mustNotBlock) {
      observer.onWriteStalled(id, took);
    }
    // Records become visible before their acknowledgement, so that a producer can read its writes.
    onWritten.run();
    acknowledge(before.epoch());
  }

  /** Assigns each batch's offsets and fills in the broker's header fields, in place. */
  private void stamp(PartitionStore.Snapshot before) throws IOException {
    long now = Math.max(dependencies.wallClock().millis(), before.lastAppendTime());
    long base = before.end();
    boolean logAppendTime = settings.get().timestamps().logAppendTime();
    for (Batch next : combined) {
      CheckedBatch batch = next.batch;
      if (base > Long.MAX_VALUE - batch.span()) {
        throw new IOException("the partition has used up its 2^63-1 offsets");
      }
      ByteBuffer out = batch.buffer();
      long offset = base;
      RecordCursor cursor = new RecordCursor(out, batch.entriesAt(), batch.limit());
      // Each native record takes one offset. A Kafka batch takes several, but no other entry
      // follows it in the stored batch.
      while (cursor.nextTrusted()) {
        out.putLong(cursor.position() + Entry.OFFSET, offset++);
      }
      // Under LogAppendTime, a Kafka batch already got the broker's time during validation.
      boolean overwrite =
          logAppendTime
              && !KafkaBatch.isEntry(out, batch.entriesAt())
              && !isGap(out, batch.entriesAt());
      if (overwrite) {
        overwriteTimestamps(batch, now);
      }
      long maxTimestamp = overwrite ? now : batch.maxTimestamp();
      BatchMarker.stamp(
          out, batch.markerAt(), base, before.epoch(), now, before.durable(), partitionHash);
      stamped.add(
          new StampedBatch(
              out, batch.markerAt(), batch.bytes(), base, batch.span(), maxTimestamp, now));
      base += batch.span();
    }
  }

  private static void overwriteTimestamps(CheckedBatch batch, long timestamp) {
    ByteBuffer out = batch.buffer();
    Crc32c checksum = new Crc32c();
    RecordCursor cursor = new RecordCursor(out, batch.entriesAt(), batch.limit());
    while (cursor.nextTrusted()) {
      out.putLong(cursor.position() + Entry.TIMESTAMP, timestamp);
      Entry.stampChecksum(out, cursor.position(), checksum);
    }
    int at = batch.markerAt();
    out.putLong(at + BatchMarker.MAX_TIMESTAMP, timestamp);
    out.putInt(at + BatchMarker.ENTRIES_HASH, EntriesHash.of(out, at, batch.limit()));
  }

  private void acknowledge(int epoch) {
    int waiting = 0;
    for (StampedBatch batch : stamped) {
      if (acknowledgeNext(
          new Position(batch.baseOffset(), batch.nextOffset(), batch.appendTime(), epoch, false))) {
        waiting++;
      }
    }
    if (commits() || waiting > 0) {
      flush(waiting);
    }
  }

  private void acknowledgeDuplicate(ProducerState.Batch batch) {
    int epoch = store.snapshot().epoch();
    if (acknowledgeNext(
        new Position(batch.baseOffset(), batch.nextOffset(), batch.appendTime(), epoch, true))) {
      flush(1);
    }
  }

  /** Returns whether the acknowledgement waits for an fsync. */
  private boolean acknowledgeNext(Position position) {
    Batch offered = combined.get(dispatchedBatches++);
    boolean waits =
        switch (offered.wanted) {
          case TOPIC -> commits();
          case WRITTEN -> store.requiresFsync();
          case FLUSHED -> true;
        };
    if (waits) {
      acknowledgements.durable(position, offered.offeredNanos, offered.done);
    } else {
      acknowledgements.written(position, offered.offeredNanos, offered.done);
    }
    return waits;
  }

  private boolean commits() {
    return settings.get().store().flushPolicy() == FlushPolicy.COMMIT;
  }

  private void flush(int waiting) {
    store.flush(waiting);
    // An fsync in flight may have covered these batches before they began to wait.
    acknowledgements.complete();
  }

  private void refuseRest(Refused refused) {
    while (dispatchedBatches < combined.size()) {
      Batch offered = combined.get(dispatchedBatches++);
      failed(ProducerSequence.of(offered.batch));
      Callbacks.run(id, () -> offered.done.accept(refused));
    }
  }

  /** Stops writing permanently, because the store's contents are unknown after a bug. */
  private void takeOffline(Throwable bug) {
    LOG.log(System.Logger.Level.ERROR, "partition " + id + " is offline", bug);
    String reason = "an internal error took the partition offline, see the broker's log";
    if (ended.isEmpty()) {
      ended = Optional.of(new Refused(BrokerError.STORAGE_FAILED, reason));
      broken = reason;
      Callbacks.run(id, () -> observer.onOffline(id, reason));
    }
    acknowledgements.failAll(reason);
  }
}
