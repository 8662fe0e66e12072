package io.minikafka.bucket;

import io.minikafka.suite.TestTools;
import java.io.IOException;
import java.nio.file.Path;

/** Garage for a test. It starts in about a second; give each test its own prefix. */
public final class Garage extends GarageProcess {
  private Garage(Path directory) throws IOException, InterruptedException {
    super(directory, 0);
  }

  /** Skips the test if Garage is not installed. */
  public static Garage start(Path directory) throws IOException, InterruptedException {
    TestTools.require("garage");
    return new Garage(directory);
  }
}
