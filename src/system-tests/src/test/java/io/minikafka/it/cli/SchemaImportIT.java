package io.minikafka.it.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.RegistryHttp;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Imports from a second broker, whose registry is read as any other. */
@Timeout(240)
@Slow
class SchemaImportIT {
  @TempDir Path dir;
  private CommandLineRig target;

  @BeforeEach
  void start() throws Exception {
    target = new CommandLineRig(dir);
  }

  @AfterEach
  void stop() {
    target.close();
  }

  private String expect(int code, String line, String... parts) throws Exception {
    var result = target.run(line.split(" "));
    assertTrue(
        result.exitCode() == code && Stream.of(parts).allMatch(result.toString()::contains),
        result::toString);
    return result.out();
  }

  private String register(String subject, String name, String fieldType) throws IOException {
    String schema =
        "{\"type\":\"record\",\"name\":\"%s\",\"fields\":[{\"name\":\"f\",\"type\":\"%s\"}]}"
            .formatted(name, fieldType);
    return "schema register "
        + subject
        + " "
        + Files.writeString(dir.resolve("schema.avsc"), schema);
  }

  @Test
  void followsASourceAndResumesAfterAKill() throws Exception {
    try (var source = BrokerProcess.start(dir.resolve("source"))) {
      String atSource = " --admin 127.0.0.1:" + source.httpPort();
      String schemas = "import --timeout 60 --from-registry http://127.0.0.1:" + source.httpPort();
      String all = schemas + " --from 127.0.0.1:" + source.port();
      expect(0, register("z/item", "Item", "int") + atSource);
      expect(0, register("z/item", "Item", "long") + atSource);
      expect(0, register("t-value", "Order", "Item") + " --reference Item=z/item@1" + atSource);
      expect(0, register("t-value", "Order", "Item") + " --reference Item=z/item@2" + atSource);
      for (String line :
          List.of(
              "schema delete t-value 1 --yes",
              "schema delete z/item 1 --yes",
              "schema alter z/item --compatibility full --mode readonly",
              "schema alter --default --compatibility forward --validate-new-schemas false",
              "topic create t",
              "log append t --value older",
              "topic alter t --config confluent.value.schema.validation=true")) {
        expect(0, line + atSource);
      }
      expect(0, all + " --dry-run", "0 copied, 4 missing");
      expect(1, schemas + " --verify", "lacks version 2 of t-value");

      Path out = dir.resolve("follower");
      Process follower = target.background(out, (all + " --follow").split(" "));
      CommandLineRig.await(
          out, () -> CommandLineRig.text(CommandLineRig.errors(out)).contains("caught up;"));
      expect(1, register("local", "Local", "int"), "IMPORT mode");
      expect(0, register("late", "Late", "int") + atSource);
      while (source.status("/schemas/ids/5") != target.broker().status("/schemas/ids/5")) {
        Thread.sleep(100);
      }
      follower.destroyForcibly().waitFor();

      expect(0, "schema delete late --yes" + atSource);
      expect(1, schemas + " --verify", "deleted only on the source");
      expect(0, all, "0 copied, 0 missing");
      expect(0, all + " --verify", "compared 1 record");
      for (String line :
          List.of(
              "schema list --versions",
              "schema describe t-value",
              "schema configs z/item",
              "schema configs")) {
        assertEquals(expect(0, line + atSource), expect(0, line));
      }
      expect(1, "log append t --value plain", "schema ID");

      assertFalse(expect(0, register("fresh", "Fresh", "int")).matches("(?s).*ID 6\\b.*"));
      expect(0, "schema alter local --mode import");
      RegistryHttp.at("127.0.0.1:" + target.broker().httpPort())
          .send("POST", "/subjects/local/versions", "{\"id\":6,\"schema\":\"\\\"int\\\"\"}")
          .ok();
      expect(0, register("remote", "Remote", "int") + atSource, "ID 6");
      expect(0, register("harmless", "Harmless", "int") + atSource);
      expect(1, schemas, "version 1 of remote", "ID 6", "0 copied");
      expect(0, schemas + " --exclude-subjects remote", "1 copied");
    }
  }

  @Test
  void featuresThatTheTargetLacksMustBeSkippedByName() throws Exception {
    var ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    var server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(ca.issue("registry", 1).context(ca)));
    server.createContext("/", SchemaImportIT::respond);
    server.start();
    try {
      Path file = Files.writeString(dir.resolve("client.properties"), "");
      String line =
          "import --timeout 60 --from-registry https://127.0.0.1:%d --from-config %s"
              .formatted(server.getAddress().getPort(), file);
      expect(1, line, "failed TLS");
      Files.writeString(file, "schema.registry.ssl.truststore.location=" + ca.cert());
      expect(1, line, "HTTP 401");
      Files.writeString(
          file, "\nspring.kafka.properties.basic.auth.user.info=a:b", StandardOpenOption.APPEND);
      expect(1, line, "ruleSet of version 3 of s", "compatibilityGroup of s", ".crm", "0 copied");
      expect(0, "schema alter --default --validate-new-schemas false");
      expect(0, line + " --skip schema-contexts --exclude-subjects s", "1 copied");
      expect(0, "schema configs --output json", "validateNewSchemas");
      expect(0, "schema alter --default --reset validate-new-schemas");
      expect(1, line + " --skip schema-rules,schema-contexts", "1 copied", "--skip schema-guids");
      expect(0, line + " --skip schema-rules,schema-contexts,schema-guids --verify", "skipped:");
      expect(0, "schema describe s 3", "100001");
    } finally {
      server.stop(0);
    }
  }

  private static void respond(HttpExchange exchange) throws IOException {
    String body =
        switch (exchange.getRequestURI().getPath()) {
          case "/subjects" -> "['s', 'v', ':.crm:s']";
          case "/subjects/v/versions" -> "[2]";
          case "/subjects/v/versions/2" ->
              "{'id': 5, 'guid': '00000000-0000-0001-0000-000000000002', 'schema': '\\'long\\'', 'metadata': {'properties': {'confluent:version': '2'}}}";
          case "/subjects/s/versions" -> "[3]";
          case "/subjects/s/versions/3" ->
              "{'id': 100001, 'guid': 'other', 'schema': '\\'int\\'', 'ruleSet': {'domainRules': [{'type': 'ENCRYPT'}]}}";
          case "/config/s" -> "{'compatibilityGroup': 'major'}";
          default -> "{}";
        };
    boolean known = "Basic YTpi".equals(exchange.getRequestHeaders().getFirst("Authorization"));
    try (exchange) {
      exchange.sendResponseHeaders(!known ? 401 : body.equals("{}") ? 404 : 200, 0);
      exchange.getResponseBody().write(body.replace('\'', '"').getBytes(UTF_8));
    }
  }
}
