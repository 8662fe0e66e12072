package io.minikafka.frontend.grpc.convert;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.minikafka.admin.v1.JobState;
import io.minikafka.admin.v1.JobVersion;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.ScheduleServiceListJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceListJobsResponse;
import io.minikafka.broker.schedule.Position;
import io.minikafka.broker.schedule.admin.JobSelection;
import io.minikafka.broker.schedule.admin.ScheduledJobPage;
import io.minikafka.broker.schedule.admin.ScheduledJobQuery;
import io.minikafka.broker.schedule.admin.ScheduledJobStatus;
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

  public static ScheduleServiceListJobsResponse page(ScheduledJobPage page) {
    return ScheduleServiceListJobsResponse.newBuilder()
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
    status
        .job()
        .ifPresent(
            job -> message.getVersionBuilder().setOffset(job.offset()).setDueTimeMs(job.dueMs()));
    status.cancelledMs().ifPresent(ms -> message.setCancelTime(Timestamps.fromMillis(ms)));
    return message.build();
  }
}
