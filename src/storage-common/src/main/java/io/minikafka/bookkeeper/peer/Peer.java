package io.minikafka.bookkeeper.peer;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a storage node, which uses four consecutive ports.
 *
 * @param port the first one, for ZooKeeper's clients
 */
public record Peer(String host, int port) {
  public static final int PORTS = 4;
  public static final int DEFAULT_PORT = 2181;

  /** The znode that lists the peers that run ZooKeeper. */
  public static final String VOTERS_PATH = "/minikafka-peers";

  /**
   * The znode with a child for each refilling node, named by its bookie ID. A child may say what
   * the node waits for.
   */
  public static final String REFILLING_PATH = "/minikafka-refilling";

  /** The znode with a child for each ledger whose loss an operator has accepted. */
  public static final String LOST_PATH = "/minikafka-lost";

  private static final int MAX_PORT = 65_536 - PORTS;
  private static final int PROBE_TIMEOUT_MS = 2_000;

  /** BookKeeper cannot parse a bookie address that is an IPv6 literal. */
  private static final Pattern FORM =
      Pattern.compile("([a-z0-9][a-z0-9.-]*)(?::([0-9]{1,5}))?", Pattern.CASE_INSENSITIVE);

  /**
   * @throws IllegalArgumentException with a message that follows the name of a flag
   */
  public static Peer parse(String text) {
    Matcher form = FORM.matcher(text.strip());
    if (!form.matches()) {
      throw new IllegalArgumentException(
          "has \"%s\", must be HOST[:PORT] with a host name or an IPv4 address; for IPv6, use a host name"
              .formatted(text));
    }
    int port = form.group(2) == null ? DEFAULT_PORT : Integer.parseInt(form.group(2));
    if (port < 1 || port > MAX_PORT) {
      throw new IllegalArgumentException(
          "has \"%s\", whose port must be 1 to %d".formatted(text, MAX_PORT));
    }
    return new Peer(form.group(1).toLowerCase(Locale.ROOT), port);
  }

  /** Parses a comma-separated list; throws like {@link #parse}. */
  public static List<Peer> parseAll(String text) {
    List<Peer> peers = new ArrayList<>();
    for (String item : text.split(",", -1)) {
      peers.add(parse(item));
    }
    return List.copyOf(peers);
  }

  /** The inverse of {@link #parseAll}, and a ZooKeeper connect string. */
  public static String join(List<Peer> peers) {
    return peers.stream().map(Peer::toString).collect(joining(","));
  }

  /** The peer with this bookie ID, which is its host and bookie port. */
  public static Optional<Peer> ofBookie(String id) {
    Matcher form = FORM.matcher(id);
    return form.matches() && form.group(2) != null
        ? Optional.of(new Peer(form.group(1), Integer.parseInt(form.group(2)) - (PORTS - 1)))
        : Optional.empty();
  }

  public String bookieId() {
    return host + ":" + bookiePort();
  }

  public int quorumPort() {
    return port + 1;
  }

  public int electionPort() {
    return port + 2;
  }

  public int bookiePort() {
    return port + 3;
  }

  /** False if the name does not resolve. */
  public boolean isLoopback() {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /** Connects to one of this node's ports. Connecting and each read time out after two seconds. */
  public Socket connect(int toPort) throws IOException {
    Socket socket = new Socket();
    try {
      socket.setSoTimeout(PROBE_TIMEOUT_MS);
      socket.connect(new InetSocketAddress(host, toPort), PROBE_TIMEOUT_MS);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** Why the ZooKeeper port cannot be reached. ZooKeeper's client only reports that it cannot. */
  public Optional<String> probe(Optional<PeerTls> tls) {
    try (Socket socket = connect(port)) {
      if (tls.isPresent()) {
        return tls.get().handshakeError(socket, this);
      }
      return Optional.empty();
    } catch (UnknownHostException e) {
      return Optional.of("unknown host");
    } catch (ConnectException e) {
      return StartupStatus.of(this)
          .map(StartupStatus::activity)
          .or(() -> Optional.of(String.valueOf(e.getMessage())));
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** Explains, peer by peer, why no ZooKeeper session could be opened. */
  public static String diagnose(List<Peer> peers, Optional<PeerTls> tls) {
    String reachable =
        tls.isPresent()
            ? "has no quorum, or rejects this certificate"
            : "has no quorum, requires TLS, or is not a storage node";
    return peers.stream()
        .map(peer -> peer + ": " + peer.probe(tls).orElse(reachable))
        .collect(joining("; "));
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
