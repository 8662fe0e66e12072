package io.minikafka.it.cluster.failover;

import static io.minikafka.it.cluster.SupervisedCluster.log;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.BucketServer;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.PrivateNetwork;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Machine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Two brokers on a bucket, each through a proxy of its own. They have the timeouts of production,
 * and frequent snapshots, offloads and deletions. One thread.
 */
final class SupervisedBucketCluster implements AutoCloseable {
  private static final String PREFIX = "faults";
  private static final Pattern LEFT = Pattern.compile("broker left its cluster: .*");
  private static final List<String> FLAGS =
      List.of(
          "-Dminikafka.cluster.snapshot-interval-ms=10000",
          "-Dminikafka.cluster.delete-delay-ms=10000",
          "-Dminikafka.cluster.cache-bytes=1MiB",
          "-Dminikafka.bucket.recovery-point-interval-ms=20000",
          "-Dminikafka.bucket.delete-delay-ms=5000",
          "-Dminikafka.log.segment-bytes=128KiB",
          "-Dminikafka.group.offsets-segment-bytes=64KiB",
          "-Dminikafka.storage.retention-check-interval-ms=5000",
          "-Dminikafka.kafka.default-partitions=2");

  record Member(Node node, BucketProxy proxy, String dataAddress, Operator operator) {}

  record Roles(Member leader, Member standby) {}

  private final Path root;
  private final Bucket storage;
  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Member> members = new ArrayList<>();
  private final Set<Member> keptDown = new HashSet<>();
  private int exits;

  /** On loopback. The brokers are down until {@link #restart}. */
  SupervisedBucketCluster(Path root, BucketServer server) throws IOException {
    this(root, server, Optional.empty());
  }

  /** On a network, the hosts broker1 and broker2 reach the bucket by name. */
  SupervisedBucketCluster(Path root, BucketServer server, Optional<PrivateNetwork> network)
      throws IOException {
    this.root = root;
    storage = server.open(PREFIX + "/cluster/1");
    for (int id = 1; id <= 2; id++) {
      String name = "broker" + id;
      Machine machine = network.map(one -> one.machine(name)).orElse(Machine.LOOPBACK);
      InetAddress test =
          network.map(PrivateNetwork::clientAddress).orElse(InetAddress.getLoopbackAddress());
      BucketProxy proxy = new BucketProxy(server, test);
      int port = FreePorts.next();
      int httpPort = FreePorts.next();
      List<String> command = new ArrayList<>(machine.prefix());
      command.addAll(
          BucketServer.env(
              network.map(one -> one.nameBucket(proxy, test)).orElse(proxy.environment())));
      command.addAll(
          List.of(
              Node.launcher(),
              "serve",
              "--cluster=" + server.location(PREFIX),
              "--port=" + port,
              "--http-port=" + httpPort,
              "-Dminikafka.node-id=" + id));
      command.addAll(TestCluster.hostFlags(machine.host(), network.isPresent()));
      command.addAll(FLAGS);
      // The heap of a 512 MiB container.
      Node node = new Node(root.resolve(name), command).javaOptions("-Xmx128m");
      members.add(
          new Member(
              node,
              proxy,
              machine.host() + ":" + port,
              new Operator(machine.host() + ":" + httpPort)));
    }
    keptDown.addAll(members);
  }

  List<Member> members() {
    return List.copyOf(members);
  }

  String dataAddresses() {
    return members.stream().map(Member::dataAddress).collect(joining(","));
  }

  /** Returns the member's node, whose process is about to be ended on purpose. */
  Node keepDown(Member member) {
    keptDown.add(member);
    return member.node();
  }

  /** Starts the brokers that were kept down. */
  void restart() throws IOException {
    for (Member member : keptDown) {
      member.node().start();
    }
    keptDown.clear();
  }

  /** Restarts a broker that has left its cluster. No process may end for another reason. */
  void supervise() throws Exception {
    for (Member member : members) {
      Node node = member.node();
      if (!node.isAlive() && !keptDown.contains(member)) {
        String output = node.output();
        Matcher left = LEFT.matcher(output);
        assertTrue(left.find(), () -> node + " has ended:\n" + output);
        assertEquals(1, node.exitCode(), output);
        log("  %s: %s", node, left.group());
        exits++;
        node.start();
      }
    }
  }

  int exits() {
    return exits;
  }

  /** Empty unless one broker serves and the other could take over. */
  Optional<Roles> roles() throws Exception {
    for (List<Member> order : List.of(members, members.reversed())) {
      Roles roles = new Roles(order.getFirst(), order.getLast());
      String standby = roles.standby.node.output();
      if (roles.leader.node.output().contains(" serves: ")
          && standby.contains(" stands by: ")
          && !standby.contains(" serves: ")
          && passes(roles.leader, "ready")
          && passes(roles.standby, "ready")) {
        return Optional.of(roles);
      }
    }
    return Optional.empty();
  }

  /** Sends the probe "live" or "ready", with the timeout that it has in Kubernetes. */
  boolean passes(Member member, String probe) throws InterruptedException {
    URI uri = URI.create("http://%s/q/health/%s".formatted(member.operator.adminAddress(), probe));
    try {
      return http.send(
                  HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(5)).build(),
                  BodyHandlers.discarding())
              .statusCode()
          == 200;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * The IDs of the ledgers that a leader is writing. Their metadata is the smallest, because it has
   * no index yet.
   */
  List<String> openLedgers() throws IOException {
    List<Bucket.Item> all = list("ledgers/");
    long smallest = all.stream().mapToLong(Bucket.Item::size).min().orElseThrow();
    return all.stream()
        .filter(item -> item.size() == smallest)
        .map(SupervisedBucketCluster::ledgerId)
        .toList();
  }

  List<String> ledgers() throws IOException {
    return list("ledgers/").stream().map(SupervisedBucketCluster::ledgerId).toList();
  }

  /** Includes its seal. */
  int objectsOf(String ledger) throws IOException {
    return list("entries/" + ledger + "/").size();
  }

  private static String ledgerId(Bucket.Item metadata) {
    return metadata.key().substring("ledgers/".length());
  }

  private List<Bucket.Item> list(String prefix) throws IOException {
    Bucket.Page page = storage.list(prefix, false, null);
    assertNull(page.next(), "too many objects in " + prefix);
    return page.objects();
  }

  /** Kills the brokers, and prints the output of every process. */
  @Override
  public void close() throws IOException {
    for (Member member : members) {
      member.node.close();
      member.proxy.close();
    }
    storage.close();
    http.close();
    TestCluster.printLogs(root);
  }
}
