package io.minikafka.directory;

/**
 * The only causes that raise a directory above {@link FormatVersion#BASELINE}. Each is an
 * operator's action, and has a row in docs/operate/upgrade.md. A feature keeps its version for
 * good.
 */
public enum FormatRaise {
  NEW_DATA(FormatVersion.LATEST, "Starting without data"),
  FINALIZE(FormatVersion.LATEST, "Finalizing the upgrade"),
  /** Only a bucket that was added under release 0.4.0 can have a lower version. */
  OFFLOAD(FormatVersion.BUCKET, "Keeping segments in a bucket"),
  NEW_BUCKET(FormatVersion.HISTORY, "Adding a bucket"),
  BUCKET_CLUSTER(FormatVersion.HISTORY, "Converting to a cluster on a bucket"),
  DEAD_LETTERS(FormatVersion.DEAD_LETTERS, "Using retry delays or dead letters"),
  PARTIAL_RESTORE(FormatVersion.HISTORY, "Restoring an earlier or incomplete recovery point");

  private final int version;
  private final String action;

  FormatRaise(int version, String action) {
    this.version = version;
    this.action = action;
  }

  public int version() {
    return version;
  }

  public String action() {
    return action;
  }

  /** Tells the operator what has happened. */
  public String notice() {
    return "%s raises the data to format version %d, which releases before %s cannot open"
        .formatted(action, version, FormatVersion.firstRelease(version));
  }
}
