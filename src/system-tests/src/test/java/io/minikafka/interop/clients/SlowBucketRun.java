package io.minikafka.interop.clients;

import io.grpc.StatusRuntimeException;
import io.minikafka.FreePorts;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketServer;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Default brokers and clients on a {@link SlowBucket} or with a {@link NetworkFault}, for one
 * measurement. One thread.
 */
public final class SlowBucketRun implements AutoCloseable {
  private static final String PREFIX = "slow";
  private static final long POLL_MS = 3_000;

  private final SlowBucket scenario;
  private final BucketServer server;
  private final BucketNetwork network;
  private final String launcher;
  private final Path dir;
  private final int port = FreePorts.next();
  private final int httpPort = FreePorts.next();
  private final List<Node> brokers = new ArrayList<>();
  private final Map<String, ChildProcess> clients = new TreeMap<>();
  private final Map<String, Long> figures = new TreeMap<>();

  public SlowBucketRun(SlowBucket scenario, BucketServer server, String launcher, Path dir)
      throws IOException {
    this(scenario, BucketNetwork.loopback(server), server, launcher, dir);
  }

  public SlowBucketRun(NetworkFault fault, BucketServer server, String launcher, Path dir)
      throws IOException {
    this(SlowBucket.NORMAL, new FaultyNetwork(fault, server, dir), server, launcher, dir);
  }

  private SlowBucketRun(
      SlowBucket scenario, BucketNetwork network, BucketServer server, String launcher, Path dir) {
    this.scenario = scenario;
    this.server = server;
    this.network = network;
    this.launcher = launcher;
    this.dir = dir;
    network.proxies().forEach(scenario::applyTo);
  }

  /** Runs a leader and a standby. Returns the figures by name. */
  public Map<String, Long> cluster(int seconds) throws Exception {
    Node leader = startBroker("--cluster", httpPort);
    leader.awaitOutput(" serves: ");
    Node standby = startBroker("--cluster", FreePorts.next());
    standby.awaitOutput(" stands by: ");
    runClients(seconds);
    figures.put("leader-changes", countLines(standby.output(), "Elected as the leader"));
    figures.put("lease-expiries", countLines(leader.output(), "lease expired|until the lease"));
    figures.put("unfit", countLines(leader.output(), "unfit to lead"));
    figures.put("transaction-timeouts", countLines(leader.output(), "exceeded its timeout"));
    long sentBytes =
        network.proxies().stream().mapToLong(proxy -> proxy.bodyBytes("PUT entries")).sum();
    figures.put("log-sent-percent", Math.round(100.0 * sentBytes / storedLogBytes()));
    return figures;
  }

  /** Runs one broker with {@code --bucket}. Returns the figures by name. */
  public Map<String, Long> singleBroker(int seconds) throws Exception {
    startBroker("--bucket", httpPort).awaitOutput(" serves: ");
    runClients(seconds);
    return figures;
  }

  private Node startBroker(String mode, int ownHttpPort) throws IOException {
    String name = "broker" + (brokers.size() + 1);
    List<String> command = new ArrayList<>(network.machine(name).prefix());
    command.addAll(BucketServer.env(network.environment()));
    command.addAll(
        List.of(
            launcher,
            "serve",
            mode + "=" + server.location(PREFIX),
            "--host=" + network.machine(name).host(),
            "--port=" + port,
            "--http-port=" + ownHttpPort,
            "-Dminikafka.topics=warm-up,java:6,librdkafka:6"
                + (scenario == SlowBucket.STREAMS ? ",keys:24,counts:24" : "")));
    brokers.add(new Node(dir.resolve(name), command));
    return brokers.getLast().javaOptions("-XX:MaxRAM=512m").start();
  }

