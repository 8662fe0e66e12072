package io.minikafka.broker;

import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.caller.Caller;
import io.minikafka.membership.ClusterDeletion;
import io.minikafka.membership.ClusterStatus;
import io.minikafka.membership.Decommission;
import io.minikafka.result.Result;
import java.util.concurrent.CompletableFuture;

/**
 * Adds audit events to the changes of a cluster. A command repeats its call until it is done, so
 * the steps before the last are routine. Any thread; never blocks.
 */
public record AuditedCluster(ClusterAdministration cluster, Audit audit)
    implements ClusterAdministration {
  @Override
  public CompletableFuture<Result<ClusterStatus>> describe() {
    return cluster.describe();
  }

  @Override
  public CompletableFuture<Result<Decommission>> decommission(
      Caller caller, String address, boolean validateOnly) {
    return audit.change(
        caller,
        AuditAction.CLUSTER_DECOMMISSION,
        address,
        validateOnly,
        () -> cluster.decommission(caller, address, validateOnly),
        (event, step) -> event.detail("done", step.removed()).routineIf(!step.removed()));
  }

  @Override
  public CompletableFuture<Result<ClusterDeletion>> delete(
      Caller caller, String clusterId, boolean validateOnly) {
    return audit.change(
        caller,
        AuditAction.CLUSTER_DELETE,
        clusterId,
        validateOnly,
        () -> cluster.delete(caller, clusterId, validateOnly),
        (event, step) -> event.detail("done", step.deleted()).routineIf(!step.deleted()));
  }
}
