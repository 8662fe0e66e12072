package io.minikafka.broker.fetch;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.bucket.BucketException;
import io.minikafka.partition.DownloadPendingException;
import io.minikafka.partition.NonBlockingReader;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.TimeLookup;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Finds the start or end of a partition, or the offset of a time, for every protocol. */
public final class OffsetLookup {
  // Special values of a query's time, shared by the native protocol and Kafka's.
  public static final long LATEST = -1;
  public static final long EARLIEST = -2;
  public static final long MAX_TIMESTAMP = -3;

  // Special values that only Kafka's protocol has.
  private static final long EARLIEST_LOCAL = -4;
  private static final long LATEST_TIERED = -5;
  private static final long EARLIEST_PENDING_UPLOAD = -6;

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

  /**
   * Replies in the order of the queries. Any thread may call it. Lookups by time run on {@link
   * DataPlane#reader}, or, if they need a download, on the threads that read the bucket.
   */
  public static void find(
      DataPlane data, List<Query> queries, Consumer<Reply<List<Offsets>>> done) {
    boolean blocks = queries.stream().anyMatch(one -> one.time >= 0 || one.time == MAX_TIMESTAMP);
    execute(blocks ? data.reader() : Runnable::run, () -> findAll(data, queries, done), done);
  }

  private static void execute(
      Executor executor, Runnable work, Consumer<Reply<List<Offsets>>> done) {
    try {
      executor.execute(work);
    } catch (RejectedExecutionException e) {
      done.accept(Reply.shuttingDown());
    }
  }

  private static void findAll(
      DataPlane data, List<Query> queries, Consumer<Reply<List<Offsets>>> done) {
    Offsets[] results = queries.stream().map(one -> find(data, one)).toArray(Offsets[]::new);
    int[] cold =
        IntStream.range(0, results.length)
            .filter(i -> results[i].error == BrokerError.BUCKET_UNAVAILABLE)
            .toArray();
    if (cold.length == 0) {
      done.accept(Reply.answer(List.of(results)));
      return;
    }
    execute(
        data.topics().coldReader().orElse(data.reader()),
        () -> {
          try {
            ColdLookups.run(
                data.topics(),
                cold.length,
                i -> results[cold[i]] = lookUp(data, queries.get(cold[i])));
          } catch (IOException e) {
            LOG.log(Level.DEBUG, "A lookup failed in the bucket; the client will retry", e);
          }
          done.accept(Reply.answer(List.of(results)));
        },
        done);
  }

  /**
   * Blocks on the local disk if the query is for a time or {@link #MAX_TIMESTAMP}. A query that
   * needs a download fails with BUCKET_UNAVAILABLE.
   */
  public static Offsets find(DataPlane data, Query query) {
    try {
      return NonBlockingReader.cachedOnly(() -> lookUp(data, query));
    } catch (IOException e) {
      return new Offsets(BrokerError.BUCKET_UNAVAILABLE, 0, 0, TimeLookup.NONE, 0);
    }
  }

  /** Throws only if the bucket is needed and not available; other errors are in the result. */
  private static Offsets lookUp(DataPlane data, Query query) throws IOException {
    if (!(query.located instanceof Result.Done<Target>(Target target))) {
      BrokerError error =
          Locator.isDenied(query.located) ? BrokerError.FORBIDDEN : BrokerError.UNKNOWN_TOPIC;
      return new Offsets(error, 0, 0, TimeLookup.NONE, 0);
    }
    Partition partition = target.partition();
    if (!partition.snapshot().readable()) {
      return new Offsets(BrokerError.STORAGE_FAILED, 0, 0, TimeLookup.NONE, 0);
    }
    long lowest = query.isolation == Isolation.NATIVE ? MAX_TIMESTAMP : EARLIEST_PENDING_UPLOAD;
    BrokerError error = query.time < lowest ? BrokerError.INVALID_REQUEST : BrokerError.NONE;
    TimeLookup found = TimeLookup.NONE;
    try {
      if (query.time >= 0) {
        found = partition.offsetForTime(query.time);
      } else if (query.time == MAX_TIMESTAMP) {
        found = partition.latestTimestamp();
      }
    } catch (DownloadPendingException | BucketException e) {
      throw e;
    } catch (IOException e) {
      error = data.locator().onReadFailed(LOG, "Timestamp lookup in", partition, e);
    }
    PartitionStore.Snapshot now = partition.snapshot();
    long end = query.isolation.end(partition);
    if (query.time == EARLIEST || query.time == LATEST) {
      found = new TimeLookup(query.time == EARLIEST ? now.start() : end, -1);
    } else if (query.time <= EARLIEST_LOCAL && query.time >= lowest) {
      found = new TimeLookup(tiered(data, partition, query.time, now.start()), -1);
    } else if (found.offset() >= end) {
      found = TimeLookup.NONE;
    }
    return new Offsets(
        error, now.start(), query.isolation.highWatermark(partition), found, now.epoch());
  }

  /**
   * Answers a query about tiered storage. A segment is deleted locally as soon as it is uploaded,
   * so the two tiers never overlap.
   */
  private static long tiered(DataPlane data, Partition partition, long query, long start) {
    long remoteEnd = partition.maintenance().remoteEnd();
    long localStart = Math.max(start, remoteEnd);
    if (query == EARLIEST_LOCAL) {
      return localStart;
    }
    if (query == LATEST_TIERED) {
      return remoteEnd > start ? remoteEnd - 1 : -1;
    }
    boolean uploads =
        data.topics().coldReader().isPresent() && partition.settings().store().remoteStorage();
    return uploads ? localStart : -1;
  }
}
