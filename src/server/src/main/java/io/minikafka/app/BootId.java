package io.minikafka.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Identifies this boot of the machine, and so its page cache. Containers share their host's. */
final class BootId {
  private BootId() {}

  /** Empty on other systems than Linux. */
  static Optional<String> read() {
    try {
      return Optional.of(Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip());
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
