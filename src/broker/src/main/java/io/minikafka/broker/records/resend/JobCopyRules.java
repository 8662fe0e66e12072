package io.minikafka.broker.records.resend;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.caller.Caller;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a copy or an edit of a record from running a job early, twice or after its cancellation.
 *
 * <table>
 *   <caption>What is copied, and with which timestamp</caption>
 *   <tr><th>From<th>To<th>Records<th>Timestamp
 *   <tr><td>a schedule<td>a schedule<td>the jobs that wait<td>kept
 *   <tr><td>a schedule<td>its target<td>none<td>
 *   <tr><td>another topic<td>a schedule<td>all<td>kept if it is in the future
 *   <tr><td>any topic<td>any other topic<td>all<td>now
 * </table>
 */
public final class JobCopyRules {
  private volatile WaitingJobs waiting =
      (_, _, _) -> Result.refusedFuture(BrokerError.NOT_POSSIBLE, "schedules are not running");

  /** A record that may be copied. */
  public record Original(int partition, long offset, long timestamp) {}

  /** Tells which records of a schedule are jobs that wait. */
  public interface WaitingJobs {
    /** The most records that one call may ask about. */
    int MAX_RECORDS = 1_000;

    /** Keeps their order. */
    CompletableFuture<Result<List<Original>>> among(
        Caller caller, String schedule, List<Original> records);
  }

  public void use(WaitingJobs jobs) {
    waiting = jobs;
  }

  /** The records that may be copied, in order. */
  CompletableFuture<Result<List<Original>>> select(
      Caller caller, Topic source, Topic destination, List<Original> records) {
    if (source.entry().own().scheduleTarget().equals(Optional.of(destination.name()))) {
      return completedFuture(
          Result.refused(
              Refusal.of(
                  BrokerError.NOT_POSSIBLE,
                  "'%1$s' is the target of schedule '%2$s', so a copy would run a job that waits or was cancelled; use 'minikafka schedule run', or resend a delivered job from '%1$s'"
                      .formatted(destination.name(), source.name()))));
    }
    return isSchedule(source) && isSchedule(destination) && !records.isEmpty()
        ? waiting.among(caller, source.name(), records)
        : completedFuture(Result.done(records));
  }

  /** Like {@link #select} for one record, which is refused instead of left out. */
  CompletableFuture<Result<Original>> require(
      Caller caller, Topic source, Topic destination, Original record) {
    return select(caller, source, destination, List.of(record))
        .thenApply(result ->
            result.flatMap(selected ->
                selected.isEmpty()
                    ? Result.refused(
                        BrokerError.STATE_MOVED,
                        "offset %d of schedule '%s' is not a waiting job; it was delivered, cancelled or replaced, or its transaction is open"
                            .formatted(record.offset(), source.name()))
                    : Result.done(record)));
  }

  static long timestampOfCopy(Topic source, Topic destination, long timestamp, long nowMs) {
    if (!isSchedule(destination)) {
      return nowMs;
    }
    // A past time of an ordinary record is not a due time, and may be beyond the schedule's limit.
    return isSchedule(source) ? timestamp : Math.max(timestamp, nowMs);
  }

  public static boolean isSchedule(Topic topic) {
    return topic.entry().own().isSchedule();
  }
}
