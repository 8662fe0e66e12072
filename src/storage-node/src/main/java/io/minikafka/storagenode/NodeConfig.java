package io.minikafka.storagenode;

import static java.util.stream.Collectors.toMap;

import io.minikafka.bookkeeper.peer.Hosts;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bookkeeper.peer.PeerTls;
import io.minikafka.cli.storage.StorageCommand;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The checked flags of a storage node.
 *
 * @param self this node's address
 * @param voters the nodes that run ZooKeeper
 */
record NodeConfig(
    int id,
    Peer self,
    List<Peer> voters,
    Optional<String> host,
    Optional<Integer> httpPort,
    Path dataDir,
    boolean bootstrap,
    Optional<PeerTls.Sources> tls,
    Map<String, String> overrides) {
  private static final int VOTERS = 3;

  /**
   * @throws NodeFailure if a flag is wrong
   */
  static NodeConfig of(StorageCommand flags) {
    List<Peer> peers = peers(flags.peers);
    if (flags.id < 1 || flags.id > peers.size()) {
      throw new NodeFailure(
          "--id is %d, must be this node's position in --peers, 1 to %d; to add a node, append its address to --peers",
          flags.id, peers.size());
    }
    for (String name : flags.overrides.keySet()) {
      if (!name.matches("(bookie|zookeeper)\\..+")) {
        throw new NodeFailure("-D %s must start with bookie. or zookeeper.", name);
      }
    }
    if (flags.httpPort != null && (flags.httpPort < 1 || flags.httpPort > 65_535)) {
      throw new NodeFailure("--http-port is %d, must be 1 to 65535", flags.httpPort);
    }
    var config =
        new NodeConfig(
            flags.id,
            peers.get(flags.id - 1),
            peers.subList(0, VOTERS),
            Optional.ofNullable(flags.host),
            Optional.ofNullable(flags.httpPort),
            flags.dataDir.toAbsolutePath().normalize(),
            flags.bootstrap,
            tls(flags),
            Map.copyOf(flags.overrides));
    if (config.createsOpenCluster()) {
      throw new NodeFailure(
          "without TLS, anyone who can reach this node could read and delete all data; add --tls-cert FILE --tls-key FILE --tls-ca FILE (see docs/operate/cluster.md), or accept that on a trusted network with --host %s",
          config.self.host());
    }
    return config;
  }

  /**
   * All voters must be on loopback, because Debian maps a machine's own name there. A directory
   * that already belongs to a cluster gets its own error for {@code --bootstrap}.
   */
  private boolean createsOpenCluster() {
    return bootstrap
        && tls.isEmpty()
        && host.isEmpty()
        && !NodeDirectory.belongsToCluster(dataDir)
        && !(self.isLoopback() && voters.stream().allMatch(Peer::isLoopback));
  }

  private static List<Peer> peers(String text) {
    List<Peer> peers;
    try {
      peers = Peer.parseAll(text);
    } catch (IllegalArgumentException e) {
      throw new NodeFailure("--peers %s", String.valueOf(e.getMessage()));
    }
    if (peers.size() < VOTERS) {
      throw new NodeFailure(
          "--peers needs at least %d storage nodes to survive the loss of one, but has %d",
          VOTERS, peers.size());
    }
    for (int i = 0; i < peers.size(); i++) {
      Peer peer = peers.get(i);
      for (Peer other : peers.subList(0, i)) {
        if (peer.host().equals(other.host()) && Math.abs(peer.port() - other.port()) < Peer.PORTS) {
          throw new NodeFailure(
              "--peers has %s and %s, whose ports overlap: a node uses its port and the next three",
              other, peer);
        }
      }
    }
    return peers;
  }

  private static Optional<PeerTls.Sources> tls(StorageCommand flags) {
    boolean hasKey = flags.tlsKey != null || flags.tlsPasswordFile != null;
    if (flags.tlsCert != null && hasKey && flags.tlsCa != null) {
      return Optional.of(
          new PeerTls.Sources(
              flags.tlsCert,
              flags.tlsKey == null ? flags.tlsCert : flags.tlsKey,
              flags.tlsCa,
              Optional.ofNullable(flags.tlsPasswordFile),
              Optional.ofNullable(flags.tlsCaPasswordFile)));
    }
    if (flags.tlsCert != null || hasKey || flags.tlsCa != null) {
      throw new NodeFailure(
          "--tls-cert, --tls-key (for a store, --tls-password-file) and --tls-ca must be given together");
    }
    return Optional.empty();
  }

  boolean isVoter() {
    return id <= VOTERS;
  }

  List<Peer> otherVoters() {
    return voters.stream().filter(peer -> !peer.equals(self)).toList();
  }

  /** The overrides of one engine, without their prefix. */
  Map<String, String> overrides(String prefix) {
    return overrides.entrySet().stream()
        .filter(entry -> entry.getKey().startsWith(prefix))
        .collect(toMap(entry -> entry.getKey().substring(prefix.length()), Map.Entry::getValue));
  }

  /** A bookie can only listen on the address that it advertises, or on all. */
  InetAddress listenAddress() {
    Optional<InetAddress> given = host.map(name -> resolve("--host", name));
    if (given.isPresent() && given.get().isAnyLocalAddress()) {
      // The name of a new pod may not resolve yet.
      return given.get();
    }
    InetAddress own = resolve("this node's address in --peers", self.host());
    if (own.isLoopbackAddress() && !own.getHostAddress().equals(self.host())) {
      requireLocalVoters(own);
    }
    InetAddress listen = given.orElse(own);
    if (!listen.equals(own)) {
      throw new NodeFailure(
          "--host is %s, but node %d in --peers is %s; check --id, or use --host 0.0.0.0",
          listen.getHostAddress(), id, self);
    }
    return listen;
  }

  /** Debian's hosts file maps a machine's own name to 127.0.1.1. */
  private void requireLocalVoters(InetAddress loopback) {
    for (Peer voter : otherVoters()) {
      if (!Hosts.isLocal(voter.host())) {
        throw new NodeFailure(
            "this node's name %s resolves to the loopback address %s here, which %s cannot reach; give it this machine's network address in /etc/hosts, or listen on all addresses with --host 0.0.0.0",
            self.host(), loopback.getHostAddress(), voter.host());
      }
    }
  }

  private static InetAddress resolve(String what, String name) {
    try {
      return InetAddress.getByName(name);
    } catch (UnknownHostException e) {
      throw new NodeFailure(
          "%s is \"%s\", which is not an address or a resolvable host name", what, name);
    }
  }
}
