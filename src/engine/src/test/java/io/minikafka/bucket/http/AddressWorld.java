package io.minikafka.bucket.http;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.bucket.http.AddressChoice.Outcome;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests at a steady pace around an {@link AddressChoice}, in simulated time. It models OkHttp's
 * pool and its race of connections, and the {@link Watchdog}.
 */
final class AddressWorld {
  private static final int RESPONSE_MS = 50;
  private static final int RACE_MS = 250;
  private static final int STALL_MS = 350;
  private static final int DELAY_MS = 1_000;
  private static final int SINGLE_FAULT_EVERY_MS = 7_000;

  enum Behavior {
    HEALTHY,
    SINGLE_ERRORS,
    SINGLE_DELAYS,
    REFUSES_CONNECTIONS,
    SILENT,
    STALLS_HANDSHAKES,
    STALLS_RESPONSES,
    WRONG_RESPONSES;

    boolean isHealthy() {
      return this == HEALTHY || this == SINGLE_ERRORS || this == SINGLE_DELAYS;
    }
  }

  /**
   * @param healthy whether a healthy address has responded
   * @param address the index of the last address that the request used, or -1
   */
  record Result(long startMs, long endMs, boolean healthy, int address) {}

  private record Event(long ms, long sequence, Runnable action) {}

  private record Pooled(@Nullable InetAddress trial, InetAddress address, long openedMs) {}

  final List<InetAddress> addresses;
  Outcome wrongResponse = Outcome.FAILED;

  /** For each address. */
  List<Integer> responseMs = List.of(RESPONSE_MS, RESPONSE_MS, RESPONSE_MS);

  /** If a connection is replaced during a run, its successor can be the first to meet a fault. */
  long maxAgeNanos = Long.MAX_VALUE;

  boolean onlyWritesFail;
  Supplier<List<InetAddress>> lookUp;
  int rechecks;

