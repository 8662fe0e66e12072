package io.minikafka.cli.schedule;

import io.minikafka.admin.v1.JobSelection;
import io.minikafka.admin.v1.JobState;
import io.minikafka.admin.v1.JobStatus;
import io.minikafka.admin.v1.ScheduleServiceCancelJobsRequest;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
    name = "cancel",
    description = "Cancel waiting jobs, so that they are never delivered.",
    footer = {
      "",
      JobChangeCommand.FOOTER
          + " A job that is already cancelled is not an error. With IDs, the"
          + " topic can also be a queue.",
      "",
      "Examples:",
      "  minikafka schedule cancel mails order-17 order-18",
      "  minikafka schedule cancel jobs.later --filter 'value.customer == 7' --yes"
    })
final class ScheduleCancelCommand extends JobChangeCommand {
  ScheduleCancelCommand() {
    super("cancel", "cancelled", JobState.JOB_STATE_CANCELLED);
  }

  @Override
  List<JobStatus> send(JobSelection selection, boolean validateOnly) throws IOException {
    var request =
        ScheduleServiceCancelJobsRequest.newBuilder()
            .setTopic(jobs.topic)
            .setSelection(selection)
            .setValidateOnly(validateOnly)
            .build();
    return admin.schedules(stub -> stub.cancelJobs(request)).getJobsList();
  }
}
