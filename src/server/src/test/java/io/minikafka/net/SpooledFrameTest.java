package io.minikafka.net;

import static io.minikafka.frontend.kafka.DataRequests.batch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaProtocol;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.frontend.nativeprotocol.NativeProtocol;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Spooling changes neither the frames that a decoder delivers, nor their order. */
@ExtendWith(BufferLeaks.class)
class SpooledFrameTest {
  private static final int MAX_FRAME_BYTES = 200_000;
  private static final KafkaProtocol KAFKA = new KafkaProtocol(CompletableFuture::new);

  private static final class Decoding {
    final HandGate gate = new HandGate();
    final FrameDecoder decoder = new FrameDecoder(MAX_FRAME_BYTES, gate, gate, gate);
    final EmbeddedChannel channel = new EmbeddedChannel(decoder);

    Decoding() {
      gate.framing = KAFKA.framing();
      gate.filter = () -> KAFKA.oversizedFrameFilter(MAX_FRAME_BYTES);
    }

    void feed(ByteBuffer stream, int bytes) {
      ByteBuf read = channel.alloc().directBuffer(bytes, bytes);
      channel.writeInbound(read.writeBytes(stream.slice(stream.position(), bytes)));
      stream.position(stream.position() + bytes);
    }

    List<ByteBuffer> frames() {
      List<ByteBuffer> frames = new ArrayList<>();
      for (ByteBuf frame; (frame = gate.frames.poll()) != null; frame.release()) {
        frames.add(ByteBuffer.wrap(ByteBufUtil.getBytes(frame)));
      }
      return frames;
    }

    void step(Random random, ByteBuffer stream) {
      switch (random.nextInt(12)) {
        case 0, 1, 2 -> gate.runOneDiskOperation();
        case 3 -> {
          gate.open = random.nextBoolean();
          gate.heapRetained = random.nextBoolean();
          decoder.resume();
        }
        case 4 -> {
          if (decoder.maySpool()) {
            decoder.spool();
          }
        }
        default -> {
          if (!decoder.isHeld() && stream.hasRemaining()) {
            int most = random.nextBoolean() ? 700 : 60_000;
            feed(stream, Math.min(stream.remaining(), 1 + random.nextInt(most)));
          }
        }
      }
    }
  }

  @Test
  void framesEqualThoseOfADecoderThatNeverSpools() {
    int spooled = 0;
    for (long seed : seeds()) {
      var random = new Random(seed);
      ByteBuffer stream = requests(random);
      var plain = new Decoding();
      plain.feed(stream.duplicate(), stream.remaining());

      var run = new Decoding();
      run.gate.spool.capacityBytes = seed % 2 == 0 ? Long.MAX_VALUE : random.nextInt(400_000);
      while (stream.hasRemaining() || run.decoder.isHeld()) {
        run.step(random, stream);
      }
      run.gate.runSpool();

      assertEquals(plain.frames(), run.frames(), "replay with -Dseed=" + seed);
      assertEquals(0, run.gate.spool.usedBytes());
      assertEquals(0, run.decoder.frameNumber());
      spooled += run.gate.spool.entries();
    }
    assertTrue(spooled > 0);
  }

  /** {@link BufferLeaks} checks the buffers. */
  @Test
  void endingAtAnyPointFreesEverything() {
    for (long seed : seeds()) {
      var random = new Random(seed);
      ByteBuffer stream = requests(random);
      var run = new Decoding();
      for (int steps = random.nextInt(300); steps > 0; steps--) {
        run.step(random, stream);
      }

      run.decoder.end();
      run.gate.runSpool();

      run.frames();
      assertFalse(run.decoder.holdsMemory());
      assertEquals(0, run.gate.spool.usedBytes(), "replay with -Dseed=" + seed);
    }
  }

