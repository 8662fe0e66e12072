package io.minikafka.it.cluster.failover;

import static io.minikafka.frontend.kafka.DataRequests.batch;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.net.HostAndPort;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServiceWatchLagRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.TopicServiceListRequest;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.PatchAgent;
import io.minikafka.it.cluster.PrivateNetwork;
import io.minikafka.it.cluster.SupervisedCluster;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.protocol.Fetch;
import io.minikafka.protocol.Frames;
import io.minikafka.suite.Chaos;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients keep their connections to a leader while it is replaced. It must respond to nothing
 * afterwards: neither to new requests, nor to those that it accepted while it held the lease.
 */
@Chaos
class DeposedLeaderIT {
  private static final DataRequests TOPIC = new DataRequests("t", Uuid.ZERO_UUID);

  /** Longer than the lease, and shorter than an isolated leader retries before it exits. */
  private static final int PARKED_MS = TestCluster.PATIENT_SESSION_MS * 5 / 4;

  @TempDir static Path root;
  private static PrivateNetwork network;
  private static TestCluster cluster;
  private static Broker leader;
  private static Broker successor;

  private final List<AutoCloseable> connections = new ArrayList<>();

  @BeforeAll
  static void startStorage() throws Exception {
    network = new PrivateNetwork(SupervisedCluster.NODES);
    cluster = new TestCluster(root, network::machine).hostNames().patient();
    cluster.bootstrap();
    leader = cluster.addBroker();
    successor = cluster.addBroker();
  }

  @AfterAll
  static void stopStorage() throws IOException {
    try (var _ = network;
        var _ = cluster) {
      // Only closes them.
    }
  }

  @AfterEach
  void stopBrokers() throws Exception {
    for (AutoCloseable connection : connections) {
      connection.close();
    }
    leader.node().kill();
    successor.node().kill();
    network.heal();
  }

  @Test
  void aPausedLeaderRespondsToNothingWhenItWakes() throws Throwable {
    startBrokers("paused", "");
    Client producer = new Client(leader, false);
    Executable wake =
        () -> {
          producer.send(produce());
          leader.node().resume();
        };
    assertEquals(Set.of(), responsesAfter(leader.node()::suspend, wake));
    assertFalse(producer.isAnswered());
    leader.node().assertRefused(1, "this broker left its cluster");
  }

  @Test
  void anIsolatedLeaderRespondsToNothing() throws Throwable {
    startBrokers("isolated", "");
    Client producer = new Client(leader, false);
    Executable fault =
        () -> {
          isolate();
          producer.send(produce());
        };
    assertEquals(Set.of(), responsesAfter(fault, () -> {}));
    assertTrue(leader.node().isAlive(), "only the lease may have prevented the responses");
    network.heal();
    assertFalse(producer.isAnswered());
    leader.node().assertRefused(1, "this broker left its cluster");
  }

  @Test
  void negativeControlALeaderThatIgnoresTheLeaseRespondsToEveryRead() throws Throwable {
    startBrokers(
        "control", PatchAgent.returnTrue(root, "io.minikafka.bookkeeper.Leadership#holdsLease"));
    leader.node().awaitOutput(PatchAgent.APPLIED);
    assertEquals(
        Set.of("Kafka", "Kafka, parked", "native", "native, parked", "gRPC", "gRPC stream"),
        responsesAfter(DeposedLeaderIT::isolate, () -> {}));
  }

