package io.minikafka.it.bucket;

import static io.minikafka.bucket.ScriptedServer.error;
import static io.minikafka.bucket.ScriptedServer.respond;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.minikafka.bucket.ScriptedServer;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** At the level DEBUG, no library logs the credentials that a broker sends to its bucket. */
class DebugLogIT {
  private static final String SECRET = "hunter2";

  @TempDir Path dir;
  @AutoClose private final ScriptedServer storage = new ScriptedServer();
  private final String endpoint = "http://127.0.0.1:" + storage.port();

  DebugLogIT() throws IOException {}

  @Test
  void awsSessionToken() throws Exception {
    assertNotLogged(
        "s3",
        "AWS_ENDPOINT_URL=" + endpoint,
        "AWS_ACCESS_KEY_ID=id",
        "AWS_SECRET_ACCESS_KEY=key-" + SECRET,
        "AWS_SESSION_TOKEN=" + SECRET);
    assertEquals(SECRET, storage.lastHeader("X-Amz-Security-Token"));
  }

  @Slow
  @Test
  void azureSas() throws Exception {
    assertNotLogged(
        "az",
        "AZURE_STORAGE_SERVICE_ENDPOINT=" + endpoint,
        "AZURE_STORAGE_SAS_TOKEN=sv=2023-11-03&sp=rwdl&sig=" + SECRET);
    assertTrue(storage.received.getLast().target().contains(SECRET));
  }

  @Slow
  @Test
  void googleFederatedToken(@TempDir Path secrets) throws Exception {
    TestCertificate ca = TestCertificate.ca(secrets, "ca", TestCertificate.EC);
    HttpsServer https = HttpsServer.create();
    https.setHttpsConfigurator(new HttpsConfigurator(ca.issue("sts", 1).context(ca)));
    try (ScriptedServer sts = new ScriptedServer(https)) {
      String response =
          """
          {"access_token": "%s", "issued_token_type": "access_token",
           "token_type": "Bearer", "expires_in": 3600}
          """
              .formatted(SECRET);
      sts.script(respond(200, response));
      String account =
          """
          {"type": "external_account", "audience": "pool", "credential_source": {"file": "%s"},
           "subject_token_type": "urn:ietf:params:oauth:token-type:jwt", "token_url": "https://127.0.0.1:%s"}
          """
              .formatted(Files.writeString(secrets.resolve("token"), SECRET), sts.port());
      assertNotLogged(
          "gs",
          "CLOUDSDK_API_ENDPOINT_OVERRIDES_STORAGE=" + endpoint,
          "NO_GCE_CHECK=true",
          "SSL_CERT_FILE=" + ca.cert(),
          "GOOGLE_APPLICATION_CREDENTIALS="
              + Files.writeString(secrets.resolve("account"), account));
    }
    assertEquals("Bearer " + SECRET, storage.lastHeader("Authorization"));
  }

  private void assertNotLogged(String scheme, String... variables) throws Exception {
    storage.script(error(403, "AccessDenied", ""));
    List<String> command = new ArrayList<>(List.of("env", "-i", "QUARKUS_LOG_LEVEL=DEBUG"));
    command.add("PATH=" + System.getenv("PATH"));
    command.add("JAVA_HOME=" + System.getProperty("java.home"));
    command.addAll(
        List.of(
            "AWS_EC2_METADATA_DISABLED=true",
            "AWS_CONFIG_FILE=/dev/null",
            "AWS_SHARED_CREDENTIALS_FILE=/dev/null"));
    command.add("AZURE_POD_IDENTITY_AUTHORITY_HOST=" + endpoint);
    command.addAll(List.of(variables));
    command.addAll(List.of("" + Launcher.path(), "serve", "--bucket=" + scheme + "://logs/eu"));
    command.addAll(List.of("--host=127.0.0.1", "--port=0", "--http-port=0", "--data-dir=" + dir));
    Launcher.Result result = Launcher.runCommand(Map.of(), command);
    String output = result.out() + result.err();
    assertTrue(output.contains(" DEBUG ") && output.contains("HTTP 403"), output);
    assertEquals(List.of(), output.lines().filter(line -> line.contains(SECRET)).toList());
  }
}
