package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(BufferLeaks.class)
class FrameDecoderTest {
  private static final int MAX_FRAME_BYTES = 16 << 20;

  private final HandGate gate = new HandGate();
  private final FrameDecoder decoder = new FrameDecoder(MAX_FRAME_BYTES, gate, gate, gate);
  private final EmbeddedChannel channel = new EmbeddedChannel(decoder);

  private static byte[] frame(byte[] content) {
    return Wire.concat(Wire.body().u32(content.length).bytes(), content);
  }

  private void feed(byte[] bytes) {
    channel.writeInbound(channel.alloc().directBuffer().writeBytes(bytes));
  }

  private ByteBuf rest() {
    return Objects.requireNonNull(decoder.restOfLargeFrame());
  }

  /** The next frame's bytes; none if there is no frame. */
  private byte[] next() {
    ByteBuf frame = gate.frames.poll();
    if (frame == null) {
      return new byte[0];
    }
    assertEquals(FrameDecoder.HEADROOM_BYTES, frame.readerIndex());
    byte[] content = new byte[frame.readableBytes()];
    frame.readBytes(content).release();
    return content;
  }

  @Test
  void framesAreReassembledFromAnyFragments() {
    Long only = Long.getLong("seed");
    long base = only == null ? 1 : only;
    for (int round = 0; round < (only == null ? 60 : 1); round++) {
      Random random = new Random(base + round);
      List<byte[]> frames = new ArrayList<>();
      byte[][] all = new byte[1 + random.nextInt(20)][];
      for (int i = 0; i < all.length; i++) {
        int bytes = random.nextInt(10) == 0 ? random.nextInt(1 << 20) : random.nextInt(300);
        byte[] content = new byte[6 + bytes];
        random.nextBytes(content);
        frames.add(content);
        all[i] = frame(content);
      }
      byte[] stream = Wire.concat(all);
      int most = 1 + random.nextInt(random.nextBoolean() ? 20 : 200_000);
      if (stream.length / most > 500) {
        most = stream.length / 500;
      }
      for (int at = 0; at < stream.length; ) {
        ByteBuf into = random.nextInt(4) == 0 ? null : decoder.restOfLargeFrame();
        ByteBuf read = into == null ? channel.alloc().directBuffer(most) : into;
        int bytes = Math.min(1 + random.nextInt(most), stream.length - at);
        read.writeBytes(stream, at, Math.min(bytes, read.writableBytes()));
        at += read.readableBytes();
        channel.writeInbound(read);
      }
      for (byte[] content : frames) {
        assertArrayEquals(content, next(), "replay with -Dseed=" + (base + round));
      }
      assertEquals(0, next().length);
      assertEquals(0, decoder.frameNumber());
    }
  }

  /** Whoever reads has no room for anything else there. */
  @Test
  void theRestOfALargeFrameIsReadIntoTheFrameAndNoFurther() {
    byte[] content = new byte[100_000];
    new Random(1).nextBytes(content);
    byte[] sent = frame(content);
    assertNull(decoder.restOfLargeFrame());
    feed(Arrays.copyOf(sent, 10_000));

    ByteBuf rest = rest();
    assertEquals(sent.length - 10_000, rest.writableBytes());
    assertEquals(rest.capacity(), rest.maxCapacity());
    rest.writeBytes(sent, 10_000, rest.writableBytes());
    channel.writeInbound(rest);

    assertArrayEquals(content, next());
    assertNull(decoder.restOfLargeFrame());
    assertTrue(decoder.lastWasLarge());
    feed(frame(new byte[10]));
    assertFalse(decoder.lastWasLarge());
    next();
  }

  @Test
  void aShortRemainderGetsNoDedicatedRead() {
    byte[] sent = frame(new byte[100_000]);
    feed(Arrays.copyOf(sent, sent.length - FrameDecoder.LARGE_BYTES + 1));
    assertNull(decoder.restOfLargeFrame());
    feed(new byte[FrameDecoder.LARGE_BYTES - 1]);
    assertEquals(100_000, next().length);
  }

  @Test
  void anEmptyReadAndAnEndDuringAReadLeakNoMemory() {
    byte[] sent = frame(new byte[100_000]);
    feed(Arrays.copyOf(sent, 2000));
    rest().release();
    ByteBuf rest = rest();
    rest.writeZero(10);
    decoder.end();
    channel.writeInbound(rest);
    assertNull(decoder.restOfLargeFrame());
    // What was lost is found after the last test.
  }

  @Test
  void invalidLengthsEndDecodingWithoutRequestingMemory() {
    for (int length :
        new int[] {
          0, 5, MAX_FRAME_BYTES + OversizedFrame.MAX_EXCESS_BYTES + 1, Integer.MAX_VALUE, -1
        }) {
      HandGate asked = new HandGate();
      EmbeddedChannel other =
          new EmbeddedChannel(new FrameDecoder(MAX_FRAME_BYTES, asked, asked, asked));
      byte[] bytes = Wire.concat(Wire.body().u32(length).bytes(), new byte[100]);
      other.writeInbound(Unpooled.copiedBuffer(bytes));
      other.writeInbound(Unpooled.copiedBuffer(frame(new byte[10])));
      assertEquals(List.of(length), asked.bad);
      assertEquals(List.of(), asked.asked);
      assertTrue(asked.frames.isEmpty());
    }
  }

