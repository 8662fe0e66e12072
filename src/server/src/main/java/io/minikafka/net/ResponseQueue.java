package io.minikafka.net;

import io.minikafka.net.memory.NetMemory;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the responses of one connection. The queue moves them to the event loop, restores request
 * order if the protocol requires it, and encodes them. During a burst, in which the connection
 * handles the requests it has just read, responses accumulate for one socket write.
 *
 * <p>Any thread may call {@link #settle}. Everything else runs on the event loop.
 */
final class ResponseQueue {
  /** At this size, output is flushed without waiting for {@link #endBurst}. */
  private static final long FLUSH_BYTES = 1 << 20;

  /** The connection stops reading when this many responses wait for an earlier response. */
  private static final int MAX_QUEUED = 256;

  private final ChannelHandlerContext socket;
  private final NetMemory memory;
  private final ResponseEncoder encoder;
  private final Lifecycle lifecycle;
  private final Listener listener;
  private final Runnable deliverTask;
  private final Runnable flushTask;

  /** The requests that other threads have completed. The event loop drains them. */
  private final Queue<Request> arrived = new ConcurrentLinkedQueue<>();

  private final AtomicBoolean emptying = new AtomicBoolean();

  // Touched only by the event loop.
  private final Deque<Request> ordered = new ArrayDeque<>();
  private @Nullable Request deferred;
  private @Nullable Runnable startDeferred;
  private int queued;
  private boolean inBurst;
  private boolean flushScheduled;
  private boolean closing;
  private long unsentBytes;
  private long unsentMemoryBytes;
  private long sentBytes;

  /** Callbacks to the connection, on the event loop. */
  interface Listener {
    /** The request's frame is no longer needed. */
    void onSettled(Request request);

    /** The socket has accepted responses. */
    void onSent();

    void close(CloseReason reason);
  }

  /**
   * @param watch wraps each task that this queue runs on the event loop
   */
  ResponseQueue(
      ChannelHandlerContext socket,
      NetMemory memory,
      ResponseEncoder encoder,
      Lifecycle lifecycle,
      Listener listener,
      Consumer<Runnable> watch) {
    this.socket = socket;
    this.memory = memory;
    this.encoder = encoder;
    this.lifecycle = lifecycle;
    this.listener = listener;
    Runnable deliver = this::deliverArrived;
    Runnable flush = this::flushScheduled;
    this.deliverTask = () -> watch.accept(deliver);
    this.flushTask = () -> watch.accept(flush);
  }

  /** Returns the size of the encoded responses that are not completely sent. */
  long unsentBytes() {
    return unsentBytes + encoder.bytes();
  }

  /** Returns how many unsent bytes are in memory rather than in files. */
  long unsentMemoryBytes() {
    return unsentMemoryBytes + encoder.memoryBytes();
  }

  /**
   * Returns the total bytes that the socket has accepted. A large buffer or file range counts only
   * once all of it is accepted.
   */
  long sentBytes() {
    return sentBytes;
  }

  /**
   * Reserves a place in line if the request is ordered, meaning that its response must be sent in
   * request order.
   */
  void expect(Request request) {
    if (request.ordered && !lifecycle.isDisconnected()) {
      ordered.add(request);
    }
  }

  /**
   * Starts a request as soon as all earlier ordered requests have completed. At most one request
   * can wait like this; see {@link #isBlocked}.
   */
  void startInTurn(Request request, Runnable start) {
    if (ordered.peek() == request) {
      start.run();
    } else {
      deferred = request;
      startDeferred = start;
    }
  }

  /** The request waiting in {@link #startInTurn}. */
  @Nullable Request deferred() {
    return deferred;
  }

  /** Whether the connection must stop reading until its oldest request completes. */
  boolean isBlocked() {
    return deferred != null || queued >= MAX_QUEUED || (queued > 0 && memory.hasManyAnswers());
  }

  /** Defers flushing until {@link #endBurst}, or until {@link #FLUSH_BYTES} have accumulated. */
  void beginBurst() {
    inBurst = true;
  }

  void endBurst() {
    inBurst = false;
    flush();
  }

  /** Accepts a request's response. Call it once per request, on any thread. */
  void settle(Request request, Response response) {
    request.response = response;
    if (socket.executor().inEventLoop()) {
      deliver(request, response);
      flushLater();
      return;
    }
    arrived.add(request);
    if (emptying.compareAndSet(false, true)) {
      try {
        socket.executor().execute(deliverTask);
      } catch (RejectedExecutionException e) {
        // The event loop has ended, and every connection with it.
        arrived.forEach(ResponseQueue::drop);
      }
    }
  }

  private static void drop(Request request) {
    request.frame.release();
    if (request.response != null) {
      request.response.discard();
    }
  }

  private void deliverArrived() {
    emptying.set(false);
    Request next;
    while ((next = arrived.poll()) != null) {
      if (next.response != null) {
        deliver(next, next.response);
      }
    }
    if (!inBurst) {
      flush();
    }
  }

  private void deliver(Request request, Response response) {
    try {
      if (lifecycle.isDisconnected()) {
        response.discard();
      } else if (!request.ordered) {
        send(response);
      } else if (ordered.peek() == request) {
        ordered.remove();
        send(response);
        sendInOrder();
      } else {
        queued++;
        request.queuedBytes = Request.OVERHEAD_BYTES + response.heapBytes();
        memory.addAnswers(request.queuedBytes);
      }
    } finally {
      // Notify the listener last, because it may close the connection if it sees no request in
      // flight and nothing to send.
      listener.onSettled(request);
    }
  }

  private void sendInOrder() {
    while (true) {
      Request head = ordered.peek();
      if (head == null) {
        return;
      }
      if (head.queuedBytes > 0) {
        ordered.remove();
        send(dequeue(head));
      } else if (head == deferred && startDeferred != null) {
        Runnable start = startDeferred;
        deferred = null;
        startDeferred = null;
        start.run();
      } else {
        return;
      }
    }
  }

  private Response dequeue(Request request) {
    queued--;
    memory.releaseAnswers(request.queuedBytes);
    return Objects.requireNonNull(request.response);
  }

  private void send(Response response) {
    if (closing) {
      response.discard();
      return;
    }
    response.encode(encoder);
    Optional<CloseReason> reason = response.closes();
    closing = reason.isPresent();
    if (encoder.bytes() >= FLUSH_BYTES || closing) {
      flush();
    }
    if (reason.isPresent()) {
      var _ =
          socket
              .writeAndFlush(Unpooled.EMPTY_BUFFER)
              .addListener(_ -> listener.close(reason.get()));
    }
  }

  private void flushLater() {
    if (!inBurst && !flushScheduled && encoder.bytes() > 0) {
      flushScheduled = true;
      socket.executor().execute(flushTask);
    }
  }

  private void flushScheduled() {
    flushScheduled = false;
    if (!inBurst) {
      flush();
    }
  }

  private void flush() {
    if (lifecycle.isDisconnected() || encoder.bytes() == 0) {
      return;
    }
    ChannelPromise sent = socket.newPromise();
    ResponseEncoder.PendingWrite pendingWrite = encoder.writeTo(socket, this::taken, sent);

    unsentBytes += pendingWrite.bytes();
    unsentMemoryBytes += pendingWrite.memoryBytes();
    sent.addListener(done -> {
      unsentBytes -= pendingWrite.bytes();
      unsentMemoryBytes -= pendingWrite.memoryBytes();
      sentBytes += done.isSuccess() ? pendingWrite.untoldBytes() : 0;
      pendingWrite.release();
      if (!done.isSuccess()) {
        // The client may have received an incomplete response, so no other response may follow.
        closing = true;
        encoder.dropAll();
        lifecycle.disconnect();
      } else {
        listener.onSent();
      }
    });
    socket.flush();
  }

  private void taken(long bytes) {
    sentBytes += bytes;
  }

  /** Discards all queued responses, and the request that waits for its turn. */
  void close() {
    encoder.dropAll();
    for (Request request : ordered) {
      if (request.queuedBytes > 0) {
        dequeue(request).discard();
      }
    }
    ordered.clear();
    Request neverStarted = deferred;
    deferred = null;
    startDeferred = null;
    if (neverStarted != null) {
      listener.onSettled(neverStarted);
    }
  }
}
