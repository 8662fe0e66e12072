package io.minikafka.broker.records.scan;

import io.minikafka.partition.Partition;

/** What a scan sees besides committed records. */
public record Visibility(boolean aborted, boolean pending) {
  public static final Visibility ALL = new Visibility(true, true);

  public long end(Partition partition) {
    return pending ? partition.highWatermark() : partition.lastStableOffset();
  }
}
