package io.minikafka.coordinator;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A queue that delivers events to one handler in arrival order, in <em>rounds</em>. Rounds never
 * overlap, so the handler needs no lock, whichever threads it runs on.
 *
 * <p>Each event carries the time when it was posted. If a slow round delays a heartbeat, the
 * handler therefore still sees its arrival time.
 *
 * <p>{@link #post} is thread-safe, and does not block while the worker accepts tasks. After the
 * worker's shutdown, the posting thread may run the handler itself, and so may block. Callers must
 * limit the queue's size.
 *
 * @param <E> the event type
 */
final class Mailbox<E> {
  private final Executor worker;
  private final LongSupplier nanoTime;
  private final Handler<E> handler;

  private final Queue<Posted<E>> events = new ConcurrentLinkedQueue<>();

  /**
   * The number of unfinished events. The thread that raises it from 0 starts the handler. An event
   * is queued before it is counted.
   */
  private final AtomicInteger pending = new AtomicInteger();

  /**
   * @param atNanos when the event was posted, on the monotonic clock
   */
  record Posted<E>(E event, long atNanos) {}

  interface Handler<E> {
    /**
     * Handles one or more queued events.
     *
     * @param ended must be run once, on any thread, when the next round may begin
     */
    void handle(Events<E> queued, Runnable ended);
  }

  /** The events that were queued when the round began. Valid until the handler ends the round. */
  static final class Events<E> {
    private final Queue<Posted<E>> from;
    private int left;
    private int taken;

    private Events(Queue<Posted<E>> from, int count) {
      this.from = from;
      this.left = count;
    }

    /** The next event; null if none is left. */
    @Nullable Posted<E> next() {
      if (left == 0) {
        return null;
      }
      left--;
      taken++;
      return from.remove();
    }
  }

  /**
   * @param worker runs the handler, which may block there
   */
  Mailbox(Executor worker, LongSupplier nanoTime, Handler<E> handler) {
    this.worker = worker;
    this.nanoTime = nanoTime;
    this.handler = handler;
  }

  void post(E event) {
    events.add(new Posted<>(event, nanoTime.getAsLong()));
    if (pending.getAndIncrement() == 0) {
      handOver();
    }
  }

  /**
   * Handles an event on this thread if the mailbox is idle, which saves waking the worker.
   * Otherwise posts it.
   *
   * @param isQuick whether the handler will not block. It runs like a round, so it may read the
   *     handler's state.
   */
  void handleOrPost(E event, BooleanSupplier isQuick) {
    var posted = new Posted<>(event, nanoTime.getAsLong());
    if (!pending.compareAndSet(0, 1)) {
      post(event);
    } else if (isQuick.getAsBoolean()) {
      // The queue may already have an event that its thread has not counted yet.
      handle(new Events<>(new ArrayDeque<>(List.of(posted)), 1));
    } else {
      events.add(posted);
      handOver();
    }
  }

  /** Returns the number of events queued or being handled. */
  int depth() {
    return pending.get();
  }

  private void handOver() {
    try {
      worker.execute(this::handle);
    } catch (RejectedExecutionException e) {
      // The worker has shut down. Blocking here is better than never responding.
      handle();
    }
  }

  private void handle() {
    handle(new Events<>(events, pending.get()));
  }

  private void handle(Events<E> queued) {
    handler.handle(queued, () -> ended(queued));
  }

  private void ended(Events<E> queued) {
    if (pending.addAndGet(-queued.taken) > 0) {
      handOver();
    }
  }
}
