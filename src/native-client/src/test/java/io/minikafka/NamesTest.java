package io.minikafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class NamesTest {
  @Test
  void ordinaryNamesAreLegal() {
    for (String name :
        List.of(
            "a", "A-Z_0.9", "...", "a..b", "_a", "-", "x".repeat(249), "__debezium-heartbeat.db")) {
      assertEquals(Optional.empty(), Names.topicNameError(name), name);
    }
  }

  @Test
  void anIllegalNameIsReportedWithTheReason() {
    assertError("topic name is empty", "");
    assertError("topic name has 250 characters; the limit is 249", "x".repeat(250));
    assertError("topic name must not be '.' or '..'", ".");
    assertError("topic name must not be '.' or '..'", "..");
    assertError("topic name '__consumer_offsets' is reserved for the broker", "__consumer_offsets");
  }

  @Test
  void everyCharacterButTheLegalOnesIsRefused() {
    String legal = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-";
    for (int c = 0; c <= Character.MAX_VALUE; c++) {
      boolean expected = legal.indexOf(c) >= 0;
      assertEquals(expected, Names.topicNameError("a" + (char) c).isEmpty(), "character " + c);
    }
    assertError(
        "topic name has an illegal character at index 2; allowed characters are A-Z a-z 0-9 . _ -",
        "../x");
  }

  @Test
  void partitionCountsHaveALowerAndAnUpperLimit() {
    assertEquals(Optional.empty(), Names.partitionCountError(1));
    assertEquals(Optional.empty(), Names.partitionCountError(10_000));
    assertEquals(
        Optional.of("partition count 0 must be between 1 and 10000"), Names.partitionCountError(0));
    assertEquals(
        Optional.of("partition count 10001 must be between 1 and 10000"),
        Names.partitionCountError(10_001));
    assertTrue(Names.partitionCountError(-1).isPresent());
    assertTrue(Names.partitionCountError(Long.MAX_VALUE).isPresent());
  }

  @Test
  void internalTopicsAreRecognizedByName() {
    assertTrue(Names.isInternal("__consumer_offsets"));
    assertFalse(Names.isInternal("_consumer_offsets"));
  }

  @Test
  void partitionsHaveAReadableString() {
    assertEquals("orders-3", new TopicPartition("orders", 3).toString());
    assertEquals("orders-4294967295", new TopicPartition("orders", -1).toString());
    assertEquals(
        "00000000-0000-0001-0000-000000000002/7", new PartitionId(new UUID(1, 2), 7).toString());
  }

  private static void assertError(String message, String name) {
    assertEquals(Optional.of(message), Names.topicNameError(name));
  }
}
