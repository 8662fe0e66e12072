package io.minikafka.frontend.grpc.call;

import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;

/** Counts large gRPC responses until they are written to their sockets. Thread-safe. */
public final class ResponseMemory {
  /** Smaller responses are not counted, so that slow clients cannot block health checks. */
  static final int MIN_COUNTED_BYTES = 4 << 10;

  private final long limitBytes;
  private long usedBytes;

  public ResponseMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** The last response may exceed the limit; otherwise a very large one could never be sent. */
  synchronized boolean reserve(int bytes, boolean mayRefuse) {
    if (mayRefuse && usedBytes >= limitBytes) {
      return false;
    }
    usedBytes += bytes;
    return true;
  }

  synchronized void release(int bytes) {
    usedBytes -= bytes;
  }

  Refusal refusal() {
    return Refusal.of(
        BrokerError.LIMIT_REACHED,
        "unread admin responses exceed %d bytes; retry later or raise the heap size (-Xmx)"
            .formatted(limitBytes));
  }
}
