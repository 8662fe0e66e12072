package io.minikafka.cli.output;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class FormatsTest {
  @Test
  void sizesUseTheLargestFittingUnit() {
    assertEquals("0 B", Formats.size(0));
    assertEquals("1023 B", Formats.size(1023));
    assertEquals("1.0 KiB", Formats.size(1024));
    assertEquals("64.0 MiB", Formats.size(64 << 20));
    assertEquals("8.0 EiB", Formats.size(Long.MAX_VALUE));
  }

  @Test
  void sizeThatRoundsUpUsesTheNextUnit() {
    assertEquals("1023.9 KiB", Formats.size(1_048_479));
    assertEquals("1.0 MiB", Formats.size(1_048_575));
  }
}
