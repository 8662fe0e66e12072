package io.minikafka.app.kafkaenv;

import io.minikafka.app.settings.ListenerSyntax;
import io.minikafka.app.settings.ListenerSyntax.Address;
import io.minikafka.app.settings.SecurityProtocol;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Translates Kafka's listeners. One of them becomes the default listener. */
final class ListenerVariables {
  private static final String LISTENERS = "listeners";
  private static final String ADVERTISED = "advertised.listeners";
  private static final String PROTOCOLS = "listener.security.protocol.map";
  private static final String WILDCARD = "0.0.0.0";
  private static final int USUAL_PORT = 9092;

  private final KafkaVariables variables;
  private final List<KafkaListener> listeners = new ArrayList<>();

  record KafkaListener(
      String name, Address bind, Optional<Address> advertised, SecurityProtocol protocol) {}

  ListenerVariables(KafkaVariables variables) {
    this.variables = variables;
    Map<String, Address> binds = addresses(LISTENERS);
    Map<String, Address> advertised = addresses(ADVERTISED);
    if (binds.isEmpty() && advertised.isEmpty()) {
      addDefault(binds, advertised);
    } else if (binds.isEmpty()) {
      // As the images' start scripts do.
      advertised.forEach((name, address) -> binds.put(name, new Address("", address.port())));
    }
    String controllers = variables.get("controller.listener.names").orElse("CONTROLLER");
    for (String name : ListenerSyntax.items(controllers.toUpperCase(Locale.ROOT))) {
      binds.remove(name);
      advertised.remove(name);
    }
    if (binds.isEmpty()) {
      throw variables.refuse(LISTENERS, "has no listener for clients, only for the controller");
    }
    for (String name : advertised.keySet()) {
      if (!binds.containsKey(name)) {
        throw variables.refuse(
            ADVERTISED, "has %s, which is not in %s".formatted(name, variables.name(LISTENERS)));
      }
    }
    var protocols =
        ListenerSyntax.protocols(variables.name(PROTOCOLS), variables.get(PROTOCOLS).orElse(""));
    binds.forEach((name, bind) ->
        listeners.add(
            new KafkaListener(
                name,
                bind,
                Optional.ofNullable(advertised.get(name)),
                Optional.ofNullable(protocols.get(name))
                    .or(() -> SecurityProtocol.named(name))
                    .orElseThrow(
                        () -> variables.refuse(PROTOCOLS, "has no protocol for " + name)))));
  }

  private Map<String, Address> addresses(String key) {
    return new LinkedHashMap<>(
        ListenerSyntax.addresses(variables.name(key), variables.get(key).orElse("")));
  }

  /** The listener of Apache's image, changed by the variables that predate listeners. */
  private void addDefault(Map<String, Address> binds, Map<String, Address> advertised) {
    String host =
        variables
            .get("advertised.host.name")
            .or(() -> variables.explicit("minikafka.host").map(_ -> ""))
            .orElse("localhost");
    binds.put("PLAINTEXT", new Address("", port("port", USUAL_PORT)));
    advertised.put("PLAINTEXT", new Address(host, port("advertised.port", 0)));
  }

  private int port(String key, int byDefault) {
    long port = variables.number(key).orElse(byDefault);
    if (port < 0 || port > 65_535) {
      throw variables.malformed(key, "0 to 65535");
    }
    return (int) port;
  }

  List<KafkaListener> all() {
    return List.copyOf(listeners);
  }

  /**
   * @param secured whether Kafka's variables ask for authentication or ACLs
   */
  void translate(boolean secured) {
    // Commands look for the broker on this port, and Testcontainers lists listeners in any order.
    KafkaListener first =
        listeners.stream()
            .filter(one -> one.bind.port() == USUAL_PORT)
            .findFirst()
            .orElse(listeners.getFirst());
    List<KafkaListener> others =
        variables.explicit("minikafka.listeners").isPresent()
            ? List.of()
            : listeners.stream().filter(one -> !one.equals(first)).toList();
    boolean hasHost = variables.explicit("minikafka.host").isPresent();
    variables.set("minikafka.listener-name", first.name);
    variables.set("minikafka.host", first.bind.isWildcard() ? WILDCARD : first.bind.host());
    variables.set("minikafka.port", first.bind.port());
    first.advertised.ifPresent(address -> {
      variables.set("minikafka.advertised-host", address.isWildcard() ? WILDCARD : address.host());
      variables.set("minikafka.advertised-port", address.port());
    });
    variables.set("minikafka.kafka.advertise-loopback", false);
    setList(
        "minikafka.listeners",
        others,
        one ->
            // An empty host follows minikafka.host.
            one.bind.isWildcard()
                ? "://" + new Address(hasHost ? "" : WILDCARD, one.bind.port())
                : "://" + one.bind);
    setList(
        "minikafka.advertised-listeners",
        others.stream().filter(one -> one.advertised.isPresent()).toList(),
        one -> "://" + one.advertised.orElseThrow());
    List<KafkaListener> used = new ArrayList<>(others);
    used.addFirst(first);
    translateProtocols(used);
    // The brokers of a cluster refer clients to each other's HTTP port.
    if (!hasHost && variables.explicit("minikafka.cluster.peers").isEmpty()) {
      // Kafka has no such port, so no firewall expects it. It is reachable from other machines
      // only if anyone there has full access through a listener anyway.
      boolean open = !secured && used.stream().anyMatch(one -> one.bind.isWildcard());
      variables.set("quarkus.http.host", open ? WILDCARD : "127.0.0.1");
    }
  }

  private void translateProtocols(List<KafkaListener> used) {
    String setting = "minikafka.listener-protocols";
    var explicit = variables.explicit(setting).map(text -> ListenerSyntax.protocols(setting, text));
    for (KafkaListener one : used) {
      if (one.protocol != SecurityProtocol.PLAINTEXT
          && explicit.filter(map -> !map.containsKey(one.name)).isPresent()) {
        throw new IllegalArgumentException(
            "%s replaces %s, so it must name %s, which uses %s"
                .formatted(setting, variables.name(PROTOCOLS), one.name, one.protocol));
      }
    }
    // minikafka's own security settings protect a broker that Kafka's variables leave open.
    boolean allPlaintext =
        used.stream().allMatch(one -> one.protocol == SecurityProtocol.PLAINTEXT);
    SecurityProtocol own =
        SecurityProtocol.of(
            variables.explicit("minikafka.security.enabled").map(Boolean::valueOf).orElse(false),
            variables.explicit("minikafka.tls.cert-file").isPresent());
    setList(setting, used, one -> ":" + (allPlaintext ? own : one.protocol));
  }

  private void setList(
      String setting, List<KafkaListener> some, Function<KafkaListener, String> afterName) {
    if (!some.isEmpty()) {
      variables.set(
          setting,
          some.stream()
              .map(one -> one.name + afterName.apply(one))
              .collect(Collectors.joining(",")));
    }
  }
}
