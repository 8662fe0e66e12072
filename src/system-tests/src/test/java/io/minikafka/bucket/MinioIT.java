package io.minikafka.bucket;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MinioIT {
  @Test
  void enforcesConditionalWrites(@TempDir Path directory) throws Exception {
    try (Minio minio = Minio.start(directory);
        ConditionalBucket bucket = minio.open("conditions")) {
      ConditionalWritesTest.assertEnforced(bucket);
    }
  }
}
