package io.minikafka.app.settings;

import io.minikafka.app.settings.ListenerSyntax.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * One listener, as the settings describe it.
 *
 * @param advertised a wildcard host or port 0 stands for that of the client's connection
 * @param isDefault whether {@code minikafka.host} and {@code minikafka.port} describe it
 */
public record ListenerConfig(
    String name, Address bind, Address advertised, SecurityProtocol protocol, boolean isDefault) {
  public static final String DEFAULT_NAME = "DEFAULT";

  private static final String LISTENERS = "minikafka.listeners";
  private static final String ADVERTISED = "minikafka.advertised-listeners";
  private static final String PROTOCOLS = "minikafka.listener-protocols";

  /**
   * The default listener, then the others.
   *
   * @throws IllegalArgumentException if {@link #error} is present
   */
  public static List<ListenerConfig> all(BrokerSettings settings) {
    var binds = ListenerSyntax.addresses(LISTENERS, settings.listeners().orElse(""));
    var advertised =
        ListenerSyntax.addresses(ADVERTISED, settings.advertisedListeners().orElse(""));
    var protocols = ListenerSyntax.protocols(PROTOCOLS, settings.listenerProtocols().orElse(""));
    String first = ListenerSyntax.name("minikafka.listener-name", settings.listenerName());
    if (binds.containsKey(first) || advertised.containsKey(first)) {
      throw new IllegalArgumentException(
          "%s is the default listener; set it with minikafka.host, port, advertised-host and advertised-port"
              .formatted(first));
    }
    requireKnown(ADVERTISED, advertised.keySet(), binds, first);
    requireKnown(PROTOCOLS, protocols.keySet(), binds, first);
    // Without a word about its protocol, a listener is as secure as the settings allow.
    SecurityProtocol secure =
        SecurityProtocol.of(settings.security().enabled(), settings.tls().certFile().isPresent());
    Function<String, SecurityProtocol> protocolOf =
        name -> protocols.getOrDefault(name, SecurityProtocol.named(name).orElse(secure));
    List<ListenerConfig> all = new ArrayList<>();
    all.add(
        new ListenerConfig(
            // Kafka's tools expect a broker's only listener to have the name of its protocol.
            binds.isEmpty() && first.equals(DEFAULT_NAME) ? protocolOf.apply(first).name() : first,
            new Address(settings.host(), settings.port()),
            new Address(settings.advertisedHost(), settings.advertisedPort()),
            protocolOf.apply(first),
            true));
    binds.forEach((name, given) -> {
      String host = given.host().isEmpty() ? settings.host() : given.host();
      all.add(
          new ListenerConfig(
              name,
              new Address(host, given.port()),
              advertised.getOrDefault(name, new Address(host, 0)),
              protocolOf.apply(name),
              false));
    });
    return List.copyOf(all);
  }

  private static void requireKnown(
      String setting, Set<String> names, Map<String, Address> binds, String first) {
    for (String name : names) {
      if (!binds.containsKey(name) && !name.equals(first)) {
        throw new IllegalArgumentException(
            "%s has %s, which is not in %s".formatted(setting, name, LISTENERS));
      }
    }
  }

  /** Why the listeners are malformed or contradict the other settings. */
  public static Optional<String> error(BrokerSettings settings) {
    List<ListenerConfig> all;
    try {
      all = all(settings);
    } catch (IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
    boolean hasCertificate = settings.tls().certFile().isPresent();
    for (int i = 0; i < all.size(); i++) {
      ListenerConfig one = all.get(i);
      if (one.protocol.usesTls() && !hasCertificate) {
        return Optional.of(one.needs("minikafka.tls.cert-file"));
      }
      if (one.protocol.usesSasl() && !settings.security().enabled()) {
        return Optional.of(one.needs("minikafka.security.enabled=true"));
      }
      for (ListenerConfig other : all.subList(0, i)) {
        if (one.overlaps(other.bind)) {
          return Optional.of(
              "the listeners %s and %s both have port %d"
                  .formatted(other.name, one.name, one.bind.port()));
        }
      }
    }
    return hasCertificate && all.stream().noneMatch(one -> one.protocol.usesTls())
        ? Optional.of("minikafka.tls.cert-file is set, but no listener uses SSL or SASL_SSL")
        : Optional.empty();
  }

  private String needs(String setting) {
    return "the listener %s uses %s, which needs %s".formatted(name, protocol, setting);
  }

  private boolean overlaps(Address other) {
    return bind.port() != 0
        && bind.port() == other.port()
        && (bind.isWildcard()
            || other.isWildcard()
            || bind.equals(other)
            || isPartOfLocalhost(bind, other)
            || isPartOfLocalhost(other, bind));
  }

  private static boolean isPartOfLocalhost(Address part, Address whole) {
    return whole.host().equals("localhost") && Set.of("127.0.0.1", "::1").contains(part.host());
  }
}
