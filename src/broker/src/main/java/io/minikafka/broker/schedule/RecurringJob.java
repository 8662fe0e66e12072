package io.minikafka.broker.schedule;

import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.cron.Recurrence;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A valid job that a client wants to register. It refers to the client's buffers. Immutable. */
public final class RecurringJob {
  public static final int MAX_ID_BYTES = 256;

  private final ByteBuffer id;
  private final ByteBuffer value;
  private final RawRecord.Headers headers;
  private final Recurrence recurrence;

  private RecurringJob(
      ByteBuffer id, ByteBuffer value, RawRecord.Headers headers, Recurrence recurrence) {
    this.id = id;
    this.value = value;
    this.headers = recurrence.addTo(headers);
    this.recurrence = recurrence;
  }

  /**
   * @param id becomes the job's key
   */
  public static Result<RecurringJob> of(
      @Nullable ByteBuffer id,
      @Nullable ByteBuffer value,
      RawRecord.Headers headers,
      Recurrence recurrence) {
    if (id == null || !id.hasRemaining() || id.remaining() > MAX_ID_BYTES) {
      String message =
          "a recurring job needs an ID, which is its key, of 1 to %d bytes; this one has %d"
              .formatted(MAX_ID_BYTES, id == null ? 0 : id.remaining());
      return Result.refused(Refusal.invalid("id", message));
    }
    if (value == null) {
      return Result.refused(
          Refusal.invalid("value", "a recurring job needs a value; to cancel it, leave out cron"));
    }
    return Result.done(new RecurringJob(id, value, headers, recurrence));
  }

  ByteBuffer id() {
    return id;
  }

  Recurrence recurrence() {
    return recurrence;
  }

  /** The record of one run. */
  public RawRecord dueAt(long dueMs) {
    return new RawRecord(dueMs, id, value, headers);
  }
}
