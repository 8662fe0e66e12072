package io.minikafka.net;

import io.minikafka.limit.Holder;
import io.minikafka.limit.LimitUse;
import io.minikafka.limit.LimitWarnings;
import io.minikafka.limit.SharedLimit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Limits the data port's connections, so that an application that leaks them locks out mainly
 * itself. The largest application is often a healthy one, so only {@linkplain Abandonment
 * abandoned} connections are replaced. A healthy application has some of those too, such as the
 * bootstrap connections of Java clients. At the limit:
 *
 * <ol>
 *   <li>Each address may keep an <em>allowance</em> of abandoned connections, an eighth of the
 *       limit. An address below it replaces one from the address that is furthest above it.
 *   <li>Otherwise, an address with few connections is served in <em>spare</em> slots beyond the
 *       limit. One address can take only half of them. The last quarter is for addresses without a
 *       regular slot, because each of many leaking addresses has few connections too.
 * </ol>
 *
 * <p>A connection must not replace another before its login, and a relayed one has its client's
 * address only after a handshake. Until then it also has a spare slot.
 *
 * <p>Thread-safe.
 */
final class ConnectionLimit {
  private static final String SETTING = "minikafka.net.max-connections, capped by memory";
  private static final int LISTED_ADDRESSES = 3;

  private final int limit;
  private final int spareLimit;
  private final int allowance;
  private final LimitWarnings warnings;

  // Guarded by this. A slot is either regular or spare, and only regular ones are replaced.
  private final Slots regular = new Slots();
  private final Slots replaceable = new Slots();
  private final Slots spares = new Slots();

  ConnectionLimit(int limit, int spareLimit, LongSupplier nanoTime) {
    this.limit = limit;
    this.spareLimit = spareLimit;
    this.allowance = Math.ceilDiv(limit, 8);
    this.warnings = new LimitWarnings(nanoTime);
  }

  /** One connection's share of the limit. Only its event loop calls these methods. */
  final class Slot {
    private volatile Runnable close = () -> {};
    private volatile boolean spare;

    /** Only the event loop uses it, so a connection in use takes no lock for a request. */
    private boolean abandoned;

    // Guarded by the limit.
    private String address;
    private boolean evicted;

    /** Whether the client was accepted in its spare slot, and may thus be working. */
    private boolean served;

    private Slot(String address) {
      this.address = address;
    }

    /** The action runs on any thread, and must not block. */
    void onEviction(Runnable action) {
      close = action;
    }

    /** Allows an eviction until the next {@link #tryUse}. */
    void abandon() {
      if (!abandoned) {
        abandoned = true;
        synchronized (ConnectionLimit.this) {
          if (regular.contains(this)) {
            replaceable.add(this);
          }
        }
      }
    }

    /** Prevents an eviction. False if it is too late. */
    boolean tryUse() {
      if (abandoned) {
        synchronized (ConnectionLimit.this) {
          replaceable.remove(this);
          abandoned = evicted;
        }
      }
      return !abandoned;
    }

