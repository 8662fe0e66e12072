package io.minikafka.cli.importer;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/** Sends Kafka requests to the brokers of one side. I/O happens only during calls. */
final class Network implements AutoCloseable {
  /** Below the size that a TLS alert appears to announce to a plaintext client. */
  private static final int MAX_RESPONSE_BYTES = 128 << 20;

  private static final int MAX_IN_FLIGHT = 5;
  private static final int BACKOFF_MS = 50;
  private static final int POLL_MS = 1000;

  private final Endpoint endpoint;
  private final Metrics metrics = new Metrics();
  private final NetworkClient client;

  record Call(Node node, CompletableFuture<ClientResponse> response) {}

  Network(Endpoint endpoint) throws IOException {
    this.endpoint = endpoint;
    var config = new AdminClientConfig(endpoint.config());
    LogContext log = new LogContext();
    try {
      client =
          new NetworkClient(
              new Selector(
                  MAX_RESPONSE_BYTES,
                  Selector.NO_IDLE_TIMEOUT_MS,
                  metrics,
                  Time.SYSTEM,
                  "import",
                  Map.of(),
                  false,
                  ClientUtils.createChannelBuilder(config, Time.SYSTEM, log),
                  log),
              new ManualMetadataUpdater(),
              config.getString("client.id"),
              MAX_IN_FLIGHT,
              BACKOFF_MS,
              BACKOFF_MS,
              Selectable.USE_DEFAULT_BUFFER_SIZE,
              Selectable.USE_DEFAULT_BUFFER_SIZE,
              endpoint.requestTimeoutMs(),
              endpoint.timeoutMs(),
              endpoint.timeoutMs(),
              Time.SYSTEM,
              true,
              new ApiVersions(),
              log,
              MetadataRecoveryStrategy.NONE,
              BootstrapConfiguration.DISABLED,
              false);
    } catch (KafkaException | IllegalArgumentException | SecurityException e) {
      throw new IOException("the %s's settings: %s".formatted(endpoint.name(), causes(e)), e);
    }
  }

  private static String causes(Throwable e) {
    Throwable cause = e.getCause();
    String message = String.valueOf(e.getMessage());
    return cause == null || message.contains(String.valueOf(cause.getMessage()))
        ? message
        : message + ": " + causes(cause);
  }

  /** Returns when the socket has taken the request, so the broker can work on it meanwhile. */
  Call send(Node node, AbstractRequest.Builder<?> request) throws IOException {
    awaitReady(node, endpoint.timeoutMs());
    Call call = new Call(node, new CompletableFuture<>());
    long now = Time.SYSTEM.milliseconds();
    client.send(
        client.newClientRequest(
            node.idString(),
            request,
            now,
            true,
            endpoint.requestTimeoutMs(),
            call.response::complete),
        now);
    while (!call.response.isDone() && !client.isReady(node, Time.SYSTEM.milliseconds())) {
      client.poll(POLL_MS, Time.SYSTEM.milliseconds());
    }
    return call;
  }

  ClientResponse await(Call call) throws IOException {
    while (!call.response.isDone()) {
      client.poll(POLL_MS, Time.SYSTEM.milliseconds());
    }
    ClientResponse response = call.response.join();
    if (response.versionMismatch() != null) {
      throw new IOException(
          "the %s is too old: %s"
              .formatted(endpoint.name(), response.versionMismatch().getMessage()));
    }
    if (!response.hasResponse()) {
      throw unreachable("lost the connection to", call.node);
    }
    return response;
  }

  private void awaitReady(Node node, int timeoutMs) throws IOException {
    boolean ready;
    try {
      long throttleMs = client.throttleDelayMs(node, Time.SYSTEM.milliseconds());
      ready = NetworkClientUtils.awaitReady(client, node, Time.SYSTEM, timeoutMs + throttleMs);
    } catch (AuthenticationException e) {
      throw new IOException("cannot log in to the %s: %s".formatted(endpoint.name(), causes(e)), e);
    } catch (IOException refused) {
      ready = false;
    }
    if (!ready) {
      throw unreachable("cannot connect to", node);
    }
  }

  private RetryException unreachable(String what, Node node) {
    return new RetryException(
        "%s %s:%d of the %s".formatted(what, node.host(), node.port(), endpoint.name()), true);
  }

  @Override
  public void close() {
    client.close();
    metrics.close();
  }
}
