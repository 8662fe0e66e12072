package io.minikafka.bench.output;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Row;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class GoalsTest {
  private static final String PIPELINE = "batch 1 with 64 in flight, vs. one in flight";

  @Test
  void goalThatReachesItsTargetIsMet() {
    assertEquals("15.1 met", told(PIPELINE, List.of(produce(1, 10_000), produce(64, 151_000))));
  }

  @Test
  void goalBetweenRequirementAndTargetIsMetBelowTheTarget() {
    assertEquals(
        "10 met, below the target",
        told(PIPELINE, List.of(produce(1, 10_000), produce(64, 100_000))));
  }

  @Test
  void goalBelowItsRequirementIsNotMet() {
    assertEquals("9.9 NOT MET", told(PIPELINE, List.of(produce(1, 10_000), produce(64, 99_000))));
  }

  @Test
  void goalWithoutAllItsRowsIsNotMeasured() {
    assertEquals(" not measured", told(PIPELINE, List.of(produce(64, 99_000))));
  }

  @Test
  void kafkaRowsDoNotCountForAGoal() {
    Row kafka = produce(64, 200_000).with().text(Column.SYSTEM, "kafka").build();
    assertEquals(" not measured", told(PIPELINE, List.of(produce(1, 10_000), kafka)));
  }

  @Test
  void goalWithAnUpperLimitIsMetByLowerValues() {
    String goal = "p99 at the tail at 1,000/s with a cold reader, vs. without";
    assertEquals("1.5 met", told(goal, List.of(tail(1.5))));
    assertEquals("2.01 NOT MET", told(goal, List.of(tail(2.01))));
  }

  @Test
  void consumeRateIsScaledToAFixedBaseline() {
    Row row =
        Row.builder()
            .text(Column.EXPERIMENT, "consume")
            .text(Column.SYSTEM, "minikafka")
            .text(Column.CLIENT, "raw")
            .count(Column.RECORD_BYTES, 100)
            .count(Column.FETCH_BYTES, 1 << 20)
            .count(Column.CONSUMERS, 1)
            .measured(Column.FLOOR_RATIO, 0.5)
            .measured(Column.RECORDS_PER_S, 10_000_000)
            .measured(Column.WIRE_MB_PER_S, 1_280)
            .build();
    assertEquals(
        "13.7 M records/s met",
        told("consume 100 B at 1 MiB, scaled to a 3.5 GB/s baseline", List.of(row)));
  }

  @Test
  void memoryGoalCountsOnlyRunsWithASmallHeap() {
    String goal = "peak resident memory, whole run with -Xmx128m";
    Row.Builder row =
        Row.builder()
            .text(Column.EXPERIMENT, "process")
            .text(Column.SYSTEM, "minikafka")
            .measured(Column.BROKER_PEAK_RSS_MB, 314.57);
    assertEquals(" not measured", told(goal, List.of(row.build())));
    assertEquals("300 MiB met", told(goal, List.of(row.text(Column.VARIANT, "-Xmx128m").build())));
  }

  @Test
  void goalIsTakenFromTheFirstRunThatMeasuredIt() {
    List<Row> rows =
        List.of(produce(1, 10_000), produce(64, 150_000), produce(1, 5_000), produce(64, 25_000));
    assertEquals("15 met", told(PIPELINE, rows));
  }

  @Test
  void noTwoGoalsHaveTheSameName() {
    Set<String> names = Goals.ALL.stream().map(Goal::inWords).collect(Collectors.toSet());
    assertEquals(Goals.ALL.size(), names.size());
  }

  private static String told(String inWords, List<Row> rows) {
    Goal goal =
        Goals.ALL.stream().filter(each -> each.inWords().equals(inWords)).findFirst().orElseThrow();
    return goal.value(rows) + " " + goal.verdict(rows);
  }

  private static Row tail(double ratio) {
    return Row.builder()
        .text(Column.EXPERIMENT, "tail")
        .text(Column.SYSTEM, "minikafka")
        .measured(Column.PEER_P99_RATIO, ratio)
        .build();
  }

  private static Row produce(int inFlight, double recordsPerSecond) {
    return Row.builder()
        .text(Column.EXPERIMENT, "produce")
        .text(Column.SYSTEM, "minikafka")
        .text(Column.CLIENT, "raw")
        .count(Column.RECORD_BYTES, 100)
        .count(Column.BATCH_RECORDS, 1)
        .count(Column.PRODUCERS, 1)
        .count(Column.IN_FLIGHT, inFlight)
        .measured(Column.RECORDS_PER_S, recordsPerSecond)
        .build();
  }
}
