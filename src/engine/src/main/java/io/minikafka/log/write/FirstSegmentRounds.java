package io.minikafka.log.write;

import io.minikafka.log.file.ConcurrentFsyncs;
import io.minikafka.log.file.Reserve;
import io.minikafka.log.state.LogContext;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;

/**
 * Creates each log's first segment, handling several logs together in a round. A round finishes
 * each step of {@link FirstSegment} for all its logs before the next step, so the logs share one
 * checkpoint and one commit of the file system. A round never waits for more logs.
 *
 * <p>A log whose step fails leaves the round. Its append then retries the steps outside a round,
 * and reports any error. A failed fsync is not repeated, because it takes every log offline.
 *
 * <p>Any thread. Rounds run on the worker, one at a time, and waiting logs occupy no thread.
 */
public final class FirstSegmentRounds {
  /**
   * Limits a round, because the writes and fsyncs of other logs may wait for the round's file
   * system commit.
   */
  static final int MAX_LOGS = 64;

  /** Leaves half of the default workers to other logs. */
  private static final int MAX_FSYNC_THREADS = 8;

  private static final System.Logger LOG = System.getLogger(FirstSegmentRounds.class.getName());

  private record Request(FirstSegment segment, int batchBytes, Runnable done) {}

  private final LogContext context;

  // Guarded by this. Each log has at most one request.
  private final Queue<Request> waiting = new ArrayDeque<>();
  private boolean running;

  public FirstSegmentRounds(LogContext context) {
    this.context = context;
  }

  /** Runs {@code done} after the segment's round, whatever its result. */
  void add(FirstSegment segment, int batchBytes, Runnable done) {
    synchronized (this) {
      waiting.add(new Request(segment, batchBytes, done));
      if (running) {
        return;
      }
      running = true;
    }
    scheduleRound();
  }

  private void scheduleRound() {
    try {
      context.worker().execute(this::runRound);
    } catch (RejectedExecutionException stopped) {
      // The waiting appends still need their responses.
      runRound();
    }
  }

  private void runRound() {
    List<Request> round = takeRound();
    if (round.isEmpty()) {
      return;
    }
    try {
      List<FirstSegment> created = createFiles(createDirectories(round));
      Set<Path> durable = fsyncDirectories(created);
      awaitQueuedWrites(created);
      for (FirstSegment segment : created) {
        if (durable.containsAll(segment.directories())) {
          attempt(segment::publish);
        }
      }
    } finally {
      round.forEach(request -> request.segment.close());
      round.forEach(request -> request.done.run());
      scheduleRound();
    }
  }

  private synchronized List<Request> takeRound() {
    List<Request> round = new ArrayList<>();
    while (round.size() < MAX_LOGS && !waiting.isEmpty()) {
      round.add(waiting.remove());
    }
    running = !round.isEmpty();
    return round;
  }

  private List<FirstSegment> createDirectories(List<Request> round) {
    // Include all logs now, so that the checkpoint written for the first log covers the others too.
    round.forEach(request -> request.segment.log().checkpoint().include());
    List<FirstSegment> created = new ArrayList<>();
    for (Request request : round) {
      attempt(() -> {
        // Check free space first, so that no reserved disk space goes to directories for a
        // batch that will be refused.
        context.freeSpace().claim(request.batchBytes);
        request.segment.createDirectory();
        created.add(request.segment);
      });
    }
    return created;
  }

  /**
   * Creates the files one directly after another, so that their inodes share disk blocks. Every
   * append changes its segment's inode, which the file system's next commit must write. With
   * adjacent inodes, that commit writes as little as a third as many blocks.
   */
  private List<FirstSegment> createFiles(List<FirstSegment> segments) {
    List<FirstSegment> created = new ArrayList<>();
    for (FirstSegment segment : segments) {
      attempt(() -> {
        segment.createFile();
        created.add(segment);
      });
    }
    return created;
  }

  /** Returns the directories that are now durable. */
  private Set<Path> fsyncDirectories(List<FirstSegment> segments) {
    List<Path> directories =
        segments.stream().flatMap(segment -> segment.directories().stream()).distinct().toList();
    int threads = Math.min(MAX_FSYNC_THREADS, directories.size());
    Set<Path> durable = ConcurrentHashMap.newKeySet();
    ConcurrentFsyncs.run(
        directories,
        context.worker(),
        threads - 1,
        directory ->
            attempt(() -> {
              context.orderNames(directory, "new partitions");
              durable.add(directory);
            }));
    return durable;
  }

  /**
   * Waits for the disk's queued writes by fsyncing one file. That fsync completes after those
   * writes. Directory fsyncs do not wait: Linux lets a file system's commits overtake other writes
   * and exceed a volume's I/O limit. Without this wait, consecutive rounds would starve all other
   * logs.
   */
  private void awaitQueuedWrites(List<FirstSegment> segments) {
    if (segments.size() > 1 && context.disk().replication().isEmpty()) {
      attempt(segments.getLast()::fsyncFile);
    }
  }

  private void attempt(Reserve.Task step) {
    try {
      if (!context.failure().hasOccurred()) {
        step.run();
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot create the files of a new partition: {0}", e.getMessage());
    }
  }
}
