package io.minikafka.frontend.grpc;

import static io.minikafka.frontend.grpc.ControlPlane.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import grpc.health.v1.HealthGrpc;
import grpc.health.v1.HealthOuterClass.HealthCheckRequest;
import grpc.health.v1.HealthOuterClass.HealthCheckResponse;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.minikafka.admin.v1.TopicServiceCreateResponse;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.topic.Topic;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls that meet each other, give up, or come for something else than topics. */
@QuarkusTest
@Timeout(60)
@TestProfile(FakeBrokerProfile.class)
class TopicServiceRacesTest extends TopicServiceBench {
  @Inject CancelledCalls calls;

  /** The timeout goes out as a header only, so that it is the server alone that keeps it. */
  @Test
  void changeThatExpiresInTheQueueIsNotApplied() {
    CountDownLatch gate = broker.occupyWorker();
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER), "200m");
    var hurried =
        client.topics.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    Status.Code code = refused(() -> hurried.create(client.request("late", 1).build())).code();
    assertEquals(Status.Code.DEADLINE_EXCEEDED, code);
    gate.countDown();
    client.create("next", 1);
    assertEquals(List.of("next"), broker.topics().topics().stream().map(Topic::name).toList());
  }

  @Test
  void changeThatIsCancelledInTheQueueIsNotApplied() throws InterruptedException {
    CountDownLatch gate = broker.occupyWorker();
    calls.reset();
    var call =
        TopicServiceGrpc.newFutureStub(client.channel).create(client.request("late", 1).build());
    calls.awaitEntered();
    call.cancel(true);
    calls.awaitCancelled();
    gate.countDown();
    client.create("next", 1);
    assertEquals(List.of("next"), broker.topics().topics().stream().map(Topic::name).toList());
  }

  @Test
  void oneOfManyConcurrentCreationsOfATopicSucceeds() throws Exception {
    List<String> outcomes =
        together(
            16,
            () -> {
              try {
                TopicServiceCreateResponse made =
                    client.topics.create(client.request("t", 3).build());
                return made.getTopic().getId();
              } catch (StatusRuntimeException e) {
                return e.getStatus().getCode().toString();
              }
            });
    String id = broker.topic("t").orElseThrow().id().toString();
    assertEquals(1, outcomes.stream().filter(id::equals).count(), outcomes.toString());
    assertEquals(15, outcomes.stream().filter("ALREADY_EXISTS"::equals).count());
    assertEquals(3, broker.stores().open.size());
  }

  @Test
  void concurrentCreationsAndDeletionsLeaveNoPartialTopic() throws Exception {
    List<String> outcomes =
        together(
            12,
            () -> {
              for (int i = 0; i < 20; i++) {
                try {
                  client.create("t", 2);
                  client.topics.delete(TopicServiceDeleteRequest.newBuilder().setName("t").build());
                } catch (StatusRuntimeException e) {
                  Status.Code code = e.getStatus().getCode();
                  if (code != Status.Code.ALREADY_EXISTS && code != Status.Code.NOT_FOUND) {
                    return code.toString();
                  }
                }
              }
              return "";
            });
    assertTrue(outcomes.stream().allMatch(String::isEmpty), outcomes.toString());
    int partitions = broker.topic("t").map(topic -> topic.partitions().size()).orElse(0);
    assertEquals(partitions, broker.stores().open.size());
  }

  @Test
  void healthOfTheServiceIsServed() {
    HealthCheckResponse health =
        HealthGrpc.newBlockingStub(client.channel)
            .check(
                HealthCheckRequest.newBuilder()
                    .setService("minikafka.admin.v1.TopicService")
                    .build());
    assertEquals(HealthCheckResponse.ServingStatus.SERVING, health.getStatus());
  }
}
