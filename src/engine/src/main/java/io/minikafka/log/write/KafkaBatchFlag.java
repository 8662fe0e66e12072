package io.minikafka.log.write;

import io.minikafka.disk.Disk;
import io.minikafka.kafkabatch.KafkaBatch;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.state.OpenLog;
import io.minikafka.partition.StampedBatch;
import io.minikafka.record.BatchMarker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A file that marks a log as having held Kafka batches. Native fetches from logs without this file
 * need no conversion, so they can use sendfile. Set by the appender; read by any thread.
 */
public final class KafkaBatchFlag {
  private final OpenLog log;
  private volatile boolean set;

  public KafkaBatchFlag(OpenLog log) {
    this.log = log;
    try {
      // Transaction files also count as the flag, because only Kafka clients have transactions. If
      // the flag file were lost, native fetches would otherwise return aborted records.
      set =
          log.disk().exists(LogFiles.kafkaBatches(log.directory()))
              || log.transactions().files().exist();
    } catch (IOException e) {
      log.goOffline("cannot read the partition directory: " + e.getMessage());
    }
  }

  public boolean isSet() {
    return set;
  }

  /** Makes the flag durable before the first Kafka batch is written. */
  void prepare(List<StampedBatch> batches) throws IOException {
    if (isMissingFor(batches)) {
      create();
      log.context().orderNames(log.directory(), log.id().toString());
      onDurable();
    }
  }

  boolean isMissingFor(List<StampedBatch> batches) {
    for (int i = 0; i < batches.size() && !set; i++) {
      StampedBatch batch = batches.get(i);
      if (KafkaBatch.isEntry(batch.buffer(), batch.markerAt() + BatchMarker.BYTES)) {
        return true;
      }
    }
    return false;
  }

  /** The caller fsyncs the log's directory, and then calls {@link #onDurable}. */
  void create() throws IOException {
    Path file = LogFiles.kafkaBatches(log.directory());
    if (!log.disk().exists(file)) {
      log.disk().open(file, Disk.Mode.CREATE).close();
    }
  }

  void onDurable() {
    set = true;
  }
}
