package io.minikafka.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.docs.Transcript.Step;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code console} blocks of the page about retention holds, which restart a broker. */
@Timeout(180)
class RetentionHoldGuideIT {
  static final Path PAGE = Path.of("docs/operate/retention-hold.md");

  @Test
  void theCommandsPrintWhatThePageShows(@TempDir Path dir) throws Exception {
    int port = FreePorts.next();
    int httpPort = FreePorts.next();
    var variables =
        Map.of(
            "MINIKAFKA_HOST",
            "127.0.0.1",
            "MINIKAFKA_PORT",
            "" + port,
            "QUARKUS_HTTP_PORT",
            "" + httpPort);
    Likeness likeness = new Likeness();
    try (PageShell shell = new PageShell(dir, port, httpPort, variables)) {
      for (Step step : new Transcript(Files.readString(PAGE)).steps()) {
        String output = shell.run(step.line());
        assertTrue(likeness.alike(step.answer(), output), "$ " + step.line() + "\n" + output);
        while (step.line().endsWith("&") && !isReady(httpPort)) {
          Thread.sleep(100);
        }
      }
    }
  }

  private static boolean isReady(int httpPort) {
    try (var _ =
        URI.create("http://127.0.0.1:" + httpPort + "/q/health/ready").toURL().openStream()) {
      return true;
    } catch (IOException stillStarting) {
      return false;
    }
  }
}
