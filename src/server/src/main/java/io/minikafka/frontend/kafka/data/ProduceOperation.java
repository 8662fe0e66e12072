package io.minikafka.frontend.kafka.data;

import static io.minikafka.security.acl.Operation.WRITE;
import static io.minikafka.security.acl.ResourceType.TRANSACTIONAL_ID;

import io.minikafka.Timers;
import io.minikafka.broker.api.BufferPool;
import io.minikafka.broker.append.Appender;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.data.slowclient.SlowClientDetector;
import io.minikafka.codec.Blob;
import io.minikafka.codec.Bytes;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.frontend.kafka.transaction.TransactionCalls;
import io.minikafka.kafkabatch.BatchValidator;
import io.minikafka.kafkabatch.InvalidBatchException;
import io.minikafka.kafkabatch.KafkaBatch;
import io.minikafka.kafkabatch.SchemaIdCheck;
import io.minikafka.kafkabatch.TimestampPolicy;
import io.minikafka.net.CloseReason;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.AppendResult.Appended;
import io.minikafka.partition.Durability;
import io.minikafka.partition.ProducerSequence;
import io.minikafka.record.CheckedBatch;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.text.Printable;
import io.minikafka.time.LogRateLimiter;
import io.minikafka.topic.Topic;
import io.minikafka.transaction.ProducerEpoch;
import io.minikafka.transaction.TransactionRequest;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * One Produce request: validates its batches, appends them, and responds when all are as durable as
 * requested. One thread at a time until the appends, which complete on any thread.
 */
final class ProduceOperation {
  private static final int STORAGE_ERROR_SINCE = 4;
  private static final int ZSTD_SINCE = 7;
  private static final int ADDS_PARTITIONS_SINCE = 12;
  private static final int TOPIC_IDS_SINCE = 13;

  /** Larger requests, and compressed ones, are validated on the worker. */
  private static final int MAX_INLINE_BYTES = 2 << 20;

  /**
   * After this long a request yields the worker, because a small one can decompress to gigabytes.
   */
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** Per response, because a small compressed batch can hold millions of invalid records. */
  private static final int MAX_RECORD_ERRORS = 10_000;

  private final KafkaBroker broker;
  private final LogRateLimiter timestampWarnings;
  private final KafkaCall call;
  private final short acks;
  private final boolean hasTransactionalId;
  private final ProduceResponseData response = new ProduceResponseData();
  private final List<Batch> batches = new ArrayList<>();

  /** The appends in flight, plus one until all have started. */
  private final AtomicInteger pending = new AtomicInteger(1);

  private volatile boolean failed;
  private long bytes;
  private boolean compressed;
  private int validated;
  private int appended;
  private int recordErrors;

  /** The end of the last batch that stays in the frame. The bytes after it may be overwritten. */
  private int frameUsedTo;

  private ProduceOperation(
      KafkaBroker broker,
      LogRateLimiter timestampWarnings,
      KafkaCall call,
      ProduceRequestData request) {
    this.broker = broker;
    this.timestampWarnings = timestampWarnings;
    this.call = call;
    this.acks = request.acks();
    this.hasTransactionalId = request.transactionalId() != null;
  }

  static void start(
      KafkaBroker broker,
      LogRateLimiter timestampWarnings,
      ProduceRequestData request,
      KafkaCall call) {
    var operation = new ProduceOperation(broker, timestampWarnings, call, request);
    boolean idDenied =
        request.transactionalId() != null
            && call.access().denies(WRITE, TRANSACTIONAL_ID, request.transactionalId());
    request.topicData().forEach(data -> operation.add(data, idDenied));
    operation.response.setThrottleTimeMs(call.session().chargeProduce(operation.bytes));
    operation.detectSlowClient();
    if (request.transactionalId() != null && call.version() >= ADDS_PARTITIONS_SINCE) {
      operation.addToTransaction(request.transactionalId());
    } else {
      operation.proceed();
    }
  }

  private void detectSlowClient() {
    Optional<SlowClientDetector> detector = call.session().slowClientDetector();
    if (detector.isPresent() && acks != 0) {
      detector
          .get()
          .onProduce(batches.stream().map(batch -> batch.target.partition().id()).toList());
      call.logIfSlow(detector.get());
    }
  }

