package io.minikafka.app.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Warns when a small broker runs without its ahead-of-time (AOT) cache. The cache maps classes from
 * a file. Without it they take memory that the kernel cannot reclaim.
 *
 * <p>The launcher leaves out the cache of a moved installation, and Java ignores one that another
 * Java built. Both do so silently, so this class checks which files the process has mapped.
 */
public final class AotCache {
  /** The launcher sets this property if the memory limit is below 384 MiB. */
  private static final String NEEDED = "io.minikafka.needsAotCache";

  private AotCache() {}

  /** Returns the warning if this process needs the cache and does not use it. */
  public static Optional<String> warning() {
    return Boolean.getBoolean(NEEDED) && isMissingFrom(Path.of("/proc/self/maps"))
        ? Optional.of(
            "The broker has less than 384 MiB of memory and no usable AOT cache, so it can be killed"
                + " under load. Run minikafka-train, also after moving the installation or updating"
                + " Java.")
        : Optional.empty();
  }

  private static boolean isMissingFrom(Path mappings) {
    try {
      return !Files.readString(mappings, ISO_8859_1).contains("/broker.aot");
    } catch (IOException _) {
      return false;
    }
  }
}
