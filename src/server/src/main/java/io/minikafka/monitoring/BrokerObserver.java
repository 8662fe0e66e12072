package io.minikafka.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.PartitionId;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Passes engine events to the metrics, the event log and the recovery statistics. The coordinator's
 * events go to {@link GroupMeters}. Any thread.
 */
public final class BrokerObserver extends MetricsObserver {
  private final EventLog log;
  private final TopicMeters traffic;
  private final LastWriteFailure writeFailure;
  private final Consumer<String> outOfMemory;
  private final RecoveryStats tally = new RecoveryStats();

  public BrokerObserver(
      MeterRegistry registry,
      EventLog log,
      TopicMeters traffic,
      LastWriteFailure writeFailure,
      Consumer<String> outOfMemory) {
    super(registry);
    this.writeFailure = writeFailure;
    this.outOfMemory = outOfMemory;
    this.log = log;
    this.traffic = traffic;
  }

  public RecoveryStats tally() {
    return tally;
  }

  public LastWriteFailure writeFailure() {
    return writeFailure;
  }

  @Override
  public void onWrite(PartitionId partition, int batches, long records, long bytes, long nanos) {
    super.onWrite(partition, batches, records, bytes, nanos);
    traffic.produced(partition.topicId(), records, bytes);
    writeFailure.onWrite(partition);
  }

  @Override
  public void onPartitionFetched(PartitionId partition, long records, long bytes) {
    traffic.fetched(partition.topicId(), records, bytes);
  }

  @Override
  public void onWriteFailed(PartitionId partition, boolean full, String reason) {
    super.onWriteFailed(partition, full, reason);
    log.onWriteFailed(partition, full, reason);
    writeFailure.onFailure(partition, reason);
  }

  @Override
  public void onRoll(PartitionId partition, long newBaseOffset) {
    super.onRoll(partition, newBaseOffset);
    log.onRoll(partition, newBaseOffset);
  }

  @Override
  public void onTrim(PartitionId partition, long newStart, long bytes) {
    super.onTrim(partition, newStart, bytes);
    log.onTrim(partition, newStart, bytes);
  }

  @Override
  public void onCompacted(
      PartitionId partition, long bytesBefore, long bytesAfter, long removedRecords, long nanos) {
    super.onCompacted(partition, bytesBefore, bytesAfter, removedRecords, nanos);
    log.onCompacted(partition, bytesBefore, bytesAfter, removedRecords, nanos);
  }

  @Override
  public void onCompactionFailed(PartitionId partition, boolean full, String reason) {
    super.onCompactionFailed(partition, full, reason);
    log.onCompactionFailed(partition, full, reason);
  }

  @Override
  public void onUpkeepFailed(PartitionId partition, String what, String reason) {
    log.onUpkeepFailed(partition, what, reason);
  }

  @Override
  public void onRecovered(
      PartitionId partition, long end, long scannedBytes, long cutBytes, int damagedRanges) {
    super.onRecovered(partition, end, scannedBytes, cutBytes, damagedRanges);
    log.onRecovered(partition, end, scannedBytes, cutBytes, damagedRanges);
    tally.onRecovered(partition, end, scannedBytes, cutBytes, damagedRanges);
  }

  @Override
  public void onDamage(PartitionId partition, long from, long to, String what) {
    super.onDamage(partition, from, to, what);
    log.onDamage(partition, from, to, what);
  }

  @Override
  public void onRepaired(PartitionId partition, long from, long to, boolean cut) {
    super.onRepaired(partition, from, to, cut);
    log.onRepaired(partition, from, to, cut);
  }

  @Override
  public void onOffline(PartitionId partition, String reason) {
    log.onOffline(partition, reason);
  }

  @Override
  public void onStranger(String path, String what) {
    super.onStranger(path, what);
    log.onStranger(path, what);
  }

  @Override
  public void onOutOfMemory(String reason) {
    outOfMemory.accept(reason);
  }

  @Override
  public void onProducersEvicted(int limit, UUID topicId, long pairs) {
    log.onProducersEvicted(limit, topicId, pairs);
  }

  @Override
  public void onConnectionRefused(String reason) {
    super.onConnectionRefused(reason);
    log.onConnectionRefused(reason);
  }

  @Override
  public void onHttpConnectionRefused(String reason, boolean full) {
    super.onHttpConnectionRefused(reason, full);
    log.onHttpConnectionRefused(reason, full);
  }
}
