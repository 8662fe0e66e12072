package io.minikafka.bucket;

import java.util.concurrent.atomic.AtomicLongArray;

/** Counts a client's requests to a bucket. Each retry is a request. Thread-safe. */
public final class RequestCounters {
  /** The kinds of request, which providers price differently. */
  public enum Operation {
    PUT,
    GET,
    LIST,
    DELETE
  }

  private final AtomicLongArray requests = new AtomicLongArray(Operation.values().length);
  private final AtomicLongArray failures = new AtomicLongArray(Operation.values().length);
  private final AtomicLongArray bytes = new AtomicLongArray(Operation.values().length);

  public void addRequest(Operation operation) {
    requests.incrementAndGet(index(operation));
  }

  public void addFailure(Operation operation) {
    failures.incrementAndGet(index(operation));
  }

  public void addBytes(Operation operation, long count) {
    bytes.addAndGet(index(operation), count);
  }

  /** Includes failed requests. */
  public long requests(Operation operation) {
    return requests.get(index(operation));
  }

  public long requests() {
    long total = 0;
    for (Operation operation : Operation.values()) {
      total += requests(operation);
    }
    return total;
  }

  /** A response that an object is missing is not a failure. */
  public long failures(Operation operation) {
    return failures.get(index(operation));
  }

  public long uploadedBytes() {
    return bytes.get(index(Operation.PUT));
  }

  public long downloadedBytes() {
    return bytes.get(index(Operation.GET));
  }

  @SuppressWarnings("EnumOrdinal")
  private static int index(Operation operation) {
    return operation.ordinal();
  }
}