  private static void startBrokers(String clusterId, String leaderOptions) throws Exception {
    String flag = "-Dminikafka.cluster-id=" + clusterId;
    leader.node().javaOptions(leaderOptions).start(flag).awaitOutput(" serves: ");
    successor.node().start(flag);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", leader.dataAddress()))) {
      admin.createTopics(List.of(new NewTopic(TOPIC.name(), 1, (short) 1))).all().get();
    }
    successor.node().awaitOutput(" stands by: ");
  }

  private static void isolate() {
    network.partition(List.of(leader.node()), cluster.storage());
  }

  /** The reads to which the old leader responds after its successor has appended a record. */
  private Set<String> responsesAfter(Executable fault, Executable afterSending) throws Throwable {
    Client kafka = new Client(leader, false);
    Client own = new Client(leader, true);
    ManagedChannel channel = openChannel();
    var samples =
        GroupServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(Node.LIMIT_S, TimeUnit.SECONDS)
            .watchLag(GroupServiceWatchLagRequest.getDefaultInstance());
    samples.next();
    Map<String, Callable<Boolean>> reads = new TreeMap<>();
    Client parkedKafka = new Client(leader, false);
    Client parkedOwn = new Client(leader, true);
    reads.put("Kafka, parked", parkedKafka.fetch(0, PARKED_MS)::isAnswered);
    reads.put("native, parked", parkedOwn.fetch(0, PARKED_MS)::isAnswered);
    Node.await("parked fetches", () -> metrics().contains("minikafka_parked_fetches 2.0"));

    fault.execute();
    successor.node().awaitOutput(" serves: ");
    assertTrue(new Client(successor, false).send(produce()).isAnswered());
    long deposedS = Instant.now().getEpochSecond();

    // To the old leader, offset 1 is out of range.
    reads.put("Kafka", kafka.fetch(1, 0)::isAnswered);
    reads.put("native", own.fetch(1, 0)::isAnswered);
    Future<?> topics =
        TopicServiceGrpc.newFutureStub(channel)
            .withDeadlineAfter(Node.LIMIT_S, TimeUnit.SECONDS)
            .list(TopicServiceListRequest.getDefaultInstance());
    reads.put("gRPC", () -> succeeds(topics::get));
    reads.put(
        "gRPC stream",
        () ->
            succeeds(() -> {
              while (samples.next().getAt().getSeconds() < deposedS) {
                // Taken while it still held the lease, or at least before the append.
              }
              return null;
            }));
    afterSending.execute();

    Set<String> responses = new TreeSet<>();
    for (var read : reads.entrySet()) {
      if (read.getValue().call()) {
        responses.add(read.getKey());
      }
    }
    return responses;
  }

  private static boolean succeeds(Callable<?> call) throws Exception {
    try {
      call.call();
      return true;
    } catch (ExecutionException | StatusRuntimeException e) {
      assertEquals(Status.Code.UNAVAILABLE, Status.fromThrowable(e).getCode(), e::toString);
      return false;
    }
  }

  private ManagedChannel openChannel() {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(leader.adminAddress())
            .proxyDetector(_ -> null)
            .usePlaintext()
            .build();
    connections.add(channel::shutdownNow);
    return channel;
  }

  private static String metrics() throws IOException {
    URI uri = URI.create("http://" + leader.adminAddress() + "/q/metrics");
    try (InputStream body = uri.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }

  private static byte[] produce() {
    return KafkaWire.frame(TOPIC.produce(-1, batch("none", "value")), 9, 1);
  }

  /** A connection to the data port that has been served once. It never retries. */
  private final class Client {
    private final Socket socket;
    private final boolean isNative;

    Client(Broker broker, boolean isNative) throws IOException {
      HostAndPort address = HostAndPort.fromString(broker.dataAddress());
      this.socket = new Socket(address.getHost(), address.getPort());
      this.isNative = isNative;
      connections.add(socket);
      socket.setSoTimeout(Node.LIMIT_S * 1000);
      assertTrue(fetch(0, 0).isAnswered());
    }

    Client fetch(long offset, int waitMs) throws IOException {
      if (!isNative) {
        return send(
            KafkaWire.frame(TOPIC.fetch(offset).setMinBytes(1).setMaxWaitMs(waitMs), 12, 1));
      }
      var partition = new Fetch.PartitionV0(TOPIC.name(), 0, offset, 1 << 20);
      ByteBuffer frame =
          Frames.request(Fetch.V0, 1, new Fetch.RequestV0(waitMs, List.of(partition)));
      byte[] bytes = new byte[frame.remaining()];
      frame.get(bytes);
      return send(bytes);
    }

    Client send(byte[] frame) throws IOException {
      socket.getOutputStream().write(frame);
      return this;
    }

    /** Waits for a response or for the connection's end. */
    boolean isAnswered() throws IOException {
      try {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int length = in.readInt();
        in.skipNBytes(isNative ? Integer.reverseBytes(length) : length);
        return true;
      } catch (EOFException | SocketException closed) {
        return false;
      }
    }
  }
}
