package io.minikafka.cli.importer;

import io.minikafka.client.ClientSettings;
import io.minikafka.client.Credentials;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.jspecify.annotations.Nullable;

/** Translates the TLS and login options that all commands share into Kafka client settings. */
final class TargetSecurity {
  private static final String CONTEXT = "minikafka.tls.context";
  private static final String SERVER_NAME = "minikafka.tls.server.name";
  private static final String CREDENTIALS = "minikafka.credentials";

  private TargetSecurity() {}

  static Map<String, Object> of(ClientSettings settings, Optional<String> tlsServerName) {
    Map<String, Object> config = new HashMap<>();
    String transport = settings.tls().isPresent() ? "SSL" : "PLAINTEXT";
    config.put("security.protocol", transport);
    if (settings.credentials().isPresent()) {
      Credentials login = settings.credentials().get();
      config.put("security.protocol", "SASL_" + transport);
      config.put("sasl.mechanism", login.mechanism());
      config.put("sasl.jaas.config", "org.apache.kafka.common.security.%s;".formatted(jaas(login)));
      if (login.token().isPresent()) {
        config.put("sasl.login.callback.handler.class", TokenSource.class);
        config.put(CREDENTIALS, login);
      }
    }
    if (settings.tls().isPresent()) {
      config.put("ssl.engine.factory.class", EngineFactory.class);
      config.put(CONTEXT, settings.tls().get().context());
      tlsServerName.ifPresent(name -> config.put(SERVER_NAME, name));
    }
    return config;
  }

  private static String jaas(Credentials login) {
    if (login.token().isPresent()) {
      return "oauthbearer.OAuthBearerLoginModule required";
    }
    return "%s required username=%s password=%s"
        .formatted(
            login.mechanism().equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule",
            quoted(login.user()),
            quoted(login.password()));
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
  }

  /** Created by Kafka's clients. */
  public static final class TokenSource implements AuthenticateCallbackHandler {
    /** Kafka's clients ask for the token again before this time is up. */
    private static final long LIFETIME_MS = 60_000;

    private Map<String, ?> config = Map.of();

    private record Token(String value, long lifetimeMs) implements OAuthBearerToken {
      @Override
      public Set<String> scope() {
        return Set.of();
      }

      @Override
      public String principalName() {
        return "import";
      }

      @Override
      public Long startTimeMs() {
        return lifetimeMs - LIFETIME_MS;
      }
    }

    @Override
    public void configure(
        Map<String, ?> given, String mechanism, List<AppConfigurationEntry> jaas) {
      config = given;
    }

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
      for (Callback callback : callbacks) {
        if (!(callback instanceof OAuthBearerTokenCallback request)) {
          throw new UnsupportedCallbackException(callback);
        }
        var login = (Credentials) Objects.requireNonNull(config.get(CREDENTIALS));
        request.token(
            new Token(login.token().orElseThrow().get(), System.currentTimeMillis() + LIFETIME_MS));
      }
    }

    @Override
    public void close() {}
  }

  /** Created by Kafka's clients. */
  public static final class EngineFactory implements SslEngineFactory {
    private Map<String, ?> config = Map.of();

    @Override
    public void configure(Map<String, ?> given) {
      config = given;
    }

    @Override
    public SSLEngine createClientSslEngine(String host, int port, String identification) {
      SSLContext context = (SSLContext) Objects.requireNonNull(config.get(CONTEXT));
      SSLEngine engine =
          context.createSSLEngine(
              config.get(SERVER_NAME) instanceof String name ? name : host, port);
      engine.setUseClientMode(true);
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      engine.setSSLParameters(parameters);
      return engine;
    }

    @Override
    public SSLEngine createServerSslEngine(String host, int port) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean shouldBeRebuilt(Map<String, Object> next) {
      return false;
    }

    @Override
    public Set<String> reconfigurableConfigs() {
      return Set.of();
    }

    @Override
    public @Nullable KeyStore keystore() {
      return null;
    }

    @Override
    public @Nullable KeyStore truststore() {
      return null;
    }

    @Override
    public void close() {}
  }
}
