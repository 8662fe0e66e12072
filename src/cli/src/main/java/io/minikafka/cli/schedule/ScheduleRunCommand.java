package io.minikafka.cli.schedule;

import io.minikafka.admin.v1.JobSelection;
import io.minikafka.admin.v1.JobState;
import io.minikafka.admin.v1.JobStatus;
import io.minikafka.admin.v1.ScheduleServiceRunJobsRequest;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
    name = "run",
    description = "Make waiting jobs due now.",
    footer = {
      "",
      JobChangeCommand.FOOTER
          + " In a paused schedule, the jobs run when it is resumed. A recurring job gets one more run.",
      "",
      "Examples:",
      "  minikafka schedule run jobs.later order-17",
      "  minikafka schedule run jobs.later --until +1h --yes"
    })
final class ScheduleRunCommand extends JobChangeCommand {
  private boolean hasWarned;

  ScheduleRunCommand() {
    super("run", "triggered", JobState.JOB_STATE_WAITING);
  }

  @Override
  List<JobStatus> send(JobSelection selection, boolean validateOnly) throws IOException {
    var request =
        ScheduleServiceRunJobsRequest.newBuilder()
            .setTopic(jobs.topic)
            .setSelection(selection)
            .setValidateOnly(validateOnly)
            .build();
    var response = admin.schedules(stub -> stub.runJobs(request));
    String blocked = response.getSchedule().getBlockedReason();
    if (!blocked.isEmpty() && !hasWarned) {
      hasWarned = true;
      err().println("due jobs still wait: " + blocked);
    }
    return response.getJobsList();
  }
}
