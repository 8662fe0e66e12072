package io.minikafka.net;

import io.minikafka.HandTimers;
import io.minikafka.disk.Spool;
import io.minikafka.net.memory.NetMemory;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.function.BooleanSupplier;

/**
 * Senders that compete for a broker's memory, in simulated time.
 *
 * <p>A link fills the broker's receive buffer at a steady rate. A client whose request times out
 * retries on a new connection. As with TCP, the broker learns of that only once it has read what
 * the old connection had buffered on both sides.
 *
 * <p>A client can also leave, by a close or a reset. The broker notices that as soon as the last
 * byte is in its receive buffer, even while it does not read.
 */
final class SenderSimulation {
  static final int FRAME_TIMEOUT_MS = 30_000;
  static final int FAST_BYTES_PER_S = 200_000_000;
  private static final int TICK_MS = (int) SlowFrameTimer.GRACE_MS;
  private static final int CHECK_MS = 1000;
  private static final int SMALL_BYTES = 16 << 10;

  /** librdkafka's limit for retries. It applies to senders that would also fail alone. */
  private static final int DELIVERY_TIMEOUT_MS = 300_000;

  /** The limit for requests in a container of each size, from the manual's page Sizing. */
  enum Container {
    MIB_256(7 << 20),
    GIB_1(53 << 20);

    final int limitBytes;

    Container(int limitBytes) {
      this.limitBytes = limitBytes;
    }
  }

  enum Ending {
    /** The send buffer is still delivered. */
    CLOSE,
    RESET
  }

  /** A client that sends one request or burst at a time. Set its fields before {@link #run}. */
  static final class Sender {
    final int bytesPerS;
    final int requestBytes;
    int requests = 1;
    int timeoutMs = 30_000;
    long nextSendMs;
    int pauseMs;

    /** Its requests only measure the wait, and the run ends without them. */
    boolean isProbe;

    boolean reconnects;
    boolean mayGiveUp;

    /** As with acks=0, it never times out. */
    boolean oneWay;

    /** How many requests it sends without waiting. */
    int burst = 1;

    /** What the broker needs for each decoded request or part. */
    int heapBytes;

    long leavesAtMs = Long.MAX_VALUE;
    Ending ending = Ending.CLOSE;

    /** Bytes arrive in these units: TCP segments, or TLS records. */
    int unitBytes = 1448;

    int sendBufferBytes = 128 << 10;
    int receiveBufferBytes = 256 << 10;
    int stallsAfterBytes = Integer.MAX_VALUE;

    int timeouts;
    int responses;
    long longestRequestMs;
    final List<ConnectionTimeouts.Close> closes = new ArrayList<>();
    private Socket socket;

    private Sender(int bytesPerS, int requestBytes) {
      this.bytesPerS = bytesPerS;
      this.requestBytes = requestBytes;
    }

    private boolean isIdle() {
      return responses > 0 && (socket == null || !socket.inFlight);
    }

    boolean stalls() {
      return stallsAfterBytes < requestBytes;
    }

    /** Allows 400 ms for the response. */
    boolean wouldFinishAlone() {
      return !stalls() && requestBytes * 1000L / bytesPerS + 400 < FRAME_TIMEOUT_MS;
    }

    @Override
    public String toString() {
      return "%d bytes at %d bytes/s, after %d timeouts and %d responses"
          .formatted(requestBytes, bytesPerS, timeouts, responses);
    }
  }

  final List<Sender> senders = new ArrayList<>();
  final List<Socket> closed = new ArrayList<>();
  final Container container;
  final NetMemory memory;
  final NetSettings settings;
  final TestSpool spool = new TestSpool(NoStorage::new);
  final Spooler spooler = new Spooler(spool, this::execute, new HandTimers());
  long nowMs;

  /** Of senders other than probes. */
  long lastResponseMs;

  /** Of requests that compete for memory with slow senders, those of probes included. */
  long lastLargeResponseMs;

  long peakBytes;

  /** How long the broker has let a stalled sender keep its connection. */
  long longestStallMs;

  private boolean stopping;
  private final Random random;
  private final List<Socket> sockets = new ArrayList<>();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Queue<Runnable> fsyncs = new ArrayDeque<>();
  private final List<Runnable> timers = new ArrayList<>();

