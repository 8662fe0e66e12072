package io.minikafka.bucket;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;

/** Garage for a test. It starts in about a second; give each test its own prefix. */
public final class Garage extends GarageProcess {
  private Garage(Path directory) throws IOException, InterruptedException {
    super(directory, 0);
  }

  /** Skips the test if Garage is not installed. */
  public static Garage start(Path directory) throws IOException, InterruptedException {
    assumeTrue(isInstalled("garage"), "no garage on the PATH; see .ci/tools.txt");
    return new Garage(directory);
  }
}
