package io.minikafka.cli.cluster;

import io.minikafka.admin.v1.ClusterServiceDescribeRequest;
import io.minikafka.admin.v1.ClusterServiceDescribeResponse;
import io.minikafka.cli.command.AdminCommand;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "status",
    description = "Show the brokers, the storage nodes, free space and data with too few copies.",
    footer = {
      "",
      "While the cluster is healthy, any one broker or storage node may be stopped.",
      "",
      "Examples:",
      "  minikafka cluster status",
      "  until minikafka cluster status --check; do sleep 5; done"
    })
final class ClusterStatusCommand extends AdminCommand {
  @Option(names = "--check", description = "Exit with 1 unless the cluster is healthy.")
  boolean check;

  @Override
  public Integer call() throws IOException {
    ClusterServiceDescribeResponse status =
        admin.cluster(stub -> stub.describe(ClusterServiceDescribeRequest.getDefaultInstance()));
    if (output.isJson()) {
      ClusterOutput.json(status).print();
    } else {
      ClusterOutput.print(status, out());
    }
    return check && !status.getHealthy() ? 1 : 0;
  }
}
