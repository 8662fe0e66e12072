package io.minikafka.frontend.jobs;

import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.cron.Recurrence;
import io.minikafka.broker.schedule.send.NewJob;
import io.minikafka.text.Times;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * When a job runs, as the parameters or JSON fields {@code at}, {@code cron} and {@code zone} say.
 *
 * @param timestamp the due time, or the time of the request
 */
record JobTiming(long timestamp, boolean hasDueTime, Optional<Recurrence> recurrence) {
  /** The unescaped plus sign of a delay or a UTC offset, which form decoding turns into a space. */
  private static final Pattern LOST_PLUS = Pattern.compile("(^|:[\\d.]+) (?=\\d)");

  /** Throws a {@link JobError} for invalid text. */
  static JobTiming parse(
      Optional<String> at, Optional<String> cron, Optional<String> zone, Instant now) {
    if (zone.isPresent() && cron.isEmpty()) {
      throw JobError.badRequest("'zone' needs 'cron'");
    }
    return new JobTiming(
        at.isPresent() ? dueTime(at.get(), now) : now.toEpochMilli(),
        at.isPresent(),
        cron.map(expression -> JobError.orThrow(Recurrence.parse(expression, zone))));
  }

  private static long dueTime(String at, Instant now) {
    try {
      return Times.dueTimestamp(LOST_PLUS.matcher(at).replaceAll("$1+"), now);
    } catch (IllegalArgumentException e) {
      throw JobError.badRequest("at: " + e.getMessage());
    }
  }

  /** Throws a {@link JobError} if a worker could not get all of the key and the headers. */
  NewJob job(
      @Nullable ByteBuffer id,
      @Nullable ByteBuffer key,
      @Nullable ByteBuffer value,
      RawRecord.Headers headers) {
    // A worker gets the ID of a delayed job as its key.
    JobHeaders.checkSize(new RawRecord(timestamp, key == null ? id : key, value, headers));
    return new NewJob(new RawRecord(timestamp, key, value, headers), id, hasDueTime, recurrence);
  }
}
