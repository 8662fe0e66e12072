package io.minikafka.bucket;

import io.minikafka.suite.Interop;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

@Interop
class SeaweedFsIT extends S3ServerContract {
  @AutoClose private static SeaweedFs seaweed;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    seaweed = SeaweedFs.start(directory);
  }

  @Override
  S3Server server() {
    return seaweed;
  }
}
