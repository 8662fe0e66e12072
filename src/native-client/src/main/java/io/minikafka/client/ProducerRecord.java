package io.minikafka.client;

import io.minikafka.record.Header;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A record to send. It is immutable, but shares the caller's arrays. Do not modify them until
 * {@code send}, which copies them, has returned.
 *
 * <p>By default, the producer chooses the partition from the key, and the timestamp from its clock.
 */
public final class ProducerRecord {
  private static final int ANY_PARTITION = -1;
  private static final long NOW = Long.MIN_VALUE;

  private final String topic;
  private final int partition;
  private final long timestamp;
  private final byte @Nullable [] key;
  private final byte @Nullable [] value;
  private final List<Header> headers;

  private ProducerRecord(
      String topic,
      int partition,
      long timestamp,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers) {
    this.topic = topic;
    this.partition = partition;
    this.timestamp = timestamp;
    this.key = key;
    this.value = value;
    this.headers = headers;
  }

  /** Creates a record without a key. */
  public static ProducerRecord of(String topic, byte[] value) {
    return new ProducerRecord(topic, ANY_PARTITION, NOW, null, value, List.of());
  }

  /** Creates a record with a key, which may be empty. Equal keys go to the same partition. */
  public static ProducerRecord of(String topic, byte[] key, byte[] value) {
    return new ProducerRecord(topic, ANY_PARTITION, NOW, key, value, List.of());
  }

  /** Creates a record with a null value, which marks the key as deleted. */
  public static ProducerRecord tombstone(String topic, byte[] key) {
    return new ProducerRecord(topic, ANY_PARTITION, NOW, key, null, List.of());
  }

  /**
   * Returns a copy that goes to the given partition, regardless of its key.
   *
   * @throws IllegalArgumentException if {@code number} is negative
   */
  public ProducerRecord inPartition(int number) {
    Bounds.notNegative("partition", number);
    return new ProducerRecord(topic, number, timestamp, key, value, headers);
  }

  /**
   * Returns a copy with the given timestamp, in ms since the epoch.
   *
   * @throws IllegalArgumentException if {@code timestampMs} is negative
   */
  public ProducerRecord at(long timestampMs) {
    Bounds.notNegative("timestamp", timestampMs);
    return new ProducerRecord(topic, partition, timestampMs, key, value, headers);
  }

  /** Returns a copy with exactly these headers, in this order. */
  public ProducerRecord withHeaders(List<Header> list) {
    return new ProducerRecord(topic, partition, timestamp, key, value, List.copyOf(list));
  }

  public String topic() {
    return topic;
  }

  /** Returns the partition, or empty if the producer chooses it. */
  public OptionalInt partition() {
    return partition == ANY_PARTITION ? OptionalInt.empty() : OptionalInt.of(partition);
  }

  /** Returns the timestamp in ms since the epoch, or empty if {@code send} sets it. */
  public OptionalLong timestamp() {
    return timestamp == NOW ? OptionalLong.empty() : OptionalLong.of(timestamp);
  }

  /** Returns the key, if any. The array is not copied. */
  public Optional<byte[]> key() {
    return Optional.ofNullable(key);
  }

  /** Returns the value, or empty for a tombstone. The array is not copied. */
  public Optional<byte[]> value() {
    return Optional.ofNullable(value);
  }

  public List<Header> headers() {
    return headers;
  }

  boolean hasPartition() {
    return partition != ANY_PARTITION;
  }

  int partitionOrMinusOne() {
    return partition;
  }

  long timestampOr(long nowMs) {
    return timestamp == NOW ? nowMs : timestamp;
  }

  byte @Nullable [] rawKey() {
    return key;
  }

  byte @Nullable [] rawValue() {
    return value;
  }
}
