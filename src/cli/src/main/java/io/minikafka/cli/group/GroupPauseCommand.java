package io.minikafka.cli.group;

import io.minikafka.admin.v1.QueueServicePauseRequest;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
    name = "pause",
    description = "Stop giving a queue's jobs to its workers until it is resumed.",
    footer = {
      "",
      "Running jobs can finish, and producers can add jobs. Neither a restart nor apply ends the pause.",
      "",
      "Examples:",
      "  minikafka group pause workers"
    })
final class GroupPauseCommand extends QueuePauseChange {
  @Override
  public Integer call() throws IOException {
    var request = QueueServicePauseRequest.newBuilder().setGroup(group).setValidateOnly(dryRun);
    var response = admin.queues(stub -> stub.pause(request.build()));
    return print(response.getQueue(), response.getChanged(), "pause", "is paused already");
  }
}
