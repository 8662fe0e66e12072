package io.minikafka.it.jobs;

import static io.minikafka.security.TestAcls.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.FreePorts;
import io.minikafka.interop.clients.Program;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.SecuredBroker;
import io.minikafka.suite.Interop;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real sender of webhooks, whose user may only write. Everything stays on loopback. */
@Interop
@Timeout(300)
class WebhooksIT {
  private static SecuredBroker broker;

  private static String alertmanagerConfig() {
    return """
    route: {receiver: queue, group_wait: 0s}
    receivers:
      - name: queue
        webhook_configs:
          - url: %s/topics/alerts/records
            http_config:
              basic_auth: {username: hooks, password: "%s"}
    """
        .formatted(url(), PASSWORD);
  }

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    broker = new SecuredBroker(dir);
    broker.createUser("hooks");
    broker.createUser("worker");
    run("topic create alerts");
    run("acl create hooks --operation write --topic alerts");
    run("acl create worker --consumer --group workers --topic alerts");
  }

  private static void run(String line) throws Exception {
    Launcher.Result result = broker.run("admin", line);
    assertEquals(0, result.exitCode(), result::err);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void alertmanagerDeliversAnAlert(@TempDir Path dir) throws Exception {
    String address = "127.0.0.1:" + FreePorts.next();
    Path config = Files.writeString(dir.resolve("config.yml"), alertmanagerConfig());
    Program program =
        Program.installed("prometheus-alertmanager", "--version")
            .with("--config.file=" + config, "--storage.path=" + dir)
            .with("--web.listen-address=" + address, "--cluster.listen-address=");
    try (var alertmanager = new Node(dir.resolve("alertmanager"), program.command());
        var client = HttpClient.newHttpClient()) {
      alertmanager.withoutDataDirFlag().start();
      Node.await("Alertmanager to take an alert", () -> fire(client, address));

      HttpResponse<String> job = work(client, "/groups/workers/topics/alerts/next?wait=60s");
      assertEquals(200, job.statusCode(), alertmanager.output());
      JsonNode notification = new ObjectMapper().readTree(job.body());
      assertEquals("firing", notification.get("status").asText());
      assertEquals("DiskFull", notification.at("/alerts/0/labels/alertname").asText());
      assertEquals("content-type=application%2Fjson", header(job, "Minikafka-Headers"));
      String accept = "/receipts/" + header(job, "Minikafka-Receipt") + "/accept";
      assertEquals(204, work(client, accept).statusCode());
    }
  }

  /** Returns false until Alertmanager listens. */
  private static boolean fire(HttpClient client, String address) throws Exception {
    var alert =
        HttpRequest.newBuilder(URI.create("http://" + address + "/api/v2/alerts"))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString("[{\"labels\":{\"alertname\":\"DiskFull\"}}]"));
    try {
      return client.send(alert.build(), BodyHandlers.discarding()).statusCode() == 200;
    } catch (ConnectException _) {
      return false;
    }
  }

  private static HttpResponse<String> work(HttpClient client, String path)
      throws IOException, InterruptedException {
    String login = Base64.getEncoder().encodeToString(("worker:" + PASSWORD).getBytes(UTF_8));
    var request =
        HttpRequest.newBuilder(URI.create(url() + path))
            .header("Authorization", "Basic " + login)
            .POST(BodyPublishers.noBody());
    return client.send(request.build(), BodyHandlers.ofString());
  }

  private static String header(HttpResponse<?> response, String name) {
    return response.headers().firstValue(name).orElseThrow();
  }

  private static String url() {
    return "http://127.0.0.1:" + broker.process.httpPort() + "/v1";
  }
}
