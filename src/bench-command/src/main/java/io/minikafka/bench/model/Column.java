package io.minikafka.bench.model;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The columns of {@code rows.csv} and {@code rows.jsonl}, in order. A comment covers the columns up
 * to the next one. MB means 1,000,000 bytes. Rates are medians of the repetitions.
 */
public enum Column {
  // Timestamps of the run and the row.
  RUN,
  MEASURED_AT,
  // The command, partitions-latency, partitions-rate, parked (waiting fetches) or process (the
  // broker after the run).
  EXPERIMENT,
  // minikafka, kafka or machine (a baseline).
  SYSTEM,
  // api (the Java client), raw (pre-encoded requests), nio (a baseline) or kafka-clients.
  CLIENT,
  // The side of a paired measurement; the JVM options in process rows.
  VARIANT,
  // Value, batch, request and fetch sizes.
  RECORD_BYTES,
  BATCH_RECORDS,
  FRAME_BYTES,
  FETCH_BYTES,
  // Counts; group is 1 for a consumer group.
  PRODUCERS,
  PARTITIONS,
  CONSUMERS,
  GROUP,
  IDLE_CONNECTIONS,
  // Batches in flight per producer; the scheduled record rate.
  IN_FLIGHT,
  RATE_PER_S,
  // The topic's policy; the durability that acknowledgements reported.
  FLUSH_POLICY,
  DURABILITY,
  // Repetitions and their total of records.
  REPS,
  RECORDS,
  // Throughput in records, value bytes and frame bytes.
  RECORDS_PER_S,
  RECORDS_PER_S_MIN,
  RECORDS_PER_S_MAX,
  MB_PER_S,
  MB_PER_S_MIN,
  MB_PER_S_MAX,
  WIRE_MB_PER_S,
  // Latency from the scheduled send time to the consumer.
  SCHEDULED_P50_US,
  SCHEDULED_P90_US,
  SCHEDULED_P99_US,
  SCHEDULED_P99_9_US,
  SCHEDULED_P99_99_US,
  SCHEDULED_MAX_US,
  // Latency from the actual send time to the consumer.
  SENT_P50_US,
  SENT_P90_US,
  SENT_P99_US,
  SENT_P99_9_US,
  SENT_P99_99_US,
  SENT_MAX_US,
  // Latency from the send to its acknowledgement, or of one baseline operation.
  ACK_P50_US,
  ACK_P90_US,
  ACK_P99_US,
  ACK_P99_9_US,
  ACK_P99_99_US,
  ACK_MAX_US,
  // CPU time and heap allocation per record.
  CLIENT_CPU_US,
  BROKER_CPU_US,
  CLIENT_ALLOCATED_BYTES,
  BROKER_ALLOCATED_BYTES,
  // CPU use of an idle broker.
  BROKER_CPU_MS_PER_S,
  // Resident memory: current, peak and per idle connection.
  BROKER_RSS_MB,
  BROKER_PEAK_RSS_MB,
  KIB_PER_CONNECTION,
  // Startup: median, fastest and CPU time.
  READY_MS,
  READY_MS_MIN,
  READY_CPU_MS,
  // Rates of the cold reader and of the disk in the tail experiment.
  READ_MB_PER_S,
  DISK_MB_PER_S,
  // This row divided by the other variant: rate, p50 or startup time; p99.
  PEER_RATIO,
  PEER_P99_RATIO,
  // The baseline, and the same ratios to it.
  FLOOR,
  FLOOR_RATIO,
  FLOOR_P99_RATIO,
  // The same ratios to Kafka.
  KAFKA_RATIO,
  KAFKA_P99_RATIO,
  // Caveats and conditions; effort gives repetitions and durations.
  NOTE,
  LOAD1,
  CORES,
  EFFORT,
  REVISION,
  JDK,
  KERNEL;

  /** The column's name in the CSV header and in JSON. */
  public String title() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<Column> of(String title) {
    return Arrays.stream(values()).filter(column -> column.title().equals(title)).findFirst();
  }
}
