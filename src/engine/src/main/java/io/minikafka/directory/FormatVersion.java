package io.minikafka.directory;

/**
 * The format versions of a data directory. A build refuses a directory above its {@link #LATEST}.
 * To add a feature that older builds would misread, add a version here and call {@link
 * MetaStore#requireFormat} before its first write. That fails until a {@link FormatRaise}.
 */
public final class FormatVersion {
  /** Native batches and groups. */
  public static final int INITIAL = 1;

  /** Kafka batches, producer state, classic groups, and Kafka's topic configs and names. */
  public static final int KAFKA = 2;

  /** Group configs, share groups, and classic members in a KIP-848 group. */
  public static final int KAFKA_4_GROUPS = 3;

  /** Segments in a bucket. A directory gets this version before its first offload. */
  public static final int BUCKET = 4;

  /** A history of recovery points, whose objects an older broker would delete as unused. */
  public static final int HISTORY = 5;

  /** Retry delays and dead-letter topics of share groups. */
  public static final int DEAD_LETTERS = 5;

  /** Negative committed offsets as such. Lower versions store a substitute. */
  public static final int NEGATIVE_OFFSETS = 5;

  /** ACLs for groups of users, and the groups of users. An older broker would ignore a deny. */
  public static final int USER_GROUPS = 6;

  /** The audit trail. An older broker would let a wildcard ACL read its topic. */
  public static final int AUDIT = 6;

  /** Schedules. An older broker would reject their topic config. */
  public static final int SCHEDULES = 7;

  public static final int LATEST = SCHEDULES;

  /**
   * Clients may use all versions up to this one on any data. Releases up to 0.5.0 stored a version
   * only at its first use, so a lower one does not show that the data is older. Never raise this.
   */
  public static final int BASELINE = KAFKA_4_GROUPS;

  /** The message for a bucket below {@link #HISTORY}. */
  public static final String NO_HISTORY =
      "the bucket keeps only the latest recovery point until you run 'minikafka upgrade finalize'";

  /** The message for a broker whose audit is on, but whose data is below {@link #AUDIT}. */
  public static final String NO_AUDIT =
      "the audit trail records nothing until you run 'minikafka upgrade finalize'";

  private FormatVersion() {}

  /** The oldest release that reads this version of the directory or of the topic catalog. */
  public static String firstRelease(int version) {
    return switch (version) {
      case INITIAL -> "0.1.0";
      case KAFKA -> "0.2.0";
      case KAFKA_4_GROUPS -> "0.3.0";
      case BUCKET -> "0.4.0";
      case HISTORY -> "0.5.0";
      case USER_GROUPS -> "0.6.0";
      case SCHEDULES -> "0.11.0";
      default -> throw new IllegalArgumentException("no release for format " + version);
    };
  }
}
