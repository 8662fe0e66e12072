package io.minikafka.broker.groups;

import io.minikafka.Timers;
import io.minikafka.broker.api.Feed;
import io.minikafka.result.Futures;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reports the lag of groups periodically to one reader. The first sample is taken at once, and each
 * later one is due one interval after the previous one began. A reader that asks late gets a new
 * sample at once; the samples that it missed are skipped.
 *
 * <p>A sample of many groups would not fit in one message. It is therefore read page by page, and
 * split into reports of at most {@link #MAX_REPORT_PARTITIONS} partitions. The feed holds one page
 * at a time. A page has a similar limit, but never splits a group.
 *
 * <p>See {@link Feed} for the threading rules. The feed holds one timer while its reader waits, and
 * none after {@link #close}.
 */
final class LagFeed implements Feed<LagReport> {
  static final int MAX_REPORT_PARTITIONS = 5_000;

  private final PageReader pages;
  private final Timers timers;
  private final InstantSource wallClock;
  private final long intervalNanos;

  // Guarded by this.
  private final Queue<LagReport> reports = new ArrayDeque<>();
  private Optional<String> resumeAfter = Optional.empty();
  private long dueNanos;
  private boolean closed;
  private Timers.@Nullable Timer timer;
  private CompletableFuture<?> pending = CompletableFuture.completedFuture("");

  /** Reads the page of groups after a name. The empty name gives the first page. */
  interface PageReader {
    CompletableFuture<Result<GroupPage>> after(String name);
  }

  LagFeed(PageReader pages, Timers timers, InstantSource wallClock, long intervalNanos) {
    this.pages = pages;
    this.timers = timers;
    this.wallClock = wallClock;
    this.intervalNanos = intervalNanos;
    this.dueNanos = timers.nanoTime();
  }

  @Override
  public CompletableFuture<Result<Optional<LagReport>>> next() {
    CompletableFuture<Result<Optional<LagReport>>> response = new CompletableFuture<>();
    synchronized (this) {
      if (closed) {
        return CompletableFuture.completedFuture(Result.done(Optional.empty()));
      }
      LagReport ready = reports.poll();
      if (ready != null) {
        return CompletableFuture.completedFuture(Result.done(Optional.of(ready)));
      }
      pending = response;
      long waitNanos = resumeAfter.isPresent() ? 0 : dueNanos - timers.nanoTime();
      if (waitNanos > 0) {
        timer = timers.after(waitNanos, () -> readPage(response));
        return response;
      }
    }
    readPage(response);
    return response;
  }

  private void readPage(CompletableFuture<Result<Optional<LagReport>>> response) {
    String after;
    synchronized (this) {
      timer = null;
      if (closed) {
        return;
      }
      if (resumeAfter.isEmpty()) {
        dueNanos = timers.nanoTime() + intervalNanos;
      }
      after = resumeAfter.orElse("");
    }
    Instant at = wallClock.instant();
    CompletableFuture<Result<GroupPage>> reading = pages.after(after);
    var _ =
        reading.whenComplete((page, failure) -> {
          if (failure != null) {
            response.completeExceptionally(failure);
          } else {
            response.complete(
                switch (page) {
                  case Result.Refused<GroupPage>(Refusal refusal) -> Result.refused(refusal);
                  case Result.Done<GroupPage>(GroupPage some) -> Result.done(first(at, some));
                });
          }
        });
    Futures.propagateCancellation(response, reading);
  }

  private synchronized Optional<LagReport> first(Instant at, GroupPage page) {
    resumeAfter = page.next().isEmpty() ? Optional.empty() : Optional.of(page.next());
    List<List<GroupLag>> parts = split(page.groups());
    for (int i = 0; i < parts.size(); i++) {
      boolean more = i < parts.size() - 1 || resumeAfter.isPresent();
      reports.add(new LagReport(at, parts.get(i), more));
    }
    return Optional.ofNullable(reports.poll());
  }

  /** Returns at least one part, so that a sample without groups is reported too. */
  private static List<List<GroupLag>> split(List<GroupLag> groups) {
    List<List<GroupLag>> parts = new ArrayList<>();
    List<GroupLag> part = new ArrayList<>();
    int capacityLeft = MAX_REPORT_PARTITIONS;
    for (GroupLag group : groups) {
      List<PartitionLag> left = group.partitions();
      do {
        if (capacityLeft == 0) {
          parts.add(part);
          part = new ArrayList<>();
          capacityLeft = MAX_REPORT_PARTITIONS;
        }
        int taken = Math.min(capacityLeft, left.size());
        part.add(group.part(left.subList(0, taken)));
        left = left.subList(taken, left.size());
        // A group without partitions counts as one partition.
        capacityLeft = Math.max(0, capacityLeft - Math.max(1, taken));
      } while (!left.isEmpty());
    }
    parts.add(part);
    return parts;
  }

  @Override
  public void close() {
    CompletableFuture<?> ended;
    synchronized (this) {
      closed = true;
      reports.clear();
      if (timer != null) {
        timer.cancel();
        timer = null;
      }
      ended = pending;
    }
    ended.cancel(false);
  }
}
