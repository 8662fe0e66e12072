package io.minikafka.cli.produce;

import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceDescribeResponse;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ServerException;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Stops the mistakes with which {@code produce} would run a job at once, or lose it. The data port
 * says which topics are or have schedules, because the HTTP port is often unknown. One thread.
 */
final class ScheduleGuard {
  private static final String MAX_AHEAD = "message.timestamp.after.max.ms";
  private static final Duration DEFAULT_MAX_AHEAD = Duration.ofHours(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final String CREATE_QUEUE =
      "'minikafka topic create NAME --queue' creates a topic that delays jobs";

  /** The clock of a record's writer may be this far ahead without meaning a due time. */
  private static final long CLOCK_TOLERANCE_MS = 60_000;

  private final String topic;
  private final Producer producer;
  private final Supplier<Optional<AdminOption>> admin;
  private final JobOptions job;
  private final boolean isSchedule;
  private final boolean isQueue;
  private boolean hasUsedId;

  ScheduleGuard(
      String topic, Producer producer, JobOptions job, Supplier<Optional<AdminOption>> admin) {
    this.topic = topic;
    this.producer = producer;
    this.job = job;
    this.admin = admin;
    this.isSchedule = producer.isSchedule(topic);
    this.isQueue = producer.hasSchedule(topic);
  }

  /** Whether the broker passes the records from a queue to its schedule. */
  boolean isForwarded() {
    return isQueue && job.isDelayed();
  }

  /** Whether the records need a {@link JobSink}. */
  boolean needsJobService() {
    return isForwarded() || job.cron != null;
  }

  void checkOptions(PrintWriter err) throws IOException {
    if (isSchedule || isForwarded()) {
      return;
    }
    if (job.id != null) {
      throw new IOException(
          job.isDelayed()
              ? "%s is not a schedule and has none; %s".formatted(topic, CREATE_QUEUE)
              : "--id needs --at or --cron, except on a schedule");
    }
    if (job.timestamp != null) {
      checkDueTime(job.timestamp, err);
    }
  }

  /** The broker does not limit the timestamps of the native protocol in an ordinary topic. */
  private void checkDueTime(long dueMs, PrintWriter err) throws IOException {
    long aheadMs = dueMs - System.currentTimeMillis();
    if (aheadMs <= 0) {
      return;
    }
    String problem = "%s is not a schedule, so its consumers get records at once".formatted(topic);
    if (admin().isEmpty() && aheadMs > DEFAULT_MAX_AHEAD.toMillis()) {
      throw new IOException(
          "%s, and --at is beyond the default of %s; add --admin if the topic has a higher limit"
              .formatted(problem, MAX_AHEAD));
    }
    if (describe().stream()
        .flatMap(response -> response.getSettingsList().stream())
        .anyMatch(
            one -> one.getKey().equals(MAX_AHEAD) && aheadMs > Long.parseLong(one.getValue()))) {
      throw new IOException(
          "%s, and --at is beyond its %s; %s".formatted(problem, MAX_AHEAD, CREATE_QUEUE));
    }
    err.println("warning: " + problem + ", whatever --at says");
  }

  private Optional<TopicServiceDescribeResponse> describe() {
    Optional<AdminOption> broker = admin();
    var request = TopicServiceDescribeRequest.newBuilder().setName(topic).build();
    try {
      return broker.isEmpty()
          ? Optional.empty()
          : Optional.of(
              broker.get().call(stub -> stub.withDeadlineAfter(TIMEOUT).describe(request)));
    } catch (IOException _) {
      // Producing needs only the data port.
      return Optional.empty();
    }
  }

  /** Returns a sink that gives each record the time of --at, checks it, and passes it on. */
  RecordSink before(RecordSink next) {
    return new RecordSink() {
      @Override
      public void accept(ProducerRecord record) throws IOException {
        ProducerRecord timed = job.timestamp == null ? record : record.at(job.timestamp);
        checkId();
        if (isQueue) {
          checkForQueue(timed);
        } else if (job.cron == null) {
          checkForSchedule(timed);
        }
        next.accept(timed);
      }

      @Override
      public void flush() throws IOException {
        next.flush();
      }
    };
  }

  private void checkId() throws IOException {
    if (hasUsedId) {
      throw new IOException(
          "--id names one job, and the input's second record would replace the first; it was not sent");
    }
    hasUsedId = job.id != null;
  }

  private void checkForQueue(ProducerRecord record) throws IOException {
    if (isForwarded() && job.id == null && record.key().isPresent() && record.value().isPresent()) {
      throw new IOException(
          "a delayed job on a queue cannot have a key, because jobs with one key would replace each other; name it with --id");
    }
    long aheadMs = record.timestamp().orElse(0) - System.currentTimeMillis();
    if (!isForwarded() && aheadMs > CLOCK_TOLERANCE_MS) {
      throw new IOException(
          "a record has a future timestamp, but the queue %s would run it at once; use --at, or copy it to the queue's schedule"
              .formatted(topic));
    }
  }

  private void checkForSchedule(ProducerRecord record) throws IOException {
    // An unset variable gives an empty key. A tombstone passes, to cancel a job that is stored.
    if (isSchedule
        && record.value().isPresent()
        && record.key().filter(key -> key.length == 0).isPresent()) {
      throw new IOException(
          "the key is empty, so jobs in the schedule %s would replace each other; give each job its own key"
              .formatted(topic));
    }
    // An empty line looks like a cancellation, but it would replace the job with one that is due.
    if (isSchedule
        && record.timestamp().isEmpty()
        && record.key().isPresent()
        && record.value().filter(value -> value.length == 0).isPresent()) {
      throw new IOException(
          "an empty value is a job that runs now; to cancel a job, use 'minikafka schedule cancel %s KEY', or add --at to send it"
              .formatted(topic));
    }
  }

  boolean isSchedule() {
    return isSchedule;
  }

  /** False also for a topic that the broker lacks, or does not show to this user. */
  boolean isOrdinaryTopic(String name) {
    try {
      return !producer.isSchedule(name);
    } catch (ServerException | IllegalArgumentException _) {
      return false;
    }
  }

  Optional<AdminOption> admin() {
    return admin.get();
  }
}
