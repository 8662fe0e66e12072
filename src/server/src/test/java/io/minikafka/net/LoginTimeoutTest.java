package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A client has ten seconds for its TLS handshake and its login, without the broker's pauses. */
class LoginTimeoutTest extends SecurePortHarness {
  @Test
  void pauseOfTheBrokerDoesNotCountAgainstALogin() throws IOException {
    connectAndGreet();
    assertClosedOnlyForItsOwnDelay("authentication timeout");
  }

  @Test
  void pauseOfTheBrokerDoesNotCountAgainstAHandshake() throws IOException {
    try (var _ = new WireClient(settings().host(), port)) {
      await("accepted", () -> server.connections() == 1);
      assertClosedOnlyForItsOwnDelay("tls failed");
    }
  }

  @Test
  void brokerThatIsAlwaysLateStillClosesAClientThatNeverLogsIn() throws IOException {
    connectAndGreet();

    for (int check = 0; check < 21; check++) {
      pause(2000);
    }

    assertEquals(List.of("authentication timeout"), observed.refused);
  }

  @Test
  void requestBeforeTheLoginIsNeverSpooledAndMayStallOnlyBriefly() throws IOException {
    byte[] produce = Requests.produce0(1, "t", 0, Wire.record(0, 1234, "k", new byte[10_000]));
    WireClient waiting = connect();
    connect().send(Arrays.copyOf(produce, 5000));
    await("the request has memory", () -> memory.usedBytes() > 0);
    memory.addToFrames(memory.limitBytes());
    waiting.send(Requests.hello(1));
    await("contention", memory::isContended);
    awaitSlowFrameTimers();

    advanceSeconds(3);

    memory.release(memory.limitBytes());
    assertEquals(List.of("paused in a frame"), observed.refused);
    assertEquals(0, spool.entries());
  }

  private void connectAndGreet() throws IOException {
    assertEquals(0, connect().ask(Requests.hello(1)).error());
  }

  private void assertClosedOnlyForItsOwnDelay(String reason) {
    pause(60_000);
    advanceSeconds(10);
    assertEquals(List.of(), observed.refused);

    advanceSeconds(1);
    assertEquals(List.of(reason), observed.refused);
    await("closed", () -> server.connections() == 0);
  }
}
