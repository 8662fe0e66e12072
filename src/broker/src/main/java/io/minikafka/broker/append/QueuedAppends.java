package io.minikafka.broker.append;

import io.minikafka.Pressure;
import io.minikafka.broker.data.Session;
import io.minikafka.partition.Partition;
import java.util.concurrent.CompletableFuture;

/**
 * Pauses a connection until a worker has written the connection's queued batches. Batches count
 * toward the limit on unflushed bytes only once they are written. Without the pause, the connection
 * could exceed that limit by several requests. On a slow link to a cluster's bucket, flushing that
 * excess would delay every other client for seconds.
 */
final class QueuedAppends implements Pressure {
  private final CompletableFuture<Void> written = new CompletableFuture<>();
  private final Partition partition;
  private final Session.Peer peer;

  private QueuedAppends(Partition partition, Session.Peer peer) {
    this.partition = partition;
    this.peer = peer;
  }

  /** Call on the connection's thread, after {@link Partition#drain} has started the writes. */
  static void pauseUntilWritten(Partition partition, Session.Peer peer) {
    var queued = new QueuedAppends(partition, peer);
    partition.afterWrites(() -> queued.written.complete(null));
    if (queued.exceeded()) {
      peer.slowDown(queued);
    }
  }

  @Override
  public boolean exceeded() {
    return !written.isDone();
  }

  @Override
  public void whenRelieved(Runnable work) {
    var _ =
        written.thenRunAsync(
            () -> {
              if (partition.pressure().exceeded()) {
                peer.slowDown(partition.pressure());
              }
              work.run();
            },
            peer);
  }
}
