package io.minikafka.frontend.grpc;

import io.minikafka.admin.v1.BrokerRole;
import io.minikafka.admin.v1.ClusterBroker;
import io.minikafka.admin.v1.ClusterService;
import io.minikafka.admin.v1.ClusterServiceDecommissionRequest;
import io.minikafka.admin.v1.ClusterServiceDecommissionResponse;
import io.minikafka.admin.v1.ClusterServiceDeleteRequest;
import io.minikafka.admin.v1.ClusterServiceDeleteResponse;
import io.minikafka.admin.v1.ClusterServiceDescribeRequest;
import io.minikafka.admin.v1.ClusterServiceDescribeResponse;
import io.minikafka.admin.v1.LedgerTotal;
import io.minikafka.admin.v1.StorageNode;
import io.minikafka.admin.v1.StorageNodeState;
import io.minikafka.broker.AuditedCluster;
import io.minikafka.broker.ClusterAdministration;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.SingleNodeAdministration;
import io.minikafka.frontend.grpc.call.Calls;
import io.minikafka.frontend.grpc.convert.BrokerMessages;
import io.minikafka.frontend.grpc.convert.GroupMessages;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.ClusterDeletion;
import io.minikafka.membership.ClusterStatus;
import io.minikafka.membership.StorageNodeStatus;
import io.minikafka.membership.StorageStatus;
import io.quarkus.grpc.GrpcService;
import io.smallrye.mutiny.Uni;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Implements {@code minikafka.admin.v1.ClusterService}. Calls start on event loops. */
@GrpcService
public class ClusterGrpcService implements ClusterService {
  private final BrokerAccess broker;
  private final Calls calls;

  ClusterGrpcService(BrokerAccess broker) {
    this.broker = broker;
    this.calls = new Calls("ClusterService", broker);
  }

  @Override
  public Uni<ClusterServiceDescribeResponse> describe(ClusterServiceDescribeRequest request) {
    Optional<ClusterAdministration> member = broker.cluster();
    return member.isPresent()
        ? calls.askInAnyState(member.get()::describe, ClusterGrpcService::message)
        : calls.ask((controls, _) -> cluster(controls).describe(), ClusterGrpcService::message);
  }

  @Override
  public Uni<ClusterServiceDecommissionResponse> decommission(
      ClusterServiceDecommissionRequest request) {
    return calls.ask(
        (controls, caller) ->
            cluster(controls).decommission(caller, request.getAddress(), request.getValidateOnly()),
        progress ->
            ClusterServiceDecommissionResponse.newBuilder()
                .setNode(message(progress.node()))
                .setRemoved(progress.removed())
                .build());
  }

  @Override
  public Uni<ClusterServiceDeleteResponse> delete(ClusterServiceDeleteRequest request) {
    return calls.ask(
        (controls, caller) ->
            cluster(controls).delete(caller, request.getClusterId(), request.getValidateOnly()),
        ClusterGrpcService::message);
  }

  private ClusterAdministration cluster(ControlPlane controls) {
    return new AuditedCluster(
        broker.cluster().orElseGet(() -> new SingleNodeAdministration(controls.broker())),
        controls.security().audit());
  }

  private static ClusterServiceDescribeResponse message(ClusterStatus status) {
    List<String> problems = status.problems();
    var message =
        ClusterServiceDescribeResponse.newBuilder()
            .setClusterId(status.clusterId())
            .setClustered(!(status.view() instanceof ClusterStatus.SingleNode))
            .setHealthy(problems.isEmpty())
            .addAllProblems(problems)
            .addAllWarnings(status.warnings())
            .setReplicas(status.replicas());
    status.brokers().forEach(one -> message.addBrokers(message(one)));
    status
        .space()
        .ifPresent(space ->
            message.setUsableBytes(space.freeBytes()).setCapacityBytes(space.totalBytes()));
    if (status.view() instanceof ClusterStatus.Connected(StorageStatus storage, _)) {
      storage.nodes().forEach(node -> message.addStorageNodes(message(node)));
      message
          .setUnderReplicated(message(storage.underReplicated()))
          .setUnavailable(message(storage.unavailable()))
          .addAllOtherClusterIds(storage.otherClusterIds());
    }
    status.failovers().ifPresent(message::setFailoverCount);
    status.bucket().ifPresent(message::setBucket);
    if (status.snapshotTimeMs() > 0) {
      message.setSnapshotAt(
          BrokerMessages.timestamp(Instant.ofEpochMilli(status.snapshotTimeMs())));
    }
    return message.build();
  }

  private static ClusterServiceDeleteResponse message(ClusterDeletion step) {
    var message =
        ClusterServiceDeleteResponse.newBuilder()
            .setLedgers(message(step.ledgers()))
            .setDeployment(step.deployment())
            .setDeleted(step.deleted());
    if (step.lastLeaderMs() > 0) {
      message.setLastLeaderAt(BrokerMessages.timestamp(Instant.ofEpochMilli(step.lastLeaderMs())));
    }
    return message.build();
  }

  private static ClusterBroker message(BrokerStatus broker) {
    return ClusterBroker.newBuilder()
        .setAddress(broker.address())
        .setRole(BrokerRole.valueOf("BROKER_ROLE_" + broker.role().name()))
        .setLagTime(GroupMessages.duration(broker.lagMs()))
        .setVersion(broker.profile().version())
        .setReason(broker.reason())
        .build();
  }

  private static StorageNode message(StorageNodeStatus node) {
    var message =
        StorageNode.newBuilder()
            .setAddress(node.address())
            .setState(StorageNodeState.valueOf("STORAGE_NODE_STATE_" + node.state().name()))
            .setZookeeper(node.zooKeeper())
            .setUnderReplicated(message(node.underReplicated()));
    node.volume()
        .ifPresent(volume ->
            message.setFreeBytes(volume.freeBytes()).setCapacityBytes(volume.totalBytes()));
    return message.build();
  }

  private static LedgerTotal message(io.minikafka.membership.LedgerTotal total) {
    return LedgerTotal.newBuilder()
        .setLedgerCount(total.ledgers())
        .setSizeBytes(total.bytes())
        .build();
  }
}
