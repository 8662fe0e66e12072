package io.minikafka.broker.append;

import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.keys.KeyPlacement;
import io.minikafka.broker.records.keys.TopicKeys;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.cron.Recurrence;
import io.minikafka.caller.Caller;
import io.minikafka.codec.Bytes;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.Durability;
import io.minikafka.partition.Partition;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;

/**
 * Appends the records of one request to one topic. Used once, by one thread at a time.
 *
 * <ol>
 *   <li>{@link #begin} checks the topic and the quota, before the caller reads any record.
 *   <li>{@link #add} places and checks one record. Nothing is written yet, so the caller can still
 *       refuse the whole request, and knows which record is at fault.
 *   <li>{@link #append} charges the quota, and writes one batch for each partition, or more if the
 *       records exceed max.message.bytes. Each batch succeeds or fails as a whole.
 * </ol>
 */
public final class RecordAppender {
  /** How often each topic has changed its partition for records without a key. */
  private static final Map<Partition, Integer> TURNS =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** A Java worker takes a whole batch by default, and must finish it within one lock. */
  private static final int COPY_BATCH_BYTES = 64 << 10;

  private final Topic topic;
  private final OptionalInt fixedPartition;
  private final KeyPlacement keys;
  private final boolean validateOnly;
  private final LongConsumer charge;
  private final List<Batch> batches = new ArrayList<>();

  /** By partition, the batch that takes its next record. */
  private final Map<Integer, Batch> open = new HashMap<>();

  private final List<Slot> slots = new ArrayList<>();
  private SegmentAllocator memory = (size, _) -> MemorySegment.ofArray(new byte[(int) size]);
  private boolean isOrdered;

  /** Only a single record makes a larger batch. */
  private int maxBatchBytes = Integer.MAX_VALUE;

  private int keyless = -1;
  private long bytes;

  /** A record's position in its batch. */
  private record Slot(Batch batch, int index) {}

  private static final class Batch {
    final Target to;
    final CheckedBatch first;
    final List<ByteBuffer> entries = new ArrayList<>();
    final CompletableFuture<IntFunction<AppendedRecord>> outcome = new CompletableFuture<>();
    long bytes;

    Batch(Target to, CheckedBatch first) {
      this.to = to;
      this.first = first;
    }

    CheckedBatch join(SegmentAllocator memory) {
      return entries.size() == 1 ? first : RawRecord.join(entries, memory);
    }

    void fail(Refusal why) {
      outcome.complete(_ -> new AppendedRecord.Failed(to.number(), why));
    }
  }

  private RecordAppender(
      Topic topic, OptionalInt partition, KeyPlacement keys, boolean trial, LongConsumer charge) {
    this.topic = topic;
    this.fixedPartition = partition;
    this.keys = keys;
    this.validateOnly = trial;
    this.charge = charge;
  }

  /**
   * For jobs that the broker itself writes, which no quota covers. Each is a batch of its own, so
   * that workers can share them.
   */
  public static RecordAppender forBroker(Target to) {
    var keys = KeyPlacement.always(TopicKeys.DEFAULT);
    var jobs = new RecordAppender(to.topic(), OptionalInt.of(to.number()), keys, false, _ -> {});
    jobs.maxBatchBytes = 0;
    return jobs;
  }

  /** A caller over its quota is refused, because a delayed request would hold its memory. */
  public static Result<RecordAppender> begin(Locator locator, Caller caller, Destination to) {
    int delayMs = to.delayMs(caller);
    if (delayMs > 0) {
      return Result.refused(
          BrokerError.THROTTLED,
          "The produce quota is exceeded; retry in %d ms".formatted(delayMs));
    }
    // A validation must not use up the quota that the append itself then needs.
    LongConsumer charge =
        to.validateOnly() ? _ -> {} : n -> to.quota().charge(caller.principal(), n);
    return locator
        .locate(to.topic(), to.partition().orElse(0))
        .map(Target::topic)
        .flatMap(topic ->
            Appender.checkTopic(topic).map(Result::<Topic>refused).orElse(Result.done(topic)))
        .map(topic ->
            new RecordAppender(topic, to.partition(), to.keys(), to.validateOnly(), charge));
  }

