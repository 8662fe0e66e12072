package io.minikafka.app.listener;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ListenerConfig;
import io.minikafka.broker.api.BrokerIdentity;
import io.minikafka.broker.api.Endpoint;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Chooses the address that a Kafka client reconnects to after bootstrapping. Never resolves a name;
 * any thread.
 */
public record AdvertisedAddress(BrokerSettings settings, Listeners listeners) {
  public static final Set<String> EVERY_ADDRESS =
      Set.of("0.0.0.0", "::", "[::]", "0:0:0:0:0:0:0:0");

  private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127\\.[0-9.]+|::1");

  public BrokerIdentity.Node forConnection(
      String name, InetSocketAddress local, InetSocketAddress remote) {
    ListenerConfig listener = listeners.named(name);
    String host = listener.advertised().host();
    int port = port(listener, portAtAdvertisedHost(listener, local));
    if (listener.advertised().isWildcard()) {
      // This client has just reached this address, while the host name often does not resolve.
      return new BrokerIdentity.Node(settings.nodeId(), name, literal(local), port);
    }
    // kubectl port-forward connects over loopback, from where a Service name does not resolve.
    // Both ends are checked because service mesh sidecars connect from loopback to the pod's IP.
    boolean forwarded =
        listener.isDefault()
            && settings.kafka().advertiseLoopback()
            && local.getAddress().isLoopbackAddress()
            && remote.getAddress().isLoopbackAddress()
            && !LOOPBACK.matcher(host).matches();
    return forwarded
        ? new BrokerIdentity.Node(settings.nodeId(), name, literal(local), local.getPort())
        : new BrokerIdentity.Node(settings.nodeId(), name, host, port);
  }

  /**
   * For the native protocol, whose clients do not reconnect to it.
   *
   * @param machine stands in for a wildcard
   */
  public BrokerIdentity.Node forListener(Endpoint endpoint, String machine) {
    ListenerConfig listener = listeners.named(endpoint.listener());
    return new BrokerIdentity.Node(
        settings.nodeId(),
        listener.name(),
        listener.advertised().isWildcard() ? machine : listener.advertised().host(),
        port(listener, endpoint.port()));
  }

  /** May ask the name service. */
  public static String machineName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return InetAddress.getLoopbackAddress().getHostAddress();
    }
  }

  /** On a relayed connection, {@code local} is the standby's address, and its port can differ. */
  private static int portAtAdvertisedHost(ListenerConfig listener, InetSocketAddress local) {
    String host = listener.advertised().host();
    boolean reachedThatHost =
        listener.advertised().isWildcard()
            || host.equals(literal(local))
            || (host.equalsIgnoreCase("localhost") && local.getAddress().isLoopbackAddress());
    int bound = listener.bind().port();
    return reachedThatHost || bound == 0 ? local.getPort() : bound;
  }

  private static int port(ListenerConfig listener, int bound) {
    return listener.advertised().port() == 0 ? bound : listener.advertised().port();
  }

  private static String literal(InetSocketAddress socket) {
    InetAddress address = socket.getAddress();
    // Several clients cannot parse an IPv6 literal, and a tunnel's other end may be IPv4.
    if (address instanceof Inet6Address && address.isLoopbackAddress()) {
      return "localhost";
    }
    return address.getHostAddress().replaceFirst("%.*", "");
  }
}
