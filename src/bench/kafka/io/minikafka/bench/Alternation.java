package io.minikafka.bench;

import io.minikafka.bench.load.Crew;
import io.minikafka.bench.load.Throughput;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.process.Writeback;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Repetitions of the same point on several sides, one after the other and again: whatever the
 * machine does meanwhile, it does to all of them, and none pays for what another left to be written
 * to the disk. One thread.
 */
final class Alternation {
  private Alternation() {}

  /** Producers, one result for each side; see {@code ProduceRun} for why each has a topic. */
  static List<Throughput> ofProducers(Point.Produce point, List<Side> sides, Effort effort)
      throws IOException, InterruptedException {
    List<Throughput> tallies = new ArrayList<>();
    for (Side side : sides) {
      // Warm up by time. The byte limit only caps the size of each topic.
      for (long left = effort.warmUpNanos(); left > 0; ) {
        try (Crew crew = side.producers(point, effort)) {
          left -= crew.run(new Limit(left, effort.perRep().wireBytes())).nanos();
        }
        side.removeTopics();
      }
      tallies.add(new Throughput());
    }
    for (int rep = 0; rep < effort.reps(); rep++) {
      for (int i = 0; i < sides.size(); i++) {
        Side side = sides.get(i);
        Writeback.finish();
        try (Crew crew = side.producers(point, effort)) {
          crew.begin();
          tallies.get(i).measure(crew, side::usage, effort.perRep(), 1);
        }
        side.removeTopics();
      }
    }
    return List.copyOf(tallies);
  }

  /** One for each crew. */
  static List<Throughput> of(List<Crew> crews, List<Side> sides, Effort effort)
      throws IOException, InterruptedException {
    List<Throughput> tallies = new ArrayList<>();
    for (Crew crew : crews) {
      crew.run(new Limit(effort.warmUpNanos(), Long.MAX_VALUE));
      tallies.add(new Throughput());
    }
    for (int rep = 0; rep < effort.reps(); rep++) {
      for (int i = 0; i < crews.size(); i++) {
        Writeback.finish();
        tallies
            .get(i)
            .measure(
                crews.get(i),
                sides.get(i)::usage,
                new Limit(effort.perRep().nanos(), Long.MAX_VALUE),
                1);
      }
    }
    return List.copyOf(tallies);
  }
}
