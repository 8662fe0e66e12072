package io.minikafka.cli.schedule;

import io.minikafka.admin.v1.ScheduleServicePauseRequest;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
    name = "pause",
    description = "Stop a schedule's delivery until it is resumed.",
    footer = {
      "",
      "Producers can still add, replace and cancel jobs. Neither a restart nor apply ends the pause.",
      "",
      "Examples:",
      "  minikafka schedule pause jobs.later"
    })
final class SchedulePauseCommand extends PauseChangeCommand {
  @Override
  public Integer call() throws IOException {
    var request = ScheduleServicePauseRequest.newBuilder().setTopic(topic).setValidateOnly(dryRun);
    var response = admin.schedules(stub -> stub.pause(request.build()));
    return print(response.getSchedule(), response.getChanged(), "pause", "is paused already");
  }
}
