package io.minikafka.bench.load;

import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.model.Spread;
import io.minikafka.bench.model.Usage;
import io.minikafka.bench.model.Work;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The repetitions of one point, with the CPU time and allocation they cost. Not thread-safe. */
public final class Throughput {
  private final List<Work> reps = new ArrayList<>();
  private Usage client = Usage.none();
  private Usage broker = Usage.none();

  /** Reads the broker's cumulative usage. */
  public interface BrokerUsage {
    Usage now() throws IOException;
  }

  /** Runs {@code count} more repetitions. */
  public Throughput measure(LoadThreads threads, BrokerUsage usage, Limit limit, int count)
      throws IOException, InterruptedException {
    Usage brokerBefore = usage.now();
    Usage clientBefore = Usage.ofThisProcess();
    for (int i = 0; i < count; i++) {
      reps.add(threads.run(limit));
    }
    client = client.plus(Usage.ofThisProcess().since(clientBefore));
    broker = broker.plus(usage.now().since(brokerBefore));

    return this;
  }

  /** The ratio of the median record rates. */
  public double ratioTo(Throughput other) {
    return spread(Work::recordsPerSecond).median() / other.spread(Work::recordsPerSecond).median();
  }

  public Spread spread(ToDoubleFunction<Work> rate) {
    return Spread.of(reps.stream().mapToDouble(rate).toArray());
  }

  public Row.Builder fill(Row.Builder row) {
    long records = reps.stream().mapToLong(Work::records).sum();
    Spread rate = spread(Work::recordsPerSecond);
    Spread bytes = spread(Work::mbPerSecond);
    row.count(Column.REPS, reps.size())
        .count(Column.RECORDS, records)
        .measured(Column.RECORDS_PER_S, rate.median())
        .measured(Column.RECORDS_PER_S_MIN, rate.min())
        .measured(Column.RECORDS_PER_S_MAX, rate.max())
        .measured(Column.MB_PER_S, bytes.median())
        .measured(Column.MB_PER_S_MIN, bytes.min())
        .measured(Column.MB_PER_S_MAX, bytes.max())
        .measured(Column.WIRE_MB_PER_S, spread(Work::wireMbPerSecond).median());
    client.fill(row, Column.CLIENT_CPU_US, Column.CLIENT_ALLOCATED_BYTES, records);
    broker.fill(row, Column.BROKER_CPU_US, Column.BROKER_ALLOCATED_BYTES, records);
    return row;
  }
}