  /** KIP-890: the first batch for a partition adds the partition to the transaction. */
  private void addToTransaction(String id) {
    List<Batch> first = batches.stream().filter(Batch::needsAdmission).toList();
    if (first.isEmpty()) {
      proceed();
      return;
    }
    // Kafka Streams flushes one task after another, and would wait for two writes for each.
    boolean onBucket = broker.data().writes().isPresent();
    // A batch of any other producer stays unadmitted, so its partition refuses it.
    var add =
        new TransactionRequest.AddPartitions(
            first.getFirst().producer(),
            first.stream().map(batch -> batch.target.partition().id()).toList(),
            onBucket);
    call.await(
        TransactionCalls.send(broker, call, id, add),
        outcome -> {
          Errors error =
              switch (outcome.error()) {
                // As in Kafka: producers retry this error without looking for a new coordinator.
                case COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE ->
                    Errors.NOT_ENOUGH_REPLICAS;
                default -> outcome.error(false);
              };
          if (error != Errors.NONE) {
            for (Batch batch : first) {
              rejected(batch.target, batch.records);
              fail(batch.result, error, outcome.message());
            }
            batches.removeAll(Set.copyOf(first));
          }
          proceed();
        });
  }

  private void add(TopicProduceData data, boolean transactionalIdDenied) {
    boolean byId = call.version() >= TOPIC_IDS_SINCE;
    Optional<Topic> topic =
        byId ? broker.consumable(data.topicId()) : broker.consumable(data.name());
    var results = new TopicProduceResponse().setName(data.name()).setTopicId(data.topicId());
    response.responses().add(results);
    boolean denied = call.deniesTopic(WRITE, byId, data.name(), topic);
    Optional<Refusal> unwritable = topic.flatMap(Appender::checkTopic);
    for (PartitionProduceData one : data.partitionData()) {
      var result = new PartitionProduceResponse().setIndex(one.index()).setBaseOffset(-1);
      results.partitionResponses().add(result);
      if (transactionalIdDenied) {
        fail(result, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, null);
      } else if (denied) {
        fail(result, Errors.TOPIC_AUTHORIZATION_FAILED, null);
      } else if (!(Partitions.locate(topic, one.index())
          instanceof Result.Done<Target>(Target target))) {
        if (one.records() instanceof MemoryRecords records) {
          sequence(records.buffer())
              .ifPresent(batch -> call.refusedBatches().add(one.index(), batch));
        }
        fail(
            result,
            byId && topic.isEmpty() ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION,
            null);
      } else if (unwritable.isPresent()) {
        fail(result, Errors.INVALID_TOPIC_EXCEPTION, unwritable.get().message());
      } else if (acks < -1 || acks > 1) {
        fail(result, Errors.INVALID_REQUIRED_ACKS, "acks must be -1, 0 or 1");
      } else if (one.records() instanceof MemoryRecords records) {
        add(target, records.buffer(), result);
      } else {
        fail(result, Errors.INVALID_RECORD, "The request has no record batch");
      }
    }
  }

  private void add(Target target, ByteBuffer records, PartitionProduceResponse result) {
    Optional<ProducerSequence> sequence = sequence(records);
    if (sequence.isPresent() && !call.refusedBatches().admit(target.partition(), sequence.get())) {
      // Every client retries this error, while a sequence error can be fatal for librdkafka.
      fail(result, Errors.NOT_LEADER_OR_FOLLOWER, "The previous batch was refused; retry");
      return;
    }
    int length = records.remaining();
    boolean truncated = call.isOversized() && KafkaBatch.declaredBytes(records) > length;
    if (truncated) {
      length = (int) Math.min(KafkaBatch.declaredBytes(records), Integer.MAX_VALUE);
    }
    Optional<Refusal> tooLarge = Appender.checkSize(target.partition(), length);
    if (tooLarge.isPresent()) {
      rejected(target, records);
      fail(result, Errors.MESSAGE_TOO_LARGE, tooLarge.get().message());
    } else if (truncated) {
      // The request could not be split, because its header is too long.
      rejected(target, records);
      fail(result, Errors.MESSAGE_TOO_LARGE, "The request exceeds minikafka.net.max-frame-bytes");
    } else if (call.version() < ZSTD_SINCE
        && KafkaBatch.isZstd(records, records.position(), length)) {
      fail(result, Errors.UNSUPPORTED_COMPRESSION_TYPE, null);
    } else if (!hasTransactionalId && KafkaBatch.isTransactional(records)) {
      fail(result, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, null);
    } else {
      batches.add(new Batch(target, records, sequence, result));
      bytes += length;
      compressed |= KafkaBatch.isCompressed(records, records.position(), length);
    }
  }

