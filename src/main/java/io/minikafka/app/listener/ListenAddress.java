package io.minikafka.app.listener;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ListenerConfig;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/**
 * Resolves the hosts of the listeners early, because a failed bind does not name the host. Blocks.
 */
public final class ListenAddress {
  private ListenAddress() {}

  /** What is wrong with a listener's host, naming it; empty if each has an address. */
  public static Optional<String> error(BrokerSettings settings) {
    for (ListenerConfig listener : ListenerConfig.all(settings)) {
      try {
        InetAddress.getByName(listener.bind().host());
      } catch (UnknownHostException e) {
        boolean unnamed =
            listener.isDefault() && settings.listenerName().equals(ListenerConfig.DEFAULT_NAME);
        return Optional.of(
            "%s is \"%s\", which is not an address or a resolvable host name"
                .formatted(
                    unnamed ? "minikafka.host" : "the host of the listener " + listener.name(),
                    listener.bind().host()));
      }
    }
    return Optional.empty();
  }
}
