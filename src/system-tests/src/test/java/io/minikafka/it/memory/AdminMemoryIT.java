package io.minikafka.it.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.minikafka.admin.v1.TopicServiceCreateRequest;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.TopicServiceGrpc.TopicServiceBlockingStub;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The admin API of a broker with a 64 MiB heap. */
@Timeout(180)
@Slow
class AdminMemoryIT {
  private static final List<String> SMALL_HEAP = List.of("env", "JAVA_OPTS=-Xmx64m");
  private static final TopicServiceDescribeRequest DESCRIBE =
      TopicServiceDescribeRequest.newBuilder().setName("t").build();

  @TempDir Path dir;
  private final List<ManagedChannel> channels = new ArrayList<>();

  @AfterEach
  void disconnect() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  @Test
  void partitionsThatDoNotFitAreRefused() throws Exception {
    try (BrokerProcess broker = BrokerProcess.startBy(SMALL_HEAP, dir.resolve("data"))) {
      var topics = TopicServiceGrpc.newBlockingStub(connect(broker));
      Status status =
          assertThrows(StatusRuntimeException.class, () -> topics.create(topic(10_000)))
              .getStatus();
      assertEquals(Status.Code.RESOURCE_EXHAUSTED, status.getCode());
      assertTrue(String.valueOf(status.getDescription()).contains("-Xmx"), status::toString);
    }
  }

  @Test
  void unreadResponsesAreLimitedAndReleased() throws Exception {
    try (BrokerProcess broker = BrokerProcess.startBy(SMALL_HEAP, dir.resolve("data"))) {
      var topics = TopicServiceGrpc.newBlockingStub(connect(broker));
      topics.create(topic(4_000));
      // Far more than the limit in total: a response that was read no longer counts.
      for (int i = 0; i < 100; i++) {
        assertEquals(4_000, topics.describe(DESCRIBE).getPartitionsCount());
      }

      // Results pile up only in rounds in which the workers get ahead of the event loop.
      for (int round = 0; round < 15; round++) {
        ManagedChannel stalled = connect(broker);
        // Calls that wait for the connection would be sent one by one, each with its request.
        awaitResponse(TopicServiceGrpc.newBlockingStub(stalled), broker);
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, describeWithoutReading(stalled).getCode());
        stalled.shutdownNow();
        awaitResponse(topics, broker);
      }
    }
  }

  /** Starts many calls, and returns the status of the first one that ends. */
  private static Status describeWithoutReading(ManagedChannel channel) throws Exception {
    CompletableFuture<Status> ended = new CompletableFuture<>();
    List<ClientCall<TopicServiceDescribeRequest, ?>> calls = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      var call = channel.newCall(TopicServiceGrpc.getDescribeMethod(), CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
              ended.complete(status);
            }
          },
          new Metadata());
      calls.add(call);
    }
    // All calls open before the first request. One that opens after unread responses have filled
    // the connection's window only waits, and is not refused.
    for (var call : calls) {
      call.sendMessage(DESCRIBE);
      call.halfClose();
    }
    return ended.get(20, TimeUnit.SECONDS);
  }

  private static void awaitResponse(TopicServiceBlockingStub topics, BrokerProcess broker)
      throws IOException {
    while (true) {
      try {
        assertEquals(4_000, topics.describe(DESCRIBE).getPartitionsCount());
        return;
      } catch (StatusRuntimeException e) {
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, e.getStatus().getCode(), broker.output());
      }
    }
  }

  private static TopicServiceCreateRequest topic(int partitions) {
    return TopicServiceCreateRequest.newBuilder()
        .setName("t")
        .setPartitionCount(partitions)
        .build();
  }

  private ManagedChannel connect(BrokerProcess broker) {
    channels.add(
        NettyChannelBuilder.forAddress("127.0.0.1", broker.httpPort())
            .usePlaintext()
            .flowControlWindow(4096)
            .build());
    return channels.getLast();
  }
}
