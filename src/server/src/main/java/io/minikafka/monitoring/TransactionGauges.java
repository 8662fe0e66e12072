package io.minikafka.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.transaction.TransactionTable;
import java.time.InstantSource;

/** Transaction metrics from the last sample, so that a scrape never waits for the coordinator. */
public final class TransactionGauges {
  private final Coordinator coordinator;
  private volatile Sample last = new Sample(0, 0, 0, 0, 0);
  private final InstantSource clock;

  private record Sample(int ids, int open, long oldestMs, long idleMs, double usage) {}

  public TransactionGauges(MeterRegistry registry, Coordinator coordinator, InstantSource clock) {
    this.coordinator = coordinator;
    this.clock = clock;
    Meters meters = new Meters(registry);
    meters.gauge(MeterNames.TRANSACTIONAL_IDS, () -> last.ids);
    meters.gauge(MeterNames.TRANSACTIONS_OPEN, () -> last.open);
    meters.gauge(MeterNames.TRANSACTION_OLDEST_AGE, () -> last.oldestMs / 1000.0);
    meters.gauge(MeterNames.TRANSACTIONAL_ID_OLDEST_IDLE, () -> last.idleMs / 1000.0);
    meters.gauge(MeterNames.TRANSACTION_CAPACITY, () -> last.usage);
  }

  /** The previous sample stays while the coordinator is unavailable. */
  public void sample() {
    var _ =
        coordinator
            .query(groups -> sample(groups.transactions()))
            .thenAccept(taken -> last = taken);
  }

  private Sample sample(TransactionTable table) {
    var open = table.open();
    long nowMs = clock.millis();
    return new Sample(
        table.size(),
        open.size(),
        open.stream().mapToLong(one -> nowMs - one.startedMs()).reduce(0, Math::max),
        table.nextToEvict().map(one -> Math.max(0, nowMs - one.updatedMs())).orElse(0L),
        table.usage());
  }
}
