package io.minikafka.client;

import io.minikafka.protocol.InitProducer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one partition's batches, in record order, from sending until their callbacks run. After a
 * response or a lost connection, this class decides which batches to retry and which to settle. A
 * settled batch has its final outcome, which may be unknown: the batch may or may not be in the
 * log.
 *
 * <p>Guarded by the lock of its {@link PartitionQueue}. All unanswered batches were sent on the
 * same connection.
 */
final class InFlightBatches {
  /** The message for a batch that is failed to preserve order. Its argument is the partition. */
  static final String NOT_SENT_BEHIND =
      "%s: not sent, to keep the order: the outcome of an earlier batch is unknown";

  private final ArrayDeque<ProducerBatch> batches = new ArrayDeque<>();
  private int unanswered;
  private @Nullable Connection connection;

  /**
   * The size of the largest sent batch that could still be rejected as too large and then retried;
   * see {@link ProducerBatch#retriableBytes}. Resets once all batches are answered.
   */
  private int retriableBytes;

  /** Whether a failed batch awaits its retry, which begins once all sent batches are answered. */
  private boolean retrying;

  /**
   * What the {@link PartitionQueue} must do after a failure.
   *
   * @param back the batches to requeue, in order: the first batch to resend and all later batches,
   *     even settled ones
   * @param unknown the error of the first batch whose outcome is unknown; if present, later batches
   *     must not be sent
   */
  record Rest(List<ProducerBatch> back, Optional<UnknownOutcomeException> unknown) {}

  int unanswered() {
    return unanswered;
  }

  /**
   * Whether another batch can be sent on {@code next} without breaking the order. Batches sent on
   * an older connection must complete or fail first.
   */
  boolean maySendOn(Connection next) {
    return !retrying && (unanswered == 0 || (connection == next && !fillsDuplicateWindow()));
  }

  /**
   * The broker detects duplicates only among the last five batches. Returns whether another batch
   * would push the oldest unsettled batch out of that window. Responses can arrive out of order, so
   * later batches count even if they are already acknowledged.
   */
  private boolean fillsDuplicateWindow() {
    int rest = batches.size();
    for (ProducerBatch batch : batches) {
      if (!batch.isSettled()) {
        return batch.hasSequence() && rest >= InitProducer.MAX_IN_FLIGHT;
      }
      rest--;
    }
    return false;
  }

  int retriableBytes() {
    return unanswered == 0 ? 0 : retriableBytes;
  }

  /** Marks a failed batch for {@link #takeRetries}. */
  void retry(ProducerBatch batch, MinikafkaException cause) {
    unanswered--;
    batch.sent(null);
    batch.retryCause(cause);
    retrying = true;
  }

  /**
   * Removes and returns the first batch to retry and all later batches, in order. Does nothing
   * while any batch awaits a response. A batch fails instead of being retried if the retry could be
   * written after a later batch.
   */
  Rest takeRetries(Predicate<ProducerBatch> mayRetry) {
    if (!retrying || unanswered > 0) {
      return new Rest(List.of(), Optional.empty());
    }
    retrying = false;
    boolean laterMayBeWritten = false;
    Optional<UnknownOutcomeException> unknown = Optional.empty();
    for (ProducerBatch batch : batches.reversed()) {
      if (laterMayBeWritten) {
        batch.markOvertaken();
      }
      MinikafkaException cause = batch.retryCause();
      if (cause != null
          && !batch.isSettled()
          && (batch.retryMayReorder()
              || unknown.isPresent()
              || batch.behind() != null
              || !mayRetry.test(batch))) {
        if (cause instanceof ServerException refusal && !batch.isOutOfSequence()) {
          settle(batch, refusal);
        } else {
          batch.settle(
              new NotSentException(
                  "%s: not written: %s".formatted(batch.partition(), cause.getMessage()), cause));
        }
        unknown = batch.mayBeWritten() ? batch.unknownOutcome() : unknown;
      }
      laterMayBeWritten |= batch.mayBeWritten();
    }
    List<ProducerBatch> back = batches.stream().dropWhile(ProducerBatch::isSettled).toList();
    back.forEach(batch -> batches.removeLast());
    return new Rest(back, unknown);
  }

