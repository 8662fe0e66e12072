package io.minikafka.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The console's host check on the other routes of the HTTP port. */
@NullMarked
@Timeout(120)
class HostCheckIT {
  private static final List<String> COVERED =
      List.of("/q/metrics", "/q/health/../%6detrics", "/schemas", "/subjects", "//subjects");
  private static final String UNKNOWN = "Host: other.example.org\r\n";
  private static final String BROWSER = "User-Agent: Mozilla/5.0\r\nAccept-Language: en\r\n";

  @TempDir Path dir;

  @Test
  void onLoopbackEveryClientNeedsAKnownName() throws Exception {
    try (var broker =
        BrokerProcess.start(
            dir.resolve("data"),
            "-Dminikafka.console.enabled=false",
            "-Dminikafka.console.allowed-hosts=kafka.example.org")) {
      for (String path : COVERED) {
        assertEquals(403, status(broker, path, UNKNOWN), path);
      }
      assertTrue(get(broker, "/schemas", UNKNOWN).contains("minikafka.console.allowed-hosts"));
      for (String path : List.of("/q/metrics", "/schemas")) {
        assertEquals(200, status(broker, path, "Host: localhost:8080\r\n" + BROWSER), path);
        assertEquals(200, status(broker, path, "Host: kafka.example.org\r\n" + BROWSER), path);
        assertEquals(200, status(broker, path, ""), path);
      }
      assertEquals(200, status(broker, "/q/health/ready", UNKNOWN + BROWSER));
    }
  }

  @Test
  void onAllAddressesOnlyABrowserNeedsAKnownName() throws Exception {
    try (var broker = BrokerProcess.start(dir.resolve("data"), "-Dquarkus.http.host=0.0.0.0")) {
      for (String path : COVERED) {
        assertEquals(403, status(broker, path, UNKNOWN + BROWSER), path);
      }
      assertEquals(200, status(broker, "/q/metrics", UNKNOWN + "User-Agent: Prometheus/3\r\n"));
      assertEquals(200, status(broker, "/subjects", UNKNOWN + "User-Agent: Java/25\r\n"));
      assertTrue(broker.output().contains("Authentication is disabled"), broker.output());
    }
  }

  @Test
  void withSecurityTheRegistryAsksForALoginUnderAnyName() throws Exception {
    try (var broker =
        BrokerProcess.start(
            dir.resolve("data"),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file=src/test-data/password.txt")) {
      assertEquals(401, status(broker, "/subjects", UNKNOWN + BROWSER));
      assertEquals(403, status(broker, "/q/metrics", UNKNOWN + BROWSER));
    }
  }

  private static int status(BrokerProcess broker, String path, String headers) throws IOException {
    return Integer.parseInt(get(broker, path, headers).split(" ", 3)[1]);
  }

  /** Java's HTTP client does not let its caller set Host. */
  private static String get(BrokerProcess broker, String path, String headers) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), broker.httpPort())) {
      String request = "GET %s HTTP/1.0\r\n%s\r\n".formatted(path, headers);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
