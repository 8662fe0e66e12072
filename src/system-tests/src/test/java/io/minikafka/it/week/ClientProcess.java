package io.minikafka.it.week;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.interop.clients.Program;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;

/**
 * Runs clients in a program of {@code programs/week}. Its arguments are the broker's address, the
 * registry's URLs and the CA file. Each line of its input is a JSON object that starts or stops a
 * client, or refreshes its metadata. Each line of its output is {@code EVENT CLIENT DETAIL}.
 */
final class ClientProcess implements ClientRunner {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Access access;
  private final ClientHistory history;
  private final Process process;
  private final Map<Client, CompletableFuture<?>> ends = new ConcurrentHashMap<>();

  ClientProcess(String name, Program program, Access access, ClientHistory history)
      throws IOException {
    this.access = access;
    this.history = history;
    String urls = access.httpAddresses().stream().map("https://"::concat).collect(joining(","));
    var builder =
        new ProcessBuilder(
            program.with(access.dataAddress(), urls, access.ca().cert().toString()).command());
    process = builder.redirectError(access.directory().resolve(name + ".out").toFile()).start();
    Thread.ofPlatform()
        .daemon()
        .name(name)
        .start(() -> process.inputReader(UTF_8).lines().forEach(this::onEvent));
  }

  private void onEvent(String line) {
    String[] words = line.split(" ", 3);
    Client client = Client.valueOf(words[1]);
    switch (words[0]) {
      case "round" -> history.beginRound(client, Integer.parseInt(words[2]));
      case "acknowledged" -> history.addStored(RecordId.parse(words[2]));
      case "received" -> history.addReceived(client, RecordId.parse(words[2]));
      case "error" -> history.error(client, words[2]);
      case "stopped" -> ends.get(client).complete(null);
      default -> throw new AssertionError(line);
    }
  }

  @Override
  public Future<?> start(Client client) throws IOException {
    ends.put(client, new CompletableFuture<>());
    send(
        JSON.createObjectNode()
            .put("name", client.name())
            .put("role", client.role.name())
            .put("user", client.user)
            .put("password", access.password(client.user))
            .put("group", client.group())
            .putPOJO("topics", client.topics())
            .put("firstRound", history.nextRound(client))
            .put("keys", RecordId.KEYS)
            .put("intervalMs", RecordId.ROUND_INTERVAL_MS));
    return ends.get(client);
  }

  @Override
  public void stop(Client client) throws IOException {
    send(JSON.createObjectNode().put("stop", client.name()));
  }

  /** Does not wait. Only librdkafka's program supports it. */
  void refreshMetadata(Client client) throws IOException {
    send(JSON.createObjectNode().put("refresh", client.name()));
  }

  private void send(JsonNode request) throws IOException {
    process.outputWriter(UTF_8).append(JSON.writeValueAsString(request)).append('\n').flush();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
