package io.minikafka.bucket.http;

import static java.util.concurrent.TimeUnit.MINUTES;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Orders a host's addresses by their recent faults: first those without a mark in the resolver's
 * order, then those that have stalled, then those that have failed. Among marked addresses, the
 * oldest mark is first, so each gets a turn during an outage.
 *
 * <p>A stall counts less than a failure, because a healthy server is sometimes slow. That must not
 * send requests back to an address that is known not to work. Thread-safe.
 */
final class AddressRanking {
  /** After this time, one request finds out whether the address works again. */
  static final long MARK_NANOS = MINUTES.toNanos(5);

  private static final int MAX_MARKS = 32;

  /** Each address that a call tries holds a thread for as long as it is silent. */
  private static final int MAX_CANDIDATES = 3;

  private static final int MAX_CANDIDATES_IN_OUTAGE = 2;

  private record Mark(InetAddress address, boolean failed, long nanos) {}

  private final LongSupplier nanoClock;

  /** The latest is last. Guarded by this. */
  private final List<Mark> marks = new ArrayList<>();

  AddressRanking(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  synchronized void onStall(InetAddress address) {
    removeExpired();
    mark(address, rank(address) > MAX_MARKS);
  }

  synchronized void onFailure(InetAddress address) {
    mark(address, true);
  }

  synchronized void onSuccess(InetAddress address) {
    marks.removeIf(mark -> mark.address.equals(address));
  }

  /** Whether one of {@code all} has had fewer or earlier faults than this address. */
  synchronized boolean hasBetter(InetAddress address, List<InetAddress> all) {
    removeExpired();
    int own = rank(address);
    return own > 0 && all.stream().anyMatch(other -> rank(other) < own);
  }

  /**
   * The addresses that a new connection tries, in order. They include both families, because this
   * machine may reach only one. A retry takes the next ones.
   */
  synchronized List<InetAddress> choose(List<InetAddress> all) {
    removeExpired();
    List<InetAddress> ranked = all.stream().sorted(Comparator.comparingInt(this::rank)).toList();
    InetAddress best = ranked.getFirst();
    int limit = rank(best) == 0 ? MAX_CANDIDATES : MAX_CANDIDATES_IN_OUTAGE;
    List<InetAddress> chosen = new ArrayList<>(ranked.stream().limit(limit).toList());
    ranked.stream()
        .filter(other -> other.getClass() != best.getClass())
        .findFirst()
        .filter(other -> !chosen.contains(other))
        .ifPresent(other -> chosen.set(limit - 1, other));
    return chosen;
  }

  private void mark(InetAddress address, boolean failed) {
    marks.removeIf(mark -> mark.address.equals(address));
    marks.add(new Mark(address, failed, nanoClock.getAsLong()));
    if (marks.size() > MAX_MARKS) {
      marks.removeFirst();
    }
  }

  /** 0 without a mark, up to {@link #MAX_MARKS} after a stall, and higher after a failure. */
  private int rank(InetAddress address) {
    for (int i = 0; i < marks.size(); i++) {
      if (marks.get(i).address.equals(address)) {
        return i + 1 + (marks.get(i).failed ? MAX_MARKS : 0);
      }
    }
    return 0;
  }

  private void removeExpired() {
    long now = nanoClock.getAsLong();
    marks.removeIf(mark -> now - mark.nanos >= MARK_NANOS);
  }
}
