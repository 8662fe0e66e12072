package io.minikafka.directory;

import java.util.Locale;

/**
 * The stored formats that have versions of their own. A new version of any of them takes the number
 * of a new {@link FormatVersion}, and is refused until the directory has that.
 */
public enum StoredFormat {
  /** See {@link FormatVersion}. */
  DIRECTORY(FormatVersion.LATEST),
  /** The topic catalog. Its version falls again when the configs that need it are removed. */
  CATALOG(FormatVersion.QUEUE_TOPICS),
  /** A cluster's root record and ledgers. */
  LEDGERS(1);

  private final int latest;

  StoredFormat(int latest) {
    this.latest = latest;
  }

  /** The highest version that this build reads. */
  public int latest() {
    return latest;
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
