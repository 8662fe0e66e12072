package io.minikafka.bucket;

import io.minikafka.suite.TestTools;
import java.io.IOException;
import java.nio.file.Path;

/** MinIO for a test that needs conditional writes. Give each test its own prefix. */
public final class Minio extends MinioProcess {
  private Minio(Path directory) throws IOException, InterruptedException {
    super(directory, 0);
  }

  /** Skips the test if MinIO is not installed. */
  public static Minio start(Path directory) throws IOException, InterruptedException {
    TestTools.require("minio");
    return new Minio(directory);
  }
}
