package io.minikafka.cluster.scrub;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.PartitionId;
import io.minikafka.StoredCopies;
import io.minikafka.Timers;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The leader's {@link StoredCopies}. Whoever finds a bad copy marks its ledger in the {@link
 * io.minikafka.cluster.ledger.ScrubStore}, and this class polls the marks and repairs them.
 */
public final class LedgerScrub implements StoredCopies {
  private static final long POLL_NANOS = SECONDS.toNanos(5);

  /** A node that corrupts every replacement must not cause a stream of snapshots. */
  private static final long RETRY_NANOS = SECONDS.toNanos(60);

  private final ReplicaLedgers replica;
  private final Timers timers;
  private final Executor maintenance;
  private final ScrubPass pass;
  private final LedgerRepair repair;

  /**
   * @param maintenance the single thread on which {@code writer} may be called
   */
  public LedgerScrub(
      ReplicaLedgers replica,
      LedgerRepair.Writer writer,
      InstantSource wallClock,
      Timers timers,
      Executor maintenance) {
    this.replica = replica;
    this.timers = timers;
    this.maintenance = maintenance;
    this.pass = new ScrubPass(replica, wallClock);
    this.repair = new LedgerRepair(replica, writer);
  }

  /** Repairs until the replica ends. */
  public void start() {
    pollAfter(POLL_NANOS);
  }

  private void pollAfter(long nanos) {
    if (!replica.lifecycle().hasEnded()) {
      timers.after(nanos, this::poll);
    }
  }

  private void poll() {
    var _ =
        repairSoon()
            .whenComplete((failures, _) ->
                pollAfter(failures == null || failures.isEmpty() ? POLL_NANOS : RETRY_NANOS));
  }

  private CompletableFuture<Map<Long, String>> repairSoon() {
    CompletableFuture<Map<Long, String>> failures = new CompletableFuture<>();
    maintenance.execute(() -> {
      try {
        failures.complete(repair.run());
      } catch (IOException e) {
        failures.completeExceptionally(e);
      } catch (RuntimeException e) {
        failures.completeExceptionally(replica.lifecycle().fail("a ledger repair failed", e));
        throw e;
      }
    });
    return failures;
  }

  @Override
  public Verification verify(Set<PartitionId> partitions) {
    NavigableSet<Long> ledgers = replica.replayed();
    ledgers.addAll(replica.archives().ledgersOf(partitions));
    return new CopyVerification(replica, ledgers, this::repairSoon);
  }

  @Override
  public OptionalLong scrub(long intervalMs) throws IOException {
    return pass.step(intervalMs);
  }

  @Override
  public long scrubCompletedMs() {
    return pass.completedMs();
  }

  @Override
  public Set<Segment> lostSegments() {
    return replica.archives().lostSegments();
  }
}
