package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.net.Lifecycle.State;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LifecycleTest implements Lifecycle.Effects {
  private final Lifecycle lifecycle = new Lifecycle(this);
  private final List<String> effects = new ArrayList<>();

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          answered held stored,                        OPEN,      ''
          stop stop stored,                            STOPPING,  ''
          stop answered,                               CLOSED,    STOPPING drop release
          stop held,                                   DRAINING,  drop drain
          stop disconnect,                             DRAINING,  drop drain
          disconnect disconnect stop answered stored,  DRAINING,  drop drain
          end,                                         FINISHING, drop drain
          stop end,                                    FINISHING, drop drain
          disconnect end end stop disconnect answered, FINISHING, drop drain
          end stored,                                  CLOSED,    drop drain release
          close,                                       CLOSED,    drop release
          stop close,                                  CLOSED,    drop release
          disconnect close,                            CLOSED,    drop drain release
          end close,                                   CLOSED,    drop drain release
          close stop disconnect held end stored,       CLOSED,    drop release
          """)
  void transitions(String events, State state, String expectedEffects) {
    for (String event : events.split(" ", -1)) {
      switch (event) {
        case "stop" -> lifecycle.stop(0);
        case "disconnect" -> lifecycle.disconnect();
        case "answered" -> lifecycle.allAnswered(false);
        case "held" -> lifecycle.allAnswered(true);
        case "end" -> lifecycle.endOfInput();
        case "stored" -> lifecycle.allStored();
        case "close" -> lifecycle.close();
        default -> throw new IllegalArgumentException(event);
      }
    }

    assertEquals(state, lifecycle.state());
    assertEquals(expectedEffects, String.join(" ", effects));
  }

  @Test
  void aStopLimitsTheInputOfADrain() {
    lifecycle.disconnect();
    assertTrue(lifecycle.acceptsFrames(Long.MAX_VALUE));

    lifecycle.stop(100);

    assertTrue(lifecycle.acceptsFrames(100 + Lifecycle.MAX_STOP_BYTES));
    assertFalse(lifecycle.acceptsFrames(101 + Lifecycle.MAX_STOP_BYTES));
  }

  @Test
  void anIllegalTransitionFails() {
    lifecycle.close();

    assertThrows(AssertionError.class, lifecycle::close);
  }

  @Override
  public void dropResponses() {
    effects.add("drop");
  }

  @Override
  public void startDrain() {
    effects.add("drain");
  }

  @Override
  public void release() {
    effects.add("release");
  }

  @Override
  public void close(CloseReason reason) {
    effects.add(reason.name());
    lifecycle.close();
  }
}
