package io.minikafka.bench;

import io.minikafka.bench.model.ClientKind;
import io.minikafka.bench.model.Policy;
import io.minikafka.bench.model.RecordValues;
import io.minikafka.record.Entry;
import java.util.List;

/**
 * The parameter values that an experiment varies. {@link Plan} combines them into points.
 * Immutable.
 *
 * @param recordBytes the sizes of record values
 * @param groups whether several consumers are also measured as members of a group
 * @param ratesPerSecond the record rates at which latency is measured
 */
public record Axes(
    List<ClientKind> clients,
    List<Integer> recordBytes,
    List<Integer> batchRecords,
    List<Integer> fetchBytes,
    List<Integer> inFlight,
    List<Integer> producers,
    List<Integer> consumers,
    boolean groups,
    List<Integer> ratesPerSecond,
    List<Policy> policies) {
  private static final int MAX_RECORD_BYTES = 10_000_000;
  private static final int MAX_BATCH_RECORDS = 1_000_000;
  private static final int MAX_FETCH_BYTES = 16 << 20;
  private static final int MAX_CLIENTS = 1_000;
  private static final int MAX_RATE_PER_S = 1_000_000;

  /** The largest batch that the Java client sends. */
  private static final int MAX_BATCH_BYTES = Entry.MAX_PAYLOAD_BYTES;

  /**
   * @throws IllegalArgumentException if a value is out of range; the message names the command-line
   *     option and its range
   */
  public Axes {
    recordBytes.forEach(value -> check("--record-bytes", value, 1, MAX_RECORD_BYTES));
    batchRecords.forEach(value -> check("--batch", value, 1, MAX_BATCH_RECORDS));
    fetchBytes.forEach(value -> check("--fetch-bytes", value, 1024, MAX_FETCH_BYTES));
    inFlight.forEach(value -> check("--in-flight", value, 1, MAX_CLIENTS));
    producers.forEach(value -> check("--producers", value, 1, MAX_CLIENTS));
    consumers.forEach(value -> check("--consumers", value, 1, MAX_CLIENTS));
    ratesPerSecond.forEach(value -> check("--rate", value, 1, MAX_RATE_PER_S));
  }

  /** Returns the value if it is in range. */
  public static int check(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "%s is %d, must be %d to %d".formatted(option, value, min, max));
    }
    return value;
  }

  /** Returns a copy in which each axis that {@code given} sets replaces this one's. */
  public Axes or(Axes given) {
    return new Axes(
        or(given.clients, clients),
        or(given.recordBytes, recordBytes),
        or(given.batchRecords, batchRecords),
        or(given.fetchBytes, fetchBytes),
        or(given.inFlight, inFlight),
        or(given.producers, producers),
        or(given.consumers, consumers),
        groups || given.groups,
        or(given.ratesPerSecond, ratesPerSecond),
        or(given.policies, policies));
  }

  private static <T> List<T> or(List<T> given, List<T> otherwise) {
    return given.isEmpty() ? otherwise : List.copyOf(given);
  }

  /**
   * @throws IllegalArgumentException if such a batch would exceed the client's size limit
   */
  static void checkBatch(int batchRecords, int recordBytes) {
    long bytes = RecordValues.entryBytes(recordBytes) * batchRecords;
    if (bytes > MAX_BATCH_BYTES) {
      throw new IllegalArgumentException(
          "--batch %d of --record-bytes %d is %d bytes, must be at most %d"
              .formatted(batchRecords, recordBytes, bytes, MAX_BATCH_BYTES));
    }
  }
}
