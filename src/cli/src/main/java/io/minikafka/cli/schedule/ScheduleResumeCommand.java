package io.minikafka.cli.schedule;

import io.minikafka.admin.v1.ScheduleServiceResumeRequest;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
    name = "resume",
    description = "End a schedule's pause.",
    footer = {
      "",
      "Overdue jobs are delivered at once. 'minikafka schedule jobs' lists them before.",
      "",
      "Examples:",
      "  minikafka schedule resume jobs.later"
    })
final class ScheduleResumeCommand extends PauseChangeCommand {
  @Override
  public Integer call() throws IOException {
    var request = ScheduleServiceResumeRequest.newBuilder().setTopic(topic).setValidateOnly(dryRun);
    var response = admin.schedules(stub -> stub.resume(request.build()));
    return print(response.getSchedule(), response.getChanged(), "resume", "is not paused");
  }
}
