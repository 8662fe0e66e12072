package io.minikafka.frontend.grpc.convert;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.minikafka.admin.v1.AppendRecord;
import io.minikafka.admin.v1.JobState;
import io.minikafka.admin.v1.JobVersion;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.ScheduleServiceListJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceListJobsResponse;
import io.minikafka.admin.v1.ScheduleServiceSendJobsRequest;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.JobSelection;
import io.minikafka.broker.schedule.Position;
import io.minikafka.broker.schedule.ScheduledJobStatus;
import io.minikafka.broker.schedule.admin.ScheduledJobPage;
import io.minikafka.broker.schedule.admin.ScheduledJobQuery;
import io.minikafka.broker.schedule.cron.Recurrence;
import io.minikafka.broker.schedule.send.NewJob;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.List;
import java.util.Optional;

/** Converts the requests and results of the calls on jobs. Stateless. */
public final class ScheduleMessages {
  private ScheduleMessages() {}

  public static Result<ScheduledJobQuery> query(ScheduleServiceListJobsRequest request) {
    RecordServiceSearchRequest search =
        request.getSearch().toBuilder().setTopic(request.getTopic()).clearFollow().build();
    Optional<Position> after =
        request.hasAfter() ? Optional.of(position(request.getAfter())) : Optional.empty();
    long beforeOffset = request.hasBeforeOffset() ? request.getBeforeOffset() : Long.MAX_VALUE;
    return SearchRequests.parse(search)
        .map(parsed -> new ScheduledJobQuery(parsed, after, beforeOffset));
  }

  private static JobSelection keys(List<ByteString> keys) {
    return new JobSelection.Keys(keys.stream().map(ByteString::asReadOnlyByteBuffer).toList());
  }

  public static Result<JobSelection> selection(io.minikafka.admin.v1.JobSelection selection) {
    if (selection.getVersionsCount() == 0) {
      return Result.done(keys(selection.getKeysList()));
    }
    return selection.getKeysCount() > 0
        ? Result.refused(Refusal.invalid("selection", "select either keys or versions"))
        : Result.done(
            new JobSelection.Versions(
                selection.getVersionsList().stream().map(ScheduleMessages::position).toList(),
                selection.getEndOffset()));
  }

  private static Position position(JobVersion version) {
    return new Position(version.getDueTimeMs(), version.getOffset());
  }

  public static JobVersion version(Position job) {
    return JobVersion.newBuilder().setOffset(job.offset()).setDueTimeMs(job.dueMs()).build();
  }

  /**
   * @param nowMs the due time of a job without a timestamp
   */
  public static Result<List<NewJob>> newJobs(ScheduleServiceSendJobsRequest request, long nowMs) {
    if (request.getJobsList().stream().anyMatch(job -> !Timestamps.isValid(job.getTimestamp()))) {
      return Result.refused(Refusal.invalid("jobs.timestamp", "a timestamp is out of range"));
    }
    io.minikafka.admin.v1.Recurrence wanted = request.getRecurrence();
    Optional<String> zone = wanted.hasZone() ? Optional.of(wanted.getZone()) : Optional.empty();
    Result<Optional<Recurrence>> parsed =
        request.hasRecurrence()
            ? Recurrence.parse(wanted.getCron(), zone).map(Optional::of)
            : Result.done(Optional.empty());
    return parsed.map(recurrence ->
        request.getJobsList().stream().map(job -> newJob(job, recurrence, nowMs)).toList());
  }

  private static NewJob newJob(AppendRecord job, Optional<Recurrence> recurrence, long nowMs) {
    boolean runsOnce = recurrence.isEmpty();
    var record =
        new RawRecord(
            runsOnce && job.hasTimestamp() ? Timestamps.toMillis(job.getTimestamp()) : nowMs,
            null,
            job.hasValue() ? job.getValue().asReadOnlyByteBuffer() : null,
            RawRecord.Headers.of(job.getHeadersList().stream().map(LogMessages::header).toList()));
    return new NewJob(record, job.getKey().asReadOnlyByteBuffer(), runsOnce, recurrence);
  }

  private static io.minikafka.admin.v1.Recurrence recurrence(Recurrence recurrence) {
    return io.minikafka.admin.v1.Recurrence.newBuilder()
        .setCron(recurrence.expression())
        .setZone(recurrence.zone())
        .build();
  }

  public static ScheduleServiceListJobsResponse page(ScheduledJobPage page) {
    var response = ScheduleServiceListJobsResponse.newBuilder();
    page.recurrences().forEach((offset, one) -> response.putRecurrences(offset, recurrence(one)));
    return response
        .addAllJobs(page.jobs().stream().map(RecordMessages::record).toList())
        .setEndOffset(page.endOffset())
        .setMore(page.more())
        .setTransactionOpen(page.transactionOpen())
        .addAllUnevaluated(page.unevaluated().stream().map(RecordMessages::unevaluated).toList())
        .build();
  }

  public static List<io.minikafka.admin.v1.JobStatus> statuses(List<ScheduledJobStatus> statuses) {
    return statuses.stream().map(ScheduleMessages::status).toList();
  }

  private static io.minikafka.admin.v1.JobStatus status(ScheduledJobStatus status) {
    var message =
        io.minikafka.admin.v1.JobStatus.newBuilder()
            .setState(JobState.valueOf("JOB_STATE_" + status.state().name()));
    status.job().map(ScheduleMessages::version).ifPresent(message::setVersion);
    status.recurrence().map(ScheduleMessages::recurrence).ifPresent(message::setRecurrence);
    status.cancelledMs().ifPresent(ms -> message.setCancelTime(Timestamps.fromMillis(ms)));
    return message.build();
  }
}
