package io.minikafka.client;

/**
 * The settings of a consumer's group membership. Immutable. The broker enforces its own limits, and
 * names any setting that it rejects. By default, it allows session timeouts of 100 ms to 30
 * minutes.
 *
 * @param group the group id, of 1 to 200 characters
 * @param sessionMs how long the broker waits for a heartbeat before it reassigns the member's
 *     partitions; default 45,000. A lower value replaces a killed process sooner, and a higher one
 *     tolerates longer network outages and pauses
 * @param rebalanceMs how long the member may take to release a revoked partition before it is
 *     evicted; default {@code pollIntervalMs}. It must cover the time between two polls; the
 *     release itself takes milliseconds
 * @param pollIntervalMs the longest time between two calls of {@code poll}; default 300,000. After
 *     that the member leaves the group. The next {@code poll} reports the lost partitions and
 *     rejoins
 * @param instance a static member's name, like Kafka's {@code group.instance.id}. A new process
 *     with the same name takes over without a rebalance. Default: empty, for a dynamic member
 * @param assignor {@code range}, {@code round-robin} or {@code sticky}; default empty, which
 *     accepts the group's assignor
 * @param autoCommit whether {@code poll} and {@code close} commit the records that earlier polls
 *     returned; default true
 * @param autoCommitIntervalMs the minimum time between automatic commits; default 5,000. Revoking
 *     and closing commit regardless. A lower value means more commits, but fewer duplicates after a
 *     crash
 * @param topicRefreshMs how often a pattern subscription looks for created and deleted topics;
 *     default 30,000
 */
public record GroupSettings(
    String group,
    int sessionMs,
    int rebalanceMs,
    int pollIntervalMs,
    String instance,
    String assignor,
    boolean autoCommit,
    int autoCommitIntervalMs,
    int topicRefreshMs) {
  private static final int MAX_NAME_LENGTH = 200;
  private static final int LEAST_MS = 10;
  private static final int MAX_MS = 24 * 60 * 60 * 1000;

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a setting is out of range
   */
  public GroupSettings {
    Bounds.within("group name length", group.length(), 1, MAX_NAME_LENGTH);
    Bounds.within("instance name length", instance.length(), 0, MAX_NAME_LENGTH);
    Bounds.within("assignor name length", assignor.length(), 0, MAX_NAME_LENGTH);
    Bounds.within("sessionMs", sessionMs, LEAST_MS, MAX_MS);
    Bounds.within("rebalanceMs", rebalanceMs, LEAST_MS, MAX_MS);
    Bounds.within("pollIntervalMs", pollIntervalMs, LEAST_MS, MAX_MS);
    Bounds.within("autoCommitIntervalMs", autoCommitIntervalMs, 0, MAX_MS);
    Bounds.within("topicRefreshMs", topicRefreshMs, LEAST_MS, MAX_MS);
  }

  /**
   * Returns the default settings for a group.
   *
   * @throws IllegalArgumentException if the group id does not have 1 to 200 characters
   */
  public static GroupSettings of(String group) {
    return builder(group).build();
  }

  /** Returns a builder that starts with the defaults. */
  public static Builder builder(String group) {
    return new Builder(group);
  }

  boolean isStatic() {
    return !instance.isEmpty();
  }

  /** Builds {@link GroupSettings}, which describes each setting. Not thread-safe. */
  public static final class Builder {
    private final String group;
    private int sessionMs = 45_000;
    private int rebalanceMs = -1;
    private int pollIntervalMs = 300_000;
    private String instance = "";
    private String assignor = "";
    private boolean autoCommit = true;
    private int autoCommitIntervalMs = 5_000;
    private int topicRefreshMs = 30_000;

    private Builder(String group) {
      this.group = group;
    }

    public Builder sessionMs(int value) {
      sessionMs = value;
      return this;
    }

    public Builder rebalanceMs(int value) {
      rebalanceMs = value;
      return this;
    }

    public Builder pollIntervalMs(int value) {
      pollIntervalMs = value;
      return this;
    }

    public Builder instance(String value) {
      instance = value;
      return this;
    }

    public Builder assignor(String value) {
      assignor = value;
      return this;
    }

    public Builder autoCommit(boolean value) {
      autoCommit = value;
      return this;
    }

    public Builder autoCommitIntervalMs(int value) {
      autoCommitIntervalMs = value;
      return this;
    }

    public Builder topicRefreshMs(int value) {
      topicRefreshMs = value;
      return this;
    }

    /**
     * Validates and returns the settings.
     *
     * @throws IllegalArgumentException if a setting is out of range
     */
    public GroupSettings build() {
      return new GroupSettings(
          group,
          sessionMs,
          rebalanceMs == -1 ? pollIntervalMs : rebalanceMs,
          pollIntervalMs,
          instance,
          assignor,
          autoCommit,
          autoCommitIntervalMs,
          topicRefreshMs);
    }
  }
}
