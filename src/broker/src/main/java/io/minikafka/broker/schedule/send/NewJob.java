package io.minikafka.broker.schedule.send;

import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.cron.Recurrence;
import io.minikafka.record.Utf8;
import io.minikafka.result.Refusal;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A job as an application has sent it. It refers to the request's buffers.
 *
 * @param id names the job. In a schedule, it replaces or cancels the job. Elsewhere, {@code JobIds}
 *     uses it to find duplicates.
 * @param hasDueTime whether the sender has chosen the record's timestamp
 */
public record NewJob(
    RawRecord record,
    @Nullable ByteBuffer id,
    boolean hasDueTime,
    Optional<Recurrence> recurrence) {
  public static final int MAX_ID_BYTES = 256;

  /** Whether only a schedule can take the job. A cancellation has a due time too. */
  public boolean isDelayed() {
    return hasDueTime || recurrence.isPresent();
  }

  /** The job's key in a schedule, where its ID and its key are the same thing. */
  public @Nullable ByteBuffer name() {
    return id == null ? record.key() : id;
  }

  /** What is wrong with the job, whichever topic it is sent to. */
  Optional<Refusal> problem() {
    if (id != null && !hasLengthOfId(id)) {
      return invalid(
          "id", "the ID has %d bytes, must have 1 to %d".formatted(id.remaining(), MAX_ID_BYTES));
    }
    if (id != null && !Utf8.isWellFormed(id, id.position(), id.limit())) {
      return invalid("id", "the ID is not UTF-8");
    }
    if (recurrence.isEmpty()) {
      return Optional.empty();
    }
    if (hasDueTime) {
      return invalid("cron", "a job cannot have both 'cron' and 'at'");
    }
    if (!hasLengthOfId(name())) {
      return invalid(
          "id", "a recurring job needs an 'id' of 1 to %d bytes".formatted(MAX_ID_BYTES));
    }
    return record.value() == null
        ? invalid("value", "a recurring job needs a value; to cancel it, send 'at' without 'cron'")
        : Optional.empty();
  }

  /** What keeps the job out of a schedule. */
  Optional<Refusal> scheduleProblem() {
    if (id != null && record.key() != null) {
      return invalid("key", "a scheduled job's ID is also its key; send 'id' without 'key'");
    }
    // The headers would make the job recur without the rules of a registration.
    return recurrence.isEmpty() && Recurrence.isIn(record)
        ? invalid("headers", "the header minikafka.cron is reserved; repeat a job with 'cron'")
        : Optional.empty();
  }

  /** What keeps the job from going from a queue to its schedule. */
  Optional<Refusal> queueProblem() {
    if (record.key() != null && record.value() != null) {
      return invalid(
          "key",
          "a delayed job on a queue cannot have a 'key', because jobs with one key would replace each other; name it with 'id'");
    }
    ByteBuffer name = name();
    return name == null || !name.hasRemaining()
        ? invalid("id", "a delayed job on a queue needs an 'id', which replaces or cancels it")
        : Optional.empty();
  }

  /** What keeps a job that is not delayed out of a queue. A schedule would cancel a job for it. */
  Optional<Refusal> immediateProblem() {
    return id != null && record.value() == null
        ? invalid("value", "a null value with an 'id' would run as a job; add at=now to cancel it")
        : Optional.empty();
  }

  /** The record that a schedule stores. */
  RawRecord scheduled() {
    RawRecord.Headers headers =
        recurrence.map(when -> when.addTo(record.headers())).orElse(record.headers());
    return new RawRecord(record.timestamp(), name(), record.value(), headers);
  }

  /** The record that the schedule's target gets. */
  RawRecord delivered() {
    return new RawRecord(record.timestamp(), name(), record.value(), record.headers());
  }

  private static boolean hasLengthOfId(@Nullable ByteBuffer name) {
    return name != null && name.hasRemaining() && name.remaining() <= MAX_ID_BYTES;
  }

  private static Optional<Refusal> invalid(String field, String message) {
    return Optional.of(Refusal.invalid(field, message));
  }
}
