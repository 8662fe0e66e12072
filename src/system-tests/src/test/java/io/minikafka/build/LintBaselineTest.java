package io.minikafka.build;

import static io.minikafka.build.LintBaseline.entry;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.suite.Extended;
import java.util.List;
import org.junit.jupiter.api.Test;

@Extended
class LintBaselineTest {
  private final LintBaseline baseline = new LintBaseline(List.of("UnusedVariable: int a;"));

  @Test
  void toleratesAMovedLineButNotACopy() {
    assertTrue(baseline.consume(entry("UnusedVariable", "    private int a;")));
    assertFalse(baseline.consume(entry("UnusedVariable", "int a;")));
  }

  @Test
  void rejectsOtherLinesAndOtherChecks() {
    assertFalse(baseline.consume(entry("UnusedVariable", "int b;")));
    assertFalse(baseline.consume(entry("HidingField", "int a;")));
  }
}
