package io.minikafka.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HighWatermarkTest {
  private final List<String> risen = new ArrayList<>();
  private final HighWatermark mark = new HighWatermark(5, () -> risen.add("up"));

  @Test
  void notifiesOnceForEachRise() {
    mark.raiseTo(7, 0);
    mark.raiseTo(9, 0);
    assertEquals(9, mark.get());
    assertEquals(List.of("up", "up"), risen);
  }

  @Test
  void anEqualOrLowerOffsetIsIgnoredWithoutANotification() {
    mark.raiseTo(5, 0);
    mark.raiseTo(3, 0);
    assertEquals(5, mark.get());
    assertEquals(List.of(), risen);
  }

  @Test
  void aTruncationLowersItAndNotifiesWaiters() {
    mark.cutTo(3);
    assertEquals(3, mark.get());
    assertEquals(List.of("up"), risen);
  }

  @Test
  void anOffsetReadBeforeATruncationDoesNotRaiseIt() {
    long before = mark.truncations();
    mark.cutTo(3);
    mark.raiseTo(5, before);
    assertEquals(3, mark.get());
    mark.raiseTo(4, mark.truncations());
    assertEquals(4, mark.get());
  }
}
