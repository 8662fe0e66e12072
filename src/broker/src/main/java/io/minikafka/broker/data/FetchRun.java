package io.minikafka.broker.data;

import io.minikafka.Timers.Timer;
import io.minikafka.broker.api.Reply;
import io.minikafka.partition.Partition;
import io.minikafka.partition.Wakeups;
import io.minikafka.result.BrokerError;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One fetch from its request to its answer: read; if that is not enough, park, read again, and only
 * then wait. Whatever becomes visible after it was parked wakes it, so nothing is lost between the
 * reading and the waiting. It reads again only when something of what it watches became visible
 * since, whatever the plan says, and once at the end.
 *
 * <p>A finished download from the bucket counts as becoming visible. A fetch that has nothing but
 * downloads to wait for parks briefly even if it asked not to wait, as in Kafka: its client would
 * repeat it at once.
 *
 * <p>Everything happens on the connection's thread, except that reads which may block run on the
 * worker, one at a time; {@link #wake} and {@link #finish} are for any thread.
 *
 * @param <R> the response
 */
final class FetchRun<R> {
  private static final System.Logger LOG = System.getLogger(FetchRun.class.getName());

  /** Kafka's default {@code remote.fetch.max.wait.ms}. */
  private static final long BUCKET_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final FetchPlan<R> plan;
  private final List<Partition> watched;
  private final Session session;
  private final DataPlane data;

  private final Consumer<Reply<R>> done;

  // Touched only by the connection's thread.
  private State state = State.READING;
  private boolean parked;
  private long deadlineNanos;

  /** It asked not to wait, and has not yet waited for the bucket. */
  private boolean immediate;

  /** {@link #visible} before the last reading. */
  private long visibleWhenRead;

  private @Nullable Timer timer;

  /** No more waiting: the next reading is the answer. */
  private boolean last;

  /** Any thread: a look at the progress is under way and will see what came before it. */
  private final AtomicBoolean woken = new AtomicBoolean();

  private enum State {
    READING,
    WAITING,
    ANSWERED
  }

  /**
   * @param maxWaitNanos 0 or less: answers with what is there
   */
  FetchRun(FetchPlan<R> plan, Session session, long maxWaitNanos, Consumer<Reply<R>> done) {
    this.plan = plan;
    this.watched = plan.watched();
    this.session = session;
    this.data = session.data();
    this.last = maxWaitNanos <= 0;
    this.immediate = last;
    this.deadlineNanos = data.timers().nanoTime() + Math.max(maxWaitNanos, 0);

    this.done = done;
  }

  /** What it can be woken by. */
  List<Partition> watched() {
    return watched;
  }

  /** For a caller that waits for downloads in its own way. */
  FetchRun<R> neverWaiting() {
    immediate = false;
    return this;
  }

  void start() {
    session.waits(this);
    long waitNanos = session.fetchTurn.take(session.fetchDelayMs(), data.timers().nanoTime());
    if (waitNanos == 0) {
      read();
      return;
    }
    if (waitNanos > FetchTurn.MAX_WAIT_NANOS) {
      plan.omitRecords();
      immediate = false;
      last = true;
    }
    // Only the fetch waits: a native connection also carries heartbeats and commits.
    timer =
        data.timers()
            .after(
                Math.min(waitNanos, FetchTurn.MAX_WAIT_NANOS),
                () -> session.peer().execute(() -> session.read(this)));
  }

  private void read() {
    state = State.READING;
    session.read(this);
  }

  /** Whether it waits for records. */
  boolean isParked() {
    return parked && state == State.WAITING;
  }

  /** It is this fetch's turn. */
  void readNow() {
    if (state != State.ANSWERED) {
      guarded(this::readHereOrOnWorker);
    }
  }

  /** Changes whenever something becomes visible: no high watermark ever falls. */
  private long visible() {
    long sum = plan.signals();
    for (Partition partition : watched) {
      sum += partition.highWatermark() + partition.lastStableOffset() + partition.downloads();
    }
    return sum;
  }

  private void readHereOrOnWorker() {
    if (!last) {
      visibleWhenRead = visible();
    }
    if (!plan.mayBlock()) {
      Optional<FetchPlan.Attempt<R>> attempt = tryRead();
      if (attempt.isEmpty() || !plan.isForWorker()) {
        afterRead(attempt);
        return;
      }
      plan.discard(attempt.get().response());
      plan.mayBlock();
    }
    session.workerReadBegins();
    try {
      data.reader()
          .execute(
              () -> {
                Optional<FetchPlan.Attempt<R>> attempt = tryRead();
                session.peer().execute(() -> afterWorkerRead(attempt));
              });
    } catch (RejectedExecutionException e) {
      answer(Reply.shuttingDown());
      session.workerReadEnds();
    }
  }

  private void afterWorkerRead(Optional<FetchPlan.Attempt<R>> attempt) {
    guarded(() -> afterRead(attempt));
    session.workerReadEnds();
  }

  /** A bug must not leave the client without an answer. */
  private void guarded(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      LOG.log(Level.ERROR, "Fetch failed", e);
      if (state != State.ANSWERED) {
        answer(Reply.internalError());
      }
    }
  }

  private Optional<FetchPlan.Attempt<R>> tryRead() {
    try {
      return Optional.of(plan.read());
    } catch (RuntimeException e) {
      LOG.log(Level.ERROR, "Fetch failed", e);
      return Optional.empty();
    }
  }

  private void afterRead(Optional<FetchPlan.Attempt<R>> outcome) {
    if (state == State.ANSWERED) {
      outcome.ifPresent(attempt -> plan.discard(attempt.response()));
    } else if (outcome.isEmpty()) {
      answer(Reply.internalError());
    } else {
      state = State.WAITING;
      answerOrWait(outcome.get());
    }
  }

  private void answerOrWait(FetchPlan.Attempt<R> attempt) {
    boolean onlyForBucket = immediate && attempt.awaitsBucket();
    if (onlyForBucket) {
      immediate = false;
      last = false;
      deadlineNanos = data.timers().nanoTime() + BUCKET_WAIT_NANOS;
      // It was not recorded before this read.
      visibleWhenRead = -1;
    } else if (attempt.complete() || last) {
      answerWith(attempt);
      return;
    }
    if (!parked) {
      long waitNanos = deadlineNanos - data.timers().nanoTime();
      if (waitNanos <= 0) {
        answerWith(attempt);
        return;
      }
      timer = data.timers().after(waitNanos, this::finish);
      Optional<String> refusal = park();
      if (refusal.isPresent() && onlyForBucket) {
        answerWith(attempt);
        return;
      }
      if (refusal.isPresent()) {
        plan.discard(attempt.response());
        answer(Reply.failure(BrokerError.LIMIT_REACHED, refusal.get()));
        return;
      }
      parked = true;
      session.parkedFetches++;
    }
    plan.discard(attempt.response());
    readIfWorthIt();
  }

  /**
   * @return why it may not wait
   */
  private Optional<String> park() {
    int share = data.parkedFetches().share();
    if (session.parkedFetches >= share) {
      return Optional.of(
          "%d fetches are already parked on this connection, which is its share of net.max-parked-fetches"
              .formatted(share));
    }
    return data.parkedFetches().park(this)
        ? Optional.empty()
        : Optional.of(
            "%d fetch slots are in use (net.max-parked-fetches); a fetch of many partitions takes several"
                .formatted(data.parkedFetches().limit()));
  }

  /** Only what is answered counts as fetched, not what was read while waiting for more. */
  private void answerWith(FetchPlan.Attempt<R> attempt) {
    if (attempt.bytes() > 0) {
      session.fetchThrottle().charge(session.caller().principal(), attempt.bytes());
      data.observer().onFetched(attempt.records(), attempt.bytes());
      plan.onResponse(attempt.response());
    }
    answer(Reply.answer(attempt.response()));
  }

  /** Something of what it watches became visible. Any thread. */
  void wake() {
    if (woken.compareAndSet(false, true)) {
      Wakeups.run(() -> session.peer().execute(this::onWoken));
    }
  }

  private void onWoken() {
    woken.set(false);
    guarded(this::readIfWorthIt);
  }

  /** Answers with what is there, whether it is enough or not. Any thread. */
  void finish() {
    session.peer().execute(this::onFinish);
  }

  private void onFinish() {
    immediate = false;
    last = true;
    guarded(this::readIfWorthIt);
  }

  private void readIfWorthIt() {
    // While it reads, the one who reads looks again afterwards.
    if (state == State.WAITING && (last || (visible() != visibleWhenRead && plan.worthReading()))) {
      read();
    }
  }

  /** The client is gone. On the connection's thread. */
  void abandon() {
    answer(new Reply.Abandoned<>());
  }

  private void answer(Reply<R> reply) {
    state = State.ANSWERED;
    session.waitsNoLonger(this);
    if (timer != null) {
      timer.cancel();
    }
    if (parked) {
      session.parkedFetches--;
      data.parkedFetches().unpark(this);
    }
    done.accept(reply);
  }
}
