package io.minikafka.app.listener;

import io.minikafka.app.kafkaenv.KafkaSecurity;
import io.minikafka.app.kafkaenv.ListenerSecurity;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ListenerConfig;
import io.minikafka.app.settings.ListenerSyntax.Address;
import io.minikafka.net.Listener;
import io.minikafka.security.login.LoginPolicy;
import io.vertx.core.http.ClientAuth;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;

/** Decides how each configured listener uses TLS and authenticates its clients. Immutable. */
public final class Listeners {
  private final List<ListenerConfig> configs;
  private final boolean hasClientCas;
  private final KafkaSecurity kafka;

  public Listeners(BrokerSettings settings, KafkaSecurity kafka) {
    this.configs = ListenerConfig.all(settings);
    this.hasClientCas = settings.tls().clientCaFile().isPresent();
    this.kafka = kafka;
  }

  /** The default listener is the first. */
  public List<ListenerConfig> configs() {
    return configs;
  }

  public ListenerConfig named(String name) {
    return configs.stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow();
  }

  public ListenerSecurity security(ListenerConfig listener) {
    ListenerSecurity derived = kafka.listeners().get(listener.name());
    // An explicit setting may have changed the protocol that Kafka's variables gave it.
    if (derived != null && derived.protocol() == listener.protocol()) {
      return derived;
    }
    boolean certificates = hasClientCas && listener.protocol().usesTls();
    return listener.protocol().usesSasl()
        ? new ListenerSecurity(
            listener.protocol(),
            certificates ? ClientAuth.REQUEST : ClientAuth.NONE,
            LoginPolicy.ANY_CREDENTIALS)
        : new ListenerSecurity(
            listener.protocol(),
            certificates ? ClientAuth.REQUIRED : ClientAuth.NONE,
            LoginPolicy.withoutSasl(certificates));
  }

  /**
   * @param engines present if the broker has a certificate
   */
  public List<Listener> forServer(Optional<Supplier<SSLEngine>> engines) {
    return configs.stream().map(config -> forServer(config, engines)).toList();
  }

  private Listener forServer(ListenerConfig config, Optional<Supplier<SSLEngine>> engines) {
    ListenerSecurity security = security(config);
    return new Listener(
        config.name(),
        config.bind().host(),
        config.bind().port(),
        config.protocol().usesTls()
            ? Optional.of(withClientAuth(engines.orElseThrow(), security.clientAuth()))
            : Optional.empty(),
        security.logins());
  }

  private static Supplier<SSLEngine> withClientAuth(Supplier<SSLEngine> engines, ClientAuth auth) {
    return () -> {
      SSLEngine engine = engines.get();
      if (auth == ClientAuth.REQUIRED) {
        engine.setNeedClientAuth(true);
      } else {
        engine.setWantClientAuth(auth == ClientAuth.REQUEST);
      }
      return engine;
    };
  }

  /** For the log, once the ports are bound. */
  public String describe(ToIntFunction<String> boundPorts) {
    return configs.stream()
        .map(one -> describe(one, boundPorts.applyAsInt(one.name())))
        .collect(Collectors.joining("; ", "Listeners: ", ""));
  }

  private static String describe(ListenerConfig one, int port) {
    Address told = one.advertised();
    return "%s://%s (%s%s)"
        .formatted(
            one.name(),
            new Address(one.bind().host(), port),
            one.protocol(),
            told.isWildcard()
                ? ""
                : ", advertised as "
                    + new Address(told.host(), told.port() == 0 ? port : told.port()));
  }
}
