package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.minikafka.app.process.StartRefused;
import io.minikafka.registry.client.RegistryClient;
import io.minikafka.security.TestCertificate;
import io.minikafka.security.TestIssuer;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Extended
class OutsideRegistryTest {
  @TempDir Path dir;

  private RegistryClient client(String... pairs) {
    for (int i = 0; i < pairs.length; i += 2) {
      pairs[i] = "schema-registry." + pairs[i];
    }
    return new RegistryClient(
        SchemaRegistrySetup.options(TestSettings.of(dir, pairs).schemaRegistry()),
        System::nanoTime);
  }

  @Test
  void usesAPrivateCaAndTheCurrentToken() throws Exception {
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    var server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(ca.issue("registry", 1).context(ca)));
    server.createContext(
        "/",
        exchange ->
            TestIssuer.respond(
                exchange, "[\"" + exchange.getRequestHeaders().getFirst("Authorization") + "\"]"));
    server.start();
    try {
      String url = "https://127.0.0.1:" + server.getAddress().getPort();
      Path token = Files.writeString(dir.resolve("token"), "first\n");
      var client =
          client(
              "url",
              url,
              "timeout-ms",
              "30000",
              "ca-file",
              ca.cert().toString(),
              "token-file",
              token.toString());
      assertEquals("Bearer first", client.get("/", 100).orElseThrow().get(0).asText());
      Files.writeString(token, "renewed");
      assertEquals("Bearer renewed", client.get("/", 100).orElseThrow().get(0).asText());

      var untrusting = client("url", url, "timeout-ms", "30000");
      String error = assertThrows(IOException.class, () -> untrusting.get("/", 100)).getMessage();
      assertTrue(error.contains("failed TLS"), error);
    } finally {
      server.stop(0);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "token-file sesame, token-file must name",
    "token-file a user b password-file c, cannot be combined",
    "ca-file pom.xml, ca-file: "
  })
  void refusesWrongSettings(String settings, String expected) {
    String[] pairs = ("url https://127.0.0.1 " + settings).split(" ");
    String error = assertThrows(StartRefused.class, () -> client(pairs)).getMessage();
    assertTrue(error.contains(expected), error);
    assertFalse(error.contains("sesame"), error);
  }
}
