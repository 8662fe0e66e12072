package io.minikafka.client;

/**
 * The settings of a {@link Consumer}. Immutable.
 *
 * @param reset where to start if a position is missing or out of range; default {@link
 *     ResetPolicy#EARLIEST}
 * @param fetchMaxBytes the size limit of a fetch response; default 4 MiB. A higher limit saves
 *     round trips, but about three responses are held in memory. A single larger record is still
 *     returned
 * @param partitionMaxBytes the size limit for one partition in a response; default 1 MiB
 * @param fetchMinBytes how many bytes the broker waits for, until {@code fetchMaxWaitMs} has
 *     passed; default 1
 * @param fetchMaxWaitMs how long the broker may hold a fetch; default 500. It is independent of the
 *     timeout of {@code poll}, because a fetch outlives the poll that sent it
 * @param maxPollRecords the most records that one {@code poll} returns; default 10,000. The rest
 *     stay buffered for the next call
 * @param losses the listener for skipped offsets; default {@link LossListener#NONE}
 */
public record ConsumerSettings(
    ClientSettings client,
    ResetPolicy reset,
    int fetchMaxBytes,
    int partitionMaxBytes,
    int fetchMinBytes,
    int fetchMaxWaitMs,
    int maxPollRecords,
    LossListener losses) {
  private static final int MAX_MS = 24 * 60 * 60 * 1000;

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a setting is out of range
   */
  public ConsumerSettings {
    Bounds.within("fetchMaxBytes", fetchMaxBytes, 1, 1 << 30);
    Bounds.within("partitionMaxBytes", partitionMaxBytes, 1, 1 << 30);
    Bounds.within("fetchMinBytes", fetchMinBytes, 1, fetchMaxBytes);
    Bounds.within("fetchMaxWaitMs", fetchMaxWaitMs, 0, MAX_MS);
    Bounds.within("maxPollRecords", maxPollRecords, 1, Integer.MAX_VALUE);
  }

  /** Returns the default settings for a broker. */
  public static ConsumerSettings of(ServerAddress server) {
    return builder(ClientSettings.of(server)).build();
  }

  /** Returns a builder that starts with the defaults. */
  public static Builder builder(ClientSettings client) {
    return new Builder(client);
  }

  /** Builds {@link ConsumerSettings}, which describes each setting. Not thread-safe. */
  public static final class Builder {
    private final ClientSettings client;
    private ResetPolicy reset = ResetPolicy.EARLIEST;
    private int fetchMaxBytes = 4 << 20;
    private int partitionMaxBytes = 1 << 20;
    private int fetchMinBytes = 1;
    private int fetchMaxWaitMs = 500;
    private int maxPollRecords = 10_000;
    private LossListener losses = LossListener.NONE;

    private Builder(ClientSettings client) {
      this.client = client;
    }

    public Builder reset(ResetPolicy value) {
      reset = value;
      return this;
    }

    public Builder fetchMaxBytes(int value) {
      fetchMaxBytes = value;
      return this;
    }

    public Builder partitionMaxBytes(int value) {
      partitionMaxBytes = value;
      return this;
    }

    public Builder fetchMinBytes(int value) {
      fetchMinBytes = value;
      return this;
    }

    public Builder fetchMaxWaitMs(int value) {
      fetchMaxWaitMs = value;
      return this;
    }

    public Builder maxPollRecords(int value) {
      maxPollRecords = value;
      return this;
    }

    public Builder losses(LossListener value) {
      losses = value;
      return this;
    }

    /**
     * Validates and returns the settings.
     *
     * @throws IllegalArgumentException if a setting is out of range
     */
    public ConsumerSettings build() {
      return new ConsumerSettings(
          client,
          reset,
          fetchMaxBytes,
          partitionMaxBytes,
          fetchMinBytes,
          fetchMaxWaitMs,
          maxPollRecords,
          losses);
    }
  }
}
