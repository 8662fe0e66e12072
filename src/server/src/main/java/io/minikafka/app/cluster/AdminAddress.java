package io.minikafka.app.cluster;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingInt;

import io.minikafka.app.listener.AdvertisedAddress;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ClusterMode;
import io.minikafka.bookkeeper.peer.Hosts;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.net.relay.Route;
import io.minikafka.text.HostPort;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the address by which the other brokers know and reach this one. It is not the advertised
 * host, which they all share. A broker that listens on every address takes the first of these:
 *
 * <ol>
 *   <li>The address of its host name, unless that is on loopback, as in Debian's hosts file. With
 *       all storage nodes on loopback, that will do too.
 *   <li>The address from which it reaches a storage node or the advertised host.
 *   <li>The address of its first network interface. Those of containers and VPNs are created later.
 * </ol>
 *
 * <p>Blocks.
 */
final class AdminAddress {
  private AdminAddress() {}

  static String of(BrokerSettings settings, int httpPort) {
    return settings
        .cluster()
        .adminAddress()
        .orElseGet(() -> HostPort.format(ownHost(settings), httpPort));
  }

  private static String ownHost(BrokerSettings settings) {
    return AdvertisedAddress.EVERY_ADDRESS.contains(settings.host())
        ? machineAddress(settings)
        : settings.host();
  }

  private static String machineAddress(BrokerSettings settings) {
    InetAddress named = addressOfHostName();
    List<Peer> storage =
        ClusterMode.isOnBucket(settings)
            ? List.of()
            : Peer.parseAll(settings.cluster().peers().orElseThrow());
    if (isRoutable(named) || (!storage.isEmpty() && storage.stream().allMatch(Peer::isLoopback))) {
      return named.getHostAddress();
    }
    return Stream.concat(storage.stream().map(Peer::host), Stream.of(settings.advertisedHost()))
        .flatMap(host -> Hosts.addresses(host).stream())
        // An advertised address of this machine may be a floating one.
        .filter(address -> !Hosts.isLocal(address))
        .flatMap(address -> sourceFor(address).stream())
        .findFirst()
        .or(AdminAddress::ofFirstInterface)
        .map(Hosts::literal)
        .orElse(named.getHostAddress());
  }

  private static InetAddress addressOfHostName() {
    try {
      return InetAddress.getLocalHost();
    } catch (UnknownHostException _) {
      return InetAddress.getLoopbackAddress();
    }
  }

  /** Connecting a UDP socket selects a route, and sends nothing. */
  private static Optional<InetAddress> sourceFor(InetAddress target) {
    try (var socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(target, Peer.DEFAULT_PORT));
      return Optional.of(socket.getLocalAddress()).filter(AdminAddress::isRoutable);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static Optional<InetAddress> ofFirstInterface() {
    try {
      var links = NetworkInterface.networkInterfaces();
      for (var link : links.sorted(comparingInt(NetworkInterface::getIndex)).toList()) {
        // Java lists an interface's primary address last.
        Optional<InetAddress> address =
            link.inetAddresses().toList().reversed().stream()
                .filter(AdminAddress::isRoutable)
                .min(comparing(Inet6Address.class::isInstance));
        if (address.isPresent() && link.isUp() && !link.isLoopback()) {
          return address;
        }
      }
      return Optional.empty();
    } catch (SocketException _) {
      return Optional.empty();
    }
  }

  private static boolean isRoutable(InetAddress address) {
    return !address.isLoopbackAddress()
        && !address.isLinkLocalAddress()
        && !address.isAnyLocalAddress();
  }

  /**
   * The admin address, with this machine's IP address in place of its own name. After a pod is
   * replaced, DNS caches give the old address for that name for up to a minute.
   */
  static InetSocketAddress direct(String adminAddress) {
    InetSocketAddress named = Route.address(adminAddress);
    InetAddress own = addressOfHostName();
    String name = named.getHostString() + ".";
    boolean isOwnName =
        isRoutable(own)
            && name.startsWith(own.getHostName() + ".")
            && (own.getCanonicalHostName() + ".").startsWith(name);
    return isOwnName
        ? InetSocketAddress.createUnresolved(own.getHostAddress(), named.getPort())
        : named;
  }
}
