package io.minikafka.net.http;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.Timers;
import io.minikafka.net.http.HttpConnections.State;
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
import java.net.SocketAddress;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One connection of the HTTP port as its bounds see it: the first handler of its pipeline, before
 * anything is decoded, which looks at what goes by and changes nothing.
 *
 * <p>Over HTTP/1 a request has one time limit, from its first byte until {@link #requestReceived}
 * or the response. Over HTTP/2 the codec knows the streams: one whose request came whole, or that
 * is being answered, keeps its connection for as long as it is open; all others do not, and nor do
 * pings.
 *
 * <p><b>Life-cycle.</b> Begins with the channel's activity and ends with it. Who takes all handlers
 * out for another protocol (an upgrade to HTTP/2 does) does not take this one out: it comes back.
 * It goes, and counts nothing, only when it is told to ({@link #exempt}).
 *
 * <p><b>Threads.</b> The channel's event loop, except for {@link #close}.
 */
final class HttpConnection extends ChannelDuplexHandler {
  /** Looks come at least so often, and more often when time-outs are short. */
  private static final long MAX_CHECK_INTERVAL_MS = 1000;

  private static final int CHECKS_PER_TIMEOUT = 8;

  /** Frames of HTTP/2 that carry nothing of an answer, such as those that answer pings. */
  private static final int MAX_CONTROL_FRAME_BYTES = 17;

  private final HttpConnections connections;

  // Touched only by the event loop; the context is set before anybody else can know of this.
  private @Nullable ChannelHandlerContext context;
  private Timers.@Nullable Timer nextCheck;
  private Optional<Http2Connection> http2 = Optional.empty();
  private Optional<OpenCalls> calls = Optional.empty();
  private State state = State.UNUSED;

  /** Whether it is somebody else's. */
  private boolean exempted;

  /** When something of an answer last went out. */
  private long sentNanos;

  /** Whether it has asked for something before. */
  private boolean used;

  /** Whether its place in the order of those that wait is old. */
  private boolean wroteSinceUpdate;

  /** Whether a request has begun to come, or is the first. */
  private boolean awaitingRequest = true;

  private long awaitingSinceNanos;

  /** When there last was a request or an answer. */
  private long usedNanos;

  /** The last one that the other side has opened. */
  private int lastStreamId;

  /** Read by any thread. */
  private volatile boolean stalled;

  HttpConnection(HttpConnections connections) {
    this.connections = connections;
  }

  /** Call before it is added to the pipeline. */
  void countCalls(Channel channel, CallMemory memory) {
    calls = Optional.of(new OpenCalls(channel, this, memory));
    channel.attr(OpenCalls.KEY).set(calls.get());
  }

  /** So that it can come back; each connection has its own. */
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
    ctx.fireChannelActive();
    SslHandler tls = ctx.pipeline().get(SslHandler.class);
    if (tls != null) {
      SocketAddress peer = ctx.channel().remoteAddress();
      tls.handshakeFuture().addListener(done -> connections.handshakeEnded(peer, done.cause()));
      // It comes back after TLS, where the handshake does not look like a request and a response.
      ctx.pipeline().remove(this);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    unregister();
    ctx.fireChannelInactive();
  }

  /** Also for one that is closed before it was active. */
  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    if (exempted || !ctx.channel().isActive()) {
      unregister();
    } else {
      // Not now: whoever takes handlers out may be going through them.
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

  /** Takes itself out, for good, before it counts. */
  void exempt(ChannelPipeline pipeline) {
    exempted = true;
    pipeline.remove(this);
    unregister();
  }

  /** That the other side is gone, or has reset, is no news. */
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof IOException || cause.getCause() instanceof SSLException) {
      ctx.close();
    } else {
      ctx.fireExceptionCaught(cause);
    }
  }

  /** It counts no more. */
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

  /** Closes it, whatever is under way, without any farewell that could wait for the other side. */
  void close(HttpCloseReason reason) {
    connections.closing(reason);
    if (context != null) {
      context.close();
    }
  }

  /** Whether its client has read nothing of a waiting response for a second. Any thread. */
  boolean isStalled() {
    return stalled;
  }

  /** Closes it to free memory. Any thread. */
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
    boolean unread = isSendBlocked(ctx);
    stalled = unread && now - sentNanos >= MILLISECONDS.toNanos(MAX_CHECK_INTERVAL_MS);
    if (unread && now - sentNanos >= MILLISECONDS.toNanos(settings.sendTimeoutMs())) {
      close(HttpCloseReason.SEND_TIMEOUT);
    } else if (state == State.BUSY) {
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

  /** Whether there is something of an answer that the other side does not take. */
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
    // What serves HTTP keeps an answer to itself while its stream may send nothing at all.
    return flow != null
        && any(
            streams,
            stream ->
                flow.hasFlowControlled(stream) || (isBusy(stream) && !flow.isWritable(stream)));
  }

  /** What it is now, as far as what went by can have changed that. */
  private void updateState(ChannelHandlerContext ctx) {
    Optional<Http2Connection> streams = http2(ctx);
    State now = streams.map(open -> http2State(ctx, open)).orElseGet(this::notBusy);
    if (now != state || wroteSinceUpdate) {
      state = now;
      wroteSinceUpdate = false;
      connections.setState(now, this);
    }
    calls.ifPresent(OpenCalls::report);
  }

  private State http2State(ChannelHandlerContext ctx, Http2Connection streams) {
    int lastStream = streams.remote().lastStreamCreated();
    if (lastStream != lastStreamId) {
      lastStreamId = lastStream;
      usedNanos = connections.timers().nanoTime();
      // One that is gone already was answered, or given up.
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
    return notBusy();
  }

  /**
   * Whether the body of an {@code Upgrade: h2c} request is still arriving over HTTP/1. The HTTP/2
   * codec considers that request complete from the start.
   */
  private static boolean isUpgrading(ChannelHandlerContext ctx) {
    return ctx.pipeline().get(HttpRequestDecoder.class) != null;
  }

  private State notBusy() {
    return used ? State.USED : State.UNUSED;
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

  /** Whether the other side has done its part, or is in the midst of a conversation. */
  private static boolean isBusy(Http2Stream stream) {
    return switch (stream.state()) {
      case HALF_CLOSED_REMOTE -> true;
      case OPEN -> stream.isHeadersSent();
      case IDLE, RESERVED_LOCAL, RESERVED_REMOTE, HALF_CLOSED_LOCAL, CLOSED -> false;
    };
  }

  /** Over HTTP/2, the codec knows this by itself. */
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

  /** Present from the preface on. */
  private Optional<Http2Connection> http2(ChannelHandlerContext ctx) {
    if (http2.isEmpty()) {
      http2 =
          Optional.ofNullable(ctx.pipeline().get(Http2ConnectionHandler.class))
              .map(Http2ConnectionHandler::connection);
    }
    return http2;
  }
}
