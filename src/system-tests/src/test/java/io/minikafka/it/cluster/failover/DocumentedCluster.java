package io.minikafka.it.cluster.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.BucketServer;
import io.minikafka.bucket.Minio;
import io.minikafka.deploy.ManualPage;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.PrivateNetwork;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.fixture.Launcher;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs the manual's commands for machines on a {@link PrivateNetwork}. One thread. */
@NullMarked
final class DocumentedCluster implements AutoCloseable {
  enum Backend {
    BUCKET,
    STORAGE_NODES
  }

  final PrivateNetwork network;
  final List<Node> storage = new ArrayList<>();
  final List<Node> brokers = new ArrayList<>();

  private final Path root;
  private final List<Node> nodes = new ArrayList<>();
  private @Nullable Minio minio;
  private @Nullable BucketProxy bucket;

  DocumentedCluster(Path root) throws IOException {
    this.root = root;
    network = new PrivateNetwork(List.of("s1", "s2", "s3", "b1", "b2", "client"));
  }

  /** Starts the bucket or the storage nodes, but not the two brokers. */
  void install(Backend backend, boolean onlyIpv6, String launcher) throws Exception {
    InetAddress test = onlyIpv6 ? network.useOnlyIpv6() : network.clientAddress();
    String serve;
    // The manual's alternative to security, because the tests' clients have no credentials.
    Map<String, String> variables = new HashMap<>(Map.of("MINIKAFKA_HOST", "0.0.0.0"));
    if (backend == Backend.BUCKET) {
      minio = Minio.start(root.resolve("minio"));
      bucket = new BucketProxy(minio, test);
      variables.putAll(network.nameBucket(bucket, test));
      serve = command("bucket-cluster.md", "serve").replace("my-bucket", BucketServer.BUCKET);
    } else {
      createCertificates();
      for (int id = 1; id <= 3; id++) {
        String line =
            command("cluster.md", "storage")
                .replace("--id 1", "--id " + id)
                .replace(" s1.", " s" + id + ".");
        Node node = node("s" + id, line.replace(" --data-dir /data --bootstrap", ""));
        storage.add(node.useLauncher(launcher).start("--bootstrap"));
      }
      for (Node node : storage) {
        node.awaitOutput(" serves: ");
      }
      serve = command("cluster.md", "serve --cluster s1");
    }
    for (String host : List.of("b1", "b2")) {
      brokers.add(node(host, serve).environment(variables).useLauncher(launcher));
    }
    network
        .nameServer()
        .set("brokers.example", brokers.stream().map(b -> InetAddress.ofLiteral(host(b))).toList());
  }

  private void createCertificates() throws Exception {
    String script = ManualPage.block("operate/cluster", "TLS", "sh");
    var result =
        Launcher.runCommand(Map.of(), List.of("env", "-C", "" + root, "sh", "-ec", script));
    assertEquals(0, result.exitCode(), result.err());
  }

  private static String command(String page, String start) throws IOException {
    String text = Files.readString(Path.of("docs/operate", page)).replaceAll("\\\\\n *", "");
    String line =
        text.lines().filter(one -> one.startsWith("minikafka " + start)).findFirst().orElseThrow();
    return line.replaceAll("^minikafka | +#.*", "");
  }

  /** A node that is not started yet. */
  Node node(String host, String arguments) {
    return node(host, host, arguments);
  }

  Node node(String host, String name, String arguments) {
    List<String> words = new ArrayList<>(network.machine(host).prefix());
    words.addAll(List.of("env", "-C", root.toString(), Node.launcher()));
    words.addAll(List.of(arguments.split(" ", -1)));
    nodes.add(new Node(root.resolve(name), words));
    return nodes.getLast();
  }

  /** Its IP address, as it is written before a port. */
  String host(Node node) {
    return network.machine(node.toString()).host();
  }

  Operator operator(Node broker) {
    return new Operator(host(broker) + ":8080");
  }

  /** Runs a script on a client's host, with the launcher as $0, and returns its output. */
  String run(String script) throws Exception {
    return run("client", script);
  }

  String run(String host, String script) throws Exception {
    List<String> words = new ArrayList<>(network.machine(host).prefix());
    words.addAll(List.of("sh", "-ec", script, Node.launcher()));
    try (Node client = new Node(root.resolve("client"), words).withoutDataDirFlag().start()) {
      assertEquals(0, client.exitCode(), client.output());
      return client.output();
    }
  }

  @Override
  public void close() throws IOException {
    try (var _ = network;
        var _ = minio;
        var _ = bucket) {
      nodes.forEach(Node::close);
      TestCluster.printLogs(root);
    }
  }
}
