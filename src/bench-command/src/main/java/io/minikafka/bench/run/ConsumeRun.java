package io.minikafka.bench.run;

import io.minikafka.bench.load.ApiConsume;
import io.minikafka.bench.load.AssignmentBarrier;
import io.minikafka.bench.load.Load;
import io.minikafka.bench.load.LoadThreads;
import io.minikafka.bench.load.PreloadedPartitions;
import io.minikafka.bench.load.RawConsume;
import io.minikafka.bench.load.Throughput;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.Lane;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.model.Policy;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.process.Target;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Measures consumer throughput. It reuses its preloaded partitions until a point needs another
 * record size or number of consumers, so points that share both should be adjacent. Not
 * thread-safe.
 */
public final class ConsumeRun {
  /**
   * Each partition holds a repetition's byte limit divided by this. That is large enough that
   * consumers do not restart often, and small enough to stay in the page cache.
   */
  private static final int PARTS_OF_A_REPETITION = 4;

  private final Effort effort;
  private final Target target;
  private @Nullable PreloadedPartitions preloaded;
  private int groups;

  public ConsumeRun(Effort effort, Target target) {

    this.effort = effort;
    this.target = target;
  }

  public Row.Builder measure(Point.Consume point) throws IOException, InterruptedException {
    PreloadedPartitions data = preloaded(point);
    try (LoadThreads threads = new LoadThreads(loads(point, data))) {
      threads.warmUp(effort.warmUp(1));
      return new Throughput()
          .measure(threads, target::usage, effort.perRep(), effort.reps())
          .fill(point.row());
    }
  }

  private PreloadedPartitions preloaded(Point.Consume point) throws IOException {
    PreloadedPartitions now = preloaded;
    if (now != null
        && now.recordBytes() == point.recordBytes()
        && now.lanes().size() == point.consumers()) {
      return now;
    }
    close();
    long bytes = Math.max(1, effort.perRep().wireBytes() / PARTS_OF_A_REPETITION);
    List<Lane> lanes = target.createTopic(point.consumers(), Policy.NONE);
    PreloadedPartitions made =
        PreloadedPartitions.of(target.client(), lanes, point.recordBytes(), bytes);
    preloaded = made;
    return made;
  }

  private List<Load> loads(Point.Consume point, PreloadedPartitions data) throws IOException {
    groups++;
    Optional<String> group =
        point.group()
            ? Optional.of(data.lanes().getFirst().topic() + "-group-" + groups)
            : Optional.empty();
    AssignmentBarrier barrier = new AssignmentBarrier(point.consumers());
    List<Load> loads = new ArrayList<>();
    for (Lane lane : data.lanes()) {
      loads.add(
          switch (point.client()) {
            case API ->
                new ApiConsume(
                    target.client(),
                    lane,
                    group,
                    barrier,
                    point.fetchBytes(),
                    point.recordBytes(),
                    data.ends());
            case RAW ->
                new RawConsume(
                    target.client(),
                    lane,
                    point.fetchBytes(),
                    point.recordBytes(),
                    data.ends().getOrDefault(lane.topicPartition(), 0L));
          });
    }
    return loads;
  }

  /** Deletes the preloaded topic. */
  public void close() throws IOException {
    PreloadedPartitions last = preloaded;
    preloaded = null;
    if (last != null) {
      target.deleteTopic(last.lanes());
    }
  }
}
