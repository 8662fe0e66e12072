package io.minikafka.broker;

import io.minikafka.caller.Caller;
import io.minikafka.membership.Capacity;
import io.minikafka.membership.ClusterDeletion;
import io.minikafka.membership.ClusterStatus;
import io.minikafka.membership.Decommission;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Responds to the calls about the cluster for a broker that is not in one. */
public record SingleNodeAdministration(BrokerAdministration broker)
    implements ClusterAdministration {
  @Override
  public CompletableFuture<Result<ClusterStatus>> describe() {
    return broker.describe().thenApply(found -> found.map(SingleNodeAdministration::status));
  }

  private static ClusterStatus status(BrokerDescription description) {
    DiskUse disk = description.disk();
    Optional<Capacity> space =
        disk.usableBytes().isPresent() && disk.fileSystemBytes().isPresent()
            ? Optional.of(
                new Capacity(disk.usableBytes().getAsLong(), disk.fileSystemBytes().getAsLong()))
            : Optional.empty();
    String clusterId = description.facts().identity().clusterId();
    return new ClusterStatus(clusterId, 1, List.of(), new ClusterStatus.SingleNode(), space, 0);
  }

  @Override
  public CompletableFuture<Result<Decommission>> decommission(
      Caller caller, String address, boolean validateOnly) {
    return describe()
        .thenApply(found ->
            found
                .flatMap(status -> Decommission.check(status, address, validateOnly))
                .map(node -> new Decommission(node, false)));
  }

  @Override
  public CompletableFuture<Result<ClusterDeletion>> delete(
      Caller caller, String clusterId, boolean validateOnly) {
    return Result.refusedFuture(
        BrokerError.NOT_POSSIBLE, "this broker is a single node and has no storage nodes");
  }
}
