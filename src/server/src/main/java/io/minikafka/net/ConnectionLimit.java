package io.minikafka.net;

import io.minikafka.limit.Holder;
import io.minikafka.limit.LimitUse;
import io.minikafka.limit.LimitWarnings;
import io.minikafka.limit.SharedLimit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Limits the data port's connections, so that an application that leaks them locks out only itself.
 * At the limit, a new connection replaces the longest idle one of the address that has the most.
 * The new connections of that address are refused.
 *
 * <p>A connection must not replace another before its login, and a relayed one has its client's
 * address only after a handshake. Until then it has one of a few <em>spare</em> slots beyond the
 * limit. It also stays there, and is served, while the largest address has no idle connection. One
 * address can take only half of the spare slots, so failing logins do not block the others.
 *
 * <p>Thread-safe.
 */
final class ConnectionLimit {
  private static final long EVICTED = -1;

  private final int limit;
  private final int spareLimit;
  private final LimitWarnings warnings;

  // Guarded by this. A slot is either regular or spare, and no set of an address is empty.
  private final Map<String, Set<Slot>> byAddress = new HashMap<>();
  private final Set<Slot> spares = new HashSet<>();
  private int regular;

  ConnectionLimit(int limit, int spareLimit, LongSupplier nanoTime) {
    this.limit = limit;
    this.spareLimit = spareLimit;
    this.warnings = new LimitWarnings(nanoTime);
  }

  /** One connection's share of the limit. Only its event loop calls these methods. */
  final class Slot {
    /**
     * 0 while the connection is in use. Its event loop and an evicting thread both change this
     * atomically, so a connection never starts a request once it is evicted.
     */
    private final AtomicLong idleMs = new AtomicLong();

    private volatile Runnable close = () -> {};
    private volatile boolean spare;

    /** Guarded by the limit. */
    private String address;

    private Slot(String address) {
      this.address = address;
    }

    /** The action runs on any thread, and must not block. */
    void onEviction(Runnable action) {
      close = action;
    }

    void setIdleMs(long ms) {
      idleMs.updateAndGet(old -> old == EVICTED ? old : ms);
    }

    /** Prevents an eviction until the next {@link #setIdleMs}. False if it is too late. */
    boolean tryUse() {
      long idle = idleMs.get();
      return idle == 0 || (idle != EVICTED && idleMs.compareAndSet(idle, 0));
    }

    /** Counts the connection under the address of a relay's client. */
    void moveTo(String client) {
      synchronized (ConnectionLimit.this) {
        boolean wasRegular = removeRegular(this);
        address = client;
        if (wasRegular) {
          addRegular(this);
        }
      }
    }

    /**
     * Exchanges a spare slot for a regular one, if possible. Call it once the address is final.
     *
     * @return false if the connection has no claim to a slot, and should be closed
     */
    boolean tryKeep(boolean loggedIn) {
      return !spare || promote(this, loggedIn);
    }

    void release() {
      synchronized (ConnectionLimit.this) {
        spares.remove(this);
        removeRegular(this);
      }
    }
  }

  /**
   * Returns empty if the connection must be closed.
   *
   * @param mayBeRelay whether the address may be that of a standby instead of the client
   */
  synchronized Optional<Slot> admit(String address, boolean needsLogin, boolean mayBeRelay) {
    Slot slot = new Slot(address);
    if (count() < limit) {
      addRegular(slot);
      return Optional.of(slot);
    }
    boolean hasClaim = hasFewer(address);
    if ((hasClaim || mayBeRelay) && hasSpareFor(address)) {
      slot.spare = true;
      spares.add(slot);
    } else if (hasClaim && !needsLogin && (regular < limit || evictOne())) {
      addRegular(slot);
    } else {
      warnOfRefusal(address);
      return Optional.empty();
    }
    return Optional.of(slot);
  }

  private synchronized boolean promote(Slot slot, boolean loggedIn) {
    if (!spares.contains(slot)) {
      return true;
    }
    if (regular >= limit && !hasFewer(slot.address)) {
      warnOfRefusal(slot.address);
      return false;
    }
    if (loggedIn && (regular < limit || evictOne())) {
      slot.spare = false;
      spares.remove(slot);
      addRegular(slot);
    }
    return true;
  }

  /** Whether the address has fewer than the largest one even after it has taken a slot from it. */
  private boolean hasFewer(String address) {
    return byAddress.getOrDefault(address, Set.of()).size() + 1 < largest().size();
  }

  private boolean hasSpareFor(String address) {
    return spares.size() < spareLimit
        && 2 * spares.stream().filter(slot -> slot.address.equals(address)).count() < spareLimit;
  }

  private Set<Slot> largest() {
    return byAddress.values().stream().max(Comparator.comparingInt(Set::size)).orElse(Set.of());
  }

  /** Returns false if the largest address has no idle connection. */
  private boolean evictOne() {
    Slot idlest =
        largest().stream().max(Comparator.comparingLong(slot -> slot.idleMs.get())).orElseThrow();
    if (idlest.idleMs.getAndUpdate(idle -> idle > 0 ? EVICTED : idle) <= 0) {
      return false;
    }
    warnings.evicted(SharedLimit.CONNECTIONS, "an idle or disconnected client", this::holder);
    removeRegular(idlest);
    idlest.close.run();
    return true;
  }

  private void addRegular(Slot slot) {
    byAddress.computeIfAbsent(slot.address, _ -> new HashSet<>()).add(slot);
    regular++;
  }

  private boolean removeRegular(Slot slot) {
    Set<Slot> slots = byAddress.get(slot.address);
    if (slots == null || !slots.remove(slot)) {
      return false;
    }
    if (slots.isEmpty()) {
      byAddress.remove(slot.address);
    }
    regular--;
    return true;
  }

  private void warnOfRefusal(String address) {
    warnings.refused(SharedLimit.CONNECTIONS, "a connection from " + address, this::holder);
  }

  private Holder holder() {
    Map<String, Long> counts = new HashMap<>();
    byAddress.forEach((address, slots) -> counts.put(address, (long) slots.size()));
    return Holder.ofAddresses(
        SharedLimit.CONNECTIONS, "minikafka.net.max-connections, capped by memory", counts);
  }

  /** Including the spare slots in use. */
  synchronized int count() {
    return regular + spares.size();
  }

  synchronized Stream<LimitUse> highUse() {
    return LimitUse.ifHigh((double) regular / limit, this::holder);
  }
}
