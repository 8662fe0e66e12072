package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(BufferLeaks.class)
class ConnectionTimeoutsTest {
  private static final int LEAST_BYTES = 16 << 10;
  private static final int SEND_BYTES = 64 << 10;

  private static NetSettings settings(boolean frameTimeoutIsTotal) {
    return new NetSettings(
        "127.0.0.1",
        0,
        1,
        2 << 20,
        100,
        0,
        30_000,
        frameTimeoutIsTotal,
        30_000,
        1 << 20,
        4 << 20,
        16 << 10,
        0);
  }

  private final NetSettings settings = settings(false);
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
  private final HandGate gate = new HandGate();
  private final FrameDecoder decoder = new FrameDecoder(settings.maxFrameBytes(), gate, gate, gate);
  private ConnectionTimeouts timeouts = new ConnectionTimeouts(settings, decoder);

  private long sentBytes;
  private long heldBytes = LEAST_BYTES;
  private boolean contended = true;
  private boolean unreadInput;
  private boolean mustAuthenticate;

  @BeforeEach
  void keepFramesInMemory() {
    gate.isProduce = false;
  }

  @AfterEach
  void drop() {
    decoder.end();
    gate.frames.forEach(ByteBuf::release);
    channel.finishAndReleaseAll();
  }

  /** Begins a frame, or goes on with it. */
  private void receive(int bytes) {
    if (channel.pipeline().get("frames") == null) {
      channel.pipeline().addLast("frames", decoder);
    }
    ByteBuf part = Unpooled.buffer();
    if (decoder.receivedBytes() == 0) {
      part.writeIntLE(settings.maxFrameBytes());
    }
    channel.writeInbound(part.writeZero(bytes));
    gate.runSpool();
  }

  private void answer(int bytes) {
    unsent.addMessage(Unpooled.wrappedBuffer(new byte[bytes]), bytes, channel.newPromise());
    unsent.addFlush();
  }

  private Optional<CloseReason> check() {
    var state =
        new ConnectionTimeouts.ConnectionState(
            true, mustAuthenticate, 1, unreadInput, unsent, sentBytes, heldBytes, contended);
    return timeouts.check(1000, state).map(ConnectionTimeouts.Close::reason);
  }

  private void staysOpen(int seconds, Runnable eachSecond) {
    for (int second = 1; second <= seconds; second++) {
      eachSecond.run();
      assertEquals(Optional.empty(), check(), "second " + second);
    }
  }

  @Test
  void tricklingReaderIsClosedWhileOthersWait() {
    answer(100_000);
    assertEquals(Optional.empty(), check());
    staysOpen(2, () -> unsent.removeBytes(LEAST_BYTES / 2));
    unsent.removeBytes(LEAST_BYTES / 2);
    assertEquals(Optional.of(CloseReason.SLOW_READER), check());
  }

  @Test
  void readerMayTakeItsBytesInStepsButIsClosedEightSecondsAfterTheLast() {
    answer(10_000_000);
    for (int step = 0; step < 3; step++) {
      staysOpen(1, () -> unsent.removeBytes(1_000_000));
      staysOpen(7, () -> {});
    }
    assertEquals(Optional.of(CloseReason.SLOW_READER), check());
  }

  @Test
  void senderInMemoryIsClosedAfterTenSecondsOfSilenceWhileOthersWait() {
    for (int gap = 0; gap < 2; gap++) {
      staysOpen(1, () -> receive(1000));
      staysOpen(9, () -> {});
    }
    assertEquals(Optional.of(CloseReason.PAUSED), check());
  }

  @Test
  void senderThatHasNotLoggedInMayBeSilentOnlyBriefly() {
    mustAuthenticate = true;
    staysOpen(5, () -> receive(1000));
    staysOpen(1, () -> {});
    assertEquals(Optional.of(CloseReason.PAUSED), check());
  }

  @Test
  void readerAtTheMinimumRateStaysOpenByEitherByteCounter() {
    answer(100_000);
    assertEquals(Optional.empty(), check());
    unsent.removeBytes(LEAST_BYTES);
    assertEquals(Optional.empty(), check());
    staysOpen(10, () -> sentBytes += LEAST_BYTES);
    staysOpen(1, () -> {});
    assertEquals(Optional.of(CloseReason.SLOW_READER), check());
  }

