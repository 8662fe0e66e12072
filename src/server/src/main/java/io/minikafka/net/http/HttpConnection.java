package io.minikafka.net.http;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.Timers;
import io.minikafka.net.http.HttpConnections.State;
import io.minikafka.net.socket.HandshakeGate;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the timeouts of one connection of the HTTP port, and reports its state to {@link
 * HttpConnections}. It is the first handler in the pipeline, or the first after TLS, so it sees the
 * traffic before HTTP is decoded. It passes all data on unchanged.
 *
 * <p>Over HTTP/1, the request timeout runs from a request's first byte until {@link
 * #requestReceived} or the start of the response. Over HTTP/2, the codec provides the state of each
 * stream. A stream whose request is complete, or whose response has begun, makes the connection
 * busy for as long as the stream is open. The request and idle timeouts do not close a busy
 * connection. Other streams and pings do not make a connection busy.
 *
 * <p>The connection is counted while its channel is active. A change of protocol, such as an
 * upgrade to HTTP/2, removes all handlers from the pipeline, so this handler adds itself again.
 * Only {@link #exempt} removes it permanently.
 *
 * <p>Everything runs on the channel's event loop, except that any thread may call {@link #close},
 * {@link #evict}, {@link #isStalled}, {@link #isIdle}, {@link #address} and {@link #requestEnded}.
 */
final class HttpConnection extends ChannelDuplexHandler {
  /** The longest time between two checks of the timeouts. Short timeouts are checked more often. */
  private static final long MAX_CHECK_INTERVAL_MS = 1000;

  private static final int CHECKS_PER_TIMEOUT = 8;

  /**
   * A write of up to this size is taken to be an HTTP/2 control frame, and not part of a response.
   * The acknowledgement of a ping has this size.
   */
  private static final int MAX_CONTROL_FRAME_BYTES = 17;

  private final HttpConnections connections;

  // Accessed only by the event loop, except that close() reads the context. The context is set
  // before another thread can close this connection.
  private @Nullable ChannelHandlerContext context;
  private Timers.@Nullable Timer nextCheck;
  private Optional<Http2Connection> http2 = Optional.empty();
  private Optional<OpenCalls> calls = Optional.empty();
  private State state = State.UNUSED;

  /** Whether the connection belongs to a port that has its own limits. */
  private boolean exempted;

  /** When response data was last written, or sending was last found not to be blocked. */
  private long sentNanos;

  /** Whether the connection has served a request. */
  private boolean used;

  /**
   * Whether an HTTP/1 response was written since the last {@link #updateState}, which then makes
   * this the newest of the used connections.
   */
  private boolean wroteSinceUpdate;

  /**
   * Whether the request timeout is running. It starts with the connection, and again when a later
   * request begins to arrive.
   */
  private boolean awaitingRequest = true;

  private long awaitingSinceNanos;

  /** When the connection last had a request or a response. The idle timeout runs from then. */
  private volatile long usedNanos;

  /** The requests between {@link #requestStarted} and their end. */
  private int requests;

  /** Whether those requests found room to make the connection {@link State#SERVING}. */
  private boolean serving;

  /** Whether any request of the connection had valid credentials. */
  private boolean authenticated;

  /** The ID of the last HTTP/2 stream that the client has opened. */
  private int lastStreamId;

  /** Read by any thread. */
  private volatile boolean stalled;

  /** The client's address, if the connection has TLS. It is set before the handshake is queued. */
  private String address = "";

  HttpConnection(HttpConnections connections) {
    this.connections = connections;
  }

  /** Call it before this handler is added to the pipeline. */
  void countCalls(Channel channel, CallMemory memory) {
    calls = Optional.of(new OpenCalls(channel, this, memory));
    channel.attr(OpenCalls.KEY).set(calls.get());
  }

  /**
   * Netty lets only a sharable handler be added again after its removal. Each connection still has
   * its own instance.
   */
  @Override
  public boolean isSharable() {
    return true;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    if (!connections.admit(this)) {
      close(HttpCloseReason.CONNECTION_LIMIT);
      return;
    }
    awaitingSinceNanos = connections.timers().nanoTime();
    usedNanos = awaitingSinceNanos;
    sentNanos = awaitingSinceNanos;
    scheduleCheck(ctx);
    // Unlike an ordinary task, a scheduled one runs after the loop has polled its sockets again.
    var _ = ctx.executor().schedule(() -> connections.polled(this), 0, MILLISECONDS);
    ctx.pipeline().addLast(new InvalidRequests());
    ctx.fireChannelActive();
    SslHandler tls = ctx.pipeline().get(SslHandler.class);
    if (tls != null) {
      SocketAddress peer = ctx.channel().remoteAddress();
      tls.handshakeFuture().addListener(done -> connections.handshakeEnded(peer, done.cause()));
      address = peer instanceof InetSocketAddress ip ? ip.getAddress().getHostAddress() : "";
      ctx.pipeline().addFirst(new HandshakeGate(this::address, this::reportState));
      // handlerRemoved() adds this handler again after the TLS handler. There the handshake does
      // not look like a request and a response.
      ctx.pipeline().remove(this);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    unregister();
    ctx.fireChannelInactive();
  }

  /** Also unregisters a connection that was closed before it became active. */
  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    if (exempted || !ctx.channel().isActive()) {
      unregister();
    } else {
      // Add it later, because the code that removes the handlers may still be iterating over them.
      ctx.executor().execute(() -> reinsert(ctx.channel()));
    }
  }

  private void reinsert(Channel channel) {
    ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
    if (!channel.isActive()) {
      unregister();
    } else if (tls == null) {
      channel.pipeline().addFirst(this);
    } else {
      // A client that does not read must not delay the close.
      ((SslHandler) tls.handler()).setCloseNotifyFlushTimeoutMillis(1);
      channel.pipeline().addAfter(tls.name(), null, this);
    }
  }

  /** Removes this handler permanently. Call it before the connection is counted. */
  void exempt(ChannelPipeline pipeline) {
    exempted = true;
    pipeline.remove(this);
    unregister();
  }

  /** A disconnect, a reset or a TLS error is routine, so it only closes the connection. */
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof IOException || cause.getCause() instanceof SSLException) {
      ctx.close();
    } else {
      ctx.fireExceptionCaught(cause);
    }
  }

  void unregister() {
    connections.ended(this);
    calls.ifPresent(OpenCalls::release);
    if (nextCheck != null) {
      nextCheck.cancel();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (!awaitingRequest && http2.isEmpty()) {
      awaitRequest();
    }
    ctx.fireChannelRead(message);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    calls.ifPresent(OpenCalls::shed);
    ctx.fireChannelReadComplete();
    updateState(ctx);
  }

  /** The HTTP/2 codec keeps asking for data after {@link HttpLimits#setReading} has stopped it. */
  @Override
  public void read(ChannelHandlerContext ctx) {
    if (ctx.channel().config().isAutoRead()) {
      ctx.read();
    }
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    if (!(message instanceof ByteBuf bytes) || bytes.readableBytes() > MAX_CONTROL_FRAME_BYTES) {
      sentNanos = connections.timers().nanoTime();
    }
    if (http2(ctx).isEmpty()) {
      used = true;
      wroteSinceUpdate = true;
      awaitingRequest = false;
      usedNanos = connections.timers().nanoTime();
    }
    ctx.write(message, promise);
  }

  @Override
  public void flush(ChannelHandlerContext ctx) {
    ctx.flush();
    updateState(ctx);
  }

  /**
   * Closes the connection, even with requests in flight. This bypasses the HTTP codec, whose
   * graceful shutdown could wait for the client.
   */
  void close(HttpCloseReason reason) {
    connections.closing(reason);
    if (context != null) {
      context.close();
    }
  }

  /** Whether the client has read nothing of a pending response for a second. */
  boolean isStalled() {
    return stalled;
  }

  /** Whether the connection has had no request or response for a second. */
  boolean isIdle() {
    return connections.timers().nanoTime() - usedNanos >= SECONDS.toNanos(1);
  }

  String address() {
    return address;
  }

  /** Closes the connection to free memory. */
  void evict() {
    connections.warn(
        "memory",
        "Closed the HTTP connection whose open calls held the most memory. If its client is well-behaved, raise the heap size (-Xmx).");
    close(HttpCloseReason.MEMORY_LIMIT);
  }

  private void scheduleCheck(ChannelHandlerContext ctx) {
    HttpSettings settings = connections.settings();
    long everyMs =
        Math.min(MAX_CHECK_INTERVAL_MS, settings.requestTimeoutMs() / CHECKS_PER_TIMEOUT);
    if (settings.idleTimeoutMs() > 0) {
      everyMs = Math.min(everyMs, settings.idleTimeoutMs() / CHECKS_PER_TIMEOUT);
    }
    nextCheck =
        connections
            .timers()
            .after(
                MILLISECONDS.toNanos(Math.max(1, everyMs)),
                () -> ctx.executor().execute(() -> checkTimeouts(ctx)));
  }

  private void checkTimeouts(ChannelHandlerContext ctx) {
    if (!ctx.channel().isActive()) {
      return;
    }
    updateState(ctx);
    HttpSettings settings = connections.settings();
    long now = connections.timers().nanoTime();
    if (state == State.QUEUED) {
      awaitRequest();
    }
    boolean unread = isSendBlocked(ctx);
    stalled = unread && now - sentNanos >= MILLISECONDS.toNanos(MAX_CHECK_INTERVAL_MS);
    if (unread && now - sentNanos >= MILLISECONDS.toNanos(settings.sendTimeoutMs())) {
      close(HttpCloseReason.SEND_TIMEOUT);
    } else if (state == State.BUSY || (state == State.SERVING && !awaitingRequest)) {
      scheduleCheck(ctx);
    } else if (awaitingRequest
        && now - awaitingSinceNanos >= MILLISECONDS.toNanos(settings.requestTimeoutMs())) {
      close(HttpCloseReason.REQUEST_TIMEOUT);
    } else if (settings.idleTimeoutMs() > 0
        && now - usedNanos >= MILLISECONDS.toNanos(settings.idleTimeoutMs())) {
      close(HttpCloseReason.IDLE);
    } else {
      scheduleCheck(ctx);
    }
  }

  /**
   * Whether a response is pending because the client does not read it. If not, the send timeout
   * starts again.
   */
  private boolean isSendBlocked(ChannelHandlerContext ctx) {
    boolean blocked =
        !ctx.channel().isWritable() || http2(ctx).map(this::anyStreamBlocked).orElse(false);
    if (!blocked) {
      sentNanos = connections.timers().nanoTime();
    }
    return blocked;
  }

  private boolean anyStreamBlocked(Http2Connection streams) {
    Http2RemoteFlowController flow = streams.remote().flowController();
    // The HTTP server holds a response back while its stream is not writable, so the flow
    // controller may have no queued data for a blocked stream.
    return flow != null
        && any(
            streams,
            stream ->
                flow.hasFlowControlled(stream) || (isBusy(stream) && !flow.isWritable(stream)));
  }

  /** Reports the connection's state and the memory of its calls, which traffic may have changed. */
  private void updateState(ChannelHandlerContext ctx) {
    reportState(ctx);
    calls.ifPresent(OpenCalls::report);
  }

  private void reportState(ChannelHandlerContext ctx) {
    Optional<Http2Connection> streams = http2(ctx);
    State now = streams.map(open -> http2State(ctx, open)).orElseGet(() -> notBusy(ctx));
    if (now != state || wroteSinceUpdate) {
      state = now;
      wroteSinceUpdate = false;
      connections.setState(now, this);
    }
  }

  private State http2State(ChannelHandlerContext ctx, Http2Connection streams) {
    int lastStream = streams.remote().lastStreamCreated();
    if (lastStream != lastStreamId) {
      lastStreamId = lastStream;
      usedNanos = connections.timers().nanoTime();
      // If the new stream is already closed, it got its response or was reset.
      used |= streams.numActiveStreams() == 0;
    }
    if (anyBusy(streams) && !isUpgrading(ctx)) {
      used = true;
      awaitingRequest = false;
      usedNanos = connections.timers().nanoTime();
      return State.BUSY;
    }
    if (streams.numActiveStreams() == 0) {
      awaitingRequest = false;
    } else if (!awaitingRequest) {
      awaitRequest();
    }
    return notBusy(ctx);
  }

  /**
   * Whether the body of an {@code Upgrade: h2c} request is still arriving over HTTP/1. The HTTP/2
   * codec considers that request complete from the start.
   */
  private static boolean isUpgrading(ChannelHandlerContext ctx) {
    return ctx.pipeline().get(HttpRequestDecoder.class) != null;
  }

  private State notBusy(ChannelHandlerContext ctx) {
    if (serving) {
      return State.SERVING;
    }
    if (requests > 0) {
      return authenticated ? State.AUTHENTICATED : State.ANONYMOUS;
    }
    if (used) {
      return State.USED;
    }
    return HandshakeGate.isWaiting(ctx.pipeline()) ? State.QUEUED : State.UNUSED;
  }

  private static boolean anyBusy(Http2Connection streams) {
    return any(streams, HttpConnection::isBusy);
  }

  private static boolean any(Http2Connection streams, Predicate<Http2Stream> condition) {
    try {
      return streams.forEachActiveStream(stream -> !condition.test(stream)) != null;
    } catch (Http2Exception e) {
      throw new AssertionError("looking at streams cannot fail", e);
    }
  }

  /**
   * Whether the client has sent its whole request, or the response has begun while the client is
   * still sending.
   */
  private static boolean isBusy(Http2Stream stream) {
    return switch (stream.state()) {
      case HALF_CLOSED_REMOTE -> true;
      case OPEN -> stream.isHeadersSent();
      case IDLE, RESERVED_LOCAL, RESERVED_REMOTE, HALF_CLOSED_LOCAL, CLOSED -> false;
    };
  }

  /**
   * Keeps the connection from being replaced during a request, if the limits allow it. Run the
   * result when the request has ended.
   */
  Runnable requestStarted() {
    requests++;
    serving = serving || connections.hasRoomForRequest();
    reportState();
    return this::requestEnded;
  }

  /** Any thread, because a blocking route ends its response on a worker. */
  private void requestEnded() {
    if (context != null && !context.executor().inEventLoop()) {
      context.executor().execute(this::requestEnded);
      return;
    }
    requests--;
    serving &= requests > 0;
    reportState();
  }

  void setAuthenticated() {
    authenticated = true;
    if (state == State.ANONYMOUS) {
      reportState();
    }
  }

  boolean isAuthenticated() {
    return authenticated;
  }

  private void reportState() {
    if (context != null) {
      reportState(context);
    }
  }

  /**
   * Stops the request timeout of an HTTP/1 request. Over HTTP/2, the stream's state shows that the
   * request is complete.
   */
  void requestReceived() {
    if (http2.isEmpty()) {
      awaitingRequest = false;
      usedNanos = connections.timers().nanoTime();
    }
  }

  private void awaitRequest() {
    awaitingRequest = true;
    awaitingSinceNanos = connections.timers().nanoTime();
  }

  /** The HTTP/2 state of the connection, which is present once the preface has arrived. */
  private Optional<Http2Connection> http2(ChannelHandlerContext ctx) {
    if (http2.isEmpty()) {
      http2 =
          Optional.ofNullable(ctx.pipeline().get(Http2ConnectionHandler.class))
              .map(Http2ConnectionHandler::connection);
    }
    return http2;
  }
}
