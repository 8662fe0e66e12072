package io.minikafka.client;

import io.minikafka.Timers;
import io.minikafka.TopicPartition;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.record.BatchBuilder;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.Header;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one partition's batches in record order, from {@code send} to their callbacks.
 *
 * <p>A batch is filled ({@link #append}), sealed against further records, sent ({@link #pump}), and
 * settled with its final outcome ({@link #answered}). It is then delivered ({@link #deliver}),
 * which means that its callbacks run. Callbacks run outside the queue's lock, in batch order, on
 * one thread at a time.
 *
 * <p>A failed batch is retried as follows:
 *
 * <ul>
 *   <li>A batch with a sequence number is resent for up to the client's {@code outageMs}, because
 *       the broker detects duplicates.
 *   <li>A batch without a sequence number is resent after a lost connection only if none of its
 *       bytes were sent and no earlier batch has an unknown outcome. Otherwise it fails, as do all
 *       later batches.
 *   <li>A batch rejected as too large was not written, so it is split and resent.
 * </ul>
 *
 * <p>Thread-safe. Only callbacks can block.
 */
final class PartitionQueue {
  /** What the queue needs of its producer. */
  interface Owner {
    ProducerSettings settings();

    Timers timers();

    Optional<Session> session();

    Sequencer newSequencer();

    /**
     * Requests a broker connection and producer id. The owner calls {@link #pump} once it has them.
     */
    void wantSession();

    /**
     * @param recordBytes the size of the batch's first record
     */
    BatchBuilder takeBuilder(long recordBytes);

    /** Runs the batch's callbacks. */
    void tell(ProducerBatch batch);

    /** Releases the batch's memory after its callbacks have run. */
    void delivered(ProducerBatch batch);

    /** Reports a sealed batch, so that keyless records can move to the next partition. */
    void sealed(PartitionQueue queue);

    /** Reports that the queue became active or idle. An active queue has undelivered records. */
    void setActive(PartitionQueue queue, boolean isActive);

    /** Reports that the topic's cached metadata is stale. */
    void stale(TopicInfo topic);

    /** Whether a thread is waiting for buffer space. */
    boolean isShortOfMemory();

    /** Whether the producer has stopped accepting records. */
    boolean hasEnded();
  }

  // Constant after construction.
  private final Owner owner;
  private final TopicPartition partition;
  private final BatchLimit limit;
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by lock.
  private @Nullable ProducerBatch open;
  private Timers.@Nullable Timer linger;

  /**
   * The batches to send. A settled batch may also wait here, after an earlier batch that was
   * requeued, so that their callbacks run in order.
   */
  private final ArrayDeque<ProducerBatch> sealed = new ArrayDeque<>();

  private final InFlightBatches inFlight = new InFlightBatches();
  private final Sequencer sequencer;
  private boolean backingOff;
  private boolean delivering;
  private @Nullable ProducerBatch newest;

  PartitionQueue(Owner owner, TopicPartition partition, BatchLimit limit) {
    this.limit = limit;
    this.owner = owner;
    this.sequencer = owner.newSequencer();
    this.partition = partition;
  }

  TopicPartition partition() {
    return partition;
  }

  /**
   * Appends a record whose buffer space is already reserved.
   *
   * @return false if the producer is closed
   */
  boolean append(
      TopicInfo topic,
      long timestamp,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers,
      long bytes,
      SendCallback callback) {
    boolean sendNow;
    lock.lock();
    try {
      if (owner.hasEnded()) {
        return false;
      }
      int batchBytes =
          Math.min(owner.settings().batchBytes(), limit.maxBytes() - BatchMarker.BYTES);
      ProducerBatch batch = open;
      if (batch != null
          && (!batch.topic().equals(topic) || batch.entriesBytes() + bytes > batchBytes)) {
        seal();
        batch = null;
      }
      if (batch == null) {
        batch = openBatch(topic, bytes);
      }
      batch.append(timestamp, key, value, headers, bytes, callback);
      if (batch.count() >= owner.settings().batchRecords()
          || batch.entriesBytes() >= batchBytes
          || hasNothingToWaitFor()) {
        seal();
      }
      sendNow = !sealed.isEmpty() && inFlight.unanswered() < owner.settings().inFlightLimit();
    } finally {
      lock.unlock();
    }
    if (sendNow) {
      pump();
    }
    return true;
  }

  /**
   * Seals and sends the open batch. The future completes when the callbacks of all records accepted
   * so far have run.
   */
  CompletableFuture<Void> flush() {
    CompletableFuture<Void> last;
    lock.lock();
    try {
      seal();
      last = newest == null ? CompletableFuture.completedFuture(null) : newest.delivered();
    } finally {
      lock.unlock();
    }
    pump();
    return last;
  }

  /** Sends the open batch to free buffer space, unless it must wait for earlier batches. */
  void stopLingering() {
    lock.lock();
    try {
      if (hasNothingToWaitFor()) {
        seal();
      }
    } finally {
      lock.unlock();
    }
    pump();
  }

  /** Sends sealed batches up to the in-flight limit. Requests a session if there is none. */
  @SuppressWarnings("FutureReturnValueIgnored") // The callback handles both outcomes.
  void pump() {
    boolean idempotent = owner.settings().idempotence();
    while (true) {
      ProducerBatch batch;
      Sent<ProduceReceipt> sent;
      BrokerApi api;
      lock.lock();
      try {
        if (sealed.isEmpty()
            || backingOff
            || inFlight.unanswered() >= owner.settings().inFlightLimit()) {
          return;
        }
        Session session = owner.session().orElse(null);
        if (session == null || (idempotent && !sequencer.acquireId())) {
          break;
        }
        if (!inFlight.maySendOn(session.connection())) {
          return;
        }
        prepareFirst();
        api = session.api();
        batch = sealed.remove();
        if (idempotent && !batch.isSettled() && !batch.hasSequence()) {
          batch.sequence(sequencer.take(batch.count()));
        }
        if (batch.isSettled()) {
          inFlight.addSettled(batch);
          batch.unknownOutcome().ifPresent(this::failBehind);
          sent = null;
        } else {
          sent = send(batch, session);
          if (sent != null && wasNotTaken(sent)) {
            sealed.addFirst(batch);
            break;
          }
          if (sent != null) {
            inFlight.addSent(batch, sent, session.connection());
          }
        }
      } finally {
        lock.unlock();
      }
      if (sent == null) {
        deliver();
      } else {
        Sent<ProduceReceipt> question = sent;
        question
            .answer()
            .whenComplete((receipt, thrown) -> {
              answered(batch, question, receipt, thrown);
              api.sendQueued();
            });
        api.sendQueued();
      }
    }
    if (owner.hasEnded()) {
      // These batches were requeued, but a closed producer does not reconnect.
      failWaiting(closed());
    } else {
      owner.wantSession();
    }
  }

  /** Splits the first sealed batch if it exceeds the size limit. */
  private void prepareFirst() {
    ProducerBatch batch = sealed.element();
    if (!batch.isSettled() && batch.count() > 1 && batch.wireBytes() > limit.maxBytes()) {
      List<ProducerBatch> parts = batch.split(limit.maxBytes());
      sealed.remove();
      parts.reversed().forEach(sealed::addFirst);
      batch = parts.getFirst();
    }
    batch.precedingBytes(inFlight.retriableBytes());
  }

  /**
   * Sends a batch. If that throws, for lack of memory for example, it fails the batch and returns
   * null.
   */
  private @Nullable Sent<ProduceReceipt> send(ProducerBatch batch, Session session) {
    ProducerSettings settings = owner.settings();
    try {
      return session
          .api()
          .produce(batch, settings.durability(), settings.client().requestTimeoutMs());
    } catch (RuntimeException | Error e) {
      // Nothing was sent: a connection never throws once it has started writing.
      batch.settle(new NotSentException("%s: not sent: %s".formatted(partition, e), e));
      inFlight.addSettled(batch);
      return null;
    }
  }

  /** Whether the connection ended before it took the batch. */
  private static boolean wasNotTaken(Sent<ProduceReceipt> sent) {
    return sent.answer().isCompletedExceptionally()
        && !sent.mayHaveBeenSent()
        && Failures.of(sent.answer().exceptionNow()) instanceof ConnectionException;
  }

  static NotSentException closed() {
    return new NotSentException("the producer was closed", null);
  }

  void failWaiting(MinikafkaException cause) {
    lock.lock();
    try {
      failUnsent("never sent: " + cause.getMessage(), cause);
    } finally {
      lock.unlock();
    }
    deliver();
  }

  /**
   * Whether to seal the open batch now: no batch is ahead of it, and lingering is off or memory is
   * short.
   */
  private boolean hasNothingToWaitFor() {
    return (owner.settings().lingerMs() == 0 || owner.isShortOfMemory())
        && inFlight.unanswered() == 0
        && sealed.isEmpty();
  }

  private ProducerBatch openBatch(TopicInfo topic, long recordBytes) {
    int mostRecords = owner.settings().batchRecords();
    ProducerBatch batch =
        new ProducerBatch(topic, partition, owner.takeBuilder(recordBytes), mostRecords);
    open = batch;
    if (newest == null) {
      owner.setActive(this, true);
    }
    newest = batch;
    int lingerMs = owner.settings().lingerMs();
    if (lingerMs > 0) {
      linger = owner.timers().after(lingerMs * 1_000_000L, () -> lingered(batch));
    }
    return batch;
  }

  private void lingered(ProducerBatch batch) {
    lock.lock();
    try {
      if (open == batch) {
        seal();
      }
    } finally {
      lock.unlock();
    }
    pump();
  }

  private void seal() {
    ProducerBatch batch = open;
    if (batch == null) {
      return;
    }
    open = null;
    if (linger != null) {
      linger.cancel();
      linger = null;
    }
    sealed.add(batch);
    owner.sealed(this);
  }

  private void answered(
      ProducerBatch batch,
      Sent<ProduceReceipt> question,
      @Nullable ProduceReceipt receipt,
      @Nullable Throwable thrown) {
    lock.lock();
    try {
      if (batch.isSettled() || batch.sent() != question) {
        return;
      }
      if (receipt != null) {
        inFlight.acknowledged(batch, receipt);
      } else if (thrown != null && Failures.of(thrown) instanceof ServerException refusal) {
        if (refusal.error() == ErrorCode.UNKNOWN_TOPIC || refusal.error() == ErrorCode.NOT_LEADER) {
          owner.stale(batch.topic());
        }
        if (refusal.error() == ErrorCode.MESSAGE_TOO_LARGE && batch.retriableBytes() > 0) {
          limit.rejected(batch.retriableBytes());
          inFlight.retry(batch, refusal);
        } else if (batch.hasSequence()
            && (refusal.isTransient() || refusal.error() == ErrorCode.OUT_OF_ORDER_SEQUENCE)) {
          inFlight.retry(batch, refusal);
        } else {
          inFlight.refused(batch, refusal).ifPresent(this::failBehind);
        }
      } else {
        MinikafkaException why =
            thrown == null ? new ConnectionException("no response", null) : Failures.of(thrown);
        if (batch.hasSequence()) {
          if (question.mayHaveBeenSent()) {
            batch.unanswered(why);
          }
          inFlight.retry(batch, why);
        } else {
          requeue(inFlight.connectionEnded(why));
        }
      }
      retryFailed();
      if (hasNothingToWaitFor()) {
        seal();
      }
    } finally {
      lock.unlock();
    }
    pump();
    deliver();
  }

  private void retryFailed() {
    InFlightBatches.Rest rest = inFlight.takeRetries(this::mayRetry);
    requeue(rest);
    if (rest.back().isEmpty() || rest.unknown().isPresent()) {
      return;
    }
    ProducerBatch first = rest.back().getFirst();
    if (first.isOutOfSequence()
        && rest.back().stream()
            .allMatch(
                batch -> batch.isSettled() || batch.retryCause() instanceof ServerException)) {
      resequence();
    } else if (first.retryCause() instanceof ServerException refusal && refusal.isTransient()) {
      backingOff = true;
      owner.timers().after(owner.settings().client().backoffMs() * 1_000_000L, this::endBackoff);
    }
  }

  private boolean mayRetry(ProducerBatch batch) {
    if (owner.hasEnded()) {
      return false;
    }
    return (batch.retryCause() instanceof ServerException refusal && !refusal.isTransient())
        || batch.failingForNanos(owner.timers().nanoTime())
            < owner.settings().client().outageMs() * 1_000_000L;
  }

  /**
   * Renumbers the queued batches after an earlier batch failed permanently and left a gap in the
   * sequence numbers. The broker rejected the later batches that it received as out of sequence.
   * Had they been in the log, it would have acknowledged them as duplicates, so renumbering cannot
   * write them twice.
   *
   * <p>That reasoning fails for a batch that was sent, got no response, and was then split: the
   * broker cannot recognize its parts as duplicates. If such a part is first in the queue, all
   * queued batches fail instead.
   */
  private void resequence() {
    if (sealed.element().wasSplitAfterUnansweredAttempt()) {
      failUnsent(
          InFlightBatches.NOT_SENT_BEHIND.formatted(partition),
          new UnknownOutcomeException("a split batch was rejected", null));
    } else {
      sequencer.restart();
      sealed.forEach(ProducerBatch::clearSequence);
    }
  }

  private void endBackoff() {
    lock.lock();
    try {
      backingOff = false;
    } finally {
      lock.unlock();
    }
    pump();
  }

  private void requeue(InFlightBatches.Rest rest) {
    rest.back().reversed().forEach(sealed::addFirst);
    rest.unknown().ifPresent(this::failBehind);
  }

  private void failBehind(UnknownOutcomeException unknown) {
    inFlight.forbidRetries(unknown);
    failUnsent(InFlightBatches.NOT_SENT_BEHIND.formatted(partition), unknown);
  }

  private void failUnsent(String message, MinikafkaException cause) {
    // Restarting the sequence raises the producer epoch, which also fences abandoned requests that
    // are still on their way.
    sequencer.restart();
    seal();
    while (!sealed.isEmpty()) {
      ProducerBatch batch = sealed.remove();
      if (!batch.isSettled()) {
        batch.settle(new NotSentException(message, cause));
      }
      inFlight.addSettled(batch);
    }
  }

  /** Runs the callbacks of the leading settled batches, unless a thread is already doing so. */
  private void deliver() {
    while (true) {
      ProducerBatch batch;
      lock.lock();
      try {
        batch = delivering ? null : inFlight.takeSettled().orElse(null);
        if (batch == null) {
          return;
        }
        delivering = true;
      } finally {
        lock.unlock();
      }
      owner.tell(batch);
      lock.lock();
      try {
        delivering = false;
        if (newest == batch) {
          newest = null;
          owner.setActive(this, false);
        }
      } finally {
        lock.unlock();
      }
      owner.delivered(batch);
      batch.delivered().complete(null);
    }
  }
}
