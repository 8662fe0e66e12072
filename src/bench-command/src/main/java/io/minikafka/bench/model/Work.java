package io.minikafka.bench.model;

import java.util.Collection;

/**
 * The work that one repetition completed.
 *
 * @param records the number of records acknowledged or read; for a baseline, the number of frames
 * @param valueBytes the total size of their values
 * @param wireBytes the total size of the frames that carried them
 * @param nanos the time from the start to the last response
 */
public record Work(long records, long valueBytes, long wireBytes, long nanos) {
  public double recordsPerSecond() {
    return records * 1e9 / nanos;
  }

  public double mbPerSecond() {
    return valueBytes * 1e3 / nanos;
  }

  public double wireMbPerSecond() {
    return wireBytes * 1e3 / nanos;
  }

  /** Sums the work of loads that ran concurrently for {@code nanos}. */
  public static Work together(Collection<Work> parts, long nanos) {
    long records = 0;
    long valueBytes = 0;
    long wireBytes = 0;
    for (Work part : parts) {
      records += part.records;
      valueBytes += part.valueBytes;
      wireBytes += part.wireBytes;
    }
    return new Work(records, valueBytes, wireBytes, nanos);
  }
}
