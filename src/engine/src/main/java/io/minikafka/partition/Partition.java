package io.minikafka.partition;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.Pressure;
import io.minikafka.TopicIds;
import io.minikafka.codec.Bytes;
import io.minikafka.kafkabatch.KafkaBatch;
import io.minikafka.kafkabatch.SchemaIdCheck;
import io.minikafka.kafkabatch.TimestampPolicy;
import io.minikafka.partition.AppendResult.Refused;
import io.minikafka.partition.admin.LogMaintenance;
import io.minikafka.partition.admin.Repair;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.partition.admin.RepairResult;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.PartitionHash;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An open partition. It orders batches, assigns their offsets, and acknowledges each when it
 * reaches the requested durability. It serves reads below the high watermark.
 *
 * <p><b>Lifecycle.</b> A partition wraps a store (its log) that has finished recovery. After {@link
 * #close}, appends are refused, but reads still work until the store has closed.
 *
 * <p><b>Threads.</b> Any thread may call, and each thread's appends keep their order. An append has
 * two steps. {@link #offer} queues a batch and never blocks. {@link #drain} writes the queued
 * batches to the page cache, and hands slower work to a worker thread. Callbacks run on the thread
 * that completed the operation and must not block. Their exceptions are only logged.
 */
public final class Partition {
  private final PartitionId id;
  private final long hash;
  private final PartitionStore store;
  private final Executor worker;
  private final InstantSource wallClock;
  private final AppendQueue queue;
  private final Acknowledgements acknowledgements;
  private final HighWatermark highWatermark;
  private final PartitionTransactions transactions;
  private final Runnable wakeReaders;

  private final AtomicInteger downloads = new AtomicInteger();

  private volatile PartitionSettings settings;
  private volatile boolean fetchesPaused;

  /** The refusal for appends after {@link #close}. Set once. */
  private final AtomicReference<@Nullable Refused> closed = new AtomicReference<>();

  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /**
   * @param wallClock supplies append times
   * @param nanoTime a monotonic clock for durations
   * @param worker runs tasks that may block
   */
  public record Dependencies(
      InstantSource wallClock, LongSupplier nanoTime, Executor worker, EngineObserver observer) {}

  /**
   * @param onVisible called with this partition when its high watermark or last stable offset rose,
   *     a repair truncated it, or a download for one of its readers ended
   */
  public Partition(
      PartitionId id,
      PartitionStore store,
      PartitionSettings settings,
      Dependencies dependencies,
      Consumer<Partition> onVisible) {
    this.id = id;
    this.hash = PartitionHash.of(TopicIds.original(id));
    this.store = store;
    this.worker = dependencies.worker();
    this.wallClock = dependencies.wallClock();
    this.settings = effective(settings, store);
    this.wakeReaders = () -> Callbacks.run(id, () -> onVisible.accept(this));
    PartitionStore.Snapshot opened = store.snapshot();
    // Recovery has fsynced all surviving records.
    this.highWatermark = new HighWatermark(opened.durable(), wakeReaders);
    this.acknowledgements = new Acknowledgements(id, store, dependencies, this::advance);
    this.queue =
        new AppendQueue(
            id, store, hash, dependencies, this::settings, acknowledgements, this::advance);
    this.transactions = new PartitionTransactions(this, queue, dependencies.wallClock());
    store.configure(this.settings.store());
    store.listen(new Progress());
    // Catch up with changes from before the listener was registered.
    advance();
    if (store.snapshot().isOffline()) {
      acknowledgements.failAll(store.snapshot().offline());
    }
  }

  /** Returns the settings that would apply; some stores require flush policy {@code commit}. */
  public PartitionSettings effective(PartitionSettings wanted) {
    return effective(wanted, store);
  }

  private static PartitionSettings effective(PartitionSettings wanted, PartitionStore store) {
    return store.requiresFsync()
        ? new PartitionSettings(
            wanted.store().withFlushPolicy(FlushPolicy.COMMIT),
            wanted.maxMessageBytes(),
            wanted.timestamps(),
            wanted.schemas())
        : wanted;
  }

  public PartitionId id() {
    return id;
  }

  /** Returns the {@link PartitionHash} that this partition's batch headers carry. */
  public long hash() {
    return hash;
  }

  public PartitionSettings settings() {
    return settings;
  }

  /** Returns the store's snapshot, marked offline if a bug has stopped appends. */
  public PartitionStore.Snapshot snapshot() {
    PartitionStore.Snapshot now = store.snapshot();
    String broken = queue.broken();
    return broken.isEmpty() || now.isOffline() ? now : now.withOffline(broken);
  }

  /** Returns the offset below which records are visible. Only a truncating repair lowers it. */
  public long highWatermark() {
    return highWatermark.get();
  }

  /** The high watermark or, if lower, the start of the oldest transaction that is not complete. */
  public long lastStableOffset() {
    // The high watermark must be read first, because a transaction is indexed before the high
    // watermark can pass its start.
    long visible = highWatermark.get();
    long unstable = store.transactions().firstUnstableOffset();
    return unstable >= visible ? visible : Math.max(unstable, store.snapshot().start());
  }

  /**
   * Returns the offset of the next produced record: the log end, or higher if offsets are skipped
   * after data loss.
   */
  public long resumeOffset() {
    return Math.max(store.snapshot().end(), store.resumeOffset());
  }

  /**
   * Returns the offset after the latest gap, or 0 unless this process has written that gap. Here a
   * gap is an entry without records that skips offsets after data loss. The log writes it before
   * the next produced record.
   */
  public long writtenGapEnd() {
    long resume = store.resumeOffset();
    return resume <= store.snapshot().end() ? resume : 0;
  }

  public PartitionTransactions transactions() {
    return transactions;
  }

  public TransactionIndex transactionIndex() {
    return store.transactions();
  }

  /** Returns the back-pressure that the store applies while too many bytes are unflushed. */
  public Pressure pressure() {
    return store.pressure();
  }

  /**
   * Queues a batch. The partition calls {@code done} exactly once, possibly before this method
   * returns, and owns the batch's buffer until then.
   *
   * <p>Returns true if the queue was idle. The caller must then call {@link #drain}, or nothing is
   * written. It may offer more batches first.
   */
  public boolean offer(CheckedBatch batch, Durability wanted, Consumer<AppendResult> done) {
    Optional<Refused> refused = limitObjection(batch);
    if (refused.isPresent()) {
      rejected(ProducerSequence.of(batch));
      Callbacks.run(id, () -> done.accept(refused.get()));
      return false;
    }
    // An acknowledged job or cancellation must survive a power failure.
    Durability durability = settings.timestamps().dueTimes() ? Durability.FLUSHED : wanted;
    return queue.offer(batch, durability, nativeRefusal(batch), done);
  }

  /**
   * Appends and fsyncs a batch that the broker has built, whatever the topic's limits. The result
   * completes like the callback of {@link #offer}.
   */
  public CompletableFuture<AppendResult> appendUnchecked(CheckedBatch batch) {
    var result = new CompletableFuture<AppendResult>();
    if (queue.offer(batch, Durability.FLUSHED, result::complete)) {
      drain();
    }
    return result;
  }

  /**
   * Refuses a Kafka batch that failed its schema check, unless it is a retry of a batch already
   * written. Such a retry is acknowledged: the topic's config or the schema registry may have
   * changed since the write.
   */
  public void refuseUnlessDuplicate(
      CheckedBatch batch, SchemaIdCheck failed, Consumer<AppendResult> done) {
    if (queue.offer(batch, Durability.TOPIC, schemaRefusal(failed).orElseThrow(), done)) {
      drain();
    }
  }

  /** The validation of a Kafka batch has made these checks already. */
  private @Nullable Refused nativeRefusal(CheckedBatch batch) {
    if (KafkaBatch.isEntry(batch.buffer(), batch.entriesAt())) {
      return null;
    }
    if (settings.timestamps().dueTimes()) {
      Optional<String> error = settings.timestamps().nativeError(batch, wallClock.millis());
      if (error.isPresent()) {
        return new Refused(BrokerError.INVALID_REQUEST, error.get());
      }
    }
    SchemaIdCheck check = settings.schemas().newCheck();
    if (check == null) {
      return null;
    }
    check.checkNative(batch);
    return schemaRefusal(check).orElse(null);
  }

  /** Reports a retriable failure as NOT_LEADER, which the producers of both protocols retry. */
  private static Optional<Refused> schemaRefusal(SchemaIdCheck check) {
    BrokerError error =
        check.isRetriable() ? BrokerError.NOT_LEADER : BrokerError.SCHEMA_NOT_REGISTERED;
    return check.problem().map(problem -> new Refused(error, problem));
  }

  /**
   * Notes a batch that was rejected without being queued. Its producer may split or resend the
   * batch. To keep the records in order, the producer's later batches must not be written before
   * that retry.
   */
  public void rejected(ProducerSequence batch) {
    if (batch.producerId() >= 0 && batch.first() >= 0) {
      queue.barrier(() -> queue.failed(batch));
    }
  }

  /**
   * Whether the partition expects one exact sequence number from this producer. If false, the
   * producer's next batch may skip numbers. Queued batches are ignored.
   */
  public boolean knowsNextSequence(long producerId) {
    return store.producers().filter(states -> states.knowsNextSequence(producerId)).isPresent();
  }

  public List<ProducerState> producers() {
    return store.producers().map(states -> states.snapshot().producers()).orElse(List.of());
  }

  /**
   * Returns why a batch would be refused without being written; empty if the write would be
   * attempted.
   */
  public Optional<Refused> checkAppend(CheckedBatch batch) {
    return limitObjection(batch).or(() -> Optional.ofNullable(nativeRefusal(batch)));
  }

  private Optional<Refused> limitObjection(CheckedBatch batch) {
    Refused refused = closed.get();
    return Optional.ofNullable(refused == null ? refusal(batch, settings) : refused);
  }

  private static @Nullable Refused refusal(CheckedBatch batch, PartitionSettings settings) {
    // Kafka clients size their batches without the headers that storage adds.
    int bytes =
        batch.bytes()
            - (KafkaBatch.isEntry(batch.buffer(), batch.entriesAt()) ? KafkaBatch.PREFIX_BYTES : 0);
    if (bytes > settings.maxMessageBytes()) {
      return new Refused(
          BrokerError.MESSAGE_TOO_LARGE,
          "batch of %d bytes; max.message.bytes is %d"
              .formatted(bytes, settings.maxMessageBytes()));
    }
    Cleanup cleanup = settings.store().cleanup();
    if (batch.firstKeyless() >= 0 && cleanup.compacts()) {
      return new Refused(
          BrokerError.KEY_REQUIRED,
          settings.timestamps().dueTimes()
              ? TimestampPolicy.JOB_NEEDS_KEY
              : "record %d of the batch has no key; cleanup.policy is %s, which requires keys"
                  .formatted(batch.firstKeyless(), cleanup.policy().text()));
    }
    return null;
  }

  /** See {@link PartitionStore#hasKafkaBatches}. */
  public boolean hasKafkaBatches() {
    return store.hasKafkaBatches();
  }

  /** Writes the queued batches, after {@link #offer} has returned true. */
  public void drain() {
    queue.drain();
  }

  public void append(CheckedBatch batch, Durability wanted, Consumer<AppendResult> done) {
    if (offer(batch, wanted, done)) {
      drain();
    }
  }

  /**
   * Like {@link #append}, but if the queue is idle, the calling thread writes the batch even if
   * that blocks.
   */
  public void appendHere(CheckedBatch batch, Durability wanted, Consumer<AppendResult> done) {
    if (offer(batch, wanted, done)) {
      queue.drainHere();
    }
  }

  /**
   * Runs a short task once the earlier batches are written or refused, without waiting for their
   * fsync.
   */
  public void afterWrites(Runnable work) {
    queue.barrier(work);
  }

  /**
   * Appends all of the batches if the log ends at {@code expectedEnd} when their turn comes, and
   * otherwise none. The batches must have no producer id. The topic's limits are not checked.
   *
   * @param durable called once: with the refusal, or when the log is durable up to its new end
   * @return completes when the batches' buffers are no longer needed
   */
  public CompletableFuture<Void> appendAt(
      long expectedEnd, List<CheckedBatch> batches, Consumer<Optional<Refused>> durable) {
    CompletableFuture<Void> written = new CompletableFuture<>();
    queue.blockingBarrier(() -> {
      try {
        queue.writeAt(expectedEnd, batches, durable);
      } finally {
        written.complete(null);
      }
    });
    return written;
  }

  /**
   * Appends batches that depend on the records before them. It calls {@code prepare} when all
   * earlier batches are durable and visible, and later batches wait until it has completed. The
   * batches must have no producer id. The topic's limits are not checked.
   *
   * @param prepare must not block, and should complete soon
   * @return completes when the batches are durable, or with the refusal
   */
  public CompletableFuture<Optional<Refused>> appendExclusively(
      Supplier<CompletableFuture<List<CheckedBatch>>> prepare) {
    var result = new CompletableFuture<Optional<Refused>>();
    var flushed = new CompletableFuture<Boolean>();
    Runnable refuse =
        () -> result.complete(Optional.of(new Refused(storageFailure("the log is not durable"))));
    CompletableFuture<Runnable> write =
        flushed
            .thenCompose(_ ->
                highWatermark() < store.snapshot().end()
                    ? completedFuture(refuse)
                    : prepare
                        .get()
                        .<Runnable>thenApply(
                            batches -> () -> queue.writeNow(batches, result::complete)))
            .exceptionally(failure -> () -> result.completeExceptionally(failure));
    queue.hold(
        () -> {
          acknowledgements.whenDurable(store.snapshot().end(), () -> flushed.complete(true));
          store.flush(1);
        },
        write);
    return result;
  }

  /**
   * Reads below the high watermark; see {@link PartitionStore#read}. An offset between the high
   * watermark and the {@link #resumeOffset} gives an empty result. An offline partition still
   * serves its readable records, but a read beyond them returns {@link ReadResult.Offline}.
   */
  public ReadResult read(long offset, int maxBytes, boolean atLeastOne) throws IOException {
    long limit = highWatermark.get();
    return isPastVisible(limit, offset)
        ? above(limit, offset)
        : store.read(offset, maxBytes, atLeastOne, limit);
  }

  /** {@link #read} on an event loop; see {@link PartitionStore#readHere}. */
  public Optional<ReadResult> readHere(long offset, int maxBytes, boolean atLeastOne)
      throws IOException {
    long limit = highWatermark.get();
    return isPastVisible(limit, offset)
        ? Optional.of(above(limit, offset))
        : store.readHere(offset, maxBytes, atLeastOne, limit);
  }

  /**
   * {@link #read} below the last stable offset.
   *
   * @return empty if the read would block and {@code mayBlock} is false
   */
  public Optional<CommittedRead> readCommitted(
      long offset, int maxBytes, boolean atLeastOne, boolean mayBlock) throws IOException {
    long limit = lastStableOffset();
    return isPastVisible(limit, offset)
        ? Optional.of(new CommittedRead(above(limit, offset)))
        : CommittedRead.from(store, offset, maxBytes, atLeastOne, limit, mayBlock);
  }

  /**
   * Runs reads of this partition without waiting for the bucket. A read that needs a download
   * throws {@link DownloadPendingException}. When the download ends, {@link #downloads} changes and
   * the partition's readers are woken.
   */
  public <T> T readFor(NonBlockingReader reader, NonBlockingReader.Read<T> read)
      throws IOException {
    return reader.read(this::onDownload, read);
  }

  private void onDownload() {
    downloads.incrementAndGet();
    wakeReaders.run();
  }

  /** Returns the number of finished downloads, including failed ones. The count wraps around. */
  public int downloads() {
    return downloads.get();
  }

  private boolean isPastVisible(long limit, long offset) {
    return offset > limit || (offset == limit && snapshot().isOffline());
  }

  private ReadResult above(long limit, long offset) {
    PartitionStore.Snapshot now = snapshot();
    if (now.isOffline()) {
      return new ReadResult.Offline(now.offline());
    }
    return offset <= resumeOffset()
        ? new ReadResult.Entries(Bytes.EMPTY, offset)
        : new ReadResult.OutOfRange(now.start(), limit);
  }

  /** See {@link PartitionStore#revision}. */
  public int revision() {
    return store.revision();
  }

  public boolean readMayBlock(long offset, int maxBytes) {
    return store.readMayBlock(offset, maxBytes);
  }

  public TimeLookup offsetForTime(long timestamp) throws IOException {
    return store.offsetForTime(timestamp, highWatermark.get());
  }

  public TimeLookup latestTimestamp() throws IOException {
    return store.latestTimestamp(highWatermark.get());
  }

  /** See {@link PartitionStore#appendTime}. */
  public AppendTimeLookup appendTime(long offset) throws IOException {
    return store.appendTime(offset, highWatermark.get());
  }

  public LogMaintenance maintenance() {
    return store.maintenance();
  }

  /**
   * Runs {@link PartitionStore#repair} on the worker. A repair that truncates the log is queued
   * with the appends: earlier batches are written first, and later ones go to the new log end.
   * Before completing, such a repair caps the high watermark at that end, wakes waiting readers,
   * and fails the unacknowledged appends that it removed.
   *
   * @return a future that fails with an {@link IOException} on an I/O error
   */
  public CompletableFuture<RepairResult> repair(
      RepairAction action, long offset, boolean validateOnly) {
    return repair(action, offset, validateOnly, worker);
  }

  /**
   * Runs a repair on the given executor, where it may wait for the bucket. A truncation still uses
   * the append queue.
   */
  public CompletableFuture<RepairResult> repair(
      RepairAction action, long offset, boolean validateOnly, Executor executor) {
    CompletableFuture<RepairResult> done = new CompletableFuture<>();
    Runnable work =
        () -> {
          try {
            RepairResult result = store.repair(action, offset, validateOnly);
            if (!validateOnly && result instanceof RepairResult.Done(Repair repair)) {
              transactions.onRepaired(repair);
            }
            done.complete(explained(result));
          } catch (IOException e) {
            done.completeExceptionally(e);
          } catch (RuntimeException | Error e) {
            done.completeExceptionally(e);
            throw e;
          }
        };
    if (action == RepairAction.CUT && !validateOnly) {
      queue.blockingBarrier(work);
    } else {
      executor.execute(() -> Callbacks.run(id, work));
    }
    return done;
  }

  /**
   * Corrects a repair's error during shutdown. A closed store reports an unknown topic, because it
   * does not know why it was closed.
   */
  private RepairResult explained(RepairResult result) {
    Refused why = closed.get();
    return why != null
            && why.error() == BrokerError.SHUTTING_DOWN
            && result instanceof RepairResult.Refused refused
            && refused.error() == BrokerError.UNKNOWN_TOPIC
        ? new RepairResult.Refused(why.refusal())
        : result;
  }

  /**
   * Makes all previously offered batches durable.
   *
   * @return a future that completes normally once the fsync succeeds or fails; {@link #snapshot}
   *     shows the outcome
   */
  public CompletableFuture<Void> flush() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    queue.barrier(() -> {
      acknowledgements.whenDurable(store.snapshot().end(), () -> done.complete(null));
      store.flush(1);
    });
    return done;
  }

  /**
   * Makes the partition refuse records with a retriable error. Pauses nest: each call needs its own
   * {@link #resumeAppends}. Transactions can still end.
   *
   * @return a future that completes when every accepted record is in the log
   */
  public CompletableFuture<Void> pauseAppends() {
    queue.barrier(() -> queue.addPauses(1));
    return flush();
  }

  public void resumeAppends() {
    queue.barrier(() -> queue.addPauses(-1));
  }

  /** While this is set, Kafka's Fetch returns no records. */
  public void pauseFetches(boolean paused) {
    fetchesPaused = paused;
  }

  public boolean areFetchesPaused() {
    return fetchesPaused;
  }

  /** See {@link PartitionStore#prepareTrim}. */
  public void prepareTrim(long offset) throws IOException {
    store.prepareTrim(offset);
  }

  /** Moves the log start; may block. See {@link PartitionStore#trimTo}. */
  public void trimTo(long offset) throws IOException {
    store.trimTo(offset);
  }

  /**
   * Applies new settings between two batches, in call order. A change to flush policy {@code
   * commit} completes only after earlier writes are fsynced, so that every visible record is as
   * durable as the policy promises.
   *
   * @return a future that completes when the settings apply. After {@link #close}, it completes
   *     without effect.
   */
  public CompletableFuture<Void> configure(PartitionSettings changed) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    queue.barrier(() -> {
      try {
        apply(changed, done);
      } catch (RuntimeException | Error e) {
        done.completeExceptionally(e);
        throw e;
      }
    });
    return done;
  }

  private void apply(PartitionSettings wanted, CompletableFuture<Void> done) {
    PartitionSettings changed = effective(wanted, store);
    if (closed.get() != null) {
      done.complete(null);
      return;
    }
    store.configure(changed.store());
    settings = changed;
    advance();
    if (changed.store().flushPolicy() == FlushPolicy.COMMIT) {
      store.flush(1);
      acknowledgements.whenDurable(store.snapshot().end(), () -> done.complete(null));
    } else {
      done.complete(null);
    }
  }

  /**
   * Refuses new appends, finishes the queued ones, fsyncs the log and closes the store. Closing
   * again has no effect.
   *
   * @param reason the error for later appends: {@link BrokerError#UNKNOWN_TOPIC} or {@link
   *     BrokerError#SHUTTING_DOWN}
   * @return a future that completes when the store is closed, exceptionally if closing failed
   */
  public CompletableFuture<Void> close(BrokerError reason, String message) {
    Refused refused = new Refused(reason, message);
    if (closed.compareAndSet(null, refused)) {
      queue.end(refused, this::closeStore);
    }
    return ended.copy();
  }

  /**
   * Returns the reason that was given to {@link #close}; empty while the partition is open. A
   * request that overlaps the close can fail with an I/O error from a healthy disk. It must report
   * this reason instead.
   */
  public Optional<Refusal> closeReason() {
    return Optional.ofNullable(closed.get()).map(Refused::refusal);
  }

  /** Returns the refusal for a request that an I/O error has ended; see {@link #closeReason}. */
  public Refusal storageFailure(String message) {
    return closeReason().orElseGet(() -> Refusal.of(BrokerError.STORAGE_FAILED, message));
  }

  private void closeStore() {
    Optional<Throwable> failure = Optional.empty();
    try {
      store.close();
    } catch (IOException | RuntimeException | Error e) {
      failure = Optional.of(e);
    }
    acknowledgements.failAll("the partition was closed before it was durable");
    failure.ifPresentOrElse(ended::completeExceptionally, () -> ended.complete(null));
  }

  /**
   * Raises the high watermark. The snapshot must be read before the flush policy. In the opposite
   * order, a batch written just after a change to {@code commit} could become visible before its
   * fsync.
   */
  private void advance() {
    long cuts = highWatermark.truncations();
    PartitionStore.Snapshot now = store.snapshot();
    boolean whenDurable = settings.store().flushPolicy() == FlushPolicy.COMMIT;
    highWatermark.raiseTo(whenDurable ? now.durable() : now.end(), cuts);
    if (store.transactions().advance()) {
      wakeReaders.run();
    }
  }

  private final class Progress implements PartitionStore.Listener {
    @Override
    public void onDurable(long durable) {
      advance();
      acknowledgements.complete();
    }

    @Override
    public void onStart(long start) {
      // The high watermark must not stay below the log start.
      highWatermark.raiseTo(start, highWatermark.truncations());
    }

    @Override
    public void onOffline(String reason) {
      acknowledgements.failAll(reason);
    }

    @Override
    public void onRepaired(long end) {
      highWatermark.cutTo(end);
      acknowledgements.resumeAfterRepair();
      // The store may have gone offline again, and reported that before this call.
      String offline = snapshot().offline();
      if (!offline.isEmpty()) {
        acknowledgements.failAll(offline);
      }
      advance();
    }
  }
}