  private static final class NoStorage implements Spool.Entry {
    @Override
    public void append(ByteBuffer bytes) {}

    @Override
    public void read(ByteBuffer into) {}

    @Override
    public void close() {}
  }

  SenderSimulation(Container container, Random random) {
    int limit = container.limitBytes;
    this.container = container;
    this.random = random;
    memory = new NetMemory(limit, limit, _ -> Optional.empty());
    settings =
        new NetSettings(
            "", 0, 1, limit, 10_000, 0, FRAME_TIMEOUT_MS, false, 30_000, limit, limit, 0, 0);
  }

  Sender add(int bytesPerS, int requestBytes) {
    senders.add(new Sender(bytesPerS, requestBytes));
    return senders.getLast();
  }

  void execute(Runnable task) {
    tasks.add(task);
  }

  void nextTick(Runnable task) {
    timers.add(task);
  }

  /** A small request needs no fsync, and a large one takes a tick. */
  void store(int requestBytes, Runnable done) {
    (requestBytes <= SMALL_BYTES ? tasks : fsyncs).add(done);
  }

  /** Runs until every sender has ended, or until the time limit. */
  void run(long limitMs) {
    runUntil(limitMs, this::hasEnded);
  }

  /** Returns false if a connection or a request outlasts the time limit. */
  boolean runUntilIdle(long limitMs) {
    BooleanSupplier isIdle = () -> hasEnded() && sockets.isEmpty() && fsyncs.isEmpty();
    runUntil(limitMs, isIdle);
    return isIdle.getAsBoolean();
  }

  /** Each client leaves once the broker has shut down its output. */
  void stop() {
    stopping = true;
    sockets.forEach(socket -> socket.broker.stop());
  }

  /** As at the timeout of a stop. */
  void closeAll() {
    sockets.forEach(socket -> socket.broker.close(CloseReason.STOPPING));
    readAll();
  }

  private void runUntil(long limitMs, BooleanSupplier isDone) {
    while (nowMs < limitMs && !isDone.getAsBoolean()) {
      nowMs += TICK_MS;
      List<Runnable> due = List.copyOf(timers);
      timers.clear();
      runAll(fsyncs);
      senders.forEach(this::runClient);
      sockets.forEach(Socket::transfer);
      readAll();
      tasks.addAll(due);
      readAll();
      peakBytes = Math.max(peakBytes, memory.usedBytes());
      if (nowMs % CHECK_MS == 0) {
        sockets.forEach(Socket::check);
      }
      sockets.stream().filter(Socket::isClosed).forEach(closed::add);
      sockets.removeIf(Socket::isClosed);
    }
  }

  private void readAll() {
    do {
      runAll(tasks);
      sockets.forEach(Socket::read);
    } while (!tasks.isEmpty());
  }

  boolean hasEnded() {
    return senders.stream()
        .allMatch(sender -> sender.isProbe ? sender.isIdle() : sender.requests == 0);
  }

  private static void runAll(Queue<Runnable> queue) {
    while (!queue.isEmpty()) {
      queue.remove().run();
    }
  }

  private void runClient(Sender sender) {
    Socket socket = sender.socket;
    boolean isCutOff = stopping && (socket == null || socket.broker.lifecycle.isDisconnected());
    if (isCutOff || nowMs >= sender.leavesAtMs) {
      leave(sender);
    } else if (socket != null && socket.inFlight) {
      if (nowMs - socket.sentAtMs >= sender.timeoutMs && !sender.stalls() && !sender.oneWay) {
        sender.timeouts++;
        socket.endBytes = Math.min(socket.endBytes, socket.arrivedBytes + sender.sendBufferBytes);
        retry(sender);
      }
    } else if (sender.requests > 0 && nowMs >= sender.nextSendMs) {
      if (socket == null) {
        sender.socket = new Socket(sender);
        sockets.add(sender.socket);
      }
      sender.socket.send();
    }
  }

  private void leave(Sender sender) {
    Socket socket = sender.socket;
    sender.socket = null;
    sender.requests = 0;
    if (socket != null) {
      int buffered = sender.ending == Ending.CLOSE ? sender.sendBufferBytes : 0;
      socket.endBytes = Math.min(socket.endBytes, socket.arrivedBytes + buffered);
      socket.hasLeft = true;
    }
  }