  @Test
  void frameRequestsMemoryOnlyOnceItsHeadHasArrived() {
    byte[] content = new byte[100_000];
    new Random(1).nextBytes(content);
    byte[] sent = frame(content);
    int headEnd = Integer.BYTES + FrameDecoder.HEAD_BYTES;
    for (int at = 0; at < headEnd; at++) {
      assertEquals(List.of(), gate.asked);
      feed(new byte[] {sent[at]});
    }
    assertEquals(List.of(content.length), gate.asked);

    feed(Arrays.copyOfRange(sent, headEnd, sent.length));
    assertArrayEquals(content, next());
  }

  @Test
  void closedGateBuffersItsInputAndStopsReading() {
    gate.open = false;
    byte[] first = {1, 2, 3, 4, 5, 6};
    byte[] second = {7, 7, 7, 7, 7, 7, 7};
    feed(Wire.concat(frame(first), frame(second)));
    feed(frame(first));
    assertEquals(0, next().length);
    assertTrue(decoder.isHeld());
    assertFalse(channel.config().isAutoRead());
    gate.open = true;
    decoder.resume();
    assertArrayEquals(first, next());
    assertArrayEquals(second, next());
    assertArrayEquals(first, next());
    assertTrue(channel.config().isAutoRead());
  }

  @Test
  void gateThatClosesAgainHoldsTheRestInOrder() {
    gate.open = false;
    byte[][] frames = new byte[10][];
    for (int i = 0; i < frames.length; i++) {
      frames[i] = new byte[] {(byte) i, 0, 0, 0, 0, 0};
      feed(java.util.Arrays.copyOf(frame(frames[i]), 7));
      feed(java.util.Arrays.copyOfRange(frame(frames[i]), 7, 10));
    }
    for (byte[] frame : frames) {
      gate.letInOne();
      decoder.resume();
      assertArrayEquals(frame, next());
      assertEquals(0, next().length);
    }
  }

  @Test
  void endDropsBufferedAndLaterInput() {
    feed(Wire.concat(Wire.body().u32(100).bytes(), new byte[50]));
    decoder.end();
    feed(new byte[200]);
    assertEquals(0, next().length);
    gate.open = false;
    FrameDecoder other = new FrameDecoder(MAX_FRAME_BYTES, gate, gate, gate);
    EmbeddedChannel held = new EmbeddedChannel(other);
    held.writeInbound(held.alloc().directBuffer().writeBytes(frame(new byte[10])));
    other.end();
    // What was lost is found after the last test.
  }

  @Test
  void readsShrinkWhileMemoryIsShortOrContended() {
    RecvByteBufAllocator.Handle reads = new FrameReads(decoder, gate.spooler, false).newHandle();
    ByteBuf usual = reads.allocate(channel.alloc());
    gate.memoryShort = true;
    ByteBuf little = reads.allocate(channel.alloc());
    gate.othersWait = true;
    ByteBuf least = reads.allocate(channel.alloc());
    assertTrue(usual.capacity() >= 64 << 10);
    assertEquals(16 << 10, little.capacity());
    assertEquals(1 << 10, least.capacity());
    usual.release();
    little.release();
    least.release();
  }

  @Test
  void readsWhilePausedAreSmall() {
    gate.open = false;
    feed(frame(new byte[10]));

    ByteBuf read =
        new FrameReads(decoder, gate.spooler, false).newHandle().allocate(channel.alloc());
    int bytes = read.capacity();
    read.release();
    decoder.end();

    assertEquals(16 << 10, bytes);
  }

  @Test
  void inputIsUnreadOnlyAfterAReadThatFilledItsBuffer() {
    var reads = new FrameReads(decoder, gate.spooler, false);
    var handle = reads.newHandle();
    handle.attemptedBytesRead(1024);
    handle.lastBytesRead(1024);
    assertTrue(reads.hasUnreadInput());
    handle.lastBytesRead(1023);
    assertFalse(reads.hasUnreadInput());
  }

  @Test
  void heldOneWayRequestsOutliveTheChannel() {
    gate.isOneWay = _ -> true;
    gate.open = false;
    for (int i = 0; i < 4; i++) {
      feed(frame(new byte[100_000]));
    }
    channel.close().syncUninterruptibly();
    decoder.drain();

    for (int i = 0; i < 4; i++) {
      assertEquals(0, next().length);
      gate.letInOne();
      decoder.resume();
      assertEquals(100_000, next().length);
    }
    assertFalse(decoder.isHeld());
  }

  @Test
  void drainingSkipsOtherFramesWithoutMemoryAndShowsTheSmallOnes() {
    byte[] small = new byte[PendingDepartures.MAX_FRAME_BYTES];
    new Random(1).nextBytes(small);
    byte[] sent = Wire.concat(frame(new byte[100_000]), frame(small), frame(new byte[20_000]));
    gate.open = false;
    feed(Arrays.copyOf(sent, 2000));
    gate.asked.clear();

    decoder.drain();
    decoder.resume();
    for (int at = 2000; at < sent.length; at += 700) {
      feed(Arrays.copyOfRange(sent, at, Math.min(at + 700, sent.length)));
    }

    assertEquals(List.of(ByteBuffer.wrap(small)), gate.skipped);
    assertEquals(List.of(), gate.asked);
    assertEquals(0, next().length);
    assertTrue(channel.config().isAutoRead());
  }

  @Test
  void endShowsTheHeldFramesAndDeliversNone() {
    gate.isOneWay = _ -> true;
    gate.open = false;
    byte[] content = {1, 2, 3, 4, 5, 6};
    feed(Wire.concat(frame(content), frame(content)));
    gate.open = true;

    decoder.end();

    assertEquals(List.of(ByteBuffer.wrap(content), ByteBuffer.wrap(content)), gate.skipped);
    assertEquals(0, next().length);
  }
}
