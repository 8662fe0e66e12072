package io.minikafka.app;

import java.nio.file.Path;

/**
 * The last line on standard output of a broker that was told to stop.
 *
 * @param clean whether the next start reads nothing
 */
record StopLine(String version, Path dataDir, boolean clean) {
  @Override
  public String toString() {
    return "minikafka %s stopped%s"
        .formatted(
            version,
            clean
                ? " cleanly"
                : "; %s was not shut down cleanly, so the next start will check its logs"
                    .formatted(dataDir));
  }
}
