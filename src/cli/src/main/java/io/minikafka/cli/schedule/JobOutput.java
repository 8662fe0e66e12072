package io.minikafka.cli.schedule;

import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.JobStatus;
import io.minikafka.admin.v1.Recurrence;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import io.minikafka.text.Printable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The text and JSON of jobs. */
public final class JobOutput {
  private static final int MAX_VALUE_CHARS = 60;

  private JobOutput() {}

  /**
   * @param recurrences by offset; without any, the table has no column for them
   */
  static Table table(List<FoundRecord> jobs, Map<Long, Recurrence> recurrences) {
    Table table =
        recurrences.isEmpty()
            ? new Table("DUE", "KEY", "OFFSET", "VALUE")
            : new Table("DUE", "KEY", "OFFSET", "REPEATS", "VALUE");
    for (FoundRecord job : jobs) {
      List<Object> cells =
          new ArrayList<>(
              List.of(time(job.getTimestampMs()), Formats.field(job.getKey()), job.getOffset()));
      if (!recurrences.isEmpty()) {
        Recurrence recurrence = recurrences.get(job.getOffset());
        cells.add(recurrence == null ? "-" : describe(recurrence));
      }
      cells.add(Formats.shortened(Formats.field(job.getValue()), MAX_VALUE_CHARS));
      table.row(cells.toArray());
    }
    return table;
  }

  public static String describe(Recurrence recurrence) {
    return Printable.of("%s (%s)".formatted(recurrence.getCron(), recurrence.getZone()));
  }

  /** What has become of a job, as a phrase that follows its key. */
  public static String describe(JobStatus job) {
    String due = time(job.getVersion().getDueTimeMs());
    String cancelled = Formats.time(job.getCancelTime());
    return switch (job.getState()) {
      case JOB_STATE_WAITING ->
          job.hasRecurrence()
              ? "waits, due %s, and repeats at %s".formatted(due, describe(job.getRecurrence()))
              : "waits, due " + due;
      case JOB_STATE_DELIVERED -> "was delivered, due " + due;
      case JOB_STATE_CANCELLED ->
          "was cancelled at %s, and %s"
              .formatted(cancelled, job.hasRecurrence() ? "no longer repeats" : "not delivered");
      case JOB_STATE_CANCELLED_OR_DELIVERED ->
          "was cancelled at %s, but may have been delivered before".formatted(cancelled);
      case JOB_STATE_REPLACED -> "was replaced";
      case JOB_STATE_IN_TRANSACTION -> "is being changed by a transaction; try again later";
      default -> "is not in the log: it never existed, or it has finished and was compacted";
    };
  }

  static JsonObject json(String topic, String key, JobStatus job) {
    Instant due = Instant.ofEpochMilli(job.getVersion().getDueTimeMs());
    return new JsonObject()
        .put("topic", topic)
        .put("key", key)
        .put("state", job.getState().getValueDescriptor())
        .putIf(job.hasVersion(), "offset", job.getVersion().getOffset())
        .putIf(job.hasVersion(), "dueTime", due.toString())
        .putIf(job.hasRecurrence(), "cron", job.getRecurrence().getCron())
        .putIf(job.hasRecurrence(), "zone", job.getRecurrence().getZone())
        .putIf(job.hasCancelTime(), "cancelTime", job.getCancelTime());
  }

  private static String time(long ms) {
    return Formats.time(Formats.toProto(Instant.ofEpochMilli(ms)));
  }
}
