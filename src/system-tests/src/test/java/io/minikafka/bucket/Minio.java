package io.minikafka.bucket;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;

/** MinIO for a test that needs conditional writes. Give each test its own prefix. */
public final class Minio extends MinioProcess {
  private Minio(Path directory) throws IOException, InterruptedException {
    super(directory, 0);
  }

  /** Skips the test if MinIO is not installed. */
  public static Minio start(Path directory) throws IOException, InterruptedException {
    assumeTrue(isInstalled("minio"), "no minio on the PATH; see .ci/tools.txt");
    return new Minio(directory);
  }
}
