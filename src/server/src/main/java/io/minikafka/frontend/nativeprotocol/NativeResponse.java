package io.minikafka.frontend.nativeprotocol;

import io.minikafka.broker.api.Reply;
import io.minikafka.codec.Bytes;
import io.minikafka.codec.Codec;
import io.minikafka.codec.LengthSink;
import io.minikafka.net.CloseReason;
import io.minikafka.net.DiscardingSink;
import io.minikafka.net.Request;
import io.minikafka.net.Response;
import io.minikafka.net.ResponseEncoder;
import io.minikafka.protocol.Api;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Frames;
import io.minikafka.result.BrokerError;
import java.io.UncheckedIOException;
import java.nio.ByteOrder;
import java.util.Optional;

/** A reply in the response framing of docs/internals/native-protocol.md. */
public record NativeResponse<R>(
    int correlationId, Call<?, R> call, Reply<R> reply, int maxFrameBytes) implements Response {
  private static final System.Logger LOG = System.getLogger(NativeResponse.class.getName());
  private static final long UNLIMITED = Long.MAX_VALUE;

  @Override
  public void encode(ResponseEncoder out) {
    switch (reply) {
      case Reply.Failure<R>(var why) -> fail(out, NativeErrors.of(why.error()), why.message());
      case Reply.Abandoned<R>() -> throw new IllegalStateException("The connection is closed");
      case Reply.Answer<R>(R response) -> {
        // A fetch limits itself, and a produce response is a few numbers.
        boolean limited = call.api() != Api.FETCH && call.api() != Api.PRODUCE;
        long limit = limited ? Math.min(maxFrameBytes, out.room()) : UNLIMITED;
        try {
          if (!frame(out, correlationId, ErrorCode.NONE, call.response(), response, limit)) {
            fail(out, ErrorCode.LIMIT_REACHED, tooLong(limit));
          }
        } catch (UncheckedIOException e) {
          LOG.log(System.Logger.Level.WARNING, "Cannot read the records of a response", e);
          fail(out, ErrorCode.STORAGE_FAILED, "Cannot read the records");
        }
      }
    }
  }

  private String tooLong(long limit) {
    return limit < maxFrameBytes
        ? "Response exceeds the %d bytes of free memory; retry or request less".formatted(limit)
        : "Response exceeds max-frame-bytes (%d); request less".formatted(maxFrameBytes);
  }

  private void fail(ResponseEncoder out, ErrorCode code, String message) {
    if (call.version() == 0) {
      error(out, correlationId, code.forVersion0());
    } else {
      var failure = new Frames.Failure(message, Bytes.EMPTY);
      frame(out, correlationId, code, Frames.Failure.CODEC, failure, UNLIMITED);
    }
  }

  /** Appends an error without a body. */
  public static void error(ResponseEncoder out, int id, ErrorCode code) {
    out.frame(ByteOrder.LITTLE_ENDIAN, sink -> Frames.responseHeader(id, code, sink));
  }

  /** Appends a frame. If it would exceed the limit, releases the body and returns false. */
  public static <B> boolean frame(
      ResponseEncoder out, int id, ErrorCode code, Codec<B> codec, B body, long limit) {
    if (limit != UNLIMITED && LengthSink.of(codec, body) + Frames.RESPONSE_HEADER_BYTES > limit) {
      codec.write(body, new DiscardingSink(0));
      return false;
    }
    out.frame(
        ByteOrder.LITTLE_ENDIAN,
        sink -> {
          Frames.responseHeader(id, code, sink);
          codec.write(body, sink);
        });
    return true;
  }

  @Override
  public long heapBytes() {
    return reply instanceof Reply.Answer<R>(R response)
        ? Request.HEAP_PER_BYTE * LengthSink.of(call.response(), response)
        : 0;
  }

  @Override
  public void discard() {
    if (reply instanceof Reply.Answer<R>(R response)) {
      call.response().write(response, new DiscardingSink(0));
    }
  }

  @Override
  public Optional<CloseReason> closes() {
    if (call.api() == Api.AUTHENTICATE && reply.error() == BrokerError.UNAUTHENTICATED) {
      return Optional.of(CloseReason.UNAUTHENTICATED);
    }
    // Version 0 has no error codes for these.
    boolean denied =
        reply.error() == BrokerError.UNAUTHENTICATED || reply.error() == BrokerError.FORBIDDEN;
    return call.version() == 0 && denied ? Optional.of(CloseReason.NOT_ALLOWED) : Optional.empty();
  }
}
