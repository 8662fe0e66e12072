package io.minikafka.frontend.grpc.call;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A call that responds on its connection's event loop, and sends nothing once it is cancelled.
 *
 * <p>The Quarkus unified server writes from any thread without checking for a reset. A write to a
 * stream that the client has reset makes it close the whole connection, with all its other calls.
 * Only on the event loop is the check for a reset free of races.
 */
final class EventLoopCall<Q, A> extends SimpleForwardingServerCall<Q, A> implements FlowControl {
  private static final System.Logger LOG = System.getLogger(EventLoopCall.class.getName());

  /** Methods that can fail after they have run without hiding a change from the caller. */
  private static final Pattern READ_ONLY =
      Pattern.compile("/(Describe|List|Plan|Watch|Tail|Search|Read)");

  private final Context loop;
  private final Supplier<Future<Void>> flush;
  private final ResponseMemory memory;
  private final CompletableFuture<Void> cancelled;

  /** The task that waits for the client to read more. Accessed only on the event loop. */
  private @Nullable Runnable waiting;

  /** A stream that has started is not refused: it buffers only one message at a time. */
  private volatile boolean started;

  /** Whether the call has failed for lack of memory; its service does not know. */
  private volatile boolean refused;

  EventLoopCall(ServerCall<Q, A> call, Context loop, HttpExchange exchange, ResponseMemory memory) {
    super(call);
    this.loop = loop;
    this.flush = exchange.written();
    this.memory = memory;
    this.cancelled = exchange.over();
  }

  @Override
  public void whenReady(Runnable work) {
    unlessCancelled(() -> {
      waiting = work;
      ready();
    });
  }

  /** Call on the event loop when the stream may have become writable. */
  void ready() {
    Runnable work = waiting;
    if (work != null && isReady()) {
      waiting = null;
      work.run();
    }
  }

  @Override
  public void sendHeaders(Metadata headers) {
    unlessCancelled(() -> super.sendHeaders(headers));
  }

  @Override
  public void sendMessage(A message) {
    if (refused) {
      return;
    }
    // Reflection responds to each request at once, however many responses are unread.
    boolean unpaced = !getMethodDescriptor().getType().clientSendsOneMessage();
    int size = message instanceof MessageLite proto ? proto.getSerializedSize() : 0;
    int bytes = unpaced && started ? Math.max(size, ResponseMemory.MIN_COUNTED_BYTES) : size;
    if (bytes < ResponseMemory.MIN_COUNTED_BYTES) {
      unlessCancelled(() -> super.sendMessage(message));
    } else if (memory.reserve(
        bytes,
        unpaced
            || (!started && READ_ONLY.matcher(getMethodDescriptor().getFullMethodName()).find()))) {
      loop.runOnContext(ignored -> sendAndRelease(message, bytes));
    } else {
      refused = true;
      Statuses.refuse(this, memory.refusal());
    }
    started = true;
  }

  private void sendAndRelease(A message, int bytes) {
    Future<Void> written = Future.succeededFuture();
    try {
      if (!isCancelled() && !cancelled.isDone()) {
        super.sendMessage(message);
        written = flush.get();
      }
    } finally {
      written.onComplete(result -> memory.release(bytes));
    }
  }

  @Override
  public void close(Status status, Metadata trailers) {
    unlessCancelled(() -> {
      try {
        super.close(status, trailers);
      } catch (IllegalStateException e) {
        // The server has already rejected the request, and then reported it as missing.
        LOG.log(System.Logger.Level.DEBUG, "gRPC call was already closed", e);
      }
    });
  }

  /** Always queued, so that the order of the calls is kept whichever threads they come from. */
  private void unlessCancelled(Runnable send) {
    loop.runOnContext(ignored -> {
      if (!isCancelled() && !cancelled.isDone()) {
        send.run();
      }
    });
  }
}
