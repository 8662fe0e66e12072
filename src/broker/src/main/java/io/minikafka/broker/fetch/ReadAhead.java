package io.minikafka.broker.fetch;

import io.minikafka.Timers.Timer;
import io.minikafka.broker.api.BufferPool.Spare;
import io.minikafka.broker.data.Requester;
import io.minikafka.partition.Partition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to read a connection's next Kafka fetch before it arrives. A consumer keeps one
 * fetch in flight, so the broker would otherwise be idle while the consumer parses a response, and
 * the consumer while the broker reads and verifies the next one.
 *
 * <ol>
 *   <li>{@link #expect}: a response leaves the consumer behind in some partitions. Their {@link
 *       Cursor}s are the prediction of the next fetch.
 *   <li>{@link #start}: the socket has accepted that response. If the previous prediction was
 *       right, and there are not too many {@link Replays}, a worker reads at those cursors, into
 *       spare memory.
 *   <li>{@link #onFetch}: the next fetch gets the prepared records only if it would now read at all
 *       of those cursors. After a seek, a deny, a compaction or any other change, it reads as
 *       usual.
 * </ol>
 *
 * <p>The least recently served partition is read first, so that none starves. Used on the
 * connection's thread.
 */
final class ReadAhead {
  /** A consumer that takes longer for a response is slow, and would gain almost nothing. */
  static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** Well above {@link #SLOW_NANOS}, so that a consumer near that limit wastes no read. */
  static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** After a wasted read, this many fetches are not read ahead. That limits the extra work. */
  static final int BACKOFF_FETCHES = 16;

  private final Fetches fetches;
  private final Requester session;
  private final Replays replays;
  private List<Cursor> expected = List.of();
  private long expectedSinceNanos;
  private @Nullable Timer expiry;

  /** The fetch whose response is being sent, if its successor should be read ahead. */
  private @Nullable Fetcher predecessor;

  /** The read of {@link #expected}, until a fetch arrives. */
  private @Nullable PreparedFetch prepared;

  /** The read that the latest fetch may take. It is kept here in case that fetch never reads. */
  private @Nullable PreparedFetch offered;

  /** Whether the latest fetch was the expected one, and arrived promptly. */
  private boolean sequential;

  private int backoffFetches;

  /** Whether the workers have a read, even a cancelled one. A connection gives them only one. */
  private boolean submitted;

  ReadAhead(Fetches fetches, Replays replays) {
    this.fetches = fetches;
    this.session = fetches.session;
    this.replays = replays;
  }

  /**
   * Notes where the consumer is still behind after the response of {@code fetch}.
   *
   * @param waiting the partitions for which the response had no space
   * @param served the partitions that have records in the response
   */
  void expect(Fetcher fetch, List<Cursor> waiting, List<Cursor> served) {
    if (expected.isEmpty() && waiting.isEmpty() && served.isEmpty()) {
      return;
    }
    List<Cursor> next = inTurn(waiting, served);
    clear();
    if (!next.isEmpty()) {
      expected = next;
      expectedSinceNanos = session.data().timers().nanoTime();
      if (sequential) {
        replays.add(this);
        predecessor = backoffFetches == 0 ? fetch : null;
      }
      expiry =
          session.data().timers().after(EXPIRY_NANOS, () -> session.peer().execute(this::expire));
    }
  }

  /** Keeps the previous order, but moves the served partitions to the end. */
  private List<Cursor> inTurn(List<Cursor> waiting, List<Cursor> served) {
    Map<Partition, Integer> turns = new HashMap<>();
    expected.forEach(cursor -> turns.putIfAbsent(cursor.partition(), turns.size()));
    Comparator<Cursor> byTurn =
        Comparator.comparingInt(cursor -> turns.getOrDefault(cursor.partition(), turns.size()));
    return Stream.concat(waiting.stream().sorted(byTurn), served.stream().sorted(byTurn))
        .distinct()
        .toList();
  }

  /** Call it when the socket has accepted all responses, which frees their memory. */
  void start() {
    Fetcher previous = predecessor;
    predecessor = null;
    if (previous == null || submitted || session.fetchDelayMs() > 0 || replays.exceedCores()) {
      return;
    }
    long wantedBytes = expected.stream().mapToLong(Cursor::maxBytes).sum();
    int bytes = (int) Math.min(wantedBytes, previous.room());
    PreparedFetch next = new PreparedFetch(expected);
    Spare memory = session.data().pool().reserveSpare(bytes, next::drop).orElse(null);
    if (memory == null) {
      return;
    }
    Fetcher fetcher = previous.continuedAt(expected, memory, next::drop);
    try {
      session.data().reader().execute(() -> read(next, fetcher, memory, bytes));
      prepared = next;
      submitted = true;
      fetches.workerReadBegins();
    } catch (RejectedExecutionException stopping) {
      memory.close();
    }
  }

  private void read(PreparedFetch next, Fetcher fetcher, Spare memory, int bytes) {
    try {
      next.read(() -> fetcher.readAhead(next, bytes), memory);
    } finally {
      session.peer().execute(this::onReadEnded);
    }
  }

  private void onReadEnded() {
    submitted = false;
    fetches.workerReadEnds();
  }

  /** The connection's other reads wait meanwhile, because they would repeat this one. */
  boolean isRunning() {
    return prepared != null && prepared.isReading();
  }

  /**
   * Makes a running read end early, because a fetch has arrived. A queued read is cancelled: the
   * workers may be busy for long, and the fetch may not need one.
   */
  void hurry() {
    if (prepared != null && prepared.cancelIfQueued()) {
      prepared = null;
    } else if (prepared != null) {
      prepared.hurry();
    }
  }

  /** Returns the records that {@code fetch} may take instead of reading them. */
  Optional<PreparedFetch> onFetch(Fetcher fetch) {
    boolean continues = !expected.isEmpty() && continues(fetch);
    sequential = continues && sinceExpectedNanos() < SLOW_NANOS;
    backoffFetches = Math.max(0, backoffFetches - 1);
    predecessor = null;
    if (!continues) {
      clear();
    } else if (prepared != null && prepared.fitsIn(fetch.budget())) {
      offered = prepared;
      prepared = null;
      return Optional.of(offered);
    } else {
      dropPrepared();
    }
    return Optional.empty();
  }

  private boolean continues(Fetcher fetch) {
    List<Cursor> backlog = fetch.backlog();
    return fetch.readsInRequestOrder()
        ? backlog.subList(0, Math.min(expected.size(), backlog.size())).equals(expected)
        : new HashSet<>(backlog).containsAll(expected);
  }

  private long sinceExpectedNanos() {
    return session.data().timers().nanoTime() - expectedSinceNanos;
  }

  private void expire() {
    // A later response may have replaced the expectation after its timer had fired.
    if (sinceExpectedNanos() >= EXPIRY_NANOS) {
      clear();
    }
  }

  /** Forgets the expected fetch, and frees its records. */
  void clear() {
    dropPrepared();
    if (offered != null) {
      offered.drop();
      offered = null;
    }
    if (expiry != null) {
      expiry.cancel();
      expiry = null;
      replays.remove(this);
    }
    expected = List.of();
    predecessor = null;
  }

  private void dropPrepared() {
    if (prepared != null) {
      prepared.drop();
      prepared = null;
      backoffFetches = BACKOFF_FETCHES;
    }
  }
}
