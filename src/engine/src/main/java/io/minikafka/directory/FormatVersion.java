package io.minikafka.directory;

/**
 * The format versions of a data directory. A build refuses a directory above its {@link #LATEST}.
 * To add a feature that older builds would misread, add a version here and call {@link
 * MetaStore#requireFormat} before its first write.
 */
public final class FormatVersion {
  /** Native batches and groups. Every directory starts here. */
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

  public static final int LATEST = HISTORY;

  private FormatVersion() {}
}
