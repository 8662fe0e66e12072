package io.minikafka.it.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.it.cluster.TestCluster.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One network namespace per node, on a bridge that leads nowhere else. The test's clients use one
 * more port of that bridge, and can always reach every node.
 *
 * <p>The namespaces have no names. Each is held by a process that ends with this JVM, so a killed
 * test leaves nothing behind. Close all clients first. One thread.
 */
public final class PrivateNetwork implements AutoCloseable {
  /** No interface has this address, so frames to it are dropped without an error. */
  private static final String NOWHERE = "02:00:00:00:00:00";

  private final List<Process> namespaces = new ArrayList<>();
  private final Map<String, Machine> machines = new LinkedHashMap<>();
  private final String subnet;
  private final String clientLink;

  /** Skips the test if this process may not create namespaces. */
  public PrivateNetwork(List<String> nodes) throws IOException {
    try {
      long bridge = newNamespace();
      // RFC 2544 reserves 198.18.0.0/15 for tests.
      subnet = "198.%d.%d.".formatted(18 + bridge / 256 % 2, bridge % 256);
      clientLink = "minikafka" + bridge % 1_000_000;
      String routes = ip(List.of(), "route show table all match " + subnet + "1");
      assumeTrue(
          routes.lines().allMatch(route -> route.startsWith("default")),
          subnet + "0 is in use: " + routes);
      ip(enter(bridge), "link add bridge type bridge\nlink set dev bridge up");
      plugIn(List.of(), clientLink, bridge, 1);
      for (String node : nodes) {
        List<String> prefix = enter(newNamespace());
        ip(prefix, "link set lo up");
        machines.put(
            node, new Machine(plugIn(prefix, "eth0", bridge, machines.size() + 2), prefix));
      }
    } catch (IOException | RuntimeException | Error e) {
      namespaces.forEach(Process::destroy);
      throw e;
    }
  }

  private long newNamespace() throws IOException {
    String check = "ip link set lo up && nsenter --version >/dev/null && echo ready && exec cat";
    Process holder;
    try {
      holder =
          new ProcessBuilder("unshare", "--net", "sh", "-c", check)
              .redirectErrorStream(true)
              .start();
    } catch (IOException e) {
      holder = abort("network namespaces need Linux and its unshare command");
    }
    namespaces.add(holder);
    String line = holder.inputReader().readLine();
    assumeTrue("ready".equals(line), "cannot create a network namespace (needs root): " + line);
    return holder.pid();
  }

  private static List<String> enter(long namespace) {
    return List.of("nsenter", "--net=/proc/%d/ns/net".formatted(namespace));
  }

  private String plugIn(List<String> namespace, String link, long bridge, int port) {
    ip(
        namespace,
        """
        link add %1$s type veth peer name port%2$d netns %3$d
        address add %4$s%2$d/24 dev %1$s
        link set %1$s up"""
            .formatted(link, port, bridge, subnet));
    ip(enter(bridge), "link set port%d master bridge up".formatted(port));
    return subnet + port;
  }

  public Machine machine(String node) {
    return machines.get(node);
  }

  /** Where the nodes reach the test. */
  public InetAddress clientAddress() {
    return InetAddress.ofLiteral(subnet + 1);
  }

  List<String> addresses() {
    return machines.values().stream().map(Machine::host).toList();
  }

  /** Drops all packets between the two groups, in both directions. */
  public void partition(Collection<Node> some, Collection<Node> others) {
    some.forEach(node -> drop(node, others));
    others.forEach(node -> drop(node, some));
  }

  private void drop(Node from, Collection<Node> to) {
    StringBuilder commands = new StringBuilder();
    for (Node node : to) {
      commands.append(
          "neighbour replace %s lladdr %s dev eth0 nud permanent\n"
              .formatted(machine(node.toString()).host(), NOWHERE));
    }
    ip(machine(from.toString()).prefix(), commands.toString());
  }

  /** Ends all partitions. */
  public void heal() {
    machines.values().forEach(node -> ip(node.prefix(), "neighbour flush dev eth0 nud permanent"));
  }

  private static String ip(List<String> namespace, String commands) {
    List<String> words = new ArrayList<>(namespace);
    words.addAll(List.of("ip", "-batch", "-"));
    try {
      Process ip = new ProcessBuilder(words).redirectErrorStream(true).start();
      try (var in = ip.getOutputStream()) {
        in.write((commands + "\n").getBytes(UTF_8));
      }
      String output = new String(ip.getInputStream().readAllBytes(), UTF_8);
      assertEquals(0, ip.onExit().join().exitValue(), commands + ": " + output);
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try {
      ip(List.of(), "link delete " + clientLink);
    } finally {
      namespaces.forEach(Process::destroy);
    }
  }
}
