package io.minikafka.bookkeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class BookieSpaceTest {
  @Test
  void equalNodesShareTheCopies() {
    assertEquals(150, BookieSpace.fitting(2, 100, 100, 100));
    assertEquals(100, BookieSpace.fitting(2, 100, 100));
  }

  @Test
  void aLargeNodeHoldsOnlyOneCopy() {
    assertEquals(30, BookieSpace.fitting(2, 10, 1000, 20));
    assertEquals(0, BookieSpace.fitting(2, 0, 1000, 0));
    assertEquals(30, BookieSpace.fitting(3, 1000, 10, 1000, 20));
  }
}
