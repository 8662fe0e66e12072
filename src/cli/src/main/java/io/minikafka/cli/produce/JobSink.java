package io.minikafka.cli.produce;

import com.google.protobuf.ByteString;
import io.minikafka.TopicPartition;
import io.minikafka.admin.v1.AppendRecord;
import io.minikafka.admin.v1.JobVersion;
import io.minikafka.admin.v1.Recurrence;
import io.minikafka.admin.v1.ScheduleServiceSendJobsRequest;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.output.Formats;
import io.minikafka.client.Ack;
import io.minikafka.client.Durability;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.SendCallback;
import io.minikafka.record.Header;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Sends the records as recurring jobs, or as a queue's delayed jobs, many in each call. The data
 * port can do neither. A record's key is its job's ID. One thread.
 */
final class JobSink implements RecordSink {
  private static final int BATCH_JOBS = 500;
  private static final int BATCH_BYTES = 48 << 10;

  private final ScheduleServiceSendJobsRequest.Builder batch;
  private final AdminOption admin;
  private final ProduceOutcome outcome;
  private long batchBytes;
  private Optional<Instant> nextRun = Optional.empty();

  /**
   * @param recurrence null for jobs that run once, at their timestamps
   */
  JobSink(
      String topic, @Nullable Recurrence recurrence, AdminOption admin, ProduceOutcome outcome) {
    this.batch = ScheduleServiceSendJobsRequest.newBuilder().setTopic(topic);
    this.admin = admin;
    this.outcome = outcome;
    if (recurrence != null) {
      batch.setRecurrence(recurrence);
    }
  }

  @Override
  public void accept(ProducerRecord record) throws IOException {
    AppendRecord job = message(record);
    if (batch.getJobsCount() == BATCH_JOBS || batchBytes + job.getSerializedSize() > BATCH_BYTES) {
      flush();
    }
    batch.addJobs(job);
    batchBytes += job.getSerializedSize();
  }

  private AppendRecord message(ProducerRecord record) {
    var job = AppendRecord.newBuilder();
    record.key().map(ByteString::copyFrom).ifPresent(job::setKey);
    if (!job.hasKey() && !batch.hasRecurrence() && record.value().isPresent()) {
      job.setKey(ByteString.copyFromUtf8(UUID.randomUUID().toString()));
    }
    record.timestamp().ifPresent(ms -> job.setTimestamp(Formats.toProto(Instant.ofEpochMilli(ms))));
    record.value().map(ByteString::copyFrom).ifPresent(job::setValue);
    for (Header header : record.headers()) {
      var added = job.addHeadersBuilder().setKey(header.key());
      header.value().ifPresent(value -> added.setValue(ByteString.copyFrom(value.toArray())));
    }
    return job.build();
  }

  @Override
  public void flush() throws IOException {
    if (batch.getJobsCount() == 0) {
      return;
    }
    ScheduleServiceSendJobsRequest request = batch.build();
    batch.clearJobs();
    batchBytes = 0;
    List<SendCallback> callbacks =
        request.getJobsList().stream().map(job -> outcome.of(job.getValue().size())).toList();
    List<JobVersion> runs = admin.schedules(stub -> stub.sendJobs(request)).getJobsList();
    var partition = new TopicPartition(request.getTopic(), 0);
    for (int i = 0; i < runs.size(); i++) {
      long offset = runs.get(i).getOffset();
      long dueMs = runs.get(i).getDueTimeMs();
      var ack = new Ack(partition, offset, dueMs, dueMs, Durability.FLUSHED, offset + 1);
      callbacks.get(i).acknowledged(ack);
      nextRun = Optional.of(Instant.ofEpochMilli(dueMs));
    }
  }

  /** That of the last job that was stored. */
  Optional<Instant> nextRun() {
    return nextRun;
  }
}