  private static void rejected(Target target, ByteBuffer records) {
    sequence(records).ifPresent(target.partition()::rejected);
  }

  /** Empty unless the batch is idempotent. It need not be valid. */
  private static Optional<ProducerSequence> sequence(ByteBuffer records) {
    ByteBuffer batch = records.slice();
    if (batch.remaining() < KafkaBatch.RECORDS || batch.getLong(KafkaBatch.PRODUCER_ID) < 0) {
      return Optional.empty();
    }
    return Optional.of(
        new ProducerSequence(
            batch.getLong(KafkaBatch.PRODUCER_ID),
            batch.getShort(KafkaBatch.PRODUCER_EPOCH),
            batch.getInt(KafkaBatch.BASE_SEQUENCE),
            batch.getInt(KafkaBatch.COUNT)));
  }

  /** On the event loop: appends what is validated, then validates more. */
  private void proceed() {
    while (appended < batches.size()) {
      if (appended < validated) {
        batches.get(appended++).append();
      } else if (compressed || bytes > MAX_INLINE_BYTES) {
        call.offload(this::validateSlice, this::proceed);
        return;
      } else {
        batches.get(validated++).validate();
      }
    }
    completeOne();
  }

  private void validateSlice() {
    Timers timers = broker.data().timers();
    long began = timers.nanoTime();
    do {
      batches.get(validated++).validate();
    } while (validated < batches.size() && timers.nanoTime() - began < SLICE_NANOS);
  }

  private void fail(PartitionProduceResponse result, Errors error, @Nullable String message) {
    result.setErrorCode(call.noteError(error)).setErrorMessage(message);
    failed = true;
  }

  private void completeOne() {
    if (pending.decrementAndGet() > 0) {
      return;
    }
    if (acks != 0) {
      call.session().slowClientDetector().ifPresent(SlowClientDetector::onProduceResponse);
      call.respond(response);
    } else if (!failed) {
      call.abandon();
    } else {
      // Closing is the only signal that such a producer gets. It then refreshes its metadata.
      call.close(CloseReason.PRODUCE_FAILED, describeFailure());
    }
  }

  /** Names the first failed partition and the client, because acks=0 has no response. */
  private String describeFailure() {
    for (TopicProduceResponse topic : response.responses()) {
      for (PartitionProduceResponse result : topic.partitionResponses()) {
        if (result.errorCode() != Errors.NONE.code()) {
          String name =
              call.version() >= TOPIC_IDS_SINCE
                  ? broker
                      .consumable(topic.topicId())
                      .map(Topic::name)
                      .orElse(topic.topicId().toString())
                  : topic.name();
          return Printable.of(
              "Produce with acks=0 to %s-%d by client '%s' failed with %s"
                  .formatted(
                      Echo.of(name),
                      result.index(),
                      Echo.of(call.clientId()),
                      Errors.forCode(result.errorCode())));
        }
      }
    }
    throw new IllegalStateException("no partition has failed");
  }

  /** The batch for one partition. */
  private final class Batch {
    private static final System.Logger LOG = System.getLogger(ProduceOperation.class.getName());

    private final Target target;
    private final ByteBuffer records;
    private final Optional<ProducerSequence> sequence;
    private final PartitionProduceResponse result;
    private final TimestampPolicy timestamps;
    private final boolean transactional;
    private Blob copy = Bytes.EMPTY;
    private @Nullable CheckedBatch checked;
    private @Nullable SchemaIdCheck schemaIds;

    /** The records are a view of the whole frame, with the batch between position and limit. */
    Batch(
        Target target,
        ByteBuffer records,
        Optional<ProducerSequence> sequence,
        PartitionProduceResponse result) {
      this.target = target;
      this.records = records;
      this.sequence = sequence;
      this.result = result;
      this.transactional = KafkaBatch.isTransactional(records);
      this.timestamps = target.topic().settings().timestamps();
    }

    ProducerEpoch producer() {
      ByteBuffer header = records.slice();
      return new ProducerEpoch(
          header.getLong(KafkaBatch.PRODUCER_ID), header.getShort(KafkaBatch.PRODUCER_EPOCH));
    }

    boolean needsAdmission() {
      if (!transactional) {
        return false;
      }
      ProducerEpoch producer = producer();
      return !target.partition().transactions().isAdmitted(producer.id(), producer.epoch());
    }

