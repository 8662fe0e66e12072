package io.minikafka.sim;

import io.minikafka.partition.PartitionStore;

/** Broken on purpose: says that all is durable as soon as it is written. */
final class EarlyStore extends ForwardingStore {
  private Listener listener;

  EarlyStore(PartitionStore to) {
    super(to);
  }

  @Override
  public Snapshot snapshot() {
    Snapshot now = to.snapshot();
    return new Snapshot(
        now.epoch(), now.start(), now.end(), now.end(), now.lastAppendTime(), now.offline(), true);
  }

  @Override
  public void flush(int appends) {
    to.flush(appends);
    listener.onDurable(snapshot().durable());
  }

  @Override
  public void listen(Listener progress) {
    listener = progress;
    to.listen(progress);
  }
}
