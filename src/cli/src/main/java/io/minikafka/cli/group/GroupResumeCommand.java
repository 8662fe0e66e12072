package io.minikafka.cli.group;

import io.minikafka.admin.v1.QueueServiceResumeRequest;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
    name = "resume",
    description = "End a queue's pause.",
    footer = {"", "Examples:", "  minikafka group resume workers"})
final class GroupResumeCommand extends QueuePauseChange {
  @Override
  public Integer call() throws IOException {
    var request = QueueServiceResumeRequest.newBuilder().setGroup(group).setValidateOnly(dryRun);
    var response = admin.queues(stub -> stub.resume(request.build()));
    return print(response.getQueue(), response.getChanged(), "resume", "is not paused");
  }
}
