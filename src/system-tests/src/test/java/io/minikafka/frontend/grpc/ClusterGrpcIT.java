package io.minikafka.frontend.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.it.cluster.OnCluster;
import io.minikafka.it.fixture.BrokerProcess;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The gRPC contracts against a cluster's leader. */
@OnCluster
class ClusterGrpcIT {
  private static BrokerProcess leader;
  private static URI address;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    leader = BrokerProcess.start(directory.resolve("data"));
    address = URI.create("http://127.0.0.1:%d/".formatted(leader.httpPort()));
  }

  @AfterAll
  static void stop() {
    leader.close();
  }

  @Test
  void aTopicIsDescribedWithTheFlushPolicyInForce() {
    try (ControlPlane client = new ControlPlane(address)) {
      client.topics.create(client.request("lax", 1).putSettings("flush.policy", "none").build());
      var described =
          client.topics.describe(TopicServiceDescribeRequest.newBuilder().setName("lax").build());
      client.topics.delete(TopicServiceDeleteRequest.newBuilder().setName("lax").build());
      assertEquals(
          Map.of("flush.policy", "commit"), TopicServiceBench.own(described.getSettingsList()));
    }
  }

  @Nested
  class Topics extends RealBrokerContract {
    Topics() {
      http = address;
    }
  }

  @Nested
  class Logs extends LogServiceContract {
    Logs() {
      http = address;
    }

    @Override
    boolean alwaysFlushes() {
      return true;
    }
  }

  @Nested
  class LogStreams extends LogServiceStreamsContract {
    LogStreams() {
      http = address;
    }
  }

  @Nested
  class Groups extends GroupOfClientsContract {
    Groups() {
      http = address;
    }

    @Override
    int port() {
      return leader.port();
    }
  }

  @Nested
  class Reflection extends ForeignClientContract {
    Reflection() {
      http = address;
    }
  }
}
