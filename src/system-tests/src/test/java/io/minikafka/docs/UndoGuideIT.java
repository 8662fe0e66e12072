package io.minikafka.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.Garage;
import io.minikafka.bucket.S3Server;
import io.minikafka.console.Browser;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Interop;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the topic procedures of docs/recover/undo.md against Garage, and then a restore in the
 * console.
 */
@Interop
@Timeout(600)
class UndoGuideIT {
  static final Path PAGE = Path.of("docs/recover/undo.md");
  private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\S+Z");

  @Test
  void eachMistakeIsUndone(@TempDir Path dir) throws Exception {
    String page = Files.readString(PAGE);
    String procedures =
        page.substring(
            page.indexOf("## Restore a deleted topic"),
            page.indexOf("## Limits of a topic restore"));
    try (Garage garage = Garage.start(dir.resolve("garage"));
        var broker =
            BrokerProcess.startBy(
                S3Server.env(garage.environment()),
                dir.resolve("data"),
                "--bucket",
                S3Server.url("prod"),
                "-Dminikafka.bucket.recovery-point-interval-ms=10m");
        var shell = new PageShell(dir, broker.port(), broker.httpPort(), garage.environment())) {
      String newestPoint = "";
      for (Transcript.Step step : new Transcript(procedures).steps()) {
        String output = shell.run(TIME.matcher(step.line()).replaceAll(newestPoint));
        assertTrue(new Likeness().alike(step.answer(), output), step.line() + "\n" + output);
        Matcher time = TIME.matcher(output);
        newestPoint = time.find() ? time.group() : newestPoint;
      }
      String json = shell.run("minikafka topic restore orders-old --as copy --output json");
      assertEquals(
          1000,
          new io.vertx.core.json.JsonObject(json).getJsonObject("point").getLong("offsetCount"));

      try (var browser = new Browser(dir, broker.httpPort())) {
        browser.open("/ui/topics").press("Deleted topics").pressIn("orders-old", "Restore");
        browser.fill("name", "copy").press("Review").sees("'copy' exists");
        browser.toggle("replace").press("Review").sees("Would restore copy", "--replace");
        browser.screenshot("restore");
        browser.press("Restore topic").sees("Restored copy", "is now copy-replaced");
        browser
            .open("/ui/topics/orders")
            .press("Recovery points")
            .sees("Recovery points of orders", "1,000");
        browser.assertNoErrors();
      }
    }
  }
}
