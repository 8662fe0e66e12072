package io.minikafka.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.docs.Transcript.Step;
import io.minikafka.suite.Interop;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code console} blocks of the page about a cluster on a bucket against MinIO. */
@Interop
class BucketClusterGuideIT {
  static final Path PAGE = Path.of("docs/operate/bucket-cluster.md");

  @Test
  void theCommandsPrintWhatThePageShows(@TempDir Path dir) throws Exception {
    int port = FreePorts.next();
    int httpPort = FreePorts.next();
    String page =
        Files.readString(PAGE)
            .replace("my-bucket", S3Server.BUCKET)
            .replaceAll("\\b8080\\b", "" + httpPort)
            .replaceAll("\\b8081\\b", "" + FreePorts.next());
    try (Minio minio = Minio.start(dir.resolve("minio"))) {
      Map<String, String> variables = minio.environment();
      variables.put("MINIKAFKA_PORT", "" + port);
      variables.put("QUARKUS_HTTP_PORT", "" + httpPort);
      try (PageShell shell = new PageShell(dir, port, httpPort, variables).withOtherJob()) {
        Likeness likeness = new Likeness();
        for (Step step : new Transcript(page).steps()) {
          String output = shell.run(step.line());
          assertTrue(
              likeness.alike(step.answer(), output), "$ %s\n%s".formatted(step.line(), output));
        }
      }
    }
  }
}
