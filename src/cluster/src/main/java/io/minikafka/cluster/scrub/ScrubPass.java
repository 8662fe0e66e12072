package io.minikafka.cluster.scrub;

import io.minikafka.cluster.ledger.ScrubStore.Progress;
import java.io.IOException;
import java.time.InstantSource;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The background pass over all ledgers in use. Its position is saved every minute, so the next
 * leader continues it. It waits for a node that is down: a completed pass has read every copy.
 */
final class ScrubPass {
  private static final long SAVE_MS = 60_000;

  private final ReplicaLedgers replica;
  private final InstantSource clock;
  private final NavigableSet<Long> remaining = new TreeSet<>();
  private @Nullable LedgerCheck check;
  private long lastLedger;
  private long savedMs;
  private volatile long completedMs;

  ScrubPass(ReplicaLedgers replica, InstantSource clock) {
    this.replica = replica;
    this.clock = clock;
  }

  long completedMs() {
    return completedMs;
  }

  /** See {@link io.minikafka.StoredCopies#scrub}. */
  OptionalLong step(long intervalMs) throws IOException {
    LedgerCheck current = check == null ? begin(intervalMs) : check;
    if (current == null) {
      return OptionalLong.empty();
    }
    check = current;
    long bytes = current.isDone() ? 0 : current.step();
    if (current.isDone()) {
      Long next = remaining.higher(current.ledger());
      if (next == null) {
        save(Progress.completedAt(clock.millis()));
        check = null;
        return OptionalLong.of(bytes);
      }
      current = new LedgerCheck(replica, next, 0);
      check = current;
    }
    if (Math.abs(clock.millis() - savedMs) >= SAVE_MS) {
      save(new Progress(completedMs, current.ledger(), current.nextEntry(), lastLedger));
    }
    return OptionalLong.of(bytes);
  }

  private @Nullable LedgerCheck begin(long intervalMs) throws IOException {
    Progress stored = replica.scrubStore().progress();
    completedMs = stored.completedMs();
    boolean resumes = stored.lastLedger() >= 0;
    // The absolute value keeps a clock that was once far ahead from suspending the scrub.
    if (!resumes && Math.abs(clock.millis() - completedMs) < intervalMs) {
      return null;
    }
    NavigableSet<Long> all = replica.inUse();
    lastLedger = resumes ? stored.lastLedger() : all.last();
    remaining.clear();
    remaining.addAll(all.headSet(lastLedger, true));
    return new LedgerCheck(replica, resumes ? stored.ledger() : all.first(), stored.entry());
  }

  private void save(Progress progress) throws IOException {
    replica.scrubStore().save(progress);
    completedMs = progress.completedMs();
    savedMs = clock.millis();
  }
}
