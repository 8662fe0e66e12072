package io.minikafka.monitoring;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Records engine events as metrics.
 *
 * <p>Any thread; never blocks. Per-batch and per-request events allocate nothing, because their
 * meters are looked up in the constructor.
 */
public class MetricsObserver implements EngineObserver {
  private final Meters meters;
  private final Counter producedRecords;
  private final Counter producedBatches;
  private final Counter producedBytes;
  private final Timer write;
  private final Counter writeStalls;
  private final Counter writesWithoutRoom;
  private final Counter writesFailed;
  private final Timer force;
  private final Counter forcedLogs;
  private final Counter journalBytes;
  private final Counter journalFull;
  private final Timer acknowledgedWritten;
  private final Timer acknowledgedFlushed;
  private final Counter fetchedRecords;
  private final Counter fetchedBytes;
  private final Counter skippedOffsets;
  private final RequestMeters requests;
  private final Counter connectionsOpened;
  private final Counter rolls;
  private final Counter trims;
  private final Counter trimmedBytes;
  private final Timer compaction;
  private final Counter compactionInputBytes;
  private final Counter compactionOutputBytes;
  private final Counter compactionRemovedRecords;
  private final Counter compactionsWithoutRoom;
  private final Counter compactionsFailed;
  private final Counter damagedRanges;
  private final Counter repairs;
  private final Counter lostOffsets;
  private final Counter strangers;

  private final AtomicLong connections = new AtomicLong();
  private final AtomicLong httpConnections = new AtomicLong();
  private final AtomicLong scannedBytes = new AtomicLong();
  private final AtomicLong cutBytes = new AtomicLong();

  public MetricsObserver(MeterRegistry registry) {
    meters = new Meters(registry);
    // Registered at zero, so that rate() sees the first failure.
    for (String protocol : List.of("kafka", "native", "grpc", "http")) {
      meters.counter(MeterNames.AUTHENTICATION_FAILURES, protocol);
    }
    producedRecords = meters.counter(MeterNames.PRODUCED_RECORDS);
    producedBatches = meters.counter(MeterNames.PRODUCED_BATCHES);
    producedBytes = meters.counter(MeterNames.PRODUCED_BYTES);
    write = meters.timer(MeterNames.WRITE);
    writeStalls = meters.counter(MeterNames.WRITE_STALLS);
    writesWithoutRoom = meters.counter(MeterNames.WRITE_FAILURES, "no_room");
    writesFailed = meters.counter(MeterNames.WRITE_FAILURES, "error");
    force = meters.timer(MeterNames.FORCE);
    forcedLogs = meters.counter(MeterNames.FORCED_LOGS);
    journalBytes = meters.counter(MeterNames.JOURNAL_WRITTEN_BYTES);
    journalFull = meters.counter(MeterNames.JOURNAL_FULL);
    acknowledgedWritten = meters.timer(MeterNames.ACKNOWLEDGEMENT, "written");
    acknowledgedFlushed = meters.timer(MeterNames.ACKNOWLEDGEMENT, "flushed");
    fetchedRecords = meters.counter(MeterNames.FETCHED_RECORDS);
    fetchedBytes = meters.counter(MeterNames.FETCHED_BYTES);
    skippedOffsets = meters.counter(MeterNames.FETCH_LOST_OFFSETS);
    requests = new RequestMeters(meters);
    connectionsOpened = meters.counter(MeterNames.CONNECTIONS_OPENED);
    rolls = meters.counter(MeterNames.ROLLS);
    trims = meters.counter(MeterNames.TRIMS);
    trimmedBytes = meters.counter(MeterNames.TRIMMED_BYTES);
    compaction = meters.timer(MeterNames.COMPACTION);
    compactionInputBytes = meters.counter(MeterNames.COMPACTION_INPUT_BYTES);
    compactionOutputBytes = meters.counter(MeterNames.COMPACTION_OUTPUT_BYTES);
    compactionRemovedRecords = meters.counter(MeterNames.COMPACTION_REMOVED_RECORDS);
    compactionsWithoutRoom = meters.counter(MeterNames.COMPACTION_FAILURES, "no_room");
    compactionsFailed = meters.counter(MeterNames.COMPACTION_FAILURES, "error");
    damagedRanges = meters.counter(MeterNames.DAMAGED_RANGES);
    repairs = meters.counter(MeterNames.REPAIRS);
    lostOffsets = meters.counter(MeterNames.REPAIRED_OFFSETS);
    strangers = meters.counter(MeterNames.STRANGERS);
    meters.gauge(MeterNames.CONNECTIONS, connections::get);
    meters.gauge(MeterNames.HTTP_CONNECTIONS, httpConnections::get);
    meters.gauge(MeterNames.RECOVERY_SCANNED_BYTES, scannedBytes::get);
    meters.gauge(MeterNames.RECOVERY_CUT_BYTES, cutBytes::get);
  }

