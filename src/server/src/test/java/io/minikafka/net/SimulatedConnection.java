package io.minikafka.net;

import io.minikafka.frontend.nativeprotocol.NativeProtocol;
import io.minikafka.net.WireProtocol.Framing;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/**
 * The broker's side of a connection in {@link SenderSimulation}: the real decoder, admission and
 * closing rules, wired as in {@link Connection}. Its buffers count bytes without storing them.
 */
final class SimulatedConnection implements FrameDecoder.Receiver, Admission.Client {
  private static final ByteBuffer SCRATCH = ByteBuffer.allocate(54 << 20);

  private final SenderSimulation simulation;
  private final SlowFrameTimer timer;
  private final Admission admission;
  private final FrameDecoder decoder;
  private final ConnectionTimeouts timeouts;
  private final EmbeddedChannel channel;
  private final Runnable onRequest;
  private int frameBytes;
  private long requests;
  private long busyBytes;

  /**
   * @param onRequest runs when a request is stored
   */
  SimulatedConnection(SenderSimulation simulation, Runnable onRequest) {
    this.simulation = simulation;
    this.onRequest = onRequest;
    NetSettings settings = simulation.settings;
    admission = new Admission(settings, simulation.memory, simulation.spooler, this);
    decoder = new FrameDecoder(settings.maxFrameBytes(), withoutStorage(admission), this);
    timeouts = new ConnectionTimeouts(settings, decoder);
    timer = new SlowFrameTimer(decoder, () -> false, simulation::nextTick);
    channel = new EmbeddedChannel(decoder);
  }

  private static FrameGate withoutStorage(Admission real) {
    return (FrameGate)
        Proxy.newProxyInstance(
            Admission.class.getClassLoader(),
            new Class<?>[] {FrameGate.class},
            (_, method, args) ->
                method.getName().equals("allocate")
                    ? new CountingBuffer((int) args[1])
                    : method.invoke(real, args));
  }

  @Override
  public void execute(Runnable work) {
    simulation.execute(work);
  }

  @Override
  public void resumeLater() {
    execute(decoder::resume);
  }

  boolean isSpooling() {
    return decoder.isSpooling();
  }

  boolean isReading() {
    return !decoder.isHeld();
  }

  /** Reads the length of a request and its first bytes. */
  void readStart(int frameBytes, int bytes) {
    this.frameBytes = frameBytes;
    read(Unpooled.buffer().writeIntLE(frameBytes).writeZero(bytes));
  }

  void read(int bytes) {
    read(new CountingBuffer(bytes).writerIndex(bytes));
  }

  private void read(ByteBuf bytes) {
    channel.pipeline().fireChannelRead(bytes).fireChannelReadComplete();
  }

  Optional<ConnectionTimeouts.Close> check(long intervalMs) {
    boolean contended = simulation.memory.isContended();
    var state =
        new ConnectionTimeouts.ConnectionState(true, false, requests, false, null, 0, 0, contended);
    return timeouts.check(intervalMs, state);
  }

  @Override
  public void onFrame(ByteBuf frame, boolean oneWay) {
    long bytes = admission.handOver();
    boolean isLast = decoder.oversized() == null || !decoder.oversized().isSplitting();
    requests++;
    busyBytes += bytes;
    simulation.store(
        frameBytes,
        () -> {
          busyBytes -= bytes;
          simulation.memory.releaseFrame(bytes);
          resumeLater();
          if (isLast) {
            onRequest.run();
          }
        });
  }

  @Override
  public void onBurstEnd() {
    timer.start();
  }

  @Override
  public boolean mayBeOneWay(ByteBuffer head) {
    return false;
  }

  @Override
  public void onSkipped(ByteBuf frame) {}

  @Override
  public void onError(Throwable cause) {
    throw new AssertionError(cause);
  }

  void end() {
    decoder.end();
  }

  @Override
  public boolean maySpool(ByteBuffer frame) {
    return true;
  }

  @Override
  public Framing framing(int firstFour, int fifth) {
    return NativeProtocol.FRAMING;
  }

  @Override
  public boolean takesNone() {
    return false;
  }

  @Override
  public boolean refusesUnauthenticated(int frameBytes) {
    return false;
  }

  @Override
  public long busyBytes() {
    return busyBytes;
  }

  @Override
  public void held(boolean held) {}

  @Override
  public void close(CloseReason reason) {
    throw new AssertionError(reason);
  }

  /** Splits the frame into parts of the largest size. */
  @Override
  public FrameFilter oversizedFrameFilter() {
    Queue<FrameFilter.Step> steps = new ArrayDeque<>();
    for (int left = frameBytes; left > 0; ) {
      int bytes = Math.min(left, simulation.settings.maxFrameBytes());
      left -= bytes;
      steps.add(new FrameFilter.Keep(bytes));
      steps.add(
          left > 0
              ? new FrameFilter.Split(bytes, ByteBuffer.allocate(0))
              : new FrameFilter.Finish());
    }
    return _ -> steps.remove();
  }

  @Override
  public void logOversized(long frameBytes) {}

  private static final class CountingBuffer extends UnpooledHeapByteBuf {
    CountingBuffer(int capacity) {
      super(UnpooledByteBufAllocator.DEFAULT, 0, capacity);
    }

    @Override
    public int capacity() {
      return maxCapacity();
    }

    @Override
    public ByteBuf setBytes(int index, ByteBuf source, int sourceIndex, int length) {
      return this;
    }

    @Override
    public ByteBuf getBytes(int index, byte[] target, int targetIndex, int length) {
      return this;
    }

    @Override
    public ByteBuf getBytes(int index, ByteBuf target, int targetIndex, int length) {
      return this;
    }

    @Override
    public boolean hasArray() {
      return false;
    }

    @Override
    public ByteBuffer nioBuffer(int index, int length) {
      return SCRATCH.slice(0, length);
    }
  }
}
