package io.minikafka.bucket.http;

import static java.util.concurrent.TimeUnit.MINUTES;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses among the addresses of one host. Thread-safe.
 *
 * <ol>
 *   <li>Requests go to the address that has worked.
 *   <li>From its second fault in a row, each fault starts a trial of the next other address. A
 *       first stall does too, unless that address has failed.
 *   <li>If the trial works, its address takes over. Otherwise requests return at once.
 *   <li>A fault is forgotten after five minutes. Every five minutes, a read that nothing waits for
 *       rechecks the addresses that the resolver prefers to the working one. The first that
 *       responds without a stall takes over.
 * </ol>
 *
 * <p>One error starts no trial, because the other address may hang for longer than a cluster's
 * lease lasts. Until an address has worked, each fault leads to the next one. That also holds from
 * a recheck until a write has worked, because an address may serve only reads.
 */
final class AddressChoice {
  static final long FORGET_NANOS = MINUTES.toNanos(5);

  private static final int MAX_MARKS = 32;

  /** Each address that a call tries holds a thread for as long as it is silent. */
  private static final int MAX_CANDIDATES = 3;

  private static final int MAX_CANDIDATES_IN_OUTAGE = 2;

  enum Outcome {
    /** A response that only the service itself gives; {@link Requests} lists them. */
    WORKED,
    /** Any other response, or a failed connection. */
    FAILED,
    /** No response so far. Another outcome may follow. */
    STALLED,
    TIMED_OUT
  }

  /** From best to worst. A healthy server is sometimes slow. */
  private enum Mark {
    NONE,
    SLOW,
    FAILED
  }

  private record Fault(Mark mark, long nanos) {}

  private final LongSupplier nanoClock;

  // Guarded by this. The latest mark is last.
  private final SequencedMap<InetAddress, Fault> marks = new LinkedHashMap<>();
  private List<InetAddress> resolved = List.of();
  private @Nullable InetAddress working;
  private @Nullable InetAddress trial;

  /** The first look-up that had the present addresses. Later ones may only shuffle them. */
  private List<InetAddress> preference = List.of();

  /** Each change of the addresses postpones it, so rotating addresses are never rechecked. */
  private long recheckAtNanos;

  /** Whether only a recheck, and no write, has shown that the working address works. */
  private boolean onlyRechecked;

  /** Of the working address, since its last success. */
  private long faults;

  private boolean writeFailed;

  /** Whether it still serves reads. Only a write then shows that any address is better. */
  private boolean onlyWritesFail;

  // Attempts are numbered: the latest, the latest to succeed, and the latest when a trial failed.
  private long attempts;
  private long lastSuccess;
  private long lastWrite;
  private long lastReturn;

