package io.minikafka.cli.schedule;

import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.JobSelection;
import io.minikafka.admin.v1.JobVersion;
import io.minikafka.admin.v1.ScheduleServiceListJobsResponse;

/** Selects exactly the jobs that a listing has shown. Also for the console. */
public final class JobVersions {
  private JobVersions() {}

  public static JobVersion of(FoundRecord job) {
    return JobVersion.newBuilder()
        .setOffset(job.getOffset())
        .setDueTimeMs(job.getTimestampMs())
        .build();
  }

  public static JobSelection of(ScheduleServiceListJobsResponse page) {
    return JobSelection.newBuilder()
        .setEndOffset(page.getTransactionOpen() ? 0 : page.getEndOffset())
        .addAllVersions(page.getJobsList().stream().map(JobVersions::of).toList())
        .build();
  }
}