  private void runClients(int seconds) throws Exception {
    List<String> arguments = List.of(leaderHost() + ":" + port, "" + seconds);
    Path classes = dir.resolve("classes");
    if (scenario == SlowBucket.STREAMS) {
      startClient(
          "streams",
          Program.compile("streams", "KeyCounts", classes)
              .with(arguments)
              .with(dir.resolve("state").toString()));
    }
    startClient("java", Program.compile("streams", "SteadyClients", classes).with(arguments));
    startClient(
        "librdkafka",
        Program.condaPython("python/steady_clients.py", "confluent_kafka")
            .with(arguments)
            .with("" + scenario.burstMb()));

    long putsBefore = puts();
    long beganNanos = System.nanoTime();
    watchBroker(beganNanos, beganNanos + seconds * 1_000_000_000L);
    figures.put(
        "puts-per-minute",
        Math.round((puts() - putsBefore) * 60e9 / (System.nanoTime() - beganNanos)));
    for (String name : clients.keySet()) {
      collect(name);
    }
  }

  private String leaderHost() {
    return network.machine(brokers.getFirst().toString()).host();
  }

  private void startClient(String name, Program program) throws IOException {
    clients.put(
        name, new ChildProcess(program, List.of(), Files.createDirectory(dir.resolve(name))));
  }

  private void watchBroker(long beganNanos, long endNanos)
      throws IOException, InterruptedException {
    Operator operator = new Operator(leaderHost() + ":" + httpPort);
    Set<Long> points = new HashSet<>();
    while (System.nanoTime() - endNanos < 0) {
      boolean faulty = network.applyFaults((System.nanoTime() - beganNanos) / 1_000_000_000);
      if (faulty
          && countLines(brokers.getFirst().output(), "is at generation 1:") < clients.size()) {
        throw new AssertionError("the fault began before the clients; the machine is too busy");
      }
      Thread.sleep(POLL_MS);
      try {
        var status = operator.bucketStatus();
        if (status.hasRecoveryPointAt()) {
          boolean isNew = points.add(status.getRecoveryPointAt().getSeconds());
          if (faulty) {
            figures.merge("recovery-points-in-fault", isNew ? 1L : 0L, Long::sum);
          }
          figures.merge(
              "oldest-recovery-point-s", status.getRecoveryPointAge().getSeconds(), Math::max);
        }
        if (brokers.size() > 1) {
          operator
              .status()
              .getProblemsList()
              .forEach(problem -> figures.merge("status: " + problem, 1L, Long::sum));
        }
      } catch (StatusRuntimeException e) {
        figures.merge("status: " + e.getStatus().getCode(), 1L, Long::sum);
      }
    }
    if (network.hasFaultsLeft()) {
      figures.put("fault-outlasted-clients", 1L);
    }
    figures.put("recovery-points", (long) points.size());
  }

  private void collect(String client) throws IOException, InterruptedException {
    for (String line : clients.get(client).output()) {
      String[] figure = line.split("=", 2);
      figures.put(client + "." + figure[0], Long.valueOf(figure[1]));
    }
    String log = Files.readString(dir.resolve(client).resolve("stderr"));
    figures.put(client + ".warnings", countLines(log, "\\] (WARN|ERROR) |^%[0-4]\\|"));
    figures.put(
        client + ".disconnections",
        countLines(log, "Node \\S+ disconnected|Disconnecting from node|\\|FAIL\\|"));
  }

  private long puts() {
    return network.proxies().stream()
        .flatMap(proxy -> proxy.requestsByKind().entrySet().stream())
        .filter(kind -> kind.getKey().startsWith("PUT"))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  private long storedLogBytes() throws IOException {
    long bytes = 0;
    try (Bucket bucket = server.open(PREFIX)) {
      String token = null;
      do {
        Bucket.Page page = bucket.list("cluster/1/entries/", false, token);
        bytes += page.objects().stream().mapToLong(Bucket.Item::size).sum();
        token = page.next();
      } while (token != null);
    }
    return bytes;
  }

  private static long countLines(String text, String regex) {
    return text.lines().filter(Pattern.compile(regex).asPredicate()).count();
  }

  @Override
  public void close() throws IOException {
    brokers.forEach(Node::kill);
    try (network) {
      for (ChildProcess client : clients.values()) {
        client.kill();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
