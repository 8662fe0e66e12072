package io.minikafka.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.docs.Transcript.Step;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code console} blocks of the page about groups of users, on a secured broker. */
@Timeout(180)
@Slow
class GroupAclsGuideIT {
  static final Path PAGE = Path.of("docs/operate/group-acls.md");

  @Test
  void theCommandsPrintWhatThePageShows(@TempDir Path dir) throws Exception {
    String password = Files.writeString(dir.resolve("admin.txt"), "password").toString();
    var asAdmin = Map.of("MINIKAFKA_USER", "admin", "MINIKAFKA_PASSWORD_FILE", password);
    try (var broker =
            BrokerProcess.start(
                dir.resolve("data"),
                "-Dminikafka.security.enabled=true",
                "-Dminikafka.security.admin-password-file=" + password);
        var shell = new PageShell(dir, broker.port(), broker.httpPort(), asAdmin)) {
      for (Step step : new Transcript(Files.readString(PAGE)).steps()) {
        String output = shell.run(step.line());
        assertTrue(new Likeness().alike(step.answer(), output), "$ " + step.line() + "\n" + output);
      }
    }
  }
}
