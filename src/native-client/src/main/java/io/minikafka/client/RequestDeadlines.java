package io.minikafka.client;

import io.minikafka.Timers;
import java.util.Collection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Detects requests that have timed out, without counting the time that they wait for other
 * requests. An {@link Exchange} is one request and its pending response.
 *
 * <p>A request's timeout starts when it is sent. The timeout restarts with each response to an
 * earlier request, because the broker may process requests in order. A response to a later request
 * does not restart the timeout, unless that response arrives in pieces. A partly received response
 * blocks all other responses, so each piece restarts every request's timeout.
 *
 * <p>Guarded by the lock of its {@link Connection}.
 */
final class RequestDeadlines {
  // Constant after construction.
  private final Timers timers;
  private final Runnable onTimer;
  private final long beginNanos;

  private Timers.@Nullable Timer timer;
  private long timerNanos;

  /** Whether data has arrived since the last check, and when it last did. */
  private boolean progressed;

  private long progressNanos;

  /** The next check restarts the timeouts of requests made at or after this time. */
  private long countsFromNanos;

  /**
   * @param onTimer runs when a check is due, and must call {@link #overdue}
   */
  RequestDeadlines(Timers timers, Runnable onTimer) {
    this.timers = timers;
    this.onTimer = onTimer;
    this.beginNanos = timers.nanoTime();
  }

  /** Schedules a check no later than the exchange's deadline. */
  void await(Exchange<?> exchange) {
    long deadlineNanos = exchange.deadlineNanos();
    // One timer serves all requests. If it fires early, it is set again.
    if (timer == null || deadlineNanos - timerNanos < 0) {
      end();
      timerNanos = deadlineNanos;
      timer = timers.after(Math.max(0, deadlineNanos - timers.nanoTime()), onTimer);
    }
  }

  void answered(Exchange<?> exchange) {
    recordProgress(exchange.askedNanos);
  }

  /** Records that part of a response has arrived. */
  void pieceCame() {
    recordProgress(beginNanos);
  }

  private void recordProgress(long forAskedFromNanos) {
    progressNanos = timers.nanoTime();
    if (!progressed || forAskedFromNanos - countsFromNanos < 0) {
      countsFromNanos = forAskedFromNanos;
    }
    progressed = true;
  }

  /** Returns the most overdue exchange. If none is overdue, it sets the timer again. */
  Optional<Exchange<?>> overdue(Collection<Exchange<?>> unanswered) {
    timer = null;
    Exchange<?> first = null;
    for (Exchange<?> exchange : unanswered) {
      if (progressed && exchange.askedNanos - countsFromNanos >= 0) {
        exchange.waitFrom(progressNanos);
      }
      if (first == null || exchange.deadlineNanos() - first.deadlineNanos() < 0) {
        first = exchange;
      }
    }
    progressed = false;
    if (first == null || first.deadlineNanos() - timers.nanoTime() <= 0) {
      return Optional.ofNullable(first);
    }
    await(first);
    return Optional.empty();
  }

  /** Cancels the timer. */
  void end() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }
}
