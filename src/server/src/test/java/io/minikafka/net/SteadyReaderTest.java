package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.epoll.Epoll;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A slow consumer of a broker in 1 GiB, whose full socket takes new bytes only rarely. */
class SteadyReaderTest extends DataPortHarness {
  private static final int TOTAL_BYTES = 53 << 20;
  private static final int BYTES_PER_S = 46 << 10;

  @Override
  protected NetSettings settings() {
    return new NetSettings(
        "127.0.0.1",
        0,
        2,
        8 << 20,
        100,
        600_000,
        30_000,
        false,
        30_000,
        32 << 20,
        TOTAL_BYTES,
        16 << 10,
        0);
  }

  @Test
  void staysConnectedWhileOthersWaitUntilItStalls() throws Exception {
    assumeTrue(Epoll.isAvailable());
    create("t", 1);
    WireClient producer = connect();
    byte[] produce = Requests.produce0(1, "t", 0, Wire.record(0, 1234, "k", new byte[30_000]));
    for (int i = 0; i < 100; i++) {
      assertEquals(0, producer.ask(produce).error());
    }
    WireClient reader = connect(64 << 10);
    InputStream responses = reader.socket().getInputStream();
    for (int id = 0; id < 4; id++) {
      reader.send(Requests.fetch0(id, 0, "t", 0, 0, 2 << 20));
    }
    await("unsent responses", () -> memory.usedBytes() > 5 << 20);
    memory.addToFrames(2 * TOTAL_BYTES);
    try {
      producer.send(produce);
      await("the producer waits", memory::isContended);

      for (int second = 0; second < 40; second++) {
        assertEquals(BYTES_PER_S, responses.readNBytes(BYTES_PER_S).length);
        advanceSeconds(1);
        assertEquals(List.of(), observed.refused, "second " + second);
      }

      advanceUntil("the stalled reader is closed", () -> !observed.refused.isEmpty());
      assertEquals(List.of("slow reader"), observed.refused);
    } finally {
      memory.release(2 * TOTAL_BYTES);
    }
  }
}