    /** Counts the connection under the address of a relay's client. */
    void moveTo(String client) {
      synchronized (ConnectionLimit.this) {
        Slots kind = spare ? spares : regular;
        if (tryUse() && kind.remove(this)) {
          address = client;
          kind.add(this);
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
        regular.remove(this);
        replaceable.remove(this);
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
      regular.add(slot);
    } else if ((mayBeRelay || hasClaim(address, spares.size)) && hasSpareFor(address)) {
      slot.spare = true;
      spares.add(slot);
    } else if (!needsLogin && tryMakeRoomFor(address)) {
      regular.add(slot);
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
    boolean isWorking = slot.served && !slot.abandoned;
    if (regular.size >= limit && !isWorking && !hasClaim(slot.address, spares.size - 1)) {
      warnOfRefusal(slot.address);
      return false;
    }
    slot.served |= loggedIn;
    if (loggedIn && tryMakeRoomFor(slot.address)) {
      slot.spare = false;
      // The next check reports it again, now as a regular slot.
      slot.abandoned = false;
      spares.remove(slot);
      regular.add(slot);
    }
    return true;
  }

  private boolean hasClaim(String address, int otherSpares) {
    int held = regular.of(address).size();
    boolean isLastQuarter = 4 * otherSpares >= 3 * spareLimit;
    return (2 * held < spareLimit && (held == 0 || !isLastQuarter)) || mayReplace(address);
  }

  private boolean hasSpareFor(String address) {
    return spares.size < spareLimit && 2 * spares.of(address).size() < spareLimit;
  }

  /** An address exactly at its allowance neither takes nor loses, so leaks do not take turns. */
  private boolean mayReplace(String address) {
    return replaceable.of(address).size() < allowance && replaceable.largest().size() > allowance;
  }

  private boolean tryMakeRoomFor(String address) {
    if (regular.size < limit) {
      return true;
    }
    if (!mayReplace(address)) {
      return false;
    }
    warnings.evicted(SharedLimit.CONNECTIONS, "an abandoned connection", this::holder);
    Slot oldest = replaceable.largest().iterator().next();
    oldest.evicted = true;
    oldest.release();
    oldest.close.run();
    return true;
  }

  private void warnOfRefusal(String address) {
    warnings.refused(SharedLimit.CONNECTIONS, "a connection from " + address, this::holder);
  }

  /** Blames an address only if it is above its allowance. */
  private Holder holder() {
    Set<Slot> most = replaceable.largest();
    if (most.size() <= allowance) {
      return new Holder(SharedLimit.CONNECTIONS, SETTING, "", listLargest());
    }
    String address = most.iterator().next().address;
    String words =
        String.format(
            Locale.ROOT,
            "Address %s has abandoned %,d of %,d connections.",
            address,
            most.size(),
            regular.size);
    return new Holder(SharedLimit.CONNECTIONS, SETTING, address, words);
  }

  private String listLargest() {
    List<String> largest =
        regular.byAddress.keySet().stream()
            .sorted(Comparator.comparingInt(address -> -regular.of(address).size()))
            .limit(LISTED_ADDRESSES)
            .toList();
    return String.format(
        Locale.ROOT,
        "No address has more than %,d abandoned connections. The largest have %,d of %,d"
            + " connections: %s. In all, %,d are abandoned.",
        allowance,
        largest.stream().mapToInt(address -> regular.of(address).size()).sum(),
        regular.size,
        largest.stream()
            .map(address ->
                String.format(Locale.ROOT, "%s (%,d)", address, regular.of(address).size()))
            .collect(Collectors.joining(", ")),
        replaceable.size);
  }

  /** Including the spare slots in use. */
  synchronized int count() {
    return regular.size + spares.size;
  }

  synchronized Stream<LimitUse> highUse() {
    return LimitUse.ifHigh((double) regular.size / limit, this::holder);
  }

  /** Slots by address, oldest first. No set of an address is empty. */
  private static final class Slots {
    final Map<String, Set<Slot>> byAddress = new HashMap<>();
    int size;

    Set<Slot> of(String address) {
      return byAddress.getOrDefault(address, Set.of());
    }

    Set<Slot> largest() {
      return byAddress.values().stream().max(Comparator.comparingInt(Set::size)).orElse(Set.of());
    }

    boolean contains(Slot slot) {
      return of(slot.address).contains(slot);
    }

    void add(Slot slot) {
      byAddress.computeIfAbsent(slot.address, _ -> new LinkedHashSet<>()).add(slot);
      size++;
    }

    boolean remove(Slot slot) {
      if (!contains(slot)) {
        return false;
      }
      Set<Slot> slots = of(slot.address);
      slots.remove(slot);
      if (slots.isEmpty()) {
        byAddress.remove(slot.address);
      }
      size--;
      return true;
    }
  }
}
