package io.minikafka.app.cluster;

import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.BrokerStatus.Role;
import io.minikafka.net.relay.Route;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Notices at once that another broker has ended, although its registration in the bucket lasts some
 * seconds more. A port that has never accepted a connection shows nothing, because a firewall may
 * be the reason. Blocks; one thread.
 */
final class PeerProbe {
  private static final int TIMEOUT_MS = 1_000;

  private final Set<String> reached = new HashSet<>();

  List<BrokerStatus> check(List<BrokerStatus> registered, String ownAddress) {
    List<String> peers =
        registered.stream()
            .filter(one -> one.role() == Role.LEADER || one.role() == Role.STANDBY)
            .map(BrokerStatus::address)
            .filter(address -> !address.equals(ownAddress))
            .toList();
    reached.retainAll(peers);
    return registered.stream()
        .map(one ->
            peers.contains(one.address()) && hasEnded(one.address()) ? unreachable(one) : one)
        .toList();
  }

  private boolean hasEnded(String address) {
    InetSocketAddress peer = Route.address(address);
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(peer.getHostString(), peer.getPort()), TIMEOUT_MS);
      reached.add(address);
      return false;
    } catch (IOException _) {
      return reached.contains(address);
    }
  }

  private static BrokerStatus unreachable(BrokerStatus broker) {
    return new BrokerStatus(
        broker.address(),
        broker.role() == Role.LEADER ? Role.LEADER : Role.JOINING,
        broker.lagMs(),
        "it no longer accepts connections",
        broker.profile());
  }
}
