package io.minikafka.broker.fetch;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.Requester;
import io.minikafka.broker.fetch.Fetcher.Limits;
import io.minikafka.partition.NonBlockingReader;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One connection's fetches, for every protocol. Call it on the connection's thread. */
public final class Fetches {
  /** The most reads of one connection that may run on workers at once. */
  private static final int MAX_WORKER_READS = 4;

  final Requester session;
  final ParkedFetches shared;
  final FetchTurn turn = new FetchTurn();
  final NativeDivergence divergence = new NativeDivergence();
  final NonBlockingReader coldReader;
  final Set<FetchRun<?>> waiting = new HashSet<>();
  @Nullable FetchSession fetchSession;

  /** The number of this connection's fetches in {@link #shared}. The fetches update it. */
  int parkedFetches;

  private final ReadAhead readAhead;
  private final Queue<FetchRun<?>> reads = new ArrayDeque<>();
  private boolean startingReads;
  private int workerReads;

  /** Rotates the first partition of each fetch, for fairness. */
  private int rotation;

  public Fetches(Requester session, ParkedFetches shared, Replays replays, boolean isConnection) {
    this.session = session;
    this.shared = shared;
    this.coldReader = isConnection ? new NonBlockingReader() : shared.requestReader;
    this.readAhead = new ReadAhead(this, replays);
  }

  /** Reads, waits for {@code minBytes} if necessary, and replies in the order of the positions. */
  public void fetch(
      List<Position> positions,
      Limits limits,
      FetchEncoder encoder,
      Consumer<Reply<List<PartitionData>>> done) {
    run(positions, limits, encoder, done).start();
  }

  /** Like {@link #fetch}, but waits neither for new records nor for the bucket. */
  public void fetchNow(
      List<Position> positions,
      Limits limits,
      FetchEncoder encoder,
      Consumer<Reply<List<PartitionData>>> done) {
    run(positions, limits, encoder, done).neverWaiting().start();
  }

  private FetchRun<List<PartitionData>> run(
      List<Position> positions,
      Limits limits,
      FetchEncoder encoder,
      Consumer<Reply<List<PartitionData>>> done) {
    long totalMaxBytes = 0;
    for (Position at : positions) {
      totalMaxBytes += at.maxBytes;
    }
    FetchPlan<List<PartitionData>> plan =
        plan(positions, limits, encoder, rotation++ & Integer.MAX_VALUE, totalMaxBytes);
    long waitNanos = positions.isEmpty() ? 0 : limits.waitNanos(session.data());
    return new FetchRun<>(plan, this, waitNanos, done);
  }

  /**
   * The caller may add positions between reads. {@code totalMaxBytes} is the sum of all positions'
   * byte limits, including those added later.
   */
  FetchPlan<List<PartitionData>> plan(
      List<Position> positions,
      Limits limits,
      FetchEncoder encoder,
      int rotation,
      long totalMaxBytes) {
    Fetcher fetcher = new Fetcher(this, positions, limits, encoder, rotation, totalMaxBytes);
    return limits.api() == Fetcher.Api.KAFKA_FETCH
        ? new AdoptingFetch(fetcher, positions, readAhead)
        : fetcher;
  }

  /**
   * Queues a fetch's read. Reads wait while the connection is congested, because more responses
   * would only fill memory.
   */
  void read(FetchRun<?> fetch) {
    session.countFetchRead();
    reads.add(fetch);
    readAhead.hurry();
    startReads();
  }

  void workerReadBegins() {
    workerReads++;
  }

  void workerReadEnds() {
    workerReads--;
    startReads();
  }

  private void startReads() {
    if (startingReads) {
      // A read can trigger another. The running loop will start it, which avoids recursion.
      return;
    }
    startingReads = true;
    try {
      while (!reads.isEmpty()
          && workerReads < MAX_WORKER_READS
          && !readAhead.isRunning()
          && !session.isCongested()) {
        reads.remove().readNow();
      }
    } finally {
      startingReads = false;
    }
  }

  /** Resumes the queued reads once the peer is no longer congested. */
  public void relieved() {
    startReads();
  }

  /** Reports that the socket has accepted all responses so far. */
  public void onAllSent() {
    readAhead.start();
  }

  public int parked() {
    return (int) waiting.stream().filter(FetchRun::isParked).count();
  }

  public void finishParked() {
    waiting.stream().filter(FetchRun::isParked).toList().forEach(FetchRun::finish);
  }

  public void close() {
    if (coldReader != shared.requestReader) {
      coldReader.close();
    }
    readAhead.clear();
    List.copyOf(waiting).forEach(FetchRun::abandon);
    FetchSession.of(this).ifPresent(FetchSession::close);
  }
}