  @Test
  void slowReaderIsClosedOnlyIfItHoldsContendedMemory() {
    answer(100_000);
    assertEquals(Optional.empty(), check());
    heldBytes = LEAST_BYTES - 1;
    assertEquals(Optional.empty(), check());
    heldBytes = LEAST_BYTES;
    contended = false;
    assertEquals(Optional.empty(), check());
    contended = true;
    assertEquals(Optional.of(CloseReason.SLOW_READER), check());
  }

  @Test
  void readerWithNothingPendingIsNotSlow() {
    assertEquals(Optional.empty(), check());
    assertEquals(Optional.empty(), check());
    answer(100_000);
    assertEquals(Optional.empty(), check());
  }

  @Test
  void anyProgressRestartsTheSendTimeout() {
    contended = false;
    answer(100_000);
    staysOpen(40, () -> unsent.removeBytes(1));
    staysOpen(29, () -> {});
    assertEquals(Optional.of(CloseReason.SEND_TIMEOUT), check());
  }

  @Test
  void senderThatWillJustFinishInTimeStaysOpen() {
    staysOpen(28, () -> receive(70 << 10));
  }

  @Test
  void senderHasUntilTheFrameTimeoutWhileNobodyWaits() {
    contended = false;
    staysOpen(30, () -> receive(SEND_BYTES));
    receive(SEND_BYTES);
    assertEquals(Optional.of(CloseReason.FRAME_TIMEOUT), check());
  }

  @Test
  void senderInMemoryNeedsNoMinimumRate() {
    receive(FrameDecoder.HEAD_BYTES);
    staysOpen(30, () -> receive(1));
    assertEquals(Optional.of(CloseReason.FRAME_TIMEOUT), check());
  }

  /** Otherwise its records would be stored only if other clients happen to wait. */
  @Test
  void produceRequestHasTheSameTimeoutInMemoryAsInTheSpool() {
    gate.isProduce = true;
    staysOpen(600, () -> receive(1000));
    staysOpen(20, () -> {});
  }

  @Test
  void spooledSenderMayTakeLongerThanTheFrameTimeout() {
    spool();
    staysOpen(600, () -> receive(600));
  }

  @Test
  void spooledSenderThatStallsHasTheWholeFrameTimeout() {
    spool();
    staysOpen(30, () -> {});
    assertEquals(Optional.of(CloseReason.FRAME_TIMEOUT), check());
  }

  @Test
  void fewBytesDoNotKeepASpooledFrameForEver() {
    spool();
    staysOpen(30, () -> receive(500));
    assertEquals(Optional.of(CloseReason.FRAME_TIMEOUT), check());
  }

  @Test
  void changedFrameTimeoutIsATotalForSpooledFramesToo() {
    timeouts = new ConnectionTimeouts(settings(true), decoder);
    spool();
    staysOpen(30, () -> receive(SEND_BYTES));
    assertEquals(Optional.of(CloseReason.FRAME_TIMEOUT), check());
  }

  @Test
  void waitForASlowDiskDoesNotCount() {
    receive(FrameDecoder.HEAD_BYTES);
    decoder.spool();
    staysOpen(100, () -> {});
    gate.runSpool();
    staysOpen(30, () -> {});
  }

  @Test
  void waitForMemoryDoesNotCount() {
    gate.open = false;
    receive(2000);
    staysOpen(100, () -> {});
    gate.open = true;
    decoder.resume();
    staysOpen(10, () -> {});
    assertEquals(Optional.of(CloseReason.PAUSED), check());
  }

  @Test
  void senderIsNotTimedWhileTheBrokerLeavesItsInputUnread() {
    unreadInput = true;
    staysOpen(40, () -> receive(1000));
    // The last read may have filled its buffer with the last bytes.
    staysOpen(9, () -> {});
    assertEquals(Optional.of(CloseReason.PAUSED), check());
  }

  private void spool() {
    receive(FrameDecoder.HEAD_BYTES);
    decoder.spool();
    gate.runSpool();
  }
}
