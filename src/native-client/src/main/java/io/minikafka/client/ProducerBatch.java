package io.minikafka.client;

import io.minikafka.TopicPartition;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.record.BatchBuilder;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.Entry;
import io.minikafka.record.Header;
import io.minikafka.record.RecordCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A batch of one partition's records. Its states are open (being filled), sealed, in flight,
 * settled (its outcome is final) and delivered (its callbacks have run). {@link PartitionQueue}
 * changes the state under the queue's lock.
 */
final class ProducerBatch {
  private static final System.Logger LOG = System.getLogger(ProducerBatch.class.getName());

  private static final int FIRST_CALLBACKS = 16;

  // Constant after construction.
  private final TopicInfo topic;
  private final TopicPartition partition;

  private final CompletableFuture<Void> delivered = new CompletableFuture<>();

  // Guarded by the queue's lock until settled, and then used only by the delivering thread.
  private @Nullable SendCallback[] callbacks;
  private BatchBuilder builder;
  private long bytes;
  private int precedingBytes;
  private @Nullable MinikafkaException retryCause;
  private Sequencer.@Nullable Sequence sequence;
  private OptionalLong failingSinceNanos = OptionalLong.empty();

  /** Why an earlier attempt got no response, or null. If set, the batch may be in the log. */
  private @Nullable MinikafkaException unanswered;

  private boolean splitAfterUnanswered;
  private boolean overtaken;
  private @Nullable Sent<ProduceReceipt> sent;
  private @Nullable UnknownOutcomeException behind;
  private @Nullable ProduceReceipt receipt;
  private @Nullable MinikafkaException failure;

  /**
   * @param builder an empty builder, which the batch owns until it is delivered
   * @param mostRecords the batch's record limit
   */
  ProducerBatch(TopicInfo topic, TopicPartition partition, BatchBuilder builder, int mostRecords) {
    this.topic = topic;
    this.partition = partition;
    this.builder = builder;
    this.callbacks = new SendCallback[Math.min(mostRecords, FIRST_CALLBACKS)];
  }

  TopicInfo topic() {
    return topic;
  }

  TopicPartition partition() {
    return partition;
  }

  int count() {
    return builder.count();
  }

  int entriesBytes() {
    return builder.entriesBytes();
  }

  /** The size that {@code max.message.bytes} limits. */
  int wireBytes() {
    return BatchMarker.BYTES + entriesBytes();
  }

  /**
   * Returns a size that the request carries to keep pipelined batches in order. Suppose an earlier
   * batch exceeds {@code max.message.bytes}, and must be split and resent. Given that batch's size,
   * the broker rejects this batch too, instead of storing it out of order.
   *
   * <p>The size is that of the largest earlier batch sent since the partition last had nothing in
   * flight. Only batches that the producer would retry count.
   */
  int precedingBytes() {
    return precedingBytes;
  }

  void precedingBytes(int largest) {
    precedingBytes = largest;
  }

  /**
   * Returns the size that must have exceeded the limit if the broker rejects this batch as too
   * large. That is the larger of the batch's own size and {@link #precedingBytes}.
   *
   * <p>Returns 0 instead if such a rejection would be final: the batch is a single record, which
   * cannot be split, and no larger batch precedes it.
   */
  int retriableBytes() {
    return count() > 1 || precedingBytes > wireBytes() ? Math.max(precedingBytes, wireBytes()) : 0;
  }

  /** The failure after which this batch awaits a retry; null if it does not. */
  @Nullable MinikafkaException retryCause() {
    return retryCause;
  }

  void retryCause(@Nullable MinikafkaException cause) {
    retryCause = cause;
  }

  boolean isOutOfSequence() {
    return retryCause instanceof ServerException refusal
        && refusal.error() == ErrorCode.OUT_OF_ORDER_SEQUENCE;
  }

  boolean hasSequence() {
    return sequence != null;
  }

  void sequence(Sequencer.Sequence assigned) {
    sequence = assigned;
  }

  /** Removes the sequence number. The batch must be known not to be in the log. */
  void clearSequence() {
    sequence = null;
    unanswered = null;
    splitAfterUnanswered = false;
  }

  void unanswered(MinikafkaException why) {
    unanswered = why;
  }

  /**
   * Whether this batch is part of a larger batch that was sent but got no response. The broker
   * cannot recognize such a part as a duplicate.
   */
  boolean wasSplitAfterUnansweredAttempt() {
    return splitAfterUnanswered;
  }

  /** Records that a later batch may be in the log. */
  void markOvertaken() {
    overtaken = true;
  }

  /**
   * Whether a retry could store this batch after a later batch. If only the response was lost, a
   * retry is safe, because the broker deduplicates it.
   */
  boolean retryMayReorder() {
    boolean rejected = retryCause instanceof ServerException refusal && !refusal.isTransient();
    return overtaken && (unanswered == null || rejected);
  }

  /** Returns how long the batch has been failing, counted from the first call of this method. */
  long failingForNanos(long nowNanos) {
    failingSinceNanos = OptionalLong.of(failingSinceNanos.orElse(nowNanos));
    return nowNanos - failingSinceNanos.getAsLong();
  }