  void addSent(ProducerBatch batch, Sent<ProduceReceipt> question, Connection on) {
    retriableBytes = Math.max(retriableBytes(), batch.retriableBytes());
    batch.sent(question);
    batch.retryCause(null);
    batches.add(batch);
    unanswered++;
    connection = on;
  }

  void addSettled(ProducerBatch batch) {
    batches.add(batch);
  }

  void acknowledged(ProducerBatch batch, ProduceReceipt receipt) {
    unanswered--;
    batch.settle(receipt);
  }

  /** Settles a rejected batch. Returns an unknown outcome if the batch may be in the log anyway. */
  Optional<UnknownOutcomeException> refused(ProducerBatch batch, ServerException refusal) {
    unanswered--;
    return settle(batch, refusal);
  }

  /** Settles each unanswered batch, or returns it for resending. */
  Rest connectionEnded(MinikafkaException why) {
    List<ProducerBatch> back = new ArrayList<>();
    Optional<UnknownOutcomeException> unknown = Optional.empty();
    for (ProducerBatch batch : batches) {
      Sent<ProduceReceipt> question = batch.sent();
      if (!batch.isSettled() && question != null) {
        Optional<UnknownOutcomeException> outcome = settle(batch, question, why);
        unknown = unknown.isPresent() ? unknown : outcome;
      }
      if (!batch.isSettled() && (batch.retryCause() == null || !back.isEmpty())) {
        batch.retryCause(null);
        batch.sent(null);
        back.add(batch);
      } else if (!back.isEmpty()) {
        // Requeue this batch too, so that its callbacks do not overtake those of a resent batch.
        back.add(batch);
      }
    }
    batches.removeAll(back);
    unanswered = 0;
    connection = null;
    return new Rest(back, unknown);
  }

  /** Settles a batch whose connection has ended, unless it can be sent again. */
  private static Optional<UnknownOutcomeException> settle(
      ProducerBatch batch, Sent<ProduceReceipt> question, MinikafkaException why) {
    if (question.answer().isDone() && !question.answer().isCompletedExceptionally()) {
      // The response arrived just before the connection ended, and has not been processed.
      batch.settle(question.answer().resultNow());
    } else if (question.answer().isDone()
        && Failures.of(question.answer().exceptionNow()) instanceof ServerException refusal) {
      return settle(batch, refusal);
    } else if (question.mayHaveBeenSent()) {
      batch.settleUnknown("was sent but got no response", why);
    } else if (batch.behind() instanceof UnknownOutcomeException earlier) {
      batch.settle(new NotSentException(NOT_SENT_BEHIND.formatted(batch.partition()), earlier));
    }
    return batch.unknownOutcome();
  }

  /**
   * Forbids resending the batches in flight. After an unknown outcome, the caller fails all unsent
   * batches. A batch resent afterwards would run its callbacks after theirs, although its records
   * came first.
   */
  void forbidRetries(UnknownOutcomeException unknown) {
    for (ProducerBatch batch : batches) {
      if (!batch.isSettled()) {
        batch.behind(unknown);
      }
    }
  }

  Optional<ProducerBatch> takeSettled() {
    ProducerBatch first = batches.peek();
    return first != null && first.isSettled() ? Optional.of(batches.remove()) : Optional.empty();
  }

  private static Optional<UnknownOutcomeException> settle(
      ProducerBatch batch, ServerException refusal) {
    switch (refusal.error()) {
      // The batch may have been written before the error.
      case INTERNAL_ERROR, STORAGE_FAILED ->
          batch.settleUnknown("failed with a server error", refusal);
      default ->
          batch.settle(
              new ServerException(
                  refusal.error(), batch.partition() + ": " + refusal.getMessage()));
    }
    return batch.unknownOutcome();
  }
}
