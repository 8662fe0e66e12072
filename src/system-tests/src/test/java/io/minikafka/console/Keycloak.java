package io.minikafka.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.FreePorts;
import io.minikafka.interop.KafkaInstallation;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Poll;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Keycloak's distribution in development mode, on loopback and without clustering. */
final class Keycloak implements AutoCloseable {
  private static final Path POM = Path.of("src/system-tests/programs/keycloak/pom.xml");
  private static final String JAVA_HOME = System.getProperty("java.home");
  private static final String JVM_OPTIONS = String.join(" ", KafkaInstallation.FAST_START);

  private final int port = FreePorts.next();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Path home;
  private final Process process;

  Keycloak(Path home) throws IOException, InterruptedException {
    this.home = Files.createDirectories(home);
    String archive =
        List.of(KafkaInstallation.resolve(POM).classPath().split(File.pathSeparator)).getLast();
    var unpacked =
        Launcher.runCommand(
            Map.of(),
            List.of("tar", "xzf", archive, "--strip-components=1", "-C", home.toString()));
    assertEquals(0, unpacked.exitCode(), unpacked::err);
    var builder =
        new ProcessBuilder(
            home + "/bin/kc.sh",
            "start-dev",
            "--cache=local",
            "--http-host=127.0.0.1",
            "--http-port=" + port,
            "--bootstrap-admin-username=admin",
            "--bootstrap-admin-password=admin");
    builder.environment().put("JAVA_HOME", JAVA_HOME);
    builder.environment().put("JAVA_OPTS", JVM_OPTIONS + " -Xms256m -Xmx768m");
    process =
        builder.redirectErrorStream(true).redirectOutput(home.resolve("log").toFile()).start();
  }

  void awaitReady() throws Exception {
    new Poll(600, 500)
        .until(
            this::log,
            () -> {
              assertTrue(process.isAlive(), log());
              return log().contains("Listening on")
                  && http.send(request("/realms/master").build(), BodyHandlers.discarding())
                          .statusCode()
                      == 200;
            });
  }

  private String log() throws IOException {
    return Files.readString(home.resolve("log"));
  }

  String url() {
    return "http://127.0.0.1:" + port;
  }

  /** Defines {@code kcadm.sh} for bash. It logs in each time, and stores no credentials. */
  String shellFunction() {
    return """
    kcadm.sh() {
      JAVA_HOME='%s' KC_OPTS='%s' '%s/bin/kcadm.sh' "$@" \\
        --no-config --server %s --realm master --user admin --password admin
    }
    """
        .formatted(JAVA_HOME, JVM_OPTIONS, home, url());
  }

  /** Calls the admin API below {@code /admin/realms}, which is much faster than its command. */
  void call(String method, String path, String json) throws IOException, InterruptedException {
    String tokens =
        send(
            request("/realms/master/protocol/openid-connect/token")
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(
                    BodyPublishers.ofString(
                        "grant_type=password&client_id=admin-cli&username=admin&password=admin")));
    send(
        request("/admin/realms" + path)
            .header(
                "Authorization",
                "Bearer " + new ObjectMapper().readTree(tokens).path("access_token").asText())
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(json)));
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(url() + path));
  }

  private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
    var response = http.send(request.build(), BodyHandlers.ofString());
    assertEquals(2, response.statusCode() / 100, response + response.body() + log());
    return response.body();
  }

  @Override
  public void close() {
    http.shutdownNow();
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
