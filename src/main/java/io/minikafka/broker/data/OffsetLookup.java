package io.minikafka.broker.data;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.TimeLookup;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/** Finds the start or end of a partition, or the offset of a time, for every protocol. */
public final class OffsetLookup {
  // The native protocol and Kafka use the same numbers.
  public static final long LATEST = -1;
  public static final long EARLIEST = -2;
  public static final long MAX_TIMESTAMP = -3;

  private static final System.Logger LOG = System.getLogger(OffsetLookup.class.getName());

  /** The time is a timestamp in ms or one of the constants of this class. */
  public record Query(Result<Target> located, long time, Isolation isolation) {
    public Query(Result<Target> located, long time) {
      this(located, time, Isolation.NATIVE);
    }
  }

  /** The result of one query. */
  public record Offsets(
      BrokerError error, long logStart, long highWatermark, TimeLookup found, int epoch) {}

  private OffsetLookup() {}

  /** Replies in the order of the queries. Any thread: lookups by time run on the worker. */
  public static void find(
      DataPlane data, List<Query> queries, Consumer<Reply<List<Offsets>>> done) {
    boolean blocks = queries.stream().anyMatch(one -> one.time >= 0 || one.time == MAX_TIMESTAMP);
    Executor executor = blocks ? data.reader() : Runnable::run;
    try {
      executor.execute(
          () -> done.accept(Reply.answer(queries.stream().map(one -> find(data, one)).toList())));
    } catch (RejectedExecutionException e) {
      done.accept(Reply.shuttingDown());
    }
  }

  /** Blocks unless the query is for {@link #EARLIEST} or {@link #LATEST}. */
  public static Offsets find(DataPlane data, Query query) {
    if (!(query.located instanceof Result.Done<Target>(Target target))) {
      BrokerError error =
          Locator.isDenied(query.located) ? BrokerError.FORBIDDEN : BrokerError.UNKNOWN_TOPIC;
      return new Offsets(error, 0, 0, TimeLookup.NONE, 0);
    }
    Partition partition = target.partition();
    if (!partition.snapshot().readable()) {
      return new Offsets(BrokerError.STORAGE_FAILED, 0, 0, TimeLookup.NONE, 0);
    }
    BrokerError error = query.time < MAX_TIMESTAMP ? BrokerError.INVALID_REQUEST : BrokerError.NONE;
    TimeLookup found = TimeLookup.NONE;
    try {
      if (query.time >= 0) {
        found = partition.offsetForTime(query.time);
      } else if (query.time == MAX_TIMESTAMP) {
        found = partition.latestTimestamp();
      }
    } catch (IOException e) {
      data.locator().warn(LOG, "Timestamp lookup in", partition.id(), e);
      error = BrokerError.STORAGE_FAILED;
    }
    PartitionStore.Snapshot now = partition.snapshot();
    long end = query.isolation.end(partition);
    if (query.time == EARLIEST || query.time == LATEST) {
      found = new TimeLookup(query.time == EARLIEST ? now.start() : end, -1);
    } else if (found.offset() >= end) {
      found = TimeLookup.NONE;
    }
    return new Offsets(
        error, now.start(), query.isolation.highWatermark(partition), found, now.epoch());
  }
}
