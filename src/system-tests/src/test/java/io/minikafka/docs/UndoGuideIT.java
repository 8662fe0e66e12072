package io.minikafka.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.bucket.Garage;
import io.minikafka.bucket.S3Server;
import io.minikafka.console.Browser;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Interop;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the procedures of docs/recover/undo.md against Garage, and then a restore in the console.
 */
@Interop
@Timeout(600)
class UndoGuideIT {
  static final Path PAGE = Path.of("docs/recover/undo.md");
  private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\S+Z");

  @Test
  void aUserAclsAndAGroupReturn(@TempDir Path dir) throws Exception {
    String page = Files.readString(PAGE);
    String procedures =
        page.substring(
                page.indexOf("## Restore a deleted user"),
                page.indexOf("## Return the whole broker"))
            .replace("s3://my-bucket/prod", S3Server.url("prod"))
            .replace("9192", "0")
            .replace("8180", String.valueOf(FreePorts.next()));
    String password = Files.writeString(dir.resolve("admin.txt"), "admin-password").toString();
    Files.writeString(dir.resolve("alice.txt"), "alice-password");
    try (Garage garage = Garage.start(dir.resolve("garage"))) {
      Map<String, String> variables = new HashMap<>(garage.environment());
      variables.putAll(
          Map.of(
              "MINIKAFKA_SECURITY_ENABLED",
              "true",
              "MINIKAFKA_SECURITY_ADMIN_PASSWORD_FILE",
              password,
              "MINIKAFKA_USER",
              "admin",
              "MINIKAFKA_PASSWORD_FILE",
              password));
      try (var broker =
              BrokerProcess.startBy(
                  S3Server.env(variables), dir.resolve("data"), "--bucket", S3Server.url("prod"));
          var shell =
              new PageShell(dir, broker.port(), broker.httpPort(), variables).withOtherJob()) {
        for (String line :
            List.of(
                "minikafka topic create orders",
                "seq 9 | minikafka produce orders",
                "minikafka consume orders --group billing --max 2",
                "minikafka group alter billing --config consumer.session.timeout.ms=50000",
                "minikafka user create alice --new-password-file alice.txt",
                "minikafka acl create alice --consumer --topic orders --group billing",
                // A lower retention stores a recovery point.
                "minikafka topic alter orders --config retention.ms=30d")) {
          String output = shell.run(line + " && echo ok");
          assertTrue(output.endsWith("ok"), output);
        }
        String before = shell.run("minikafka export");
        String time = Instant.now().toString();
        for (Transcript.Step step : new Transcript(procedures).steps()) {
          String output = shell.run(TIME.matcher(step.line()).replaceAll(time));
          assertTrue(new Likeness().alike(step.answer(), output), step.line() + "\n" + output);
        }
        assertEquals(before, shell.run("minikafka export"));
      }
    }
  }

  @Test
  void eachMistakeIsUndone(@TempDir Path dir) throws Exception {
    String page = Files.readString(PAGE);
    String procedures =
        page.substring(
            page.indexOf("## Restore a deleted topic"), page.indexOf("## Restore a deleted user"));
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
