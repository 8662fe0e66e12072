package io.minikafka.it.jobs;

import static io.minikafka.security.TestAcls.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.interop.clients.Program;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.fixture.FakeTime;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.suite.Interop;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The manual's recipe for webhooks: its broker, its nginx and its verification, on loopback. */
@Interop
@Timeout(300)
class ProxiedWebhooksIT {
  private static final int DATA_PORT = FreePorts.next();
  private static final int HTTP_PORT = FreePorts.next();
  private static final int PROXY_PORT = FreePorts.next();
  private static final String PROXY = "http://127.0.0.1:" + PROXY_PORT;
  private static final List<Node> PROCESSES = new ArrayList<>();

  @TempDir static Path dir;

  @BeforeAll
  static void start() throws Exception {
    Program nginx = Program.installed("nginx", "-v");
    startBroker();
    Path config = Files.writeString(dir.resolve("nginx.conf"), nginxConfig());
    PROCESSES.add(
        new Node(dir.resolve("nginx"), nginx.with("-p", dir + "/", "-c", "" + config).command()));
    PROCESSES.getLast().withoutDataDirFlag().start();
    Node.await("nginx to listen", () -> Files.exists(dir.resolve("nginx.pid")));
  }

  private static void startBroker() throws Exception {
    Path password = Files.writeString(dir.resolve("password"), PASSWORD);
    List<String> command = new ArrayList<>(List.of(Node.launcher(), "serve"));
    command.addAll(List.of(HttpPage.find("`minikafka serve (.*?)`").split(" ")));
    command.add("-Dminikafka.security.enabled=true");
    command.add("-Dminikafka.security.admin-password-file=" + password);
    PROCESSES.add(new Node(dir.resolve("data"), command));
    PROCESSES
        .getLast()
        .start("--port=" + DATA_PORT, "--http-port=" + HTTP_PORT)
        .awaitOutput(" serves: ");
    for (String line :
        List.of(
            "topic create payments",
            "user create hooks --new-password-file " + password,
            "acl create hooks --operation write --topic payments")) {
      String words =
          "%s --admin 127.0.0.1:%d --user admin --password-file %s"
              .formatted(line, HTTP_PORT, password);
      var result = WarmCommands.run(words.split(" "));
      assertEquals(0, result.exitCode(), result::err);
    }
  }

  /** One process in the foreground, which writes only to the test's directory. */
  private static String nginxConfig() throws IOException {
    return """
    daemon off;
    master_process off;
    pid nginx.pid;
    error_log stderr;
    events {}
    http {
      access_log off;
      client_body_temp_path temp;
      proxy_temp_path temp;
      fastcgi_temp_path temp;
      uwsgi_temp_path temp;
      scgi_temp_path temp;
      server {
        listen 127.0.0.1:%d;
        %s
      }
    }
    """
        .formatted(
            PROXY_PORT,
            HttpPage.find("```nginx\n(.*?)```")
                .replace(":8080", ":" + HTTP_PORT)
                .replace("BASE64_OF_USER:PASSWORD", login("hooks")));
  }

  @AfterAll
  static void stop() throws Exception {
    for (Node process : PROCESSES) {
      process.close();
    }
  }

  /** The worker's clock is ahead by the time in the queue. */
  @ParameterizedTest
  @ValueSource(strings = {"PT1H", "P1D"})
  void theLibrariesAcceptAnOldEventAndRefuseAForgedOne(Duration waited, @TempDir Path home)
      throws Exception {
    for (String library : List.of("stripe", "standardwebhooks", "cloudevents")) {
      var _ = Program.node("node/webhooks.js", library);
    }
    Path verify = Files.writeString(home.resolve("verify.mjs"), HttpPage.program("verify.mjs"));
    // Unlike require, import ignores NODE_PATH.
    Path modules = Path.of(System.getenv("NODE_PATH").split(File.pathSeparator, -1)[0]);
    Files.createSymbolicLink(home.resolve("node_modules"), modules);
    Program program = Program.node("node/webhooks.js", "stripe");
    Map<String, String> later = FakeTime.aheadBy(waited);

    var sent = Launcher.runCommand(Map.of(), program.with("send", PROXY).command());
    assertEquals(0, sent.exitCode(), sent::err);
    var worked =
        Launcher.runCommand(
            later, program.with("work", PROXY, "admin:" + PASSWORD, "" + verify).command());

    assertEquals(
        """
        stripe genuine: accepted Zoë, but refused by the worker's clock
        stripe changed: refused
        stripe wrong-secret: refused
        stripe replayed: refused
        stripe unsigned: refused
        standard genuine: accepted Zoë, but refused by the worker's clock
        standard rotated: accepted Zoë, but refused by the worker's clock
        standard changed: refused
        standard wrong-secret: refused
        standard replayed: refused
        standard unsigned: refused
        cloudevents binary: accepted Zoë in order.paid 17 from /shop for eu
        cloudevents structured: accepted Zoë in order.paid 17 from /shop for eu
        """,
        worked.out(),
        worked::err);
  }

  @Test
  void theHookPassesTheSendersUrlAndNoLogin() throws Exception {
    String url = "/hooks/stripe?bodySHA256=5c&key=other";
    assertEquals(
        Set.of("webhook-url=" + PROXY + url, "x-twilio-signature=s"),
        stored(
            url, "X-Twilio-Signature", "s", "Webhook-Url", "forged", "Authorization", "Basic x"));
  }

  @Test
  void theHookIgnoresTheSendersOriginAndRecordHeaders() throws Exception {
    assertEquals(
        Set.of("webhook-url=" + PROXY + "/hooks/stripe"),
        stored("/hooks/stripe", "Origin", "https://example.org", "Minikafka-Headers", "admin=1"));
  }

  @Test
  void onlyTheRoutesForJobsArePublished() throws Exception {
    for (String path : List.of("/ui/", "/q/metrics", "/subjects", "/v1/metadata/id")) {
      assertEquals(404, post(path).statusCode(), path);
    }
    assertEquals(401, post("/v1/topics/payments/records").statusCode());
    // A port that is bound to all addresses would accept this second loopback address too.
    for (int port : List.of(DATA_PORT, HTTP_PORT)) {
      assertThrows(ConnectException.class, () -> new Socket("127.0.0.2", port).close());
    }
  }

  /** Sends a webhook, and returns the record's headers. */
  private static Set<String> stored(String path, String... headers) throws Exception {
    var sent = post(path, headers);
    assertEquals(200, sent.statusCode(), sent.body());
    String[] admin = {"Authorization", "Basic " + login("admin")};
    var job = post("/v1/groups/workers/topics/payments/next", admin).headers();
    String accept = "/v1/receipts/%s/accept".formatted(job.firstValue("Minikafka-Receipt").get());
    assertEquals(204, post(accept, admin).statusCode());
    assertTrue(job.firstValue("Minikafka-Key").isEmpty());
    return Set.copyOf(
        job.firstValue("Minikafka-Headers").stream()
            .flatMap(form -> List.of(form.split("&", -1)).stream())
            .map(pair -> URLDecoder.decode(pair, UTF_8))
            .toList());
  }

  private static HttpResponse<String> post(String path, String... headers) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(PROXY + path)).POST(BodyPublishers.noBody());
    try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return client.send(
          (headers.length == 0 ? request : request.headers(headers)).build(),
          BodyHandlers.ofString());
    }
  }

  private static String login(String user) {
    return Base64.getEncoder().encodeToString((user + ":" + PASSWORD).getBytes(UTF_8));
  }
}
