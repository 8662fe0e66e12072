package io.minikafka.directory;

import java.util.Locale;

/** The stored formats that have versions of their own. */
public enum StoredFormat {
  /** See {@link FormatVersion}. */
  DIRECTORY(FormatVersion.LATEST),
  /** The topic catalog. */
  CATALOG(5),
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
