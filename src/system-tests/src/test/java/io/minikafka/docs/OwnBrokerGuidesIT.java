package io.minikafka.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.docs.Transcript.Step;
import io.minikafka.suite.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code console} blocks of the pages that start their own brokers. */
@Timeout(180)
class OwnBrokerGuidesIT {
  private static final Path RETENTION_HOLD = Path.of("docs/operate/retention-hold.md");
  private static final Path AUDIT = Path.of("docs/operate/audit.md");
  static final List<Path> PAGES = List.of(RETENTION_HOLD, AUDIT);

  @TempDir Path dir;

  @Test
  void retentionHolds() throws Exception {
    assertCommandsPrintWhatThePageShows(RETENTION_HOLD, Map.of());
  }

  @Test
  @Slow
  void auditTrail() throws Exception {
    String password = Files.writeString(dir.resolve("admin.txt"), "password").toString();
    assertCommandsPrintWhatThePageShows(
        AUDIT,
        Map.of(
            "MINIKAFKA_SECURITY_ENABLED",
            "true",
            "MINIKAFKA_SECURITY_ADMIN_PASSWORD_FILE",
            password,
            "MINIKAFKA_USER",
            "admin",
            "MINIKAFKA_PASSWORD_FILE",
            password));
  }

  private void assertCommandsPrintWhatThePageShows(Path page, Map<String, String> more)
      throws Exception {
    int port = FreePorts.next();
    int httpPort = FreePorts.next();
    var variables = new HashMap<>(more);
    variables.putAll(
        Map.of(
            "MINIKAFKA_HOST",
            "127.0.0.1",
            "MINIKAFKA_PORT",
            "" + port,
            "QUARKUS_HTTP_PORT",
            "" + httpPort));
    Likeness likeness = new Likeness();
    try (PageShell shell = new PageShell(dir, port, httpPort, variables).withOtherJob()) {
      for (Step step : new Transcript(Files.readString(page)).steps()) {
        String output = shell.run(step.line());
        assertTrue(likeness.alike(step.answer(), output), "$ " + step.line() + "\n" + output);
      }
    }
  }
}
