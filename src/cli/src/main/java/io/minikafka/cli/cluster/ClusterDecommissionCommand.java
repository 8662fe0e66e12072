package io.minikafka.cli.cluster;

import io.minikafka.admin.v1.ClusterServiceDecommissionRequest;
import io.minikafka.admin.v1.ClusterServiceDecommissionResponse;
import io.minikafka.admin.v1.StorageNode;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "decommission",
    description = "Replace the copies of a stopped storage node, then remove it from the cluster.",
    footer = {
      "",
      "Check with --dry-run, stop the node, and keep its disk until this command has",
      "finished. It is safe to interrupt and repeat. The first three nodes run",
      "ZooKeeper: they can be replaced at the same address, but not removed.",
      "",
      "Examples:",
      "  minikafka cluster decommission s4 --dry-run",
      "  minikafka cluster decommission s4"
    })
final class ClusterDecommissionCommand extends ChangeCommand {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  @Parameters(paramLabel = "HOST[:PORT]", description = "The node, as cluster status lists it.")
  String address = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    ClusterServiceDecommissionResponse progress = advance();
    String reported = "";
    while (!dryRun && !progress.getRemoved()) {
      String left = ClusterOutput.text(progress.getNode().getUnderReplicated());
      if (!left.equals(reported)) {
        err().println("left to copy: " + left);
        err().flush();
        reported = left;
      }
      Thread.sleep(POLL_INTERVAL);
      progress = advance();
    }
    StorageNode node = progress.getNode();
    printResult(
        new JsonObject()
            .put("address", node.getAddress())
            .put("removed", progress.getRemoved())
            .put("dryRun", dryRun),
        (dryRun ? "would remove %s once it has stopped" : "removed %s; its disk may be erased")
            .formatted(Printable.of(node.getAddress())));
    return 0;
  }

  private ClusterServiceDecommissionResponse advance() throws IOException {
    var request =
        ClusterServiceDecommissionRequest.newBuilder().setAddress(address).setValidateOnly(dryRun);
    return admin.cluster(stub -> stub.decommission(request.build()));
  }
}
