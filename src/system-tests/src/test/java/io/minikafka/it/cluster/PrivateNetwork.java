package io.minikafka.it.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.bucket.BucketProxy;
import io.minikafka.it.cluster.TestCluster.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * One network namespace per node, on a bridge that leads nowhere else. The test's clients use one
 * more port of that bridge, and can always reach every node.
 *
 * <p>Each node is a host as Debian installs it: it has the node's name, which its own hosts file
 * maps to 127.0.1.1. It resolves other names with the {@link #nameServer}, which the test's own JVM
 * does not use.
 *
 * <p>The namespaces have no names. Each is held by a process that ends with this JVM, so a killed
 * test leaves nothing behind. Close all clients first. One thread.
 */
public final class PrivateNetwork implements AutoCloseable {
  /** No interface has this address, so frames to it are dropped without an error. */
  private static final String NOWHERE = "02:00:00:00:00:00";

  /** Runs for each process, which then sees the volumes that were mounted before its start. */
  private static final String BECOME_HOST =
      """
      hostname "${0##*/}"
      for file in "$0"/*; do mount --no-mtab --bind "$file" "/etc/${file##*/}"; done
      exec "$@"
      """;

  /** Far from the nodes' addresses, because glibc sorts by the length of the common prefix. */
  private static final int FIRST_ADDED_ADDRESS = 129;

  private final NameServer nameServer = new NameServer();
  private final Path etc = Files.createTempDirectory("minikafka-hosts");
  private final List<Process> namespaces = new ArrayList<>();
  private final Map<String, Machine> machines = new LinkedHashMap<>();
  private final String subnet;
  private final String clientLink;
  private int nextAddress = FIRST_ADDED_ADDRESS;

  /** Skips the test if this process may not create namespaces. */
  public PrivateNetwork(List<String> nodes) throws IOException {
    try {
      long bridge = newNamespace();
      // RFC 2544 reserves 198.18.0.0/15 for tests.
      subnet = "198.%d.%d.".formatted(18 + bridge / 256 % 2, bridge % 256);
      clientLink = "minikafka" + bridge % 1_000_000;
      assumeUnused(subnet + 1);
      ip(enter(bridge), "link add bridge type bridge\nlink set dev bridge up");
      plugIn(List.of(), clientLink, bridge, 1);
      nameServer.listen(clientAddress());
      for (String node : nodes) {
        addHost(node, bridge);
      }
    } catch (IOException | RuntimeException | Error e) {
      release();
      throw e;
    }
  }

  private static void assumeUnused(String address) {
    String routes = ip(List.of(), "route show table all match " + address);
    assumeTrue(
        routes.lines().allMatch(route -> route.contains("default")),
        address + " is in use: " + routes);
  }

  private void addHost(String node, long bridge) throws IOException {
    List<String> prefix = new ArrayList<>(enter(newNamespace()));
    ip(prefix, "link set lo up");
    String address = plugIn(prefix, "eth0", bridge, machines.size() + 2);
    Path files = Files.createDirectory(etc.resolve(node));
    Files.writeString(files.resolve("nsswitch.conf"), "hosts: files dns\n");
    useNameServer(node, clientAddress());
    setHostsEntry(node, "127.0.1.1 " + node);
    prefix.addAll(List.of("unshare", "--mount", "--uts", "--propagation=slave"));
    prefix.addAll(List.of("sh", "-ec", BECOME_HOST, files.toString()));
    machines.put(node, new Machine(address, List.copyOf(prefix)));
    nameServer.set(node, List.of(InetAddress.ofLiteral(address)));
  }

  private void useNameServer(String node, InetAddress address) throws IOException {
    Files.writeString(
        etc.resolve(node, "resolv.conf"), "nameserver " + address.getHostAddress() + "\n");
  }

  /** Runs commands of {@code ip} on a node, one on each line. */
  public void configure(String node, String commands) {
    ip(machine(node).prefix(), commands);
  }

  /** Replaces the line for the node's own name in its hosts file. */
  public void setHostsEntry(String node, String line) throws IOException {
    Files.writeString(
        etc.resolve(node, "hosts"),
        "127.0.0.1 localhost\n" + line + "\n::1 localhost ip6-localhost ip6-loopback\n");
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
        link set %1$s up\
        """
            .formatted(link, port, bridge, subnet));
    ip(enter(bridge), "link set port%d master bridge up".formatted(port));
    return subnet + port;
  }

  public Machine machine(String node) {
    return machines.get(node);
  }

  /** The file of a node's network namespace. */
  public String namespace(String node) {
    return machine(node).prefix().get(1).replace("--net=", "");
  }

  /** Where the nodes reach the test. */
  public InetAddress clientAddress() {
    return InetAddress.ofLiteral(subnet + 1);
  }

  /** Gives the test one more address. It refuses connections until the test listens on it. */
  public InetAddress addClientAddress() {
    String address = subnet + nextAddress++;
    ip(List.of(), "address add %s/24 dev %s".formatted(address, clientLink));
    return InetAddress.ofLiteral(address);
  }

  /** Names a proxy that listens on this address, and returns the variables that use the name. */
  public Map<String, String> nameBucket(BucketProxy proxy, InetAddress address) {
    nameServer.set("bucket", List.of(address));
    Map<String, String> variables = new HashMap<>(proxy.environment());
    String host = "\\[?" + Pattern.quote(address.getHostAddress()) + "]?";
    variables.replaceAll((_, value) -> value.replaceAll(host, "bucket"));
    return variables;
  }

  /** It knows every node by its name. */
  public NameServer nameServer() {
    return nameServer;
  }

  /**
   * Replaces each node's IPv4 address with an IPv6 address, or skips the test. Call it once, before
   * {@link #machine}.
   *
   * @return where the nodes now reach the test
   */
  public InetAddress useOnlyIpv6() throws IOException {
    Path disabled = Path.of("/proc/sys/net/ipv6/conf", clientLink, "disable_ipv6");
    assumeTrue(Files.exists(disabled) && Files.readAllLines(disabled).contains("0"), "needs IPv6");
    assumeUnused(toIpv6(subnet + 1));
    ip(List.of(), "address add %s/64 dev %s nodad".formatted(toIpv6(subnet + 1), clientLink));
    InetAddress client = InetAddress.ofLiteral(toIpv6(subnet + 1));
    nameServer.listen(client);
    for (var node : machines.entrySet()) {
      Machine old = node.getValue();
      String address = toIpv6(old.host());
      ip(old.prefix(), "address delete %s/24 dev eth0".formatted(old.host()));
      ip(old.prefix(), "address add %s/64 dev eth0 nodad".formatted(address));
      node.setValue(new Machine("[" + address + "]", old.prefix()));
      useNameServer(node.getKey(), client);
      nameServer.set(node.getKey(), List.of(InetAddress.ofLiteral(address)));
    }
    return client;
  }

  /** A unique local address with the same digits. */
  private static String toIpv6(String ipv4) {
    return "fd00:" + ipv4.replaceFirst("\\.(\\d+)$", "::$1").replace('.', ':');
  }

  /** Drops all packets between the two groups, in both directions. */
  public void partition(Collection<Node> some, Collection<Node> others) {
    some.forEach(node -> drop(node, others));
    others.forEach(node -> drop(node, some));
  }

  private void drop(Node from, Collection<Node> to) {
    for (Node node : to) {
      drop(machine(from.toString()), InetAddress.ofLiteral(machine(node.toString()).host()));
    }
  }

  private static void drop(Machine from, InetAddress to) {
    ip(
        from.prefix(),
        "neighbour replace %s lladdr %s dev eth0 nud permanent"
            .formatted(to.getHostAddress(), NOWHERE));
  }

  /** Drops the packets of every node to this address. */
  public void silence(InetAddress address) {
    machines.values().forEach(node -> drop(node, address));
  }

  /** Ends every {@link #partition} and {@link #silence}. */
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
  public void close() throws IOException {
    try {
      ip(List.of(), "link delete " + clientLink);
    } finally {
      release();
    }
  }

  private void release() throws IOException {
    namespaces.forEach(Process::destroy);
    nameServer.close();
    Node.delete(etc);
  }
}
