package io.minikafka.broker.fetch;

import io.minikafka.Timers.Timer;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.Requester;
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
 * Runs one fetch as a long poll: if too few bytes are available, the fetch waits for more without
 * holding a thread.
 *
 * <ol>
 *   <li>Save {@link #visible}, a sum that includes the high watermarks of the fetch's partitions.
 *       Then read.
 *   <li>Respond if the result is sufficient or the deadline has passed.
 *   <li>Otherwise park, which registers the fetch in {@link ParkedFetches} until it responds.
 *   <li>Compare {@link #visible} with the saved value. If it changed and the {@link FetchPlan}
 *       estimates that enough bytes are now available, go to step 1. Otherwise wait.
 * </ol>
 *
 * <p>Each wake-up repeats step 4. At the deadline, the fetch reads once more and responds.
 *
 * <p>The fetch cannot miss a record. A partition advances its high watermark before it wakes the
 * parked fetches, and the fetch parks before it compares. So if a record becomes visible between
 * steps 1 and 3, step 4 sees the changed sum. If it becomes visible later, the partition wakes the
 * fetch. A wake-up during a read can be ignored, because step 4 follows every insufficient read.
 *
 * <p>A finished download from the bucket also wakes the fetch. If a fetch has no records because a
 * download is pending, it parks briefly even if it asked not to wait, as in Kafka. Its client would
 * otherwise retry at once.
 *
 * <p>Everything runs on the connection's thread, except that reads which may block run on a worker,
 * one at a time. Any thread may call {@link #wake} and {@link #finish}.
 *
 * @param <R> the response type
 */
final class FetchRun<R> {
  private static final System.Logger LOG = System.getLogger(FetchRun.class.getName());

  /** Kafka's default {@code remote.fetch.max.wait.ms}. */
  private static final long BUCKET_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final FetchPlan<R> plan;
  private final List<Partition> watched;
  private final Fetches fetches;
  private final Requester session;
  private final DataPlane data;

  private final Consumer<Reply<R>> done;

  // Accessed only by the connection's thread.
  private State state = State.READING;
  private boolean parked;
  private long deadlineNanos;

  /**
   * Whether the client asked not to wait. Such a fetch may still wait once, for a download from the
   * bucket.
   */
  private boolean immediate;

  /** The value of {@link #visible} just before the latest read. */
  private long visibleWhenRead;

  private @Nullable Timer timer;

  /** Whether waiting is over, so that the next result becomes the response. */
  private boolean doneWaiting;

  /**
   * Whether {@link #onWoken} is already scheduled, which makes further wake-ups redundant. Any
   * thread.
   */
  private final AtomicBoolean woken = new AtomicBoolean();

  private enum State {
    READING,
    WAITING,
    ANSWERED
  }

  /**
   * @param maxWaitNanos the longest wait for records; 0 or less responds with what is available
   */
  FetchRun(FetchPlan<R> plan, Fetches fetches, long maxWaitNanos, Consumer<Reply<R>> done) {
    this.plan = plan;
    this.watched = plan.watched();
    this.fetches = fetches;
    this.session = fetches.session;
    this.data = session.data();
    this.doneWaiting = maxWaitNanos <= 0;
    this.immediate = doneWaiting;
    this.deadlineNanos = data.timers().nanoTime() + Math.max(maxWaitNanos, 0);

    this.done = done;
  }

  /** The partitions that can wake this fetch. */
  List<Partition> watched() {
    return watched;
  }

  /** Disables the brief wait for downloads, because the caller does its own waiting. */
  FetchRun<R> neverWaiting() {
    immediate = false;
    return this;
  }

  void start() {
    fetches.waiting.add(this);
    long waitNanos = fetches.turn.take(session.fetchDelayMs(), data.timers().nanoTime());
    if (waitNanos == 0) {
      read();
      return;
    }
    if (waitNanos > FetchTurn.MAX_WAIT_NANOS) {
      plan.omitRecords();
      immediate = false;
      doneWaiting = true;
    }
    // The client is over its fetch quota. Delay this fetch instead of pausing the connection,
    // because a native connection also carries heartbeats and commits.
    timer =
        data.timers()
            .after(
                Math.min(waitNanos, FetchTurn.MAX_WAIT_NANOS),
                () -> session.peer().execute(() -> fetches.read(this)));
  }

  private void read() {
    state = State.READING;
    fetches.read(this);
  }

  /** Whether the fetch is waiting for records. */
  boolean isParked() {
    return parked && state == State.WAITING;
  }

  /**
   * Performs the read that this fetch queued with the connection's {@link Fetches}, which decides
   * when to call this method.
   */
  void readNow() {
    if (state != State.ANSWERED) {
      guarded(this::readHereOrOnWorker);
    }
  }

  /**
   * Returns a sum that changes whenever more data becomes readable. The summed values only grow,
   * unless a repair truncates the log, so their changes cannot cancel out.
   */
  private long visible() {
    long sum = plan.signals();
    for (Partition partition : watched) {
      sum += partition.highWatermark() + partition.lastStableOffset() + partition.downloads();
    }
    return sum;
  }

  private void readHereOrOnWorker() {
    if (!doneWaiting) {
      visibleWhenRead = visible();
    }
    plan.beforeRead();
    if (!plan.mayBlock()) {
      Optional<FetchPlan.Attempt<R>> attempt = tryRead(/* onWorker= */ false);
      if (attempt.isEmpty() || !plan.isForWorker()) {
        afterRead(attempt);
        return;
      }
      plan.discard(attempt.get().response());
    }
    fetches.workerReadBegins();
    try {
      data.reader()
          .execute(() -> {
            Optional<FetchPlan.Attempt<R>> attempt = tryRead(/* onWorker= */ true);
            session.peer().execute(() -> afterWorkerRead(attempt));
          });
    } catch (RejectedExecutionException e) {
      answer(Reply.shuttingDown());
      fetches.workerReadEnds();
    }
  }

  private void afterWorkerRead(Optional<FetchPlan.Attempt<R>> attempt) {
    guarded(() -> afterRead(attempt));
    fetches.workerReadEnds();
  }

  /**
   * Runs a step, and responds with an error if it throws, so that a bug cannot leave the client
   * waiting.
   */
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

  private Optional<FetchPlan.Attempt<R>> tryRead(boolean onWorker) {
    try {
      return Optional.of(plan.read(onWorker));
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
      doneWaiting = false;
      deadlineNanos = data.timers().nanoTime() + BUCKET_WAIT_NANOS;
      // visible() was not saved before this read, so treat it as changed.
      visibleWhenRead = -1;
    } else if (attempt.complete() || doneWaiting) {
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
      fetches.parkedFetches++;
    }
    plan.discard(attempt.response());
    readIfWorthIt();
  }

  /** Registers for wake-ups. Returns an error message if too many fetches are parked. */
  private Optional<String> park() {
    int share = fetches.shared.limitPerConnection();
    if (fetches.parkedFetches >= share) {
      return Optional.of(
          "%d fetches are already parked on this connection, which is its share of net.max-parked-fetches"
              .formatted(share));
    }
    return fetches.shared.park(this)
        ? Optional.empty()
        : Optional.of(
            "%d fetch slots are in use (net.max-parked-fetches); a fetch of many partitions takes several"
                .formatted(fetches.shared.limit()));
  }

  /**
   * Sends the response. Only this read counts toward quotas and metrics; discarded reads do not.
   */
  private void answerWith(FetchPlan.Attempt<R> attempt) {
    if (attempt.bytes() > 0) {
      session.fetchThrottle().charge(session.caller().principal(), attempt.bytes());
      data.observer().onFetched(attempt.records(), attempt.bytes());
      plan.onResponse(attempt.response());
    }
    answer(Reply.answer(attempt.response()));
  }

  /** Any thread. */
  String clientHost() {
    return session.caller().host();
  }

  /** Signals that a watched partition has new readable data. Any thread. */
  void wake() {
    if (woken.compareAndSet(false, true)) {
      Wakeups.run(() -> session.peer().execute(this::onWoken));
    }
  }

  private void onWoken() {
    woken.set(false);
    guarded(this::readIfWorthIt);
  }

  /** Ends the wait and responds with whatever is available. Any thread. */
  void finish() {
    session.peer().execute(this::onFinish);
  }

  private void onFinish() {
    immediate = false;
    doneWaiting = true;
    guarded(this::readIfWorthIt);
  }

  private void readIfWorthIt() {
    // If a read is in progress, answerOrWait repeats this check afterwards.
    if (state == State.WAITING
        && (doneWaiting || (visible() != visibleWhenRead && plan.worthReading()))) {
      read();
    }
  }

  /** Drops the fetch because the client disconnected. Runs on the connection's thread. */
  void abandon() {
    answer(new Reply.Abandoned<>());
  }

  private void answer(Reply<R> reply) {
    state = State.ANSWERED;
    fetches.waiting.remove(this);
    if (timer != null) {
      timer.cancel();
    }
    if (parked) {
      fetches.parkedFetches--;
      fetches.shared.unpark(this);
    }
    done.accept(reply);
  }
}
