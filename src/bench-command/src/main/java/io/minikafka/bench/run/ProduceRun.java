package io.minikafka.bench.run;

import io.minikafka.bench.load.ApiProduce;
import io.minikafka.bench.load.Load;
import io.minikafka.bench.load.LoadThreads;
import io.minikafka.bench.load.RawProduce;
import io.minikafka.bench.load.Throughput;
import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.Lane;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.process.Target;
import io.minikafka.client.ClientSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures producer throughput. Stateless.
 *
 * <p>A virtual machine may wait for its host whenever it touches memory that it has not used
 * recently, and that wait says nothing about the broker. Each repetition therefore has its own
 * topic, which is deleted before the next one starts. Every repetition then writes to memory that
 * was just freed. So does the sink baseline, which truncates its file.
 */
public final class ProduceRun {
  /**
   * Points with frames of at least this size may wait for the host's memory. They warm up longer,
   * so that they have already touched the memory that a repetition needs.
   */
  private static final int LARGE_FRAME_BYTES = 64 << 10;

  private static final int WARM_UP_FACTOR = 5;

  private ProduceRun() {}

  public static Row.Builder measure(Point.Produce point, Effort effort, Target target)
      throws IOException, InterruptedException {
    Row.Builder row = point.row();
    Throughput tally = new Throughput();
    boolean warmsUp = effort.warmUpNanos() > 0;
    for (int rep = warmsUp ? -1 : 0; rep < effort.reps(); rep++) {
      List<Lane> lanes = target.createTopic(point.partitions(), point.policy());
      try (LoadThreads threads = new LoadThreads(loads(point, lanes, target.client()))) {
        if (rep < 0) {
          boolean large = point.shape().frameBytes() >= LARGE_FRAME_BYTES;
          threads.warmUp(effort.warmUp(large ? WARM_UP_FACTOR : 1));
        } else {
          threads.begin();
          tally.measure(threads, target::usage, effort.perRep(), 1);
          row.text(Column.DURABILITY, threads.durability());
        }
      }
      target.deleteTopic(lanes);
    }
    return tally.fill(row);
  }

  public static List<Load> loads(Point.Produce point, List<Lane> lanes, ClientSettings client)
      throws IOException {
    List<Load> loads = new ArrayList<>();
    for (int i = 0; i < point.producers(); i++) {
      Lane lane = lanes.get(i % lanes.size());
      loads.add(
          switch (point.client()) {
            case API -> new ApiProduce(client, lane, point.shape());
            case RAW -> new RawProduce(client, lane, point.shape());
          });
    }
    return loads;
  }
}
