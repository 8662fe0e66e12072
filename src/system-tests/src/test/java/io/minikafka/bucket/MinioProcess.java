package io.minikafka.bucket;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** MinIO, as one node. It does not use JUnit, so that benchmarks can start it too. */
public class MinioProcess extends S3Server {
  /** Returns when the bucket accepts writes. */
  public MinioProcess(Path directory, int niceness) throws IOException, InterruptedException {
    super(directory);
    // MinIO takes a folder on its drive for a bucket.
    Files.createDirectories(directory.resolve("data").resolve(BUCKET));
    List<String> command =
        new ArrayList<>(
            env(
                Map.of(
                    "HOME",
                    directory.toAbsolutePath().toString(),
                    "MINIO_ROOT_USER",
                    KEY_ID,
                    "MINIO_ROOT_PASSWORD",
                    SECRET,
                    "MINIO_SITE_REGION",
                    REGION,
                    "MINIO_UPDATE",
                    "off",
                    "MINIO_BROWSER",
                    "off",
                    "MINIO_CALLHOME_ENABLE",
                    "off",
                    "MINIO_SCANNER_SPEED",
                    "slowest")));
    command.addAll(List.of("nice", "-n", "" + niceness, "minio", "server", "--quiet"));
    command.addAll(List.of("--address", "127.0.0.1:" + port(), "data"));
    launch(command);
    awaitWritable();
  }
}
