package io.minikafka.docs;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.broker.schema.FakeRegistry;
import io.minikafka.it.fixture.BrokerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/develop/schemas.md against a broker with a registry. */
class SchemaGuideIT {
  static final Path PAGE = Path.of("docs/develop/schemas.md");

  @Test
  void commandsPrintWhatThePageShows(@TempDir Path temp) throws Exception {
    String page = Files.readString(PAGE);
    try (var registry = new FakeRegistry();
        var broker =
            BrokerProcess.start(
                temp.resolve("data"),
                "-Dminikafka.schema-registry.url=" + registry.url(),
                "-Dminikafka.schema-registry.timeout-ms=30000");
        var shell =
            new PageShell(
                temp, broker.port(), broker.httpPort(), Map.of("no_proxy", "127.0.0.1"))) {
      assumeTrue(shell.run("hash curl jq").isEmpty(), "curl or jq is not installed");
      PagePrograms.save(page, temp, "127.0.0.1:" + broker.port());
      var steps = new Transcript(page).steps();
      assertFalse(steps.isEmpty());
      for (Transcript.Step step : steps) {
        String output = shell.run(step.line().replace("http://localhost:8081/", registry.url()));
        assertTrue(
            new Likeness().alike(step.answer(), output), step.line() + "\nprinted\n" + output);
      }
    }
  }
}
