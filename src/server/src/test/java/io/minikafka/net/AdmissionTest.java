package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.net.memory.NetMemory;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AdmissionTest {
  private static final int FRAME_BYTES = 100_000;

  private final NetMemory memory = new NetMemory(1 << 20, 1 << 20, _ -> Optional.empty());
  private final Client client = new Client();
  private final Admission admission = new Admission(memory, TestSpool.full(), client);

  @Test
  void frameThatHasQueuedUsesItsTurnAlthoughItsClientIsThrottledMeanwhile() {
    memory.addToFrames(memory.limitBytes() + 1);
    assertFalse(admission.admit(FRAME_BYTES, false));
    client.throttled = true;
    memory.release(memory.limitBytes() + 1);

    assertTrue(admission.admit(FRAME_BYTES, false));

    memory.releaseFrame(admission.handOver());
    assertFalse(admission.admit(FRAME_BYTES, false), "the next frame is throttled");
  }

  @Test
  void frameReturnsFromTheSpoolWithItsOriginalAge() {
    assertTrue(admission.admit(FRAME_BYTES, false));
    admission.release(null);
    memory.addToFrames(memory.limitBytes());
    var younger = new Admission(memory, TestSpool.full(), client);
    assertFalse(younger.admit(FRAME_BYTES, false));
    assertFalse(admission.admit(FRAME_BYTES, true));

    memory.release(1);

    assertTrue(admission.admit(FRAME_BYTES, true));
    assertFalse(younger.admit(FRAME_BYTES, false));
  }

  @Test
  void grantForASkippedFrameDoesNotAdmitTheNext() {
    memory.addToFrames(memory.limitBytes());
    assertFalse(admission.admit(FRAME_BYTES, false));
    memory.release(memory.limitBytes());
    admission.release(null);
    client.throttled = true;

    assertFalse(admission.admit(FRAME_BYTES, false));
    assertEquals(0, memory.usedBytes());
  }

  private static final class Client implements Admission.Client {
    boolean throttled;

    @Override
    public boolean tryAccept(long frameBytes) {
      return !throttled;
    }

    @Override
    public void held(boolean held) {}

    @Override
    public void resumeLater() {}

    @Override
    public void execute(Runnable work) {
      work.run();
    }
  }
}
