package io.minikafka.app.settings.reader;

import io.minikafka.TransferLimits;
import io.minikafka.app.settings.ClusterMode;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The defaults that grow with the machine. */
final class SizedDefaults {
  private SizedDefaults() {}

  /**
   * Null if the setting has its usual default.
   *
   * @param values the values of other settings, by name; empty if there is none
   */
  static @Nullable String of(String name, TransferLimits limits, UnaryOperator<String> values) {
    return switch (name) {
      case "minikafka.storage.forcers" -> Integer.toString(limits.flushThreads());
      case "minikafka.storage.workers" -> Integer.toString(limits.workers());
      case "minikafka.cluster.snapshot-bytes" -> snapshotBytes(limits, values);
      default -> null;
    };
  }

  private static @Nullable String snapshotBytes(
      TransferLimits limits, UnaryOperator<String> values) {
    if (!ClusterMode.isBucket(values.apply(ClusterMode.PEERS))) {
      return null;
    }
    try {
      long cacheBytes = Long.parseLong(values.apply("minikafka.cluster.cache-bytes"));
      return Long.toString(limits.snapshotBytes(cacheBytes));
    } catch (NumberFormatException _) {
      // That setting gets its own error.
      return null;
    }
  }
}
