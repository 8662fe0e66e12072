package io.minikafka.bench;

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

  /** Producers, one result for each side; see {@link ProduceRun} for why each has a topic. */
  static List<Tally> ofProducers(Point.Produce point, List<Side> sides, Effort effort)
      throws IOException, InterruptedException {
    List<Tally> tallies = new ArrayList<>();
    for (Side side : sides) {
      // Warm up by time. The byte limit only caps the size of each topic.
      for (long left = effort.warmUpNanos(); left > 0; ) {
        try (Crew crew = side.producers(point, effort)) {
          left -= crew.run(new Limit(left, effort.perRep().wireBytes())).nanos();
        }
        side.removeTopics();
      }
      tallies.add(new Tally());
    }
    for (int rep = 0; rep < effort.reps(); rep++) {
      for (int i = 0; i < sides.size(); i++) {
        Side side = sides.get(i);
        Writeback.finish();
        try (Crew crew = side.producers(point, effort)) {
          crew.begin();
          tallies.get(i).add(crew, side::usage, effort.perRep());
        }
        side.removeTopics();
      }
    }
    return List.copyOf(tallies);
  }

  /** One for each crew. */
  static List<Tally> of(List<Crew> crews, List<Side> sides, Effort effort)
      throws IOException, InterruptedException {
    List<Tally> tallies = new ArrayList<>();
    for (Crew crew : crews) {
      crew.run(new Limit(effort.warmUpNanos(), Long.MAX_VALUE));
      tallies.add(new Tally());
    }
    for (int rep = 0; rep < effort.reps(); rep++) {
      for (int i = 0; i < crews.size(); i++) {
        Writeback.finish();
        tallies
            .get(i)
            .add(
                crews.get(i),
                sides.get(i)::usage,
                new Limit(effort.perRep().nanos(), Long.MAX_VALUE));
      }
    }
    return List.copyOf(tallies);
  }
}