  /**
   * Makes a failure in one partition also stop the later records of the others, for a caller that
   * resumes at the first failed record. Each record is charged when it is added, so that the caller
   * can stop at the quota.
   */
  public RecordAppender ordered() {
    isOrdered = true;
    return this;
  }

  /**
   * Encodes the records in this zeroed memory, which the caller keeps until the append ends. Each
   * takes the size of a batch of its own, and several take as much again when they are joined.
   */
  public RecordAppender using(SegmentAllocator lent) {
    memory = lent;
    return this;
  }

  public Topic topic() {
    return topic;
  }

  /** The size of the records so far, also of refused ones, whose memory is still in use. */
  public long bytes() {
    return bytes;
  }

  /** Whether any partition's records need more than one batch. */
  public boolean isSplit() {
    return batches.size() > open.size();
  }

  /** Returns the topic's partitions in turn. A validation does not use up a turn. */
  public int nextPartition() {
    int step = validateOnly ? 0 : 1;
    int turn = TURNS.merge(topic.partitions().getFirst(), step, Integer::sum) - step;
    return Integer.remainderUnsigned(turn, topic.partitions().size());
  }

  /** Adds a record, or returns why it is left out. Records without a key share one partition. */
  public Optional<Refusal> add(RawRecord record) {
    if (isJobWithEmptyKey(record)) {
      return Optional.of(
          Refusal.invalid(
              "key",
              "the key is empty, so jobs in the schedule '%s' would replace each other; give each job its own key"
                  .formatted(topic.name())));
    }
    if (record.value() != null && topic.entry().own().isSchedule()) {
      Optional<Refusal> error = Recurrence.check(record);
      if (error.isPresent()) {
        return error;
      }
    }
    return switch (place(record)) {
      case Result.Done<Integer>(Integer partition) -> add(partition, record);
      case Result.Refused<Integer>(Refusal why) -> Optional.of(why);
    };
  }

  /** An unset variable gives such a key. A tombstone passes, to cancel a job that is stored. */
  private boolean isJobWithEmptyKey(RawRecord record) {
    ByteBuffer key = record.key();
    return key != null
        && !key.hasRemaining()
        && record.value() != null
        && topic.entry().own().isSchedule();
  }

  private Result<Integer> place(RawRecord record) {
    ByteBuffer key = record.key();
    if (fixedPartition.isPresent()) {
      return Result.done(fixedPartition.getAsInt());
    }
    if (key != null) {
      return keys.partition(topic, Bytes.of(key).toArray(), record.value() == null);
    }
    keyless = keyless < 0 ? nextPartition() : keyless;
    return Result.done(keyless);
  }

  /** Adds a record to a partition that the caller has chosen. */
  public Optional<Refusal> add(int partition, RawRecord record) {
    return add(partition, record.toBatch(memory));
  }

  private Optional<Refusal> add(int partition, BatchCheck encoded) {
    var target = new Target(topic, topic.partitions().get(partition));
    return switch (encoded) {
      case BatchCheck.Refused(String reason) ->
          Optional.of(Refusal.of(BrokerError.MESSAGE_TOO_LARGE, reason));
      case CheckedBatch one -> {
        Optional<Refusal> refusal = check(target, one);
        refusal.ifPresentOrElse(_ -> bytes += one.bytes(), () -> accept(target, one));
        yield refusal;
      }
    };
  }

  private Optional<Refusal> check(Target target, CheckedBatch one) {
    Optional<Refusal> refusal = target.partition().checkAppend(one).map(why -> named(target, why));
    var state = target.partition().snapshot();
    // Otherwise the append reports it, and the other partitions get their records.
    return refusal.isEmpty() && state.isOffline() && (isOrdered || validateOnly)
        ? Optional.of(
            Refusal.of(
                BrokerError.STORAGE_FAILED, target.text() + " is offline: " + state.offline()))
        : refusal;
  }

