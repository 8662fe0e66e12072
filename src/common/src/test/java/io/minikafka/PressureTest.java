package io.minikafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;

class PressureTest {
  @Test
  void pressureWithoutALimitIsNeverExceeded() {
    int[] ran = {0};
    assertFalse(Pressure.NONE.exceeded());
    Pressure.NONE.whenRelieved(() -> ran[0]++);
    assertEquals(1, ran[0]);
  }
}
