package io.minikafka.bench.model;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The columns of a row, in the order they are written. The table of docs/BENCHMARKS.md is compared
 * with this one.
 */
public enum Column {
  RUN,
  MEASURED_AT,
  EXPERIMENT,
  SYSTEM,
  CLIENT,
  VARIANT,
  RECORD_BYTES,
  BATCH_RECORDS,
  FRAME_BYTES,
  FETCH_BYTES,
  PRODUCERS,
  PARTITIONS,
  CONSUMERS,
  GROUP,
  IDLE_CONNECTIONS,
  IN_FLIGHT,
  RATE_PER_S,
  FLUSH_POLICY,
  DURABILITY,
  REPS,
  RECORDS,
  RECORDS_PER_S,
  RECORDS_PER_S_MIN,
  RECORDS_PER_S_MAX,
  MB_PER_S,
  MB_PER_S_MIN,
  MB_PER_S_MAX,
  WIRE_MB_PER_S,
  SCHEDULED_P50_US,
  SCHEDULED_P90_US,
  SCHEDULED_P99_US,
  SCHEDULED_P99_9_US,
  SCHEDULED_P99_99_US,
  SCHEDULED_MAX_US,
  SENT_P50_US,
  SENT_P90_US,
  SENT_P99_US,
  SENT_P99_9_US,
  SENT_P99_99_US,
  SENT_MAX_US,
  ACK_P50_US,
  ACK_P90_US,
  ACK_P99_US,
  ACK_P99_9_US,
  ACK_P99_99_US,
  ACK_MAX_US,
  CLIENT_CPU_US,
  BROKER_CPU_US,
  CLIENT_ALLOCATED_BYTES,
  BROKER_ALLOCATED_BYTES,
  BROKER_CPU_MS_PER_S,
  BROKER_RSS_MB,
  BROKER_PEAK_RSS_MB,
  KIB_PER_CONNECTION,
  READY_MS,
  READY_MS_MIN,
  READY_CPU_MS,
  READ_MB_PER_S,
  DISK_MB_PER_S,
  PEER_RATIO,
  PEER_P99_RATIO,
  FLOOR,
  FLOOR_RATIO,
  FLOOR_P99_RATIO,
  KAFKA_RATIO,
  KAFKA_P99_RATIO,
  NOTE,
  LOAD1,
  CORES,
  EFFORT,
  REVISION,
  JDK,
  KERNEL;

  /** As it stands in the head of a CSV file and in JSON. */
  public String title() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<Column> of(String title) {
    return Arrays.stream(values()).filter(column -> column.title().equals(title)).findFirst();
  }
}
