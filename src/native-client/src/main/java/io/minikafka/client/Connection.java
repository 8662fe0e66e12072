package io.minikafka.client;

import io.minikafka.Timers;
import io.minikafka.codec.MalformedException;
import io.minikafka.protocol.Api;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Frames;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One TCP connection with pipelined requests. The constructor connects, and a closed connection is
 * never reopened.
 *
 * <p>{@link #call} is thread-safe and never blocks. If all unanswered requests fit easily in the
 * socket's send buffer, a write cannot block, so the calling thread may write its request itself.
 * Otherwise it queues the request for a writer thread.
 *
 * <p>A reader thread completes each {@link Exchange} (a request and its future response). When the
 * connection ends, the same thread fails the remaining exchanges, in send order. A response
 * therefore never races with those failures.
 *
 * <p>A request that times out ({@link RequestDeadlines}) closes the connection, because the
 * broker's state is unknown and a late response would have no recipient.
 *
 * <p>Responses are limited to {@code maxFrameBytes}, and requests to the broker's maximum frame
 * size. Callers must limit the requests in flight: a producer has a bounded buffer, and a consumer
 * sends few fetches.
 */
final class Connection {
  private static final int READ_BUFFER_BYTES = 64 << 10;

  private static final int MAX_WRITE_BYTES = 256 << 10;
  private static final int ANSWER_HEAD_BYTES = Frames.LENGTH_BYTES + Frames.RESPONSE_HEADER_BYTES;

  // Constant after construction.
  private final ServerAddress server;
  private final int maxFrameBytes;
  private final Timers timers;
  private final Consumer<Connection> onClosed;
  private final Socket socket;
  private final FrameWriter writer;
  private final int directBytes;
  private final Thread readerThread;
  private final AtomicInteger correlationIds = new AtomicInteger();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition work = lock.newCondition();

  // Guarded by lock.
  private final Map<Integer, Exchange<?>> unanswered = new LinkedHashMap<>();
  private final ArrayDeque<Exchange<?>> queued = new ArrayDeque<>();
  private long unansweredBytes;
  private boolean writing;
  private final RequestDeadlines deadlines;

  /** See {@link #wasGivenUp}. */
  private boolean givenUp;

  /** Written under lock, once. */
  private volatile @Nullable ConnectionException closedBy;

  /** Set during the handshake. */
  private volatile int maxRequestBytes = Integer.MAX_VALUE;

  /**
   * Connects, blocking for at most {@code connectTimeoutMs}, and runs any TLS handshake.
   *
   * @param skipAddresses see {@link Sockets#connect(ServerAddress, int, int)}
   * @param onClosed runs once on the reader thread, after all unanswered requests have failed
   */
  Connection(
      ClientSettings settings,
      int skipAddresses,
      Timers timers,
      ThreadFactory threads,
      Consumer<Connection> onClosed)
      throws IOException {
    this.server = settings.server();
    this.maxFrameBytes = settings.maxFrameBytes();
    this.timers = timers;
    this.deadlines = new RequestDeadlines(timers, this::checkDeadlines);
    this.onClosed = onClosed;
    this.socket = Sockets.connect(server, skipAddresses, settings.connectTimeoutMs());
    try {
      socket.setTcpNoDelay(true);
      socket.setKeepAlive(true);
      Socket stream =
          settings.tls().isPresent()
              ? settings.tls().get().handshake(socket, server, settings.connectTimeoutMs())
              : socket;
      writer = new FrameWriter(stream.getOutputStream());
      // Use only part of the buffer, because the kernel's overhead counts against it.
      directBytes = socket.getSendBufferSize() / 4;
      InputStream in = new BufferedInputStream(stream.getInputStream(), READ_BUFFER_BYTES);
      readerThread = threads.newThread(() -> readUntilClosed(in));
    } catch (IOException | RuntimeException | Error e) {
      socket.close();
      throw e;
    }
    readerThread.start();
    threads.newThread(this::writeUntilClosed).start();
  }

  /**
   * Sends a request. If the connection is closed or the request is too large, the returned exchange
   * has already failed and {@link Exchange#mayHaveBeenSent} is false.
   */
  <Q, R> Exchange<R> call(Call<Q, R> call, Q request, int timeoutMs) {
    int id = call.api() == Api.HELLO ? Handshake.CORRELATION_ID : correlationIds.incrementAndGet();
    long nowNanos = timers.nanoTime();
    Exchange<R> exchange = new Exchange<>(call, Frame.of(call, id, request), nowNanos, timeoutMs);
    if (exchange.bytes - Frames.LENGTH_BYTES > maxRequestBytes) {
      exchange.fail(tooLarge(exchange));
      return exchange;
    }
    boolean direct;
    ConnectionException closed;
    lock.lock();
    try {
      closed = closedBy;
      if (closed != null) {
        direct = false;
      } else {
        unanswered.put(id, exchange);
        unansweredBytes += exchange.bytes;
        deadlines.await(exchange);
        direct = !writing && queued.isEmpty() && unansweredBytes <= directBytes;
        if (direct) {
          writing = true;
          exchange.begin(nowNanos);
        } else {
          queued.add(exchange);
          work.signal();
        }
      }
    } finally {
      lock.unlock();
    }
    if (closed != null) {
      exchange.fail(closed);
    } else if (direct) {
      write(List.of(exchange));
    }
    return exchange;
  }

  /**
   * Sets the size above which a request fails without being sent. If such a request were sent, the
   * broker would close the connection, failing the other requests too.
   */
  void limitRequests(int maxBytes) {
    maxRequestBytes = maxBytes;
  }

  private ServerException tooLarge(Exchange<?> exchange) {
    return new ServerException(
        ErrorCode.MESSAGE_TOO_LARGE,
        "%s: %s of %d bytes; the server's frame size limit is %d"
            .formatted(
                ErrorCode.MESSAGE_TOO_LARGE,
                exchange,
                exchange.bytes - Frames.LENGTH_BYTES,
                maxRequestBytes));
  }

  boolean isOpen() {
    return closedBy == null;
  }

  /**
   * Whether the client closed the connection. If so, requests in transit may still reach the broker
   * and be processed. If the broker or the network closed the connection, the broker no longer
   * accepts them.
   */
  boolean wasGivenUp() {
    lock.lock();
    try {
      return givenUp;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Closes the connection, from any thread. The reader then fails the unanswered requests with
   * {@code why}.
   */
  void close(ConnectionException why) {
    close(why, true);
  }

  private void close(ConnectionException why, boolean bySelf) {
    lock.lock();
    try {
      if (closedBy != null) {
        return;
      }
      closedBy = why;
      givenUp = bySelf;
      queued.clear();
      deadlines.end();
      work.signalAll();
      // Close under the lock, so that no byte can be sent after the reader fails the exchanges and
      // their owners reuse the buffers.
      socket.close();
    } catch (IOException e) {
      // The connection counts as closed anyway.
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits after {@link #close} until all requests have failed. Returns at once on the reader
   * thread.
   */
  void awaitEnd() throws InterruptedException {
    if (Thread.currentThread() != readerThread) {
      readerThread.join();
    }
  }

  private void writeUntilClosed() {
    List<Exchange<?>> exchanges = new ArrayList<>();
    while (takeForWrite(exchanges)) {
      write(exchanges);
      exchanges.clear();
    }
  }

  /** Waits for something to write; false when the connection is closed. */
  private boolean takeForWrite(List<Exchange<?>> exchanges) {
    lock.lock();
    try {
      while (closedBy == null && (writing || queued.isEmpty())) {
        work.awaitUninterruptibly();
      }
      if (closedBy != null) {
        return false;
      }
      writing = true;
      int bytes = 0;
      do {
        Exchange<?> next = queued.remove();
        next.begin(timers.nanoTime());
        bytes += next.bytes;
        exchanges.add(next);
      } while (!queued.isEmpty() && bytes + queued.element().bytes <= MAX_WRITE_BYTES);
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Called only by the thread that set {@link #writing}. */
  private void write(List<Exchange<?>> exchanges) {
    try {
      for (Exchange<?> exchange : exchanges) {
        Frame frame = exchange.frame;
        exchange.frame = null;
        if (frame != null) {
          writer.write(frame);
        }
      }
      writer.flush();
    } catch (Throwable e) {
      // A partial frame may have been sent, so the stream is unusable.
      close(lost(e), false);
    }
    lock.lock();
    try {
      writing = false;
      if (!queued.isEmpty()) {
        work.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  private void readUntilClosed(InputStream in) {
    try {
      ByteBuffer head = ByteBuffer.allocate(ANSWER_HEAD_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      while (readAnswer(in, head)) {}
    } catch (Throwable e) {
      // This includes OutOfMemoryError, because no other thread would fail the waiting requests.
      close(lost(e), false);
    }
    failAllUnanswered();
    onClosed.accept(this);
  }

  /** Reads one response and completes its exchange. Returns false if the connection is unusable. */
  private boolean readAnswer(InputStream in, ByteBuffer head) throws IOException {
    int read = in.readNBytes(head.array(), 0, ANSWER_HEAD_BYTES);
    // While the counter is 0, only the handshake request (Hello) has been sent, so this is its
    // response.
    if (correlationIds.get() == 0) {
      Handshake.check(head, read);
    }
    if (read < ANSWER_HEAD_BYTES) {
      throw new EOFException(
          read == 0
              ? "the server closed the connection"
              : "the connection closed in the middle of a response");
    }
    int length = head.getInt(0);
    if (length < Frames.RESPONSE_HEADER_BYTES || length > maxFrameBytes) {
      return refuse(
          "a response declares %s bytes; maxFrameBytes is %d"
              .formatted(Integer.toUnsignedString(length), maxFrameBytes));
    }
    ByteBuffer body = ResponseBody.read(in, length - Frames.RESPONSE_HEADER_BYTES, this::pieceCame);
    int id = head.getInt(Frames.LENGTH_BYTES);
    Exchange<?> exchange = unanswered(id);
    if (exchange == null) {
      return refuse("a response has an unknown correlation id");
    }
    Runnable completion;
    try {
      completion = exchange.read(head.getShort(Frames.LENGTH_BYTES + 4) & 0xffff, body);
    } catch (MalformedException e) {
      // The exchange stays unanswered, and fails in order when the connection closes.
      return refuse("the response to %s is malformed: %s".formatted(exchange, e.getMessage()));
    }
    lock.lock();
    try {
      unanswered.remove(id);
      unansweredBytes -= exchange.bytes;
      deadlines.answered(exchange);
    } finally {
      lock.unlock();
    }
    completion.run();
    return true;
  }

  private @Nullable Exchange<?> unanswered(int id) {
    lock.lock();
    try {
      return unanswered.get(id);
    } finally {
      lock.unlock();
    }
  }

  private void pieceCame() {
    lock.lock();
    try {
      deadlines.pieceCame();
    } finally {
      lock.unlock();
    }
  }

  private boolean refuse(String what) {
    close(
        new ConnectionException(
            "%s: %s; is this a minikafka data port?".formatted(server, what), null));
    return false;
  }

  private void failAllUnanswered() {
    List<Exchange<?>> left;
    ConnectionException why;
    lock.lock();
    try {
      left = List.copyOf(unanswered.values());
      unanswered.clear();
      ConnectionException known = closedBy;
      why = known != null ? known : new ConnectionException(server + ": closed", null);
    } finally {
      lock.unlock();
    }
    left.forEach(exchange -> exchange.fail(why));
  }

  private ConnectionException lost(Throwable e) {
    Object reason = e instanceof IOException ? e.getMessage() : e;
    return new ConnectionException(
        "the connection to %s was lost: %s".formatted(server, reason), e);
  }

  private void checkDeadlines() {
    Exchange<?> late;
    lock.lock();
    try {
      late = closedBy == null ? deadlines.overdue(unanswered.values()).orElse(null) : null;
    } finally {
      lock.unlock();
    }
    if (late != null) {
      close(
          new ConnectionException(
              "%s did not respond to %s within %d ms".formatted(server, late, late.timeoutMs),
              null));
    }
  }
}
