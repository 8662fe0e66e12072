package io.minikafka.app;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.broker.api.BrokerIdentity;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.regex.Pattern;

/**
 * Chooses the address that a Kafka client reconnects to after bootstrapping. Never resolves a name;
 * any thread.
 */
record AdvertisedAddress(BrokerSettings settings) {
  private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127\\.[0-9.]+|::1");

  BrokerIdentity.Node forConnection(InetSocketAddress local, InetSocketAddress remote) {
    String host = settings.advertisedHost();
    int port = EngineSettings.advertisedPort(settings, local::getPort).getAsInt();
    if (EngineSettings.EVERY_ADDRESS.contains(host)) {
      // This client has just reached this address, while the host name often does not resolve.
      return new BrokerIdentity.Node(settings.nodeId(), literal(local), port);
    }
    // kubectl port-forward connects over loopback, from where a Service name does not resolve.
    // Both ends are checked because service mesh sidecars connect from loopback to the pod's IP.
    boolean forwarded =
        settings.kafka().advertiseLoopback()
            && local.getAddress().isLoopbackAddress()
            && remote.getAddress().isLoopbackAddress()
            && !LOOPBACK.matcher(host).matches();
    return forwarded
        ? new BrokerIdentity.Node(settings.nodeId(), literal(local), local.getPort())
        : new BrokerIdentity.Node(settings.nodeId(), host, port);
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
