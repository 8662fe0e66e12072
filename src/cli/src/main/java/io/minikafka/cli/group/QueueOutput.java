package io.minikafka.cli.group;

import com.google.protobuf.Timestamp;
import io.minikafka.Counted;
import io.minikafka.admin.v1.DeadLetterRange;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.QueueCounts;
import io.minikafka.admin.v1.QueueJob;
import io.minikafka.admin.v1.QueueJobError;
import io.minikafka.admin.v1.QueueJobPosition;
import io.minikafka.admin.v1.QueueJobState;
import io.minikafka.admin.v1.QueueStatus;
import io.minikafka.admin.v1.QueueTopicCounts;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The text and JSON of a queue's counts and jobs. */
public final class QueueOutput {
  private static final int MAX_VALUE_CHARS = 30;

  private QueueOutput() {}

  static void print(QueueStatus queue, PrintWriter out) {
    out.println(inWords(queue.getCounts()) + (queue.getHasWorkers() ? "" : "; no workers"));
    if (queue.getTopicsCount() > 1) {
      for (QueueTopicCounts topic : queue.getTopicsList()) {
        out.println("  %s: %s".formatted(topic.getTopic(), inWords(topic.getCounts())));
      }
    }
    if (queue.hasPausedAt()) {
      out.println("paused since " + Formats.time(queue.getPausedAt()));
    }
    problems(queue).forEach(out::println);
  }

  /** Whole sentences about a limit that has stopped the delivery, or has cost failed jobs. */
  public static List<String> problems(QueueStatus queue) {
    List<String> problems = new ArrayList<>();
    if (!queue.getStoppedReason().isEmpty()) {
      problems.add(
          "The queue delivers no new jobs, because %s.".formatted(queue.getStoppedReason()));
    }
    if (queue.getForgottenJobs() > 0) {
      problems.add(
          "The queue had too many failures to keep, and forgot %s."
              .formatted(Counted.grouped(queue.getForgottenJobs(), "further failed job")));
    }
    return problems;
  }

  static String inWords(QueueCounts counts) {
    return String.format(
        Locale.ROOT,
        "%s%,d waiting, %,d running, %,d retrying, %,d failed%s",
        counts.getWaitingAtMost() ? "at most " : "",
        counts.getWaiting(),
        counts.getRunning(),
        counts.getRetrying(),
        counts.getFailed(),
        counts.hasDelayed() ? ", " + delayed(counts) + " delayed" : "");
  }

  /** The number of delayed jobs, such as "at least 24,000". */
  public static String delayed(QueueCounts counts) {
    String bound = counts.getDelayedAtLeast() ? "at least " : "";
    return String.format(Locale.ROOT, "%s%,d", bound, counts.getDelayed());
  }

  /** The sentence about what a purge leaves; empty if no job is delayed. */
  public static String unpurged(QueueCounts counts) {
    return counts.getDelayed() == 0 && !counts.getDelayedAtLeast()
        ? ""
        : "A purge leaves the delayed jobs (%s); 'minikafka schedule cancel' removes them."
            .formatted(delayed(counts));
  }

  static JsonObject json(QueueJob job) {
    FoundRecord record = job.getRecord();
    return JsonObject.of(job.getPosition())
        .putIf(record.hasKey(), "key", Formats.field(record.getKey()))
        .putIf(record.hasValue(), "value", Formats.field(record.getValue()))
        .putIf(record.getTruncated(), "truncated", true)
        .putIf(record.hasTimestamp(), "timestamp", record.getTimestamp())
        .put("state", job.getState().getValueDescriptor())
        .putIf(job.getAttempt() > 0, "attempt", job.getAttempt())
        .putIf(job.hasSince(), "since", job.getSince())
        .putIf(job.hasUntil(), "until", job.getUntil())
        .putNonEmpty("owner", job.getOwner())
        .putIf(job.getFailureValue() > 0, "failure", job.getFailure().getValueDescriptor())
        .putIf(job.hasLastError(), "lastError", job.getLastError())
        .putIf(job.hasRedrive(), "redrive", job.getRedrive());
  }

  static Table table(List<QueueJob> jobs, Instant now) {
    var table =
        new Table("JOB", "KEY", "VALUE", "STATE", "ATTEMPT", "ADDED", "FOR", "ENDS-IN", "ERROR");
    for (QueueJob job : jobs) {
      QueueJobPosition at = job.getPosition();
      FoundRecord record = job.getRecord();
      String value = Formats.field(record.getValue());
      table.row(
          "%s:%d:%d".formatted(at.getTopic(), at.getPartition(), at.getOffset()),
          Formats.orDash(record.hasKey(), Formats.field(record.getKey())),
          Formats.orDash(record.hasValue(), Formats.shortened(value, MAX_VALUE_CHARS)),
          state(job.getState()) + (hasLetter(job) ? ", letter " + letter(job.getRedrive()) : ""),
          Formats.orDash(job.getAttempt() > 0, job.getAttempt()),
          Formats.orDash(record.hasTimestamp(), Formats.time(record.getTimestamp())),
          Formats.orDash(job.hasSince(), between(job.getSince(), Formats.toProto(now))),
          Formats.orDash(job.hasUntil(), between(Formats.toProto(now), job.getUntil())),
          error(job));
    }
    return table;
  }

  public static String state(QueueJobState state) {
    return state.name().replace("QUEUE_JOB_STATE_", "").toLowerCase(Locale.ROOT);
  }

  private static boolean hasLetter(QueueJob job) {
    return job.hasRedrive() && job.getRedrive().getTopic().isEmpty();
  }

  private static String letter(DeadLetterRange range) {
    return range.getPartition() + ":" + range.getFromOffset();
  }

  /** The broker's clock can differ from this one. */
  private static String between(Timestamp from, Timestamp to) {
    Duration time = Duration.between(Formats.instant(from), Formats.instant(to));
    return Formats.duration(Formats.toProto(time.isNegative() ? Duration.ZERO : time));
  }

  /** Why the job has failed, and its last error text; may be empty. */
  public static String error(QueueJob job) {
    QueueJobError last = job.getLastError();
    // A finished job has no attempt, and its text must not look like its result.
    boolean isEarlier = last.getAttempt() > 0 && last.getAttempt() != job.getAttempt();
    String text =
        isEarlier ? "attempt %d: %s".formatted(last.getAttempt(), last.getText()) : last.getText();
    String reason =
        switch (job.getFailure()) {
          case QUEUE_JOB_FAILURE_REJECTED -> "rejected";
          case QUEUE_JOB_FAILURE_EXHAUSTED -> "out of attempts";
          case QUEUE_JOB_FAILURE_EXPIRED -> "out of attempts, and its last lock expired";
          case QUEUE_JOB_FAILURE_DELETED -> "deleted before its next attempt";
          case QUEUE_JOB_FAILURE_UNSPECIFIED, UNRECOGNIZED -> "";
        };
    String separator = isEarlier ? "; " : ": ";
    return reason.isEmpty() || text.isEmpty() ? reason + text : reason + separator + text;
  }
}
