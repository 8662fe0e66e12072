package io.minikafka.cli.importer;

import io.minikafka.client.ClientSettings;
import io.minikafka.client.ServerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.JaasContext;
import org.jspecify.annotations.Nullable;

/**
 * How to connect to one side of an import.
 *
 * @param name "source" or "target"
 * @param security settings of a Kafka client; those of consumers and producers have no effect
 */
record Endpoint(
    String name, List<ServerAddress> servers, Map<String, Object> security, int timeoutMs) {
  private static final int MIN_REQUEST_TIMEOUT_MS = 30_000;

  static Endpoint source(List<ServerAddress> servers, @Nullable Path file, int timeoutMs)
      throws IOException {
    Map<String, Object> security = file == null ? Map.of() : ClientProperties.read(file);
    var source = new Endpoint("source", servers, security, timeoutMs);
    try {
      checkJaas(new AdminClientConfig(source.config()));
    } catch (KafkaException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
    return source;
  }

  /** Drops the error of Kafka's parser, which can quote a part of the password. */
  private static void checkJaas(AdminClientConfig config) {
    if (config.getPassword(SaslConfigs.SASL_JAAS_CONFIG) == null
        || !config.getString("security.protocol").matches("(?i)SASL_.*")) {
      return;
    }
    try {
      var _ = JaasContext.loadClientContext(config.values());
    } catch (KafkaException | IllegalArgumentException | SecurityException _) {
      throw new ConfigException(
          "sasl.jaas.config is invalid; write one login module, with its values in double quotes: MODULE required username=\"NAME\" password=\"PASSWORD\";");
    }
  }

  static Endpoint target(ClientSettings settings, Optional<String> tlsServerName) {
    return new Endpoint(
        "target",
        List.of(settings.server()),
        TargetSecurity.of(settings, tlsServerName),
        settings.connectTimeoutMs());
  }

  int requestTimeoutMs() {
    return Math.max(timeoutMs, MIN_REQUEST_TIMEOUT_MS);
  }

  Map<String, Object> config() {
    Map<String, Object> config = new HashMap<>(security);
    config.putIfAbsent("client.id", "minikafka-import");
    config.remove("bootstrap.controllers");
    config.put("bootstrap.servers", servers.stream().map(ServerAddress::toString).toList());
    config.put("request.timeout.ms", requestTimeoutMs());
    config.put("default.api.timeout.ms", requestTimeoutMs());
    config.put("enable.metrics.push", false);
    config.put("metric.reporters", "");
    return config;
  }

  /** Omits the passwords. */
  @Override
  public String toString() {
    return name + " " + servers;
  }
}
