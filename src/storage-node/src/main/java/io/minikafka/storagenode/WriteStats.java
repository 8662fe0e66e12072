package io.minikafka.storagenode;

import java.util.concurrent.atomic.LongAdder;

/** The entries that the bookie has fsynced since the process started. Any thread. */
record WriteStats(LongAdder entries, LongAdder bytes, LongAdder nanos) {
  WriteStats() {
    this(new LongAdder(), new LongAdder(), new LongAdder());
  }

  void add(int entryBytes, long tookNanos) {
    entries.increment();
    bytes.add(entryBytes);
    nanos.add(tookNanos);
  }
}
