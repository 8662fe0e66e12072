package io.minikafka.broker;

import io.minikafka.caller.Caller;
import io.minikafka.limit.LimitUse;
import io.minikafka.partition.admin.PointSummary;
import io.minikafka.result.Result;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** An operator's calls about the history of recovery points. Any thread; no method blocks. */
public interface BucketHistory {
  /**
   * The points before the latest.
   *
   * @param bytes the objects that only they need
   * @param losses what lasts as a problem until {@link #acceptLoss}
   */
  record Status(int points, long bytes, OptionalLong oldestMs, List<String> losses) {}

  /**
   * @param remaining the places that may still hold deleted records, and what to do about each
   * @param deletions how many requests have deleted topics or records since the broker started
   */
  record Erased(Status before, List<String> remaining, long deletions) {}

  /**
   * @param topic unless empty, only the points with a topic of this name are listed
   */
  CompletableFuture<Result<List<PointSummary>>> list(String topic);

  /** The kinds of event that are at their limit or near it. */
  List<LimitUse> highLimits();

  /**
   * Drops all points but a new one, and the broker's other copies of deleted records.
   *
   * @param expectedDeletions those of a preview; empty accepts any
   */
  CompletableFuture<Result<Erased>> erase(
      Caller caller, OptionalLong expectedDeletions, boolean validateOnly);

  /**
   * Returns the status before.
   *
   * @param expected the losses that a preview showed; empty accepts any
   */
  CompletableFuture<Result<Status>> acceptLoss(
      Caller caller, List<String> expected, boolean validateOnly);
}
