package io.minikafka.bench.run;

import io.minikafka.bench.load.IdleProcess;
import io.minikafka.bench.load.Load;
import io.minikafka.bench.load.LoadThreads;
import io.minikafka.bench.load.RawProduce;
import io.minikafka.bench.load.Throughput;
import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.Lane;
import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.model.Policy;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.process.IdleMemory;
import io.minikafka.bench.process.LinuxProcess;
import io.minikafka.bench.process.Target;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Measures the throughput of busy connections, alternately with and without many idle ones. It also
 * measures the broker's memory per idle connection. Stateless.
 */
public final class IdleRun {

  private static final int PARTITIONS = 10;

  /**
   * A repetition lasts this many times as long as usual, because its many small requests need more
   * time to give a meaningful ratio.
   */
  private static final int REPETITION_FACTOR = 4;

  private static final String CONNECTIONS = "minikafka_connections";

  /**
   * The warm-up lasts this many times as long as usual. With so many connections, more than the
   * code starts cold.
   */
  private static final int WARM_UP_FACTOR = 10;

  private static final double KIB = 1024;

  private IdleRun() {}

  public static List<Row.Builder> measure(
      Point.Idle point, Effort effort, Target target, List<String> idleProcess)
      throws IOException, InterruptedException {
    List<Lane> lanes = target.createTopic(PARTITIONS, Policy.NONE);
    Limit limit =
        new Limit(REPETITION_FACTOR * effort.perRep().nanos(), effort.perRep().wireBytes());
    Throughput alone = new Throughput();
    Throughput beside = new Throughput();
    double kibPerConnection = Double.NaN;
    try (LoadThreads threads = new LoadThreads(loads(point, lanes, target));
        IdleProcess idle = IdleProcess.start(idleProcess, target.client())) {
      threads.warmUp(effort.warmUp(WARM_UP_FACTOR));
      for (int rep = 0; rep < effort.reps(); rep++) {
        alone.measure(threads, target::usage, limit, 1);
        // Only the first repetition measures memory, because later ones reuse what the broker has
        // already allocated.
        double before = rep == 0 ? settled(target) : Double.NaN;
        double open = target.metric(CONNECTIONS).orElse(Double.MAX_VALUE);
        idle.open(point.connections());
        if (rep == 0) {
          kibPerConnection = (settled(target) - before) / KIB / point.connections();
        }
        beside.measure(threads, target::usage, limit, 1);
        idle.closeAll();
        // The next repetition must start without idle connections.
        target.awaitMetric(CONNECTIONS, count -> count <= open);
      }
    }
    target.deleteTopic(lanes);
    return rows(point, alone, beside, kibPerConnection, target);
  }

  private static List<Load> loads(Point.Idle point, List<Lane> lanes, Target target)
      throws IOException {
    List<Load> loads = new ArrayList<>();
    for (int i = 0; i < point.busy(); i++) {
      loads.add(new RawProduce(target.client(), lanes.get(i % lanes.size()), Point.Idle.SHAPE));
    }
    return loads;
  }

  /** NaN, which leaves the column empty, if the broker's process cannot be inspected. */
  private static double settled(Target target) throws IOException, InterruptedException {
    Optional<LinuxProcess> process = target.process();
    return process.isPresent()
        ? IdleMemory.residentBytes(process.get()).orElse(Double.NaN)
        : Double.NaN;
  }

  private static List<Row.Builder> rows(
      Point.Idle point,
      Throughput alone,
      Throughput beside,
      double kibPerConnection,
      Target target) {
    Row.Builder without = alone.fill(point.row().text(Column.VARIANT, "alone"));
    Row.Builder with =
        point
            .row()
            .text(Column.VARIANT, "beside idle connections")
            .count(Column.IDLE_CONNECTIONS, point.connections())
            .measured(Column.KIB_PER_CONNECTION, kibPerConnection);
    beside.fill(with).measured(Column.PEER_RATIO, beside.ratioTo(alone));
    target.process().ifPresent(process -> process.fillPeak(with));
    if (!Double.isNaN(kibPerConnection) && !IdleMemory.canCollect()) {
      with.text(Column.NOTE, "memory measured without a full GC: jcmd not found");
    }
    return List.of(without, with);
  }
}