  /** Each connection keeps the read that the disk has refused, while it waits for memory. */
  @Test
  void readsThatAFullDiskRefusesTakeLittleMemory() {
    var gate = new HandGate();
    byte[] start = ByteBuffer.allocate(5000).putInt(1_000_000).array();
    gate.framing = KAFKA.framing();
    List<EmbeddedChannel> channels = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      var decoder = new FrameDecoder(1_000_000, gate, gate, gate);
      channels.add(new EmbeddedChannel(decoder));
      channels.getLast().writeInbound(Unpooled.wrappedBuffer(start));
      decoder.spool();
      gate.runSpool();
    }
    gate.spool.capacityBytes = 0;
    gate.open = false;

    long heldBytes = 0;
    for (EmbeddedChannel channel : channels) {
      var reads = new FrameReads(channel.pipeline().get(FrameDecoder.class), gate.spooler, false);
      ByteBuf read = reads.newHandle().allocate(channel.alloc());
      heldBytes += read.capacity();
      channel.writeInbound(read.writeZero(100));
      gate.runSpool();
    }
    channels.forEach(channel -> channel.pipeline().get(FrameDecoder.class).end());

    assertTrue(heldBytes < 3 << 20, heldBytes + " bytes");
    assertEquals(0, gate.spooler.heldBytes());
  }

  /** Version 9 stands for a one-way request, because every head shows the version. */
  @Test
  void drainingAtAnyPointDeliversExactlyTheOneWayRequestsThatWereLeft() {
    for (long seed : seeds()) {
      var random = new Random(seed);
      ByteBuffer stream = requests(random);
      Predicate<ByteBuffer> isOneWay = frame -> frame.getShort(frame.position() + 2) == 9;
      var plain = new Decoding();
      plain.feed(stream.duplicate(), stream.remaining());
      List<ByteBuffer> all = plain.frames();

      var run = new Decoding();
      run.gate.isOneWay = isOneWay;
      for (int steps = random.nextInt(300); steps > 0; steps--) {
        run.step(random, stream);
      }
      int before = run.frames().size();
      run.decoder.drain();
      while (stream.hasRemaining() || run.decoder.isHeld()) {
        run.step(random, stream);
      }
      run.gate.runSpool();

      List<ByteBuffer> expected = all.stream().skip(before).filter(isOneWay).toList();
      assertEquals(expected, run.frames(), "replay with -Dseed=" + seed);
      assertEquals(0, run.gate.spool.usedBytes());
      assertEquals(0, run.decoder.frameNumber());
    }
  }

  @Test
  void departureAfterASpooledFrameIsFound() {
    var run = new Decoding();
    byte[] produce = produce(Stream.of(150_000), 9);
    byte[] leave = MemberWire.NATIVE_V1.leave("group", "member");
    run.gate.framing = NativeProtocol.FRAMING;
    ByteBuffer stream = ByteBuffer.wrap(Wire.concat(Requests.produce0(1, "t", 0, produce), leave));
    run.feed(stream, 5000);
    run.decoder.spool();
    run.gate.runSpool();
    run.feed(stream, stream.remaining());

    run.decoder.drain();
    run.gate.runSpool();

    assertEquals(List.of(ByteBuffer.wrap(leave).position(Integer.BYTES)), run.gate.skipped);
  }

  private static long[] seeds() {
    Long only = Long.getLong("seed");
    return only == null ? LongStream.rangeClosed(1, 60).toArray() : new long[] {only};
  }

  /** Some are oversized, and so are some of their batches. */
  private static ByteBuffer requests(Random random) {
    byte[][] requests = new byte[1 + random.nextInt(5)][];
    for (int i = 0; i < requests.length; i++) {
      int maxBytes = random.nextInt(3) == 0 ? 2000 : MAX_FRAME_BYTES + 30_000;
      requests[i] = produce(random.ints(1 + random.nextInt(4), 1, maxBytes).boxed(), 9 + i % 2);
    }
    return ByteBuffer.wrap(Wire.concat(requests));
  }

  private static byte[] produce(Stream<Integer> batchBytes, int version) {
    MemoryRecords[] batches =
        batchBytes
            .map(bytes -> batch("none", (bytes + "|").repeat(1 + bytes / 7)))
            .toArray(MemoryRecords[]::new);
    return KafkaWire.frame(new DataRequests("t", Uuid.ZERO_UUID).produce(-1, batches), version, 1);
  }
}
