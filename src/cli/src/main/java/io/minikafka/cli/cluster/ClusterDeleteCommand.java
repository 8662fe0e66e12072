package io.minikafka.cli.cluster;

import io.minikafka.admin.v1.ClusterServiceDeleteRequest;
import io.minikafka.admin.v1.ClusterServiceDeleteResponse;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.text.Printable;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "delete",
    description = "Permanently delete an abandoned cluster ID from the storage nodes.",
    footer = {
      "",
      "Send it to a running cluster on the same storage nodes, as a superuser. The",
      "abandoned cluster must have no running broker. Shows what will be deleted and",
      "asks for confirmation. If it is interrupted, repeat it.",
      "",
      "Examples:",
      "  minikafka cluster delete staging --dry-run",
      "  minikafka cluster delete staging"
    })
final class ClusterDeleteCommand extends ChangeCommand {
  @Parameters(paramLabel = "CLUSTER-ID", description = "The abandoned cluster's ID.")
  String clusterId = "";

  @Mixin ConsentOption consent;

  @Override
  public Integer call() throws IOException {
    ClusterServiceDeleteResponse found = delete(true);
    if (!dryRun && !consent.yes) {
      output.forPeople(spec, true).ifPresent(to -> to.println("would delete " + inWords(found)));
    }
    if (!dryRun) {
      if (!consent.isGiven(spec, "delete cluster %s and all its topics".formatted(clusterId))) {
        return 1;
      }
      boolean deleted = false;
      while (!deleted) {
        deleted = delete(false).getDeleted();
      }
    }
    printResult(
        new JsonObject()
            .put("clusterId", clusterId)
            .put("ledgerCount", found.getLedgers().getLedgerCount())
            .put("sizeBytes", found.getLedgers().getSizeBytes())
            .putIf(found.hasLastLeaderAt(), "lastLeaderAt", found.getLastLeaderAt())
            .putIf(!found.getDeployment().isEmpty(), "deployment", found.getDeployment())
            .put("dryRun", dryRun),
        (dryRun ? "would delete " : "deleted ") + inWords(found));
    return 0;
  }

  private ClusterServiceDeleteResponse delete(boolean validateOnly) throws IOException {
    var request =
        ClusterServiceDeleteRequest.newBuilder()
            .setClusterId(clusterId)
            .setValidateOnly(validateOnly);
    return admin.cluster(stub -> stub.delete(request.build()));
  }

  private String inWords(ClusterServiceDeleteResponse found) {
    return "cluster %s%s (data: %s; last leader: %s)"
        .formatted(
            Printable.of(clusterId),
            found.getDeployment().isEmpty()
                ? ""
                : " of the deployment " + Printable.of(found.getDeployment()),
            ClusterOutput.text(found.getLedgers()),
            Formats.orDash(found.hasLastLeaderAt(), Formats.time(found.getLastLeaderAt())));
  }
}
