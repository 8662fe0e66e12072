package io.minikafka.frontend.nativeprotocol;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.session.DataSession;
import io.minikafka.codec.MalformedException;
import io.minikafka.net.CloseReason;
import io.minikafka.net.FrameFilter;
import io.minikafka.net.Request;
import io.minikafka.net.Response;
import io.minikafka.net.WireProtocol;
import io.minikafka.protocol.Api;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.Calls;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Frames;
import io.minikafka.protocol.Produce;
import io.minikafka.result.BrokerError;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The request framing of docs/internals/native-protocol.md. It accepts any connection, so list it
 * last.
 */
public final class NativeProtocol implements WireProtocol {
  public static final Framing FRAMING =
      new Framing(ByteOrder.LITTLE_ENDIAN, Frames.REQUEST_HEADER_BYTES);

  private final RequestDispatcher dispatcher;
  private final int maxFrameBytes;

  public NativeProtocol(RequestDispatcher dispatcher, int maxFrameBytes) {
    this.dispatcher = dispatcher;
    this.maxFrameBytes = maxFrameBytes;
  }

  @Override
  public Framing framing() {
    return FRAMING;
  }

  /** The header is enough to refuse a produce request. */
  @Override
  public FrameFilter oversizedFrameFilter(int limitBytes) {
    return kept -> {
      if (kept.limit() == 0) {
        return new FrameFilter.Keep(Frames.REQUEST_HEADER_BYTES);
      }
      return Api.of(kept.get(0)).orElse(null) == Api.PRODUCE
          ? new FrameFilter.Finish()
          : new FrameFilter.Reject();
    };
  }

  @Override
  public boolean isProduce(ByteBuffer frame) {
    return Api.of(frame.get(frame.position())).orElse(null) == Api.PRODUCE;
  }

  @Override
  public boolean mayBeDeparture(ByteBuffer frame) {
    return Api.of(frame.get(frame.position())).orElse(null) == Api.LEAVE_GROUP;
  }

  @Override
  public boolean recognizes(int firstFour, int fifth) {
    return true;
  }

  @Override
  public Consumer<Request> open(
      DataSession session, SocketAddress localAddress, SocketAddress remoteAddress) {
    return request -> handle(session, request);
  }

  private void handle(DataSession session, Request request) {
    ByteBuffer frame = request.frame().order(ByteOrder.LITTLE_ENDIAN);
    Optional<Api> api = Api.of(frame.get());
    int version = Byte.toUnsignedInt(frame.get());
    int id = frame.getInt();
    request.begin(
        version, version == 0, version > 0 && api.filter(NativeProtocol::isCostly).isPresent());
    Optional<Call<?, ?>> call = api.flatMap(known -> Calls.of(known, version));
    if (call.isPresent()) {
      start(session, request, id, call.get(), frame);
    } else {
      ErrorCode code = api.isEmpty() ? ErrorCode.UNKNOWN_API : ErrorCode.UNSUPPORTED_VERSION;
      request.respond(
          out -> NativeResponse.error(out, id, version == 0 ? code.forVersion0() : code));
    }
  }

  /** A small request for a key hash reads records, on the threads that searches also need. */
  private static boolean isCostly(Api api) {
    return api == Api.OFFSET_FETCH || api == Api.INFER_KEY_HASH;
  }

  private <Q, R> void start(
      DataSession session, Request request, int id, Call<Q, R> call, ByteBuffer body) {
    Consumer<Reply<R>> done =
        reply -> request.respond(new NativeResponse<>(id, call, reply, maxFrameBytes));
    if (session.authentication().isRequired()
        && call.api() != Api.HELLO
        && call.api() != Api.AUTHENTICATE) {
      done.accept(Reply.failure(session.authentication().refuseRequest("native")));
      return;
    }
    if (session.authentication().isExpired() && call.api() != Api.AUTHENTICATE) {
      // Clients reconnect with a new token after a disconnect, but not after an error.
      request.respond(Response.close(CloseReason.TOKEN_EXPIRED));
      return;
    }
    if (request.oversizedBytes() > 0) {
      session.chargeProduce(request.oversizedBytes());
      String message =
          "The request has %d bytes; minikafka.net.max-frame-bytes is %d"
              .formatted(request.oversizedBytes(), maxFrameBytes);
      done.accept(Reply.failure(BrokerError.MESSAGE_TOO_LARGE, message));
      return;
    }
    if (call.api() == Api.PRODUCE && call.version() == 3 && body.remaining() >= Integer.BYTES) {
      long batches = Integer.toUnsignedLong(body.getInt(body.position()));
      if (batches > Produce.MAX_BATCHES) {
        String message =
            "%d batches in one request; the limit is %d".formatted(batches, Produce.MAX_BATCHES);
        done.accept(Reply.failure(BrokerError.INVALID_REQUEST, message));
        return;
      }
      request.countBatches(batches);
    }
    long heapBytes = heapBytes(call, body);
    boolean mayPark = call.api() == Api.FETCH;
    if (request.reserveHeap(heapBytes, mayPark)) {
      dispatch(session, request, call, body, done);
    } else if (!request.awaitHeap(
        heapBytes, heapBytes, mayPark, () -> dispatch(session, request, call, body, done))) {
      String message =
          "Not enough broker heap for a request of %d bytes. Retry, send a smaller request or give the broker more memory"
              .formatted(body.remaining());
      done.accept(Reply.failure(BrokerError.LIMIT_REACHED, message));
    }
  }

  private <Q, R> void dispatch(
      DataSession session,
      Request request,
      Call<Q, R> call,
      ByteBuffer body,
      Consumer<Reply<R>> done) {
    if (call.api() == Api.PRODUCE) {
      session.chargeProduce(body.remaining());
    }
    Q decoded;
    try {
      // Version 0 ignores trailing bytes.
      decoded = call.version() == 0 ? call.request().read(body) : call.request().readAll(body);
    } catch (MalformedException e) {
      done.accept(Reply.failure(BrokerError.INVALID_REQUEST, String.valueOf(e.getMessage())));
      return;
    }
    if (call.version() == 0 && call.api() == Api.FETCH) {
      request.startInTurn(() -> dispatcher.handle(session, call, decoded, done));
    } else {
      dispatcher.handle(session, call, decoded, done);
    }
  }

  /** Heap to reserve before decoding; 0 if back-pressure on frames already limits the request. */
  private static long heapBytes(Call<?, ?> call, ByteBuffer body) {
    long bytes = body.remaining();
    if (call.api() == Api.FETCH) {
      return Request.OVERHEAD_BYTES + Request.HEAP_PER_BYTE * bytes;
    }
    if (call.api() == Api.PRODUCE) {
      // Records stay in the frame; only the topic name of version 0 is copied.
      boolean named = call.version() == 0 && bytes >= Integer.BYTES;
      bytes = named ? Math.min(bytes, body.getInt(body.position())) : 0;
    }
    // Twice: the response has an element for each element of the request.
    return Request.HEAP_PER_BYTE * bytes <= Request.OVERHEAD_BYTES
        ? 0
        : 2 * Request.HEAP_PER_BYTE * bytes;
  }
}
