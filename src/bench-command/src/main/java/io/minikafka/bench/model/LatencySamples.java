package io.minikafka.bench.model;

/**
 * The samples of one or more latency runs. Read them only between runs.
 *
 * @param scheduled from the scheduled send time to the consumer; written by the reader thread
 * @param sent from the actual send time to the consumer; written by the reader thread
 * @param acknowledged from the actual send time to the acknowledgement; written by the producer
 */
public record LatencySamples(Latencies scheduled, Latencies sent, Latencies acknowledged) {
  public LatencySamples() {
    this(new Latencies(), new Latencies(), new Latencies());
  }

  public Row.Builder fill(Row.Builder row) {
    scheduled.fill(row, Column.SCHEDULED_P50_US);
    sent.fill(row, Column.SENT_P50_US);
    acknowledged.fill(row, Column.ACK_P50_US);
    return row.count(Column.RECORDS, scheduled.count());
  }
}
