package io.minikafka.net.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the calls of one connection for {@link CallMemory}, on its event loop. It asks the
 * codec, because a stream holds memory until both sides have ended it, which can be long after its
 * handler has finished.
 */
public final class OpenCalls {
  static final AttributeKey<OpenCalls> KEY = AttributeKey.valueOf(OpenCalls.class, "calls");

  /**
   * The size assumed for a stream that was rejected before {@link #admit} measured it. It allows
   * for the largest headers.
   */
  private static final int UNMEASURED_BYTES = 64 << 10;

  private final Channel channel;
  private final HttpConnection connection;
  private final CallMemory memory;

  /** Null until the connection speaks HTTP/2. */
  private @Nullable Codec codec;

  private LongSupplier http1Body = () -> 0;
  private CallMemory.Usage reported = new CallMemory.Usage(0, 0, false, false);

  /** A stream's {@code size} property is the supplier that was given to {@link #admit}. */
  private record Codec(
      Http2ConnectionHandler handler,
      ChannelHandlerContext context,
      Http2Connection.PropertyKey size) {
    List<Http2Stream> streams() {
      List<Http2Stream> streams = new ArrayList<>();
      try {
        handler.connection().forEachActiveStream(streams::add);
      } catch (Http2Exception e) {
        throw new AssertionError("listing streams cannot fail", e);
      }
      return streams;
    }

    long bytes(Http2Stream stream) {
      LongSupplier measured = stream.getProperty(size);
      return CallMemory.CALL_BYTES + (measured == null ? UNMEASURED_BYTES : measured.getAsLong());
    }

    /** The memory of all streams except those that were reset, which the next flush removes. */
    long bytesAfterFlush() {
      return streams().stream().filter(one -> !one.isResetSent()).mapToLong(this::bytes).sum();
    }

    /** Resets the stream with a code that gRPC clients report as RESOURCE_EXHAUSTED. */
    void reset(Http2Stream stream) {
      var _ =
          handler.resetStream(
              context, stream.id(), Http2Error.ENHANCE_YOUR_CALM.code(), context.newPromise());
    }
  }

  OpenCalls(Channel channel, HttpConnection connection, CallMemory memory) {
    this.channel = channel;
    this.connection = connection;
    this.memory = memory;
  }

  /** The calls of the request's connection; empty if the port has no limits, as in some tests. */
  public static Optional<OpenCalls> of(HttpServerRequest request) {
    return Optional.ofNullable(((ConnectionBase) request.connection()).channel().attr(KEY).get());
  }

  /**
   * Counts a new call. If its connection would hold too much memory, resets the call and returns
   * false.
   *
   * @param bytes supplies the current size of the call's headers and messages
   */
  public boolean admit(int streamId, LongSupplier bytes) {
    Codec http2 = codec();
    Http2Stream stream = http2 == null ? null : http2.handler.connection().stream(streamId);
    if (http2 == null || stream == null) {
      return true;
    }
    stream.setProperty(http2.size, bytes);
    if (http2.bytesAfterFlush() <= memory.connectionLimitBytes()) {
      return true;
    }
    http2.reset(stream);
    return false;
  }

  /**
   * Counts the memory that a route holds for the current HTTP/1 request. Over HTTP/2, the sizes
   * come from {@link #admit}.
   */
  public void countHttp1Body(LongSupplier bytes) {
    http1Body = bytes;
  }

  /** Keeps a new connection from replacing this one. Run the result when the request has ended. */
  public Runnable requestStarted() {
    return connection.requestStarted();
  }

  /**
   * Stops the request timeout when this request is complete. Over HTTP/1 it would otherwise run
   * until the response begins.
   */
  public void watchForEnd(HttpServerRequest request) {
    if (request.version() == HttpVersion.HTTP_2) {
      return;
    }
    // A paused request does not report its end, and a route may never resume one without a body.
    String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
    boolean hasBody =
        request.headers().contains(HttpHeaders.TRANSFER_ENCODING)
            || (length != null && !length.equals("0"));
    if (hasBody && !request.isEnded()) {
      request.end().onSuccess(_ -> connection.requestReceived());
    } else {
      connection.requestReceived();
    }
  }

  /** Records that a call of this connection had valid credentials. */
  public void authenticated() {
    connection.setAuthenticated();
  }

  /**
   * Resets calls, newest first, until the connection is within its memory limit. Only calls with an
   * incomplete request are reset, because they have had no effect.
   */
  void shed() {
    Codec http2 = codec();
    if (http2 == null) {
      return;
    }
    long excess = http2.bytesAfterFlush() - memory.connectionLimitBytes();
    for (Http2Stream stream : http2.streams().reversed()) {
      if (excess > 0 && stream.state().remoteSideOpen() && !stream.isResetSent()) {
        excess -= http2.bytes(stream);
        http2.reset(stream);
      }
    }
  }

  /** Reports the current usage, and closes the connections that {@link CallMemory} evicts. */
  void report() {
    var now =
        new CallMemory.Usage(
            channel.isActive() ? heldBytes() : 0,
            uploadBytes(),
            connection.isAuthenticated(),
            isSingleResponse());
    if (!now.equals(reported)) {
      reported = now;
      memory.update(connection, now).forEach(HttpConnection::evict);
    }
  }

  /** Leaves out what an ordinary call holds. */
  private long uploadBytes() {
    Codec http2 = codec();
    LongStream incomplete =
        http2 == null
            ? LongStream.of(http1Body.getAsLong())
            : http2.streams().stream()
                .filter(one -> one.state().remoteSideOpen())
                .mapToLong(http2::bytes);
    return incomplete.map(bytes -> Math.max(0, bytes - CallMemory.WAITING_CALL_BYTES)).sum();
  }

  private boolean isSingleResponse() {
    Codec http2 = codec();
    return http2 != null
        && !connection.isStalled()
        && http2.handler.connection().numActiveStreams() == 1
        && !http2.streams().getFirst().state().remoteSideOpen();
  }

  void release() {
    memory.release(connection);
  }

  private long heldBytes() {
    Codec http2 = codec();
    if (http2 != null) {
      return http2.streams().stream().mapToLong(http2::bytes).sum();
    }
    // HTTP/1 serves one call at a time, but the responses to pipelined requests can pile up.
    ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
    return http1Body.getAsLong() + (unsent == null ? 0 : unsent.totalPendingWriteBytes());
  }

  private @Nullable Codec codec() {
    if (codec == null) {
      ChannelHandlerContext context = channel.pipeline().context(Http2ConnectionHandler.class);
      if (context != null && context.handler() instanceof Http2ConnectionHandler handler) {
        codec = new Codec(handler, context, handler.connection().newKey());
      }
    }
    return codec;
  }
}
