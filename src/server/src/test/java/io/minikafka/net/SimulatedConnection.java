package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.frontend.nativeprotocol.NativeProtocol;
import io.minikafka.net.WireProtocol.Framing;
import io.minikafka.net.memory.NetMemory;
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
 * The broker's side of a connection in {@link SenderSimulation}: the real decoder, admission,
 * lifecycle, in-flight requests and timeouts, wired as in {@link Connection}. Its buffers count
 * bytes without storing them.
 */
final class SimulatedConnection
    implements FrameDecoder.Rules,
        FrameDecoder.Receiver,
        Admission.Client,
        InFlight.Client,
        Lifecycle.Effects,
        ResponseQueue.Listener {
  private static final ByteBuffer SCRATCH = ByteBuffer.allocate(54 << 20);

  final Lifecycle lifecycle = new Lifecycle(this);

  /** Empty unless the broker has closed the channel. */
  Optional<CloseReason> closeReason = Optional.empty();

  // Of requests whose last part has started.
  int started;
  int stored;
  int storedAtClose;
  int answered;

  private final SenderSimulation simulation;
  private final SenderSimulation.Sender sender;
  private final SlowFrameTimer timer;
  private final Admission admission;
  private final FrameDecoder decoder;
  private final InFlight inFlight;
  private final ConnectionTimeouts timeouts;
  private final EmbeddedChannel channel;
  private final Runnable onRequest;
  private long requests;

  /**
   * @param onRequest runs when a request is stored
   */
  SimulatedConnection(
      SenderSimulation simulation, SenderSimulation.Sender sender, Runnable onRequest) {
    this.simulation = simulation;
    this.sender = sender;
    this.onRequest = onRequest;
    NetSettings settings = simulation.settings;
    NetMemory memory = simulation.memory;
    admission = new Admission(memory, simulation.spooler, this);
    decoder = new FrameDecoder(settings.maxFrameBytes(), this, withoutStorage(admission), this);
    timeouts = new ConnectionTimeouts(settings, decoder);
    timer = new SlowFrameTimer(decoder, () -> false, simulation::nextTick);
    channel = new EmbeddedChannel(decoder);
    var encoder = new ResponseEncoder(channel.alloc(), memory, 0);
    var socket = channel.pipeline().firstContext();
    var responses = new ResponseQueue(socket, memory, encoder, lifecycle, this, Runnable::run);
    inFlight = new InFlight(memory, lifecycle, responses, decoder, this);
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
  void readStart(int bytes) {
    read(Unpooled.buffer().writeIntLE(sender.requestBytes).writeZero(bytes));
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
    var request = new Request(inFlight, frame, admission.handOver(), decoder.oversized());
    request.oneWay = oneWay;
    requests++;
    inFlight.add(request);
    request.begin(0, false, false);
    if (request.reserveHeap(sender.heapBytes, false)) {
      store(request);
    } else {
      assertTrue(
          request.awaitHeap(sender.heapBytes, sender.heapBytes, false, () -> store(request)));
    }
  }

  private void store(Request request) {
    int whole = request.hasNextPart() ? 0 : 1;
    started += whole;
    simulation.store(
        sender.requestBytes,
        () -> {
          stored += whole;
          request.respond(_ -> answered += whole);
          if (whole > 0) {
            onRequest.run();
          }
        });
  }

  @Override
  public void onDelay() {}

  @Override
  public void startLate(Runnable start) {
    start.run();
    resumeLater();
  }

  @Override
  public void onSettled(Request request) {
    inFlight.settle(request);
  }

  @Override
  public void onSent() {
    throw new AssertionError("responses are empty");
  }

  @Override
  public void onBurstEnd() {
    timer.start();
    inFlight.reportIfStored();
  }

  @Override
  public boolean mayBeOneWay(ByteBuffer head) {
    return sender.oneWay;
  }

  @Override
  public void onSkipped(ByteBuf frame) {}

  @Override
  public void onError(Throwable cause) {
    throw new AssertionError(cause);
  }

  void stop() {
    lifecycle.stop(decoder.receivedBytes());
    inFlight.reportIfAnswered();
  }

  void endInput() {
    lifecycle.endOfInput();
    inFlight.reportIfStored();
  }

  @Override
  public void dropResponses() {
    inFlight.responses.close();
  }

  @Override
  public void startDrain() {
    decoder.drain();
    resumeLater();
  }

  @Override
  public void release() {
    storedAtClose = stored;
    decoder.end();
    inFlight.releaseParts();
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
  public boolean tryAccept(long frameBytes) {
    return inFlight.accepts(frameBytes, simulation.settings.connectionInFlightBytes());
  }

  @Override
  public void held(boolean held) {}

  @Override
  public void close(CloseReason reason) {
    assertNotEquals(CloseReason.FAILED, reason);
    if (!lifecycle.isClosed()) {
      closeReason = Optional.of(reason);
      lifecycle.close();
    }
  }

  /** Splits the frame into parts of the largest size. */
  @Override
  public FrameFilter oversizedFrameFilter() {
    Queue<FrameFilter.Step> steps = new ArrayDeque<>();
    for (int left = sender.requestBytes; left > 0; ) {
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
  public void badLength(int frameBytes) {
    throw new AssertionError(frameBytes);
  }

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
