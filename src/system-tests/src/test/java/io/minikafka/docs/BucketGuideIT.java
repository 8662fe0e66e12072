package io.minikafka.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.FreePorts;
import io.minikafka.bucket.Garage;
import io.minikafka.bucket.S3Server;
import io.minikafka.docs.Transcript.Step;
import io.minikafka.suite.Interop;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Runs the {@code console} blocks of the pages about the bucket against Garage. Recovery points are
 * more frequent than the reader's, and the test waits for a condition wherever the reader waits.
 */
@Interop
class BucketGuideIT {
  private static final Path BUCKET = Path.of("docs/operate/bucket.md");

  /** The pages of each example, in the order in which the reader follows them. */
  static final List<List<Path>> EXAMPLES =
      List.of(
          List.of(BUCKET, Path.of("docs/recover/lost-disk.md")),
          List.of(UndoGuideIT.PAGE, Path.of("docs/recover/corruption.md")));

  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final int port = FreePorts.next();
  private final int httpPort = FreePorts.next();

  @TempDir Path dir;

  @ParameterizedTest
  @FieldSource("EXAMPLES")
  void theCommandsPrintWhatThePageShows(List<Path> files) throws Exception {
    StringBuilder text = new StringBuilder();
    for (Path file : files) {
      // UndoGuideIT runs the earlier sections of its page.
      text.append(Files.readString(file).replaceFirst("(?s)\\A.*## List the points", ""));
    }
    String page = text.toString().replace("my-bucket", S3Server.BUCKET);
    Likeness likeness = new Likeness();
    List<String> different = new ArrayList<>();
    try (Garage garage = Garage.start(dir.resolve("garage"));
        PageShell shell = new PageShell(dir, port, httpPort, environment(garage)).withOtherJob()) {
      for (Step step : new Transcript(page).steps()) {
        if (step.line().startsWith("sleep ")) {
          if (files.contains(BUCKET)) {
            await(metrics ->
                value(metrics, "remote_bytes") > 0 && value(metrics, "offload_lag_bytes") == 0);
          }
          awaitNextRecoveryPoint();
          continue;
        }
        String output = shell.run(step.line());
        if (!likeness.alike(step.answer(), output)) {
          different.add("$ %s\n%s".formatted(step.line(), output));
        }
        if (step.line().startsWith("minikafka serve ")) {
          await(metrics -> value(metrics, "owner") == 1 && value(metrics, "problems") == 0);
        }
      }
      assertEquals("", String.join("\n\n", different));
      // The drill has left the prefix to this broker.
      awaitNextRecoveryPoint();
    }
  }

  private Map<String, String> environment(Garage garage) {
    Map<String, String> variables = garage.environment();
    variables.put("MINIKAFKA_HOST", "127.0.0.1");
    variables.put("MINIKAFKA_PORT", "" + port);
    variables.put("QUARKUS_HTTP_PORT", "" + httpPort);
    variables.put("MINIKAFKA_BUCKET_RECOVERY_POINT_INTERVAL_MS", "2000");
    return variables;
  }

  private void awaitNextRecoveryPoint() throws Exception {

    long startNanos = System.nanoTime();
    await(metrics ->
        value(metrics, "owner") == 1
            // The margin covers the time between the scrape and this comparison.
            && value(metrics, "recovery_point_age_seconds") + 1
                < (System.nanoTime() - startNanos) / 1e9);
  }

  private void await(Predicate<String> condition) throws Exception {
    new Poll(LIMIT.toSeconds(), 250)
        .until(() -> Files.readString(dir.resolve("broker.log")), () -> condition.test(scrape()));
  }

  private String scrape() {
    try (var body =
        URI.create("http://127.0.0.1:" + httpPort + "/q/metrics").toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException stillStarting) {
      return "";
    }
  }

  private static double value(String metrics, String name) {
    Matcher line = Pattern.compile("(?m)^minikafka_bucket_" + name + " (\\S+)").matcher(metrics);
    return line.find() ? Double.parseDouble(line.group(1)) : Double.NaN;
  }
}