  @Override
  public void onWrite(PartitionId partition, int batches, long records, long bytes, long nanos) {
    producedBatches.increment(batches);
    producedRecords.increment(records);
    producedBytes.increment(bytes);
    write.record(nanos, NANOSECONDS);
  }

  @Override
  public void onWriteStalled(PartitionId partition, long nanos) {
    writeStalls.increment();
  }

  @Override
  public void onWriteFailed(PartitionId partition, boolean full, String reason) {
    (full ? writesWithoutRoom : writesFailed).increment();
  }

  @Override
  public void onForce(int logs, long nanos) {
    force.record(nanos, NANOSECONDS);
    forcedLogs.increment(logs);
  }

  @Override
  public void onJournalCommit(long bytes) {
    journalBytes.increment((double) bytes);
  }

  @Override
  public void onJournalFull() {
    journalFull.increment();
  }

  @Override
  public void onAcknowledged(PartitionId partition, boolean durable, long nanos) {
    (durable ? acknowledgedFlushed : acknowledgedWritten).record(nanos, NANOSECONDS);
  }

  @Override
  public void onFetched(long records, long bytes) {
    fetchedRecords.increment(records);
    fetchedBytes.increment(bytes);
  }

  @Override
  public void onLostOffsetsSkipped(long offsets) {
    skippedOffsets.increment((double) offsets);
  }

  @Override
  public void onRequest(String api, int version, int error, long nanos) {
    requests.answered(api, version, error, nanos);
  }

  @Override
  public void onKafkaRequest(String api, int version, String error, long nanos) {
    requests.kafkaAnswered(api, version, error, nanos);
  }

  @Override
  public void onRoll(PartitionId partition, long newBaseOffset) {
    rolls.increment();
  }

  @Override
  public void onTrim(PartitionId partition, long newStart, long bytes) {
    trims.increment();
    trimmedBytes.increment(bytes);
  }

  @Override
  public void onCompacted(
      PartitionId partition, long bytesBefore, long bytesAfter, long removedRecords, long nanos) {
    compaction.record(nanos, NANOSECONDS);
    compactionInputBytes.increment(bytesBefore);
    compactionOutputBytes.increment(bytesAfter);
    compactionRemovedRecords.increment(removedRecords);
  }

  @Override
  public void onCompactionFailed(PartitionId partition, boolean full, String reason) {
    (full ? compactionsWithoutRoom : compactionsFailed).increment();
  }

  @Override
  public void onRecovered(
      PartitionId partition, long end, long scanned, long cut, int damagedRangesFound) {
    scannedBytes.addAndGet(scanned);
    cutBytes.addAndGet(cut);
  }

  @Override
  public void onDamage(PartitionId partition, long from, long to, String what) {
    damagedRanges.increment();
  }

  @Override
  public void onRepaired(PartitionId partition, long from, long to, boolean cut) {
    repairs.increment();
    lostOffsets.increment(to - from);
  }

  @Override
  public void onStranger(String path, String what) {
    strangers.increment();
  }

  @Override
  public void onConnection(boolean opened) {
    if (opened) {
      connectionsOpened.increment();
      connections.incrementAndGet();
    } else {
      connections.decrementAndGet();
    }
  }

  @Override
  public void onAuthenticationFailed(String protocol) {
    meters.counter(MeterNames.AUTHENTICATION_FAILURES, protocol).increment();
  }

  @Override
  public void onConnectionRefused(String reason) {
    meters.counter(MeterNames.CONNECTIONS_REFUSED, reason).increment();
  }

  @Override
  public void onHttpConnection(boolean opened) {
    httpConnections.addAndGet(opened ? 1 : -1);
  }

  @Override
  public void onHttpConnectionRefused(String reason, boolean full) {
    meters.counter(MeterNames.HTTP_CONNECTIONS_REFUSED, reason).increment();
  }
}
