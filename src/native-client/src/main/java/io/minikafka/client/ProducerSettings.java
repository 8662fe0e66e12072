package io.minikafka.client;

import io.minikafka.protocol.InitProducer;
import io.minikafka.record.Entry;
import io.minikafka.record.Partitioner;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link Producer}. Immutable.
 *
 * @param batchRecords the most records in a batch; default 10,000. A value of 1 disables batching
 * @param batchBytes the size limit of a batch; default 128 KiB. A higher limit results in fewer,
 *     larger requests. A record above the limit is sent in a batch of its own
 * @param lingerMs how long a partly filled batch waits for more records; default 0. With 0, a batch
 *     is sent as soon as its partition has nothing in flight, so batches grow with the load and a
 *     lone record never waits
 * @param maxInFlight the most batches in flight per partition; default 5. Their order is preserved
 * @param maxBufferedBytes the limit on buffered and in-flight record bytes, over all partitions;
 *     default 32 MiB. Buffers grow by doubling, so heap use can reach twice that, plus 400 bytes
 *     per batch
 * @param whenFull what {@code send} does when {@code maxBufferedBytes} is reached; default {@link
 *     WhenFull#BLOCK}
 * @param maxBlockMs how long {@code send} waits before the record fails; default 60,000. The limit
 *     applies separately to the waits for metadata and for buffer space
 * @param durability what an acknowledgement must guarantee; default {@link Durability#TOPIC_POLICY}
 * @param keyless how records without a key or partition are distributed; default {@link
 *     Keyless#STICKY}
 * @param metadataMaxAgeMs how long a topic's metadata is cached; default 300,000. After that time,
 *     the next {@code send} refreshes it, to discover added partitions. Metadata that the broker
 *     reports as wrong is refreshed sooner
 * @param idempotence whether batches carry sequence numbers, so that they can be resent after a
 *     lost connection without being written twice. The default is true if {@code maxInFlight} is at
 *     most 5. An idempotent producer treats a higher {@code maxInFlight} as 5
 * @param partitioner how keys are mapped to partitions; default {@link Partitioner#FNV1A}, which
 *     differs from Kafka's Java client
 */
public record ProducerSettings(
    ClientSettings client,
    int batchRecords,
    int batchBytes,
    int lingerMs,
    int maxInFlight,
    int maxBufferedBytes,
    WhenFull whenFull,
    int maxBlockMs,
    Durability durability,
    Keyless keyless,
    int metadataMaxAgeMs,
    boolean idempotence,
    Partitioner partitioner) {
  /** The maximum of {@code batchRecords}. */
  public static final int MAX_BATCH_RECORDS = 1_000_000;

  /** The maximum of {@code lingerMs}: one day. */
  public static final int MAX_LINGER_MS = 24 * 60 * 60 * 1000;

  private static final int MAX_MS = 24 * 60 * 60 * 1000;

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a setting is out of range
   */
  public ProducerSettings {
    Bounds.within("batchRecords", batchRecords, 1, MAX_BATCH_RECORDS);
    Bounds.within("batchBytes", batchBytes, 1, Entry.MAX_PAYLOAD_BYTES);
    Bounds.within("lingerMs", lingerMs, 0, MAX_LINGER_MS);
    Bounds.within("maxInFlight", maxInFlight, 1, 1_000);
    Bounds.within("maxBufferedBytes", maxBufferedBytes, 1, Integer.MAX_VALUE);
    Bounds.within("maxBlockMs", maxBlockMs, 0, MAX_MS);
    Bounds.within("metadataMaxAgeMs", metadataMaxAgeMs, 1, MAX_MS);
  }

  int inFlightLimit() {
    return idempotence ? Math.min(maxInFlight, InitProducer.MAX_IN_FLIGHT) : maxInFlight;
  }

  /** What a producer does when its buffer is full. */
  public enum WhenFull {
    /** {@code send} waits for buffer space, for at most {@code maxBlockMs}. */
    BLOCK,
    /** The record fails at once with {@link BufferFullException}. */
    FAIL
  }

  /** How records without a key or partition are distributed. */
  public enum Keyless {
    /**
     * Records go to one partition until its batch is closed, and then to the next partition. This
     * makes the fullest batches, and the distribution evens out over time.
     */
    STICKY,
    /**
     * Each record goes to the next partition. The distribution is always even, but batches are
     * smaller.
     */
    ROUND_ROBIN
  }

  /** Returns the default settings for a broker. */
  public static ProducerSettings of(ServerAddress server) {
    return builder(ClientSettings.of(server)).build();
  }

  /** Returns a builder that starts with the defaults. */
  public static Builder builder(ClientSettings client) {
    return new Builder(client);
  }

  /** Builds {@link ProducerSettings}, which describes each setting. Not thread-safe. */
  public static final class Builder {
    private final ClientSettings client;
    private int batchRecords = 10_000;
    private int batchBytes = 128 << 10;
    private int lingerMs = 0;
    private int maxInFlight = 5;
    private int maxBufferedBytes = 32 << 20;
    private WhenFull whenFull = WhenFull.BLOCK;
    private int maxBlockMs = 60_000;
    private Durability durability = Durability.TOPIC_POLICY;
    private Keyless keyless = Keyless.STICKY;
    private int metadataMaxAgeMs = 5 * 60 * 1000;
    private @Nullable Boolean idempotence;
    private Partitioner partitioner = Partitioner.FNV1A;

    private Builder(ClientSettings client) {
      this.client = client;
    }

    public Builder batchRecords(int value) {
      batchRecords = value;
      return this;
    }

    public Builder batchBytes(int value) {
      batchBytes = value;
      return this;
    }

    public Builder lingerMs(int value) {
      lingerMs = value;
      return this;
    }

    public Builder maxInFlight(int value) {
      maxInFlight = value;
      return this;
    }

    public Builder maxBufferedBytes(int value) {
      maxBufferedBytes = value;
      return this;
    }

    public Builder whenFull(WhenFull value) {
      whenFull = value;
      return this;
    }

    public Builder maxBlockMs(int value) {
      maxBlockMs = value;
      return this;
    }

    public Builder durability(Durability value) {
      durability = value;
      return this;
    }

    public Builder keyless(Keyless value) {
      keyless = value;
      return this;
    }

    public Builder metadataMaxAgeMs(int value) {
      metadataMaxAgeMs = value;
      return this;
    }

    public Builder idempotence(boolean value) {
      idempotence = value;
      return this;
    }

    public Builder partitioner(Partitioner value) {
      partitioner = value;
      return this;
    }

    /**
     * Validates and returns the settings.
     *
     * @throws IllegalArgumentException if a setting is out of range
     */
    public ProducerSettings build() {
      return new ProducerSettings(
          client,
          batchRecords,
          batchBytes,
          lingerMs,
          maxInFlight,
          maxBufferedBytes,
          whenFull,
          maxBlockMs,
          durability,
          keyless,
          metadataMaxAgeMs,
          idempotence != null ? idempotence : maxInFlight <= InitProducer.MAX_IN_FLIGHT,
          partitioner);
    }
  }
}
