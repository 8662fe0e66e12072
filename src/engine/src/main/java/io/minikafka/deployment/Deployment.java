package io.minikafka.deployment;

import io.minikafka.text.Printable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * The deployment that a broker or a restore belongs to.
 *
 * @param name empty for one without an identity
 * @param takeOver the {@link OwnerRecord#id IDs} of the owners that it may replace, with commas
 * @param scope the bucket's URL, or else the cluster ID; it makes those IDs useless for other data
 * @param onStorageNodes whether its latest records are on storage nodes
 * @param pointIntervalMs between its recovery points; 0 for a command, which writes none
 */
public record Deployment(
    String name,
    Optional<Path> fingerprintFile,
    String takeOver,
    String scope,
    boolean onStorageNodes,
    long pointIntervalMs) {
  static final String NAME_SYNTAX = "[A-Za-z0-9][A-Za-z0-9._/:-]{0,252}";

  /** The default of {@code minikafka.bucket.recovery-point-interval-ms}. */
  private static final long DEFAULT_INTERVAL_MS = 60_000;

  /**
   * @throws IllegalArgumentException with the name of the wrong setting
   */
  public Deployment {
    if (name.isEmpty() && (fingerprintFile.isPresent() || !takeOver.isEmpty())) {
      throw new IllegalArgumentException(
          "minikafka.deployment.fingerprint-file and take-over need minikafka.deployment.name");
    }
    if (!name.isEmpty() && !name.matches(NAME_SYNTAX)) {
      throw new IllegalArgumentException(
          "minikafka.deployment.name is \"%s\", must be up to 253 letters, digits and '._/:-' that start with a letter or digit"
              .formatted(Printable.of(name)));
    }
  }

  /** Replaces 0, which stands for an unknown interval between recovery points. */
  public static long intervalOrDefault(long intervalMs) {
    return intervalMs == 0 ? DEFAULT_INTERVAL_MS : intervalMs;
  }

  public boolean isNamed() {
    return !name.isEmpty();
  }

  public boolean mayReplace(OwnerRecord owner) {
    return Arrays.stream(takeOver.split(",")).map(String::strip).anyMatch(owner.id()::equals);
  }

  /** Reads the file, which may change while the broker runs. */
  public Fingerprint fingerprint() throws IOException {
    return fingerprintFile.isEmpty() ? Fingerprint.NONE : Fingerprint.read(fingerprintFile.get());
  }
}