  private void retry(Sender sender) {
    sender.socket = null;
    sender.nextSendMs = nowMs + 100 + random.nextInt(900);
    boolean givesUp = sender.mayGiveUp || !sender.wouldFinishAlone();
    if (sender.stalls() || (givesUp && nowMs > DELIVERY_TIMEOUT_MS)) {
      sender.requests = 0;
    }
  }

  final class Socket {
    final Sender sender;
    final SimulatedConnection broker;
    private boolean hasLeft;
    private boolean inputEnded;

    /** Those that arrived before the current burst. */
    private int earlierRequests;

    // Of the current request or burst.
    boolean inFlight;
    long sentAtMs;
    int arrivedBytes;
    int readBytes;
    int endBytes;
    long stallMs;

    Socket(Sender sender) {
      this.sender = sender;
      broker = new SimulatedConnection(SenderSimulation.this, sender, this::respond);
    }

    void send() {
      earlierRequests = arrivedRequests();
      inFlight = true;
      sentAtMs = nowMs;
      arrivedBytes = 0;
      readBytes = 0;
      endBytes = Math.min(sender.burst * sender.requestBytes, sender.stallsAfterBytes);
    }

    void transfer() {
      if (arrivedBytes < endBytes) {
        int window = broker.isReading() ? endBytes : readBytes + sender.receiveBufferBytes;
        int step = Math.ceilDiv(sender.bytesPerS, 1000 / TICK_MS);
        arrivedBytes += Math.clamp(Math.min(endBytes, window) - arrivedBytes, 0, step);
      } else if (sender.stalls() && broker.isReading()) {
        stallMs += TICK_MS;
        longestStallMs = Math.max(longestStallMs, stallMs);
      }
    }

    void read() {
      if (isClosed() || inputEnded) {
        return;
      }
      if (broker.isReading()) {
        readArrived();
      }
      if (hasLeft && arrivedBytes == endBytes) {
        broker.lifecycle.disconnect();
      }
      if (isAbandoned() && readBytes == endBytes && (hasLeft || broker.isReading())) {
        endInput();
      }
    }

    private void readArrived() {
      // Reading a spooled request less often changes no decision, and shortens the run.
      if (broker.isSpooling() && arrivedBytes < endBytes && nowMs % CHECK_MS != 0) {
        return;
      }
      int readable =
          arrivedBytes - (arrivedBytes == endBytes ? 0 : arrivedBytes % sender.unitBytes);
      while (readBytes < readable && broker.isReading()) {
        int offset = readBytes % sender.requestBytes;
        int bytes = Math.min(readable - readBytes, sender.requestBytes - offset);
        bytes = Math.min(bytes, offset == 0 ? 1020 : 32 << 20);
        if (offset == 0) {
          broker.readStart(bytes);
        } else {
          broker.read(bytes);
        }
        readBytes += bytes;
      }
    }

    void respond() {
      if (!isAbandoned() && broker.stored % sender.burst == 0) {
        inFlight = false;
        lastResponseMs = sender.isProbe ? lastResponseMs : nowMs;
        lastLargeResponseMs = sender.requestBytes > SMALL_BYTES ? nowMs : lastLargeResponseMs;
        sender.responses++;
        sender.requests--;
        sender.nextSendMs = nowMs + sender.pauseMs;
        sender.longestRequestMs = Math.max(sender.longestRequestMs, nowMs - sentAtMs);
        if (sender.requests == 0 || sender.reconnects) {
          sender.socket = null;
          endInput();
        }
      }
    }

    void check() {
      Optional<ConnectionTimeouts.Close> close =
          isClosed() ? Optional.empty() : broker.check(CHECK_MS);
      if (close.isPresent()) {
        broker.close(close.get().reason());
        if (!isAbandoned()) {
          sender.closes.add(close.get());
          retry(sender);
        }
      }
    }

    boolean isAbandoned() {
      return !equals(sender.socket);
    }

    int arrivedRequests() {
      return earlierRequests + arrivedBytes / sender.requestBytes;
    }

    private boolean isClosed() {
      return broker.lifecycle.isClosed();
    }

    private void endInput() {
      inputEnded = true;
      broker.endInput();
    }
  }
}