    void validate() {
      try {
        ByteBuffer in = withPrefix().order(ByteOrder.LITTLE_ENDIAN);
        boolean compacted = target.partition().settings().store().cleanup().compacts();
        schemaIds = target.topic().settings().schemas().newCheck();
        checked =
            BatchValidator.validate(
                in,
                in.position(),
                in.remaining(),
                timestamps,
                broker.clock().millis(),
                compacted,
                schemaIds);
      } catch (InvalidBatchException e) {
        fail(result, Errors.valueOf(e.reason().name()), e.getMessage());
        e.recordIndexes().limit(MAX_RECORD_ERRORS - recordErrors).forEach(this::blame);
        logIfTimestamp(e);
      } catch (RuntimeException | LinkageError e) {
        // Failing the whole call would free the frame while other batches are appended from it.
        LOG.log(Level.ERROR, "Cannot validate a batch for " + target.text(), e);
        fail(result, Errors.UNKNOWN_SERVER_ERROR, "Internal error; see the broker log");
      }
    }

    /** Unlike other invalid batches, these can be the fault of the broker's clock. */
    private void logIfTimestamp(InvalidBatchException e) {
      if (e.reason() == InvalidBatchException.Reason.INVALID_TIMESTAMP
          && timestampWarnings.tryAcquire(broker.data().timers().nanoTime())) {
        LOG.log(
            Level.WARNING,
            "Refused a batch for %s from client '%s' at %s: %s"
                .formatted(
                    target.text(),
                    Printable.of(call.caller().clientName()),
                    call.caller().host(),
                    e.getMessage()));
      }
    }

    /**
     * The stored form needs space before the batch. The frame has it before the first batch and
     * after one that was copied, so at most every second batch is copied.
     */
    private ByteBuffer withPrefix() {
      if (records.position() - frameUsedTo >= KafkaBatch.PREFIX_BYTES) {
        frameUsedTo = records.limit();
        return records;
      }
      BufferPool.Loan loan =
          broker.data().pool().take(KafkaBatch.PREFIX_BYTES + records.remaining());
      copy = loan;
      return loan.buffer()
          .put(KafkaBatch.PREFIX_BYTES, records, records.position(), records.remaining())
          .position(KafkaBatch.PREFIX_BYTES);
    }

    void append() {
      CheckedBatch batch = checked;
      if (batch == null) {
        rejected(target, records);
        copy.release();
        return;
      }
      pending.incrementAndGet();
      if (schemaIds != null && schemaIds.problem().isPresent()) {
        refuseUnlessDuplicate(batch, schemaIds);
        return;
      }
      // Clients rely on an acknowledged record being visible, so acks=1 follows flush.policy too.
      Durability durability = acks == 0 ? Durability.WRITTEN : Durability.TOPIC;
      call.session()
          .appender()
          .append(target.partition(), batch, durability, outcome -> complete(batch, outcome));
    }

    private void refuseUnlessDuplicate(CheckedBatch batch, SchemaIdCheck failed) {
      failed.rejectedIndexes().limit(MAX_RECORD_ERRORS - recordErrors).forEach(this::blame);
      target
          .partition()
          .refuseUnlessDuplicate(
              batch,
              failed,
              outcome -> {
                if (!(outcome instanceof AppendResult.Refused why)
                    || why.error() != BrokerError.SCHEMA_NOT_REGISTERED) {
                  result.recordErrors().clear();
                }
                complete(batch, outcome);
              });
    }

    private void complete(CheckedBatch batch, AppendResult outcome) {
      copy.release();
      result.setLogStartOffset(target.partition().snapshot().start());
      if (outcome instanceof Appended done) {
        result
            .setBaseOffset(done.baseOffset())
            .setLogAppendTimeMs(
                timestamps.logAppendTime()
                    ? (done.duplicate() ? done.appendTime() : batch.maxTimestamp())
                    : -1);
      } else if (outcome instanceof AppendResult.Refused(var why)) {
        // The partition remembers this too, but it may be about to be deleted.
        sequence.ifPresent(refused -> call.refusedBatches().add(target.number(), refused));
        fail(
            result,
            KafkaErrors.ofProduceOrFetch(why.error(), call.version() >= STORAGE_ERROR_SINCE),
            why.message());
      }
      completeOne();
    }

    private void blame(int recordIndex) {
      recordErrors++;
      result.recordErrors().add(new BatchIndexAndErrorMessage().setBatchIndex(recordIndex));
    }
  }
}
