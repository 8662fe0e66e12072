package io.minikafka.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.bucket.Garage;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Interop;
import io.minikafka.text.LossAdvice;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Saves the records of a volume that has returned, as docs/recover/bucket.md describes. */
@Interop
@Timeout(600)
class OldVolumeGuideIT {
  private static final String URL = S3Server.url("prod");
  private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\S+Z");

  @TempDir Path dir;

  @Test
  void theOwnerGetsEachLostRecordOnce() throws Exception {
    try (Garage garage = Garage.start(dir.resolve("garage"))) {
      String restored;
      try (var old = start(garage, "old");
          var shell = new PageShell(dir, old.port(), old.httpPort(), garage.environment())) {
        run(shell, "minikafka topic create orders && seq 1000 | minikafka produce orders");
        // A lower retention stores a recovery point.
        run(shell, "minikafka topic alter orders --config retention.ms=1d");
        run(shell, "seq 1001 1050 | minikafka produce orders");
        old.kill();
        restored = run(shell, "minikafka backup restore --data-dir new --bucket " + URL);
      }
      assertTrue(LossAdvice.LINES.stream().allMatch(restored::contains), restored);
      String time = TIME.matcher(restored).results().findFirst().orElseThrow().group();
      try (var owner = start(garage, "new");
          var shell = new PageShell(dir, owner.port(), owner.httpPort(), garage.environment())) {
        run(shell, "seq 1051 1080 | minikafka produce orders");
        for (String line : procedure(time).lines().toList()) {
          if (line.endsWith("&")) {
            shell.run(line);
          } else if (line.matches("(minikafka|curl) .*")) {
            String output = run(shell, line);
            assertTrue(!line.startsWith("minikafka offsets") || output.contains(" 1000 "), output);
          }
        }
        shell.run("kill %1");
        assertEquals(run(shell, "seq 1080"), run(shell, "minikafka consume orders | sort -n"));
        run(shell, "minikafka bucket status --check");
      }
    }
  }

  private static String procedure(String time) throws Exception {
    String page = Files.readString(Path.of("docs/recover/bucket.md"));
    return page.substring(page.indexOf("### Save the records"), page.indexOf("## Missing objects"))
        .replace("s3://my-bucket/prod", URL)
        .replace("9192", String.valueOf(FreePorts.next()))
        .replaceAll("\\b8180\\b", String.valueOf(FreePorts.next()))
        .replaceAll(TIME.pattern(), time);
  }

  private BrokerProcess start(Garage garage, String name) throws Exception {
    return BrokerProcess.startBy(
        S3Server.env(garage.environment()),
        dir.resolve(name),
        "--bucket",
        URL,
        "-Dminikafka.bucket.recovery-point-interval-ms=10m");
  }

  private static String run(PageShell shell, String line) throws Exception {
    String output = shell.run("set -o pipefail; " + line + " && echo ok");
    assertTrue(output.endsWith("ok"), line + "\n" + output);
    return output;
  }
}
