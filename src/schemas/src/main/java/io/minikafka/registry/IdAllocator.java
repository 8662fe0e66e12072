package io.minikafka.registry;

import io.minikafka.Timers;
import java.time.Instant;
import java.time.InstantSource;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Chooses IDs that no earlier run of the broker has assigned, even if the log no longer shows it.
 * Any start may be from an older copy of the data, and only the clock survives that.
 *
 * <ol>
 *   <li>The run that creates the log, in data that was never restored, counts from 1 until an
 *       import.
 *   <li>Each ID from {@link #FIRST_TIMED} on belongs to one tick of the clock. Every other run
 *       counts from the first tick after its start, and assigns no ID before that ID's tick. Runs
 *       that do not overlap in time therefore share no ID.
 *   <li>IDs that the log knows are skipped.
 * </ol>
 *
 * <p>The ticks repeat after 8.4 years. That, or a wrong clock, matters only if a run hits the very
 * ticks of a lost one. One thread; blocks for at most one tick.
 */
final class IdAllocator {
  // Part of the stored format: other values could repeat the IDs of earlier releases.
  static final int FIRST_TIMED = 10_000_000;
  static final long TICK_MS = 125;
  static final long EPOCH_MS = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
  static final int TICKS = Integer.MAX_VALUE - FIRST_TIMED;

  private final InstantSource clock;
  private final Timers timers;
  private boolean counting;
  private int lastCounted;
  private long lastTick;

  IdAllocator(boolean firstRun, long startMs, InstantSource clock, Timers timers) {
    this.counting = firstRun;
    this.clock = clock;
    this.timers = timers;
    this.lastTick = Math.floorDiv(startMs - EPOCH_MS, TICK_MS);
  }

  /**
   * The source of an import does not show the IDs that it has deleted permanently, but records may
   * have them. They follow its highest ID, or belong to past ticks.
   */
  void skipIdsOfSource() {
    counting = false;
    lastTick = Math.max(lastTick, Math.floorDiv(clock.millis() - EPOCH_MS, TICK_MS));
  }

  int next(RegistryIndex index) {
    lastCounted = Math.max(lastCounted, index.highestId());
    if (counting && lastCounted < FIRST_TIMED - 1) {
      return ++lastCounted;
    }
    for (long tick = lastTick + 1; tick <= lastTick + TICKS; tick++) {
      int id = FIRST_TIMED + Math.floorMod(tick, TICKS);
      OptionalInt forgottenUpTo = index.forgotten().lastOfRange(id);
      if (forgottenUpTo.isPresent()) {
        tick += forgottenUpTo.getAsInt() - id;
      } else if (index.schema(id) == null) {
        await(tick);
        lastTick = tick;
        return id;
      }
    }
    throw RegistryError.LIMIT_REACHED.exception("All schema IDs have been used");
  }

  private void await(long tick) {
    // A longer wait means that the clock was set back, which must not stop registrations.
    long waitMs = Math.min(TICK_MS, EPOCH_MS + tick * TICK_MS - clock.millis());
    if (waitMs > 0) {
      var due = new CompletableFuture<Void>();
      timers.after(TimeUnit.MILLISECONDS.toNanos(waitMs), () -> due.complete(null));
      due.join();
    }
  }
}
