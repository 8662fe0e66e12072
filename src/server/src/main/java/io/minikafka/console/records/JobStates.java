package io.minikafka.console.records;

import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.JobState;
import io.minikafka.admin.v1.JobStatus;
import io.minikafka.admin.v1.ScheduleServiceDescribeJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceGrpc;
import io.minikafka.cli.schedule.JobVersions;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Cell;
import java.util.concurrent.TimeUnit;

/** Looks up what has become of a schedule's job, for pages that are also useful without that. */
public final class JobStates {
  /** Leaves the page time for its other calls. */
  private static final int LOOKUP_SECONDS = 4;

  private JobStates() {}

  /** The state of a record in the request's schedule. */
  static JobState of(Request request, FoundRecord job) {
    var lookup = ScheduleServiceDescribeJobsRequest.newBuilder().setTopic(request.name());
    return lookUp(request, lookup.addVersions(JobVersions.of(job))).getState();
  }

  /** The state is unspecified if the schedule cannot be read in time. */
  static JobStatus lookUp(Request request, ScheduleServiceDescribeJobsRequest.Builder lookup) {
    try {
      return ScheduleServiceGrpc.newBlockingStub(request.admin())
          .withDeadlineAfter(LOOKUP_SECONDS, TimeUnit.SECONDS)
          .describeJobs(lookup.build())
          .getJobs(0);
    } catch (StatusRuntimeException _) {
      return JobStatus.getDefaultInstance();
    }
  }

  public static Cell cell(JobState state) {
    return Cell.text(
        switch (state) {
          case JOB_STATE_WAITING -> "Waiting";
          case JOB_STATE_DELIVERED -> "Delivered";
          case JOB_STATE_CANCELLED -> "Cancelled, and not delivered";
          case JOB_STATE_CANCELLED_OR_DELIVERED -> "Cancelled, but perhaps delivered before";
          case JOB_STATE_REPLACED -> "Replaced by a newer job";
          case JOB_STATE_IN_TRANSACTION -> "Being changed by a transaction; look again later";
          case JOB_STATE_NOT_FOUND ->
              "No job has this key: it never existed, or it has finished and was compacted";
          default -> "Unknown; search for its key";
        });
  }
}
