package io.minikafka.cli.produce;

import io.grpc.Status;
import io.minikafka.admin.v1.JobState;
import io.minikafka.admin.v1.JobStatus;
import io.minikafka.admin.v1.JobVersion;
import io.minikafka.admin.v1.ScheduleServiceDescribeJobsRequest;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.recordjson.ResendRun;
import io.minikafka.client.ProducerRecord;
import io.minikafka.record.BatchBuilder;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Leaves out the jobs that no longer wait, when the JSON of {@code consume} or {@code search} goes
 * from one schedule into another, or back into the same. It keeps the order of the records.
 *
 * <p>The broker recognizes a job by its topic, offset and timestamp. One that it does not know,
 * such as a job of another broker, may have been delivered. It is sent only if {@code schedule
 * jobs} has listed it as waiting. One thread.
 */
final class WaitingJobSink implements RecordSink {
  /** Each batch makes the broker read the rest of the schedule, so batches are large. */
  private static final int BATCH_RECORDS = 1_000;

  private static final int BATCH_BYTES = 4 << 20;

  /** The source is on another broker or may not be read. */
  private static final Set<Status.Code> UNANSWERABLE =
      Set.of(Status.Code.NOT_FOUND, Status.Code.PERMISSION_DENIED);

  private final ScheduleGuard destination;
  private final RecordSink next;
  private final Consumer<String> onDecodedValue;
  private final PrintWriter err;
  private final List<Held> batch = new ArrayList<>();
  private long batchBytes;

  // Of the record that is being read.
  private @Nullable Origin origin;
  private @Nullable String decodedValue;

  private long omitted;

  /** Each run replaces a recurring job, so a later record of the input must have its key. */
  private final Map<ByteBuffer, Origin> lackingNextRun = new LinkedHashMap<>();

  /**
   * Where a record of the input was read.
   *
   * @param waited whether it was a waiting job at that time
   */
  record Origin(String topic, long offset, long timestamp, boolean waited) {}

  private record Held(ProducerRecord record, Origin origin, @Nullable String decodedValue) {}

  /**
   * @param onDecodedValue gets a record's decoded value just before {@code next} gets the record
   */
  WaitingJobSink(
      ScheduleGuard destination,
      RecordSink next,
      Consumer<String> onDecodedValue,
      PrintWriter err) {
    this.destination = destination;
    this.next = next;
    this.onDecodedValue = onDecodedValue;
    this.err = err;
  }

  /** Call it before {@link #accept} for a record that names its origin. */
  void setOrigin(Origin read) {
    origin = read;
  }

  /** Call it before {@link #accept} for a record whose value has a schema. */
  void setDecodedValue(String json) {
    decodedValue = json;
  }

  @Override
  public void accept(ProducerRecord record) throws IOException {
    Origin from = origin;
    String decoded = decodedValue;
    origin = null;
    decodedValue = null;
    if (from == null || !destination.isSchedule()) {
      sendBatch();
      pass(record, decoded);
      return;
    }
    if (batch.size() == BATCH_RECORDS
        || batchBytes > BATCH_BYTES
        || (!batch.isEmpty() && !batch.getFirst().origin.topic.equals(from.topic))) {
      sendBatch();
    }
    batch.add(new Held(record, from, decoded));
    batchBytes +=
        BatchBuilder.entryBytes(
                record.key().orElse(null), record.value().orElse(null), record.headers())
            + (decoded == null ? 0 : decoded.length());
  }

  @Override
  public void flush() throws IOException {
    sendBatch();
    next.flush();
  }

  /** Call it after the last {@link #flush}. */
  void reportOmitted() throws IOException {
    if (!lackingNextRun.isEmpty()) {
      Origin job = lackingNextRun.values().iterator().next();
      throw new IOException(
          "the recurring job at offset %d of %s has run or changed since it was read, and was not copied; pause that schedule, and list its jobs again"
              .formatted(job.offset, job.topic));
    }
    if (omitted > 0) {
      err.println(ResendRun.describeOmitted(omitted));
    }
  }

  private void sendBatch() throws IOException {
    if (batch.isEmpty()) {
      return;
    }
    List<Held> records = List.copyOf(batch);
    batch.clear();
    batchBytes = 0;
    Optional<List<JobState>> states = states(records);
    for (int i = 0; i < records.size(); i++) {
      Held held = records.get(i);
      if (states.isEmpty() || isSent(held, states.get().get(i))) {
        pass(held.record, held.decodedValue);
      } else {
        omitted++;
      }
    }
  }

  /** Empty if the records come from an ordinary topic. */
  private Optional<List<JobState>> states(List<Held> records) throws IOException {
    String source = records.getFirst().origin.topic;
    if (destination.isOrdinaryTopic(source)) {
      return Optional.empty();
    }
    var unknown = Collections.nCopies(records.size(), JobState.JOB_STATE_NOT_FOUND);
    Optional<AdminOption> admin = destination.admin();
    if (admin.isEmpty()) {
      return Optional.of(unknown);
    }
    var request = ScheduleServiceDescribeJobsRequest.newBuilder().setTopic(source);
    for (Held held : records) {
      request.addVersions(
          JobVersion.newBuilder()
              .setOffset(held.origin.offset)
              .setDueTimeMs(held.origin.timestamp));
    }
    try {
      var response = admin.get().schedules(stub -> stub.describeJobs(request.build()));
      return Optional.of(response.getJobsList().stream().map(JobStatus::getState).toList());
    } catch (CallFailedException e) {
      if (UNANSWERABLE.contains(e.code())) {
        return Optional.of(unknown);
      }
      throw e.withPrefix("cannot tell which jobs still wait: ");
    }
  }

  private boolean isSent(Held held, JobState state) throws IOException {
    if (state == JobState.JOB_STATE_IN_TRANSACTION) {
      throw new IOException(
          "an open transaction may change the job at offset %d of %s; retry when it has ended"
              .formatted(held.origin.offset, held.origin.topic));
    }
    ByteBuffer key = ByteBuffer.wrap(held.record.key().orElse(new byte[0]));
    if (state == JobState.JOB_STATE_REPLACED && recurs(held.record)) {
      lackingNextRun.put(key, held.origin);
    } else {
      lackingNextRun.remove(key);
    }
    if (state != JobState.JOB_STATE_NOT_FOUND) {
      return state == JobState.JOB_STATE_WAITING;
    }
    // A cancellation is never found, and its job was not sent.
    if (held.origin.waited || held.record.value().isEmpty()) {
      return held.origin.waited;
    }
    throw new IOException(
        "cannot look up offset %d of %s%s, so it may be a job that was delivered or cancelled; copy the output of 'minikafka schedule jobs --max 0 --output json', or remove the field offset to send every record"
            .formatted(
                held.origin.offset,
                held.origin.topic,
                destination.admin().isEmpty() ? " without --admin" : " in this broker"));
  }

  private static boolean recurs(ProducerRecord job) {
    return job.headers().stream().anyMatch(header -> header.key().equals("minikafka.cron"));
  }

  private void pass(ProducerRecord record, @Nullable String decoded) throws IOException {
    if (decoded != null) {
      onDecodedValue.accept(decoded);
    }
    next.accept(record);
  }
}
