package io.minikafka.log.file;

/**
 * A retention hold, which delays the deletions that a lowered retention setting or a clock jump
 * would cause.
 *
 * @param value the setting's earlier value, or the size of the clock jump in milliseconds
 * @param sinceMs the wall-clock time just after the change
 * @param remainingMs the time left, which counts down only while the broker runs
 */
public record Hold(Cause cause, long value, long sinceMs, long remainingMs) {
  public static final long DURATION_MS = 3_600_000;

  public static final long UNLIMITED = Long.MAX_VALUE;

  /**
   * Means that the setting's earlier value is unknown, because an older broker version did not
   * store it. The hold then treats the setting as unlimited.
   */
  public static final long UNKNOWN = Long.MAX_VALUE - 1;

  public enum Cause {
    CLOCK,
    RETENTION_MS,
    RETENTION_BYTES,
    HISTORY,
    /** The default cleanup policy has gained {@code delete}. */
    DELETE_POLICY,
    /** The default cleanup policy has gained {@code compact}. */
    COMPACT_POLICY,
    MIN_COMPACTION_LAG,
    DELETE_RETENTION;

    /** Whether this is a default of topics' configs. */
    public boolean isTopicDefault() {
      return this != CLOCK && this != HISTORY;
    }

    /** Whether this is the default {@code retention.ms} or {@code retention.bytes}. */
    public boolean isLimit() {
      return this == RETENTION_MS || this == RETENTION_BYTES;
    }

    public boolean isPolicy() {
      return this == DELETE_POLICY || this == COMPACT_POLICY;
    }

    /** Whether this is the default cleanup policy or a default of compaction. */
    public boolean isCleanup() {
      return isTopicDefault() && !isLimit();
    }
  }

  public static Hold begin(Cause cause, long value, long wallMs) {
    return new Hold(cause, value, wallMs, DURATION_MS);
  }

  public Hold after(long elapsedMs) {
    return new Hold(cause, value, sinceMs, remainingMs - elapsedMs);
  }
}
