package io.minikafka.broker.schedule;

import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * The requests to register recurring jobs that wait for a step of one schedule. Those that wait
 * together share a lookup and an fsync. Thread-safe; the callers hold the memory of their jobs.
 */
final class Registrations {
  // A step takes requests until it has reached one of these limits.
  private static final int STEP_JOBS = 1_000;
  private static final int STEP_BYTES = 1 << 20;

  private final Queue<Request> waiting = new ArrayDeque<>();

  /**
   * @param result the next run of each job
   */
  record Request(List<RawRecord> jobs, CompletableFuture<Result<List<Position>>> result) {}

  synchronized CompletableFuture<Result<List<Position>>> add(List<RawRecord> jobs) {
    var request = new Request(jobs, new CompletableFuture<>());
    waiting.add(request);
    return request.result;
  }

  synchronized boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Removes the oldest requests, for one step. */
  synchronized List<Request> take() {
    List<Request> taken = new ArrayList<>();
    int jobs = 0;
    long bytes = 0;
    while (!waiting.isEmpty() && jobs < STEP_JOBS && bytes < STEP_BYTES) {
      Request request = waiting.remove();
      taken.add(request);
      jobs += request.jobs.size();
      bytes += request.jobs.stream().mapToLong(RawRecord::entryBytes).sum();
    }
    return taken;
  }

  void refuseAll(Refusal why) {
    while (!isEmpty()) {
      take().forEach(request -> request.result.complete(Result.refused(why)));
    }
  }
}