  private final AddressChoice choice = new AddressChoice(() -> MILLISECONDS.toNanos(this.nowMs));
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::ms).thenComparingLong(Event::sequence));
  private final List<Pooled> pool = new ArrayList<>();
  private final int everyMs;
  private final int timeoutMs;
  private List<Behavior> behaviors = List.of();
  private long nowMs;
  private long sequence;
  private long nextSingleFaultMs;

  AddressWorld(int count, int everyMs, int timeoutMs) {
    this.addresses = AddressesTest.parse("127.0.0.1 127.0.0.2 127.0.0.3").subList(0, count);
    this.lookUp = () -> addresses;
    this.everyMs = everyMs;
    this.timeoutMs = timeoutMs;
  }

  int requestsPerStall() {
    return Math.ceilDiv(STALL_MS, everyMs);
  }

  /** Returns the requests that have ended, with times from this call. The others continue. */
  List<Result> run(List<Behavior> next, int durationMs) {
    behaviors = next;
    long endMs = nowMs + durationMs;
    List<Result> results = new ArrayList<>();
    for (int ms = 0; ms < durationMs; ms += everyMs) {
      int startMs = ms;
      boolean writes = startMs / everyMs % 3 != 0;
      schedule(
          ms,
          () ->
              new Call(
                      choice.begin(writes),
                      writes,
                      startMs,
                      result -> {
                        results.add(result);
                        recheck(choice.takeRechecks());
                      })
                  .start());
    }
    while (!events.isEmpty() && events.element().ms < endMs) {
      Event event = events.remove();
      nowMs = event.ms;
      event.action.run();
    }
    nowMs = endMs;
    return results;
  }

  private void recheck(List<InetAddress> due) {
    if (!due.isEmpty()) {
      rechecks++;
      new Call(
              choice.beginRecheck(due.getFirst()),
              false,
              0,
              _ -> recheck(due.subList(1, due.size())))
          .start();
    }
  }

  private void schedule(int delayMs, Runnable action) {
    events.add(new Event(nowMs + delayMs, sequence++, action));
  }

  private final class Call {
    private final long beganMs = nowMs;
    private final int startMs;
    private final boolean writes;
    private final Consumer<Result> onEnd;
    private final AddressChoice.Attempt attempt;
    private final List<InetAddress> inUse = new ArrayList<>();
    private long openedMs = nowMs;
    private boolean ended;

    Call(AddressChoice.Attempt attempt, boolean writes, int startMs, Consumer<Result> onEnd) {
      this.attempt = attempt;
      this.writes = writes;
      this.startMs = startMs;
      this.onEnd = onEnd;
    }

    private Behavior behavior(InetAddress address) {
      return onlyWritesFail && !writes
          ? Behavior.HEALTHY
          : behaviors.get(addresses.indexOf(address));
    }

    void start() {
      after(STALL_MS, this::stall);
      after(timeoutMs, () -> end(Outcome.TIMED_OUT, false));
      if (attempt.isRecheck) {
        connect(List.of(Objects.requireNonNull(attempt.trial)));
        return;
      }
      pool.removeIf(idle ->
          MILLISECONDS.toNanos(nowMs - idle.openedMs) > maxAgeNanos
              || behavior(idle.address) == Behavior.REFUSES_CONNECTIONS
              || behavior(idle.address) == Behavior.STALLS_HANDSHAKES);
      for (Pooled idle : List.copyOf(pool)) {
        if (Objects.equals(idle.trial, attempt.trial)) {
          pool.remove(idle);
          if (attempt.mayReuse(idle.address)) {
            openedMs = idle.openedMs;
            send(idle.address);
            return;
          }
        }
      }
      connect(choice.candidates(lookUp.get(), attempt.trial));
    }

    private void connect(List<InetAddress> candidates) {
      if (candidates.isEmpty()) {
        if (inUse.isEmpty()) {
          end(Outcome.FAILED, false);
        }
        return;
      }
      InetAddress address = candidates.getFirst();
      List<InetAddress> rest = candidates.subList(1, candidates.size());
      switch (behavior(address)) {
        case REFUSES_CONNECTIONS -> {
          attempt.report(address, Outcome.FAILED);
          connect(rest);
        }
        case SILENT -> {
          inUse.add(address);
          after(RACE_MS, () -> connect(rest));
        }
        default -> {
          // The race ends before the TLS handshake.
          report(Outcome.FAILED);
          inUse.clear();
          send(address);
        }
      }
    }

    private void send(InetAddress address) {
      inUse.add(address);
      int usualMs = responseMs.get(addresses.indexOf(address));
      switch (behavior(address)) {
        case HEALTHY -> respond(usualMs, Outcome.WORKED);
        case SINGLE_ERRORS -> respond(usualMs, takeFault() ? Outcome.FAILED : Outcome.WORKED);
        case SINGLE_DELAYS -> respond(takeFault() ? DELAY_MS : usualMs, Outcome.WORKED);
        case WRONG_RESPONSES -> respond(usualMs, wrongResponse);
        case REFUSES_CONNECTIONS, SILENT, STALLS_HANDSHAKES, STALLS_RESPONSES -> {}
      }
    }

    private boolean takeFault() {
      boolean due = nowMs >= nextSingleFaultMs;
      nextSingleFaultMs = due ? nowMs + SINGLE_FAULT_EVERY_MS : nextSingleFaultMs;
      return due;
    }

    private void respond(int delayMs, Outcome outcome) {
      InetAddress address = inUse.getFirst();
      after(
          delayMs,
          () -> {
            if (!attempt.isRecheck) {
              pool.add(new Pooled(attempt.trial, address, openedMs));
            }
            end(outcome, behavior(address).isHealthy());
          });
    }

    private void stall() {
      report(Outcome.STALLED);
      if (!attempt.isRecheck) {
        pool.clear();
      }
    }

    private void end(Outcome outcome, boolean healthy) {
      report(outcome);
      ended = true;
      int address = inUse.isEmpty() ? -1 : addresses.indexOf(inUse.getLast());
      onEnd.accept(new Result(startMs, startMs + nowMs - beganMs, healthy, address));
    }

    private void report(Outcome outcome) {
      inUse.forEach(address -> attempt.report(address, outcome));
    }

    private void after(int delayMs, Runnable step) {
      schedule(
          delayMs,
          () -> {
            if (!ended) {
              step.run();
            }
          });
    }
  }
}