  /**
   * Splits this batch into parts of at most {@code maxBytes}. A larger record gets its own part.
   * This object becomes the last part, so a flush that already waits for it waits for all parts.
   */
  List<ProducerBatch> split(int maxBytes) {
    List<ProducerBatch> parts = new ArrayList<>();
    ByteBuffer entries = builder.version0();
    RecordCursor cursor = new RecordCursor(entries, entries.position(), entries.limit());
    while (cursor.nextTrusted()) {
      if (parts.isEmpty()
          || parts.getLast().wireBytes() + cursor.end() - cursor.position() > maxBytes) {
        parts.add(new ProducerBatch(topic, partition, new BatchBuilder(0), 0));
      }
      parts.getLast().builder.appendEntry(entries, cursor.position());
    }
    int first = 0;
    for (ProducerBatch part : parts) {
      part.callbacks = Arrays.copyOfRange(callbacks, first, first + part.count());
      part.bytes = part.entriesBytes();
      part.sequence = sequence == null ? null : sequence.plus(first);
      part.unanswered = unanswered;
      part.splitAfterUnanswered = unanswered != null;
      first += part.count();
    }
    ProducerBatch last = parts.set(parts.size() - 1, this);
    builder = last.builder;
    callbacks = last.callbacks;
    bytes = last.bytes;
    sequence = last.sequence;
    splitAfterUnanswered = last.splitAfterUnanswered;
    return parts;
  }

  /** Returns the producer's buffer space that is reserved for this batch's records. */
  long bytes() {
    return bytes;
  }

  ByteBuffer version1() {
    return sequence == null
        ? builder.version1()
        : builder.version1(sequence.producerId(), sequence.epoch(), sequence.first());
  }

  /**
   * @param budgetBytes the buffer space reserved for the record
   */
  void append(
      long timestamp,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers,
      long budgetBytes,
      SendCallback callback) {
    int index = builder.count();
    if (index == callbacks.length) {
      callbacks = Arrays.copyOf(callbacks, 2 * index);
    }
    // This is the last step that can run out of memory, so a record is never partly added.
    builder.append(timestamp, key, value, headers);
    callbacks[index] = callback;
    bytes += budgetBytes;
  }

  @Nullable Sent<ProduceReceipt> sent() {
    return sent;
  }

  /** Sets the request in flight, or null when the batch is requeued. */
  void sent(@Nullable Sent<ProduceReceipt> question) {
    sent = question;
  }

  /**
   * Returns the error of an earlier batch whose outcome is unknown, or null. If it is set, this
   * batch must not be resent.
   */
  @Nullable UnknownOutcomeException behind() {
    return behind;
  }

  void behind(UnknownOutcomeException unknown) {
    behind = unknown;
  }

  boolean isSettled() {
    return receipt != null || failure != null;
  }

  boolean mayBeWritten() {
    return receipt != null || failure instanceof UnknownOutcomeException;
  }

  void settle(ProduceReceipt answer) {
    receipt = answer;
  }

  /**
   * Fails the batch. If an earlier attempt got no response, the batch may be in the log, so it
   * fails with {@link UnknownOutcomeException} instead of {@code why}.
   */
  void settle(MinikafkaException why) {
    if (unanswered == null) {
      failure = why;
    } else {
      Throwable cause = why instanceof NotSentException ? why.getCause() : why;
      boolean explains = cause instanceof ConnectionException || cause instanceof ServerException;
      settleUnknown("was sent but got no response", cause != null && explains ? cause : unanswered);
    }
  }

  void settleUnknown(String what, Throwable why) {
    failure =
        new UnknownOutcomeException(
            "%s: a batch of %d records %s; it may be in the log: %s"
                .formatted(partition, count(), what, why.getMessage()),
            why);
  }

  Optional<UnknownOutcomeException> unknownOutcome() {
    return failure instanceof UnknownOutcomeException unknown
        ? Optional.of(unknown)
        : Optional.empty();
  }

  /** Completes when all callbacks have run, even if the batch failed. */
  CompletableFuture<Void> delivered() {
    return delivered;
  }

  /**
   * Runs the callbacks in record order. Called once, after the batch is settled, without a lock.
   */
  void deliver() {
    ByteBuffer entries = builder.version0();
    RecordCursor cursor = new RecordCursor(entries, entries.position(), entries.limit());
    for (int i = 0; cursor.nextTrusted(); i++) {
      SendCallback callback = callbacks[i];
      if (callback != null) {
        tell(callback, i, Entry.timestamp(entries, cursor.position()));
      }
    }
  }

  /** Returns the builder for reuse. The batch must not be used afterwards. */
  BatchBuilder builder() {
    return builder;
  }

  private void tell(SendCallback callback, int index, long timestamp) {
    try {
      if (receipt != null) {
        callback.acknowledged(
            new Ack(
                partition,
                receipt.baseOffset() + index,
                timestamp,
                receipt.appendTime(),
                receipt.durability(),
                receipt.durableOffset()));
      } else if (failure != null) {
        callback.failed(failure);
      }
    } catch (Throwable e) {
      // An application's exception must not end the client's thread or skip the other callbacks.
      LOG.log(System.Logger.Level.WARNING, "a send callback for " + partition + " threw", e);
    }
  }
}
