package io.minikafka.net;

import io.minikafka.HandTimers;
import io.minikafka.frontend.nativeprotocol.NativeProtocol;
import io.minikafka.net.WireProtocol.Framing;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A decoder's rules and receiver, and a gate that the test opens and closes. Disk operations wait
 * for {@link #runSpool}.
 */
final class HandGate implements FrameDecoder.Rules, FrameGate, FrameDecoder.Receiver {
  final Queue<ByteBuf> frames = new ArrayDeque<>();
  final List<ByteBuffer> skipped = new ArrayList<>();
  final List<Integer> asked = new ArrayList<>();
  final List<Integer> bad = new ArrayList<>();
  final TestSpool spool = TestSpool.inMemory();
  private final Queue<Runnable> diskOperations = new ArrayDeque<>();
  final Spooler spooler = new Spooler(spool, diskOperations::add, new HandTimers());
  boolean open = true;
  boolean memoryShort;
  boolean heapRetained;
  boolean isProduce = true;
  boolean othersWait;
  Predicate<ByteBuffer> isOneWay = _ -> false;
  int releasedFrames;
  int spoolFailures;
  Framing framing = NativeProtocol.FRAMING;
  Supplier<FrameFilter> filter = FrameDecoder.Rules.super::oversizedFrameFilter;
  private boolean one;

  void letInOne() {
    one = true;
  }

  /** Returns false if no operation was pending. */
  boolean runOneDiskOperation() {
    Runnable next = diskOperations.poll();
    if (next != null) {
      next.run();
    }
    return next != null;
  }

  void runSpool() {
    while (runOneDiskOperation()) {}
  }

  @Override
  public Framing framing(int firstFour, int fifth) {
    return framing;
  }

  @Override
  public boolean admit(int frameBytes, boolean complete) {
    asked.add(frameBytes);
    boolean admitted = open || one;
    one = false;
    return admitted;
  }

  @Override
  public ByteBuf allocate(ByteBufAllocator forSmall, int bytes) {
    return forSmall.directBuffer(bytes, bytes);
  }

  @Override
  public void release(ByteBuf frame) {
    if (frame != null) {
      frame.release();
      releasedFrames++;
    }
  }

  @Override
  public boolean maySpool(ByteBuffer frame) {
    return isProduce;
  }

  @Override
  public SpooledFrame newSpooledFrame(int bufferBytes, int totalBytes) {
    return new SpooledFrame(spooler, Runnable::run, bufferBytes, totalBytes);
  }

  @Override
  public void close(CloseReason reason) {
    spoolFailures++;
  }

  @Override
  public boolean isMuchHeapRetained() {
    return heapRetained;
  }

  @Override
  public boolean isMemoryShort() {
    return memoryShort;
  }

  @Override
  public boolean othersWait() {
    return othersWait;
  }

  @Override
  public void onFrame(ByteBuf frame, boolean oneWay) {
    frames.add(frame);
  }

  @Override
  public void onBurstEnd() {}

  @Override
  public boolean mayBeOneWay(ByteBuffer head) {
    return isOneWay.test(head);
  }

  @Override
  public void onSkipped(ByteBuf frame) {
    skipped.add(ByteBuffer.wrap(ByteBufUtil.getBytes(frame)));
  }

  @Override
  public void onError(Throwable cause) {
    throw new AssertionError(cause);
  }

  @Override
  public FrameFilter oversizedFrameFilter() {
    return filter.get();
  }

  @Override
  public void badLength(int frameBytes) {
    bad.add(frameBytes);
  }
}
