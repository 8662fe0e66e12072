package io.minikafka.cli.option;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.TypeConversionException;

class PartitionsConverterTest {
  private final PartitionsConverter converter = new PartitionsConverter();

  @Test
  void aTopicAloneSelectsAllItsPartitions() {
    assertEquals("a.b", converter.convert("a.b").getTopic());
    assertEquals(List.of(), converter.convert("a.b").getPartitionsList());
  }

  @Test
  void partitionNumbersFollowAColon() {
    assertEquals("a", converter.convert("a:0,12,3").getTopic());
    assertEquals(List.of(0, 12, 3), converter.convert("a:0,12,3").getPartitionsList());
  }

  @Test
  void rangesAreReadAsTheyArePrinted() {
    assertEquals("0-2,5,7-8", PartitionRanges.format(List.of(8, 0, 1, 2, 5, 7)));
    assertEquals(List.of(0, 1, 2, 5, 7, 8), converter.convert("a:0-2,5,7-8").getPartitionsList());
    for (String wrong : List.of("a:2-1", "a:1-", "a:0-999999999", "a:0-9999,0-9999")) {
      assertThrows(TypeConversionException.class, () -> converter.convert(wrong), wrong);
    }
  }

  @Test
  void malformedSelectionIsRefused() {
    for (String wrong : List.of("", ":1", "a:", "a:x", "a:1,", "a:-1", "a:1:2", "a:9999999999")) {
      assertThrows(TypeConversionException.class, () -> converter.convert(wrong), wrong);
    }
  }
}
