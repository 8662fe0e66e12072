package io.minikafka.cli.schedule;

import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.JobStatus;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.time.Instant;
import java.util.List;

/** The text and JSON of jobs. */
public final class JobOutput {
  private static final int MAX_VALUE_CHARS = 60;

  private JobOutput() {}

  static Table table(List<FoundRecord> jobs) {
    var table = new Table("DUE", "KEY", "OFFSET", "VALUE");
    for (FoundRecord job : jobs) {
      table.row(
          time(job.getTimestampMs()),
          Formats.field(job.getKey()),
          job.getOffset(),
          Formats.shortened(Formats.field(job.getValue()), MAX_VALUE_CHARS));
    }
    return table;
  }

  /** What has become of a job, as a phrase that follows its key. */
  public static String describe(JobStatus job) {
    String due = time(job.getVersion().getDueTimeMs());
    String cancelled = Formats.time(job.getCancelTime());
    return switch (job.getState()) {
      case JOB_STATE_WAITING -> "waits, due " + due;
      case JOB_STATE_DELIVERED -> "was delivered, due " + due;
      case JOB_STATE_CANCELLED -> "was cancelled at %s, and not delivered".formatted(cancelled);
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
        .putIf(job.hasCancelTime(), "cancelTime", job.getCancelTime());
  }

  private static String time(long ms) {
    return Formats.time(Formats.toProto(Instant.ofEpochMilli(ms)));
  }
}
