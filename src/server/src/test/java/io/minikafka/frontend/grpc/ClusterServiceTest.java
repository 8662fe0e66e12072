package io.minikafka.frontend.grpc;

import static io.minikafka.frontend.grpc.ControlPlane.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import io.minikafka.admin.v1.ClusterServiceDecommissionRequest;
import io.minikafka.admin.v1.ClusterServiceDescribeRequest;
import io.minikafka.admin.v1.ClusterServiceDescribeResponse;
import io.minikafka.admin.v1.ClusterServiceGrpc;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import org.junit.jupiter.api.Test;

/** The service on a single node. {@code ClusterAdminIT} calls it in a cluster. */
@QuarkusTest
@TestProfile(FakeBrokerProfile.class)
class ClusterServiceTest extends TopicServiceBench {
  @Test
  void aSingleNodeHasOneCopyAndItsOwnDisk() {
    assertEquals(
        ClusterServiceDescribeResponse.newBuilder()
            .setClusterId("cluster")
            .setHealthy(true)
            .setReplicas(1)
            .setUsableBytes(1L << 30)
            .setCapacityBytes(1L << 40)
            .build(),
        ClusterServiceGrpc.newBlockingStub(client.channel)
            .describe(ClusterServiceDescribeRequest.getDefaultInstance()));
  }

  @Test
  void aSingleNodeHasNothingToDecommission() {
    var request = ClusterServiceDecommissionRequest.newBuilder().setAddress("s4").build();
    var refusal =
        refused(() -> ClusterServiceGrpc.newBlockingStub(client.channel).decommission(request));
    assertEquals(Status.Code.FAILED_PRECONDITION, refusal.code());
    assertEquals("this broker is a single node and has no storage nodes", refusal.message());
  }
}
