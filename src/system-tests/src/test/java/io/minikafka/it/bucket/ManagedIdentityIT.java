package io.minikafka.it.bucket;

import static io.minikafka.bucket.ScriptedServer.error;
import static io.minikafka.bucket.ScriptedServer.respond;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.ScriptedServer;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An Azure managed identity. MSAL takes the metadata service's address from the process's
 * environment, so each test starts a process whose whole environment it sets, with a mock there.
 */
class ManagedIdentityIT {
  private static final String CLIENT = "11111111-1111-1111-1111-111111111111";
  private static final String[] POINTS = {"bucket", "points", "--bucket=az://logs/eu"};

  @AutoClose private final ScriptedServer metadata = new ScriptedServer();
  @AutoClose private final ScriptedServer storage = new ScriptedServer();

  ManagedIdentityIT() throws IOException {}

  @BeforeEach
  void script() {
    long expiry = Instant.now().getEpochSecond() + 86_400;
    metadata.script(
        respond(200, "{\"access_token\":\"hunter2\",\"expires_on\":\"%d\"}".formatted(expiry)));
    storage.script(error(403, "AuthorizationPermissionMismatch", "<Message>hunter2</Message>"));
  }

  @Test
  void instanceMetadataIsAskedWithoutTheProxy() throws Exception {
    // The mock of the storage is also the proxy, and would refuse the request for a token.
    String proxy = "http_proxy=127.0.0.1:" + storage.port();
    String output = run(List.of("AZURE_CLIENT_ID=" + CLIENT, proxy), POINTS);

    assertTrue(output.contains("the managed identity " + CLIENT + " needs the role"), output);
    assertEquals(1, output.lines().count(), output);
    assertEquals("Bearer hunter2", storage.lastHeader("Authorization"));
    assertEquals("true", metadata.lastHeader("Metadata"));
    String target = metadata.received.getLast().target();
    assertTrue(target.contains(CLIENT) && target.contains("storage.azure.com"), target);
  }

  @Slow
  @Test
  void aBrokerOnContainerAppsUsesItsEndpoint(@TempDir Path dir) throws Exception {
    String endpoint = "IDENTITY_ENDPOINT=http://127.0.0.1:" + metadata.port() + "/msi/token";
    String serve = "serve --bucket=az://logs/eu --host=127.0.0.1 --port=0 --http-port=0";
    String output =
        run(
            List.of(endpoint, "IDENTITY_HEADER=hunter2"),
            (serve + " --data-dir=" + dir).split(" "));

    assertTrue(output.contains("the managed identity needs the role"), output);
    assertFalse(output.contains("msal"), output);
    assertEquals("hunter2", metadata.lastHeader("X-IDENTITY-HEADER"));
    assertTrue(metadata.received.getLast().target().startsWith("/msi/token?"));
  }

  @Slow
  @Test
  void aMachineWithoutAnIdentityGetsAnErrorThatSuggestsTheKey() throws Exception {
    metadata.script(respond(400, "{\"error_description\":\"Identity not found\"}"));
    String output = run(List.of(), POINTS);

    assertTrue(output.contains("(HTTP 400: Identity not found); set AZURE_STORAGE_KEY"), output);
    assertEquals(List.of(), storage.received);
  }

  private String run(List<String> variables, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("env", "-i", "PATH=" + System.getenv("PATH")));
    command.add("JAVA_HOME=" + System.getProperty("java.home"));
    command.add("AZURE_POD_IDENTITY_AUTHORITY_HOST=http://127.0.0.1:" + metadata.port());
    command.add("AZURE_STORAGE_SERVICE_ENDPOINT=http://127.0.0.1:" + storage.port());
    command.addAll(variables);
    command.add(Launcher.path().toString());
    command.addAll(List.of(arguments));
    Launcher.Result result = Launcher.runCommand(Map.of(), command);
    String output = result.out() + result.err();
    assertEquals(1, result.exitCode(), output);
    assertFalse(output.contains("hunter2"), output);
    return output;
  }
}