  private void accept(Target target, CheckedBatch one) {
    ByteBuffer entry = one.buffer().slice(one.entriesAt(), one.limit() - one.entriesAt());
    int added = entry.limit();
    Batch batch = open.get(target.number());
    int limit = Math.min(maxBatchBytes, target.partition().settings().maxMessageBytes());
    if (batch == null || batch.bytes + added > limit) {
      batch = new Batch(target, one);
      batches.add(batch);
      open.put(target.number(), batch);
      added = one.bytes();
    }
    slots.add(new Slot(batch, batch.entries.size()));
    batch.entries.add(entry.order(ByteOrder.LITTLE_ENDIAN));
    batch.bytes += added;
    bytes += added;
    if (isOrdered) {
      charge.accept(added);
    }
  }

  /**
   * Runs {@code fill}, which adds the records and may block, and appends them. Their bytes stay off
   * the heap, because a stored record can be larger than the free heap.
   */
  @SuppressWarnings("MustBeClosedChecker") // The arena is closed when the appends have ended.
  public CompletableFuture<List<AppendedRecord>> appendOffHeap(
      Durability wanted, Executor executor, Consumer<RecordAppender> fill) {
    Arena arena = Arena.ofShared();
    memory = arena;
    maxBatchBytes = Math.min(maxBatchBytes, COPY_BATCH_BYTES);
    return CompletableFuture.runAsync(() -> fill.accept(this), executor)
        .thenCompose(_ -> append(wanted))
        // Closing a shared arena stops every thread briefly; not on a flush thread.
        .whenCompleteAsync((_, _) -> arena.close(), executor);
  }

  /**
   * Appends the batches. None starts after a known failure in its partition. Never blocks.
   *
   * @return the outcome of each record, in the order in which they were added
   */
  public CompletableFuture<List<AppendedRecord>> append(Durability wanted) {
    if (validateOnly) {
      batches.forEach(
          batch -> batch.outcome.complete(_ -> new AppendedRecord.Checked(batch.to.number())));
    } else {
      if (!isOrdered) {
        charge.accept(batches.stream().mapToLong(batch -> batch.bytes).sum());
      }
      // An exception must not make the caller free the memory of appends that have started.
      List<CheckedBatch> joined = batches.stream().map(batch -> batch.join(memory)).toList();
      Map<Integer, Refusal> failures = new ConcurrentHashMap<>();
      boolean mustDrain = false;
      for (int i = 0; i < batches.size(); i++) {
        mustDrain |= offer(batches.get(i), joined.get(i), wanted, failures);
        // The broker's own jobs have one partition, and share a write.
        if (mustDrain && (maxBatchBytes > 0 || i == batches.size() - 1)) {
          batches.get(i).to.partition().drain();
          mustDrain = false;
        }
      }
    }
    return CompletableFuture.allOf(
            batches.stream().map(batch -> batch.outcome).toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> slots.stream().map(at -> at.batch.outcome.join().apply(at.index)).toList());
  }

  /** Returns whether the partition must be drained. */
  private boolean offer(
      Batch batch, CheckedBatch joined, Durability wanted, Map<Integer, Refusal> failures) {
    int number = batch.to.number();
    int scope = isOrdered ? 0 : number;
    Refusal earlier = failures.get(scope);
    if (earlier != null) {
      batch.fail(earlier);
      return false;
    }
    Partition partition = batch.to.partition();
    return partition.offer(
        joined,
        wanted,
        result -> {
          switch (result) {
            case AppendResult.Refused why ->
                batch.fail(failures.compute(scope, (_, _) -> named(batch.to, why)));
            case AppendResult.Appended done ->
                batch.outcome.complete(i ->
                    new AppendedRecord.Done(
                        number, done.baseOffset() + i, done.appendTime(), done.reached()));
          }
        });
  }

  private static Refusal named(Target target, AppendResult.Refused why) {
    return Refusal.of(why.error(), target.text() + ": " + why.message());
  }
}