  AddressChoice(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** One request, which keeps the choice that held at its start. */
  final class Attempt {
    final @Nullable InetAddress trial;

    /** A recheck connects to its trial alone. */
    final boolean isRecheck;

    private final boolean writes;
    private final long number = ++attempts;
    private boolean counted;
    private boolean stalled;

    private Attempt(@Nullable InetAddress trial, boolean isRecheck, boolean writes) {
      this.trial = trial;
      this.isRecheck = isRecheck;
      this.writes = writes;
    }

    /** Whether a pooled connection to this address may carry the request. */
    boolean mayReuse(InetAddress address) {
      synchronized (AddressChoice.this) {
        return mark(address) == Mark.NONE
            || resolved.isEmpty()
            || address.equals(ranked(trial).getFirst());
      }
    }

    void report(InetAddress address, Outcome outcome) {
      synchronized (AddressChoice.this) {
        stalled |= outcome == Outcome.STALLED;
        if (outcome == Outcome.WORKED) {
          onSuccess(address, this);
        } else if (!isOutdated(address)) {
          onFault(address, outcome, this);
        }
      }
    }

    /** After an outage, its requests still time out at an address that may work again. */
    private boolean isOutdated(InetAddress address) {
      return number < lastReturn
          || (address.equals(working) && number < (writes ? lastWrite : lastSuccess));
    }
  }

  synchronized Attempt begin(boolean writes) {
    long now = nanoClock.getAsLong();
    marks.values().removeIf(fault -> now - fault.nanos >= FORGET_NANOS);
    return new Attempt(trial, false, writes);
  }

  /** The addresses that the caller must now recheck, in order. Usually there are none. */
  synchronized List<InetAddress> takeRechecks() {
    if (preferred().isEmpty() || nanoClock.getAsLong() - recheckAtNanos < 0) {
      return List.of();
    }
    postponeRecheck();
    return preferred();
  }

  synchronized Attempt beginRecheck(InetAddress address) {
    return new Attempt(address, true, false);
  }

  /** The addresses that come before the working one. */
  private List<InetAddress> preferred() {
    return preference.subList(0, working == null ? 0 : Math.max(0, preference.indexOf(working)));
  }

  private void postponeRecheck() {
    recheckAtNanos = nanoClock.getAsLong() + FORGET_NANOS;
  }

  /**
   * The addresses that a new connection tries, in order. They include both families, because this
   * machine may reach only one.
   *
   * @param all the result of the latest look-up
   * @param first an attempt's trial
   */
  synchronized List<InetAddress> candidates(List<InetAddress> all, @Nullable InetAddress first) {
    resolved = all;
    if (!Set.copyOf(all).equals(Set.copyOf(preference))) {
      preference = all;
      postponeRecheck();
    }
    working = working != null && all.contains(working) ? working : null;
    trial = trial != null && all.contains(trial) ? trial : null;
    List<InetAddress> ranked = ranked(first);
    int limit = marks.keySet().containsAll(all) ? MAX_CANDIDATES_IN_OUTAGE : MAX_CANDIDATES;
    List<InetAddress> chosen = new ArrayList<>(ranked.stream().limit(limit).toList());
    ranked.stream()
        .filter(other -> other.getClass() != ranked.getFirst().getClass())
        .findFirst()
        .filter(other -> !chosen.contains(other))
        .ifPresent(other -> chosen.set(limit - 1, other));
    return chosen;
  }

  private void onSuccess(InetAddress address, Attempt attempt) {
    marks.remove(address);
    onlyWritesFail |= writeFailed && address.equals(working);
    boolean eligible =
        attempt.isRecheck
            ? !attempt.stalled && preferred().contains(address)
            : address.equals(working) || faults > 0;
    if (working == null || (eligible && (attempt.writes || !onlyWritesFail))) {
      if (!address.equals(working)) {
        postponeRecheck();
        onlyRechecked = attempt.isRecheck;
      }
      onlyRechecked &= !attempt.writes;
      working = address;
      trial = null;
      faults = 0;
      writeFailed = false;
      onlyWritesFail = false;
      lastSuccess = Math.max(lastSuccess, attempt.number);
      lastWrite = Math.max(lastWrite, attempt.writes ? attempt.number : 0);
    }
  }

  private void onFault(InetAddress address, Outcome outcome, Attempt attempt) {
    boolean slow = outcome == Outcome.STALLED && address.equals(working);
    marks.putLast(address, new Fault(slow ? Mark.SLOW : Mark.FAILED, nanoClock.getAsLong()));
    if (marks.size() > MAX_MARKS) {
      marks.pollFirstEntry();
    }
    if (working == null) {
      trial = bestExcept(address);
    } else if (address.equals(working)) {
      // A late error is one fault, but a stall that lasts until the timeout is two.
      faults += !attempt.counted || outcome == Outcome.TIMED_OUT ? 1 : 0;
      attempt.counted = true;
      writeFailed |= attempt.writes && !slow;
      onlyWritesFail &= attempt.writes;
      InetAddress next = bestExcept(address);
      trial = faults > 1 || ((slow || onlyRechecked) && mark(next) != Mark.FAILED) ? next : null;
    } else if (address.equals(trial)) {
      trial = null;
      lastReturn = attempts;
    }
  }

  private @Nullable InetAddress bestExcept(InetAddress address) {
    return ranked(null).stream().filter(other -> !other.equals(address)).findFirst().orElse(null);
  }

  /** Among equal marks the oldest is first, so each address gets a turn during an outage. */
  private List<InetAddress> ranked(@Nullable InetAddress first) {
    InetAddress chosen = first == null ? working : first;
    List<InetAddress> byAge = List.copyOf(marks.keySet());
    return resolved.stream()
        .sorted(
            Comparator.comparing((InetAddress address) -> !address.equals(chosen))
                .thenComparing(this::mark)
                .thenComparingInt(byAge::indexOf))
        .toList();
  }

  private Mark mark(@Nullable InetAddress address) {
    Fault fault = marks.get(address);
    return fault == null ? Mark.NONE : fault.mark;
  }
}
