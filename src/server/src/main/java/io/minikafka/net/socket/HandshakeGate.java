package io.minikafka.net.socket;

import io.minikafka.security.login.LoginQueue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.util.concurrent.EventExecutor;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds a client's first TLS record until its turn in the event loop's {@link LoginQueue}. The
 * response to that record needs a key exchange and a signature, so hundreds of clients that
 * reconnect at once would otherwise stall every connection of the loop. It stands before the TLS
 * handler, and removes itself after the turn. Event loop only.
 */
public final class HandshakeGate extends ChannelInboundHandlerAdapter {
  private static final int HANDSHAKE_RECORD = 0x16;
  private static final int HEADER_BYTES = 5;
  private static final int LENGTH_INDEX = 3;
  private static final int MAX_RECORD_BYTES = HEADER_BYTES + (16 << 10);

  /** All ports share the event loops, which last as long as the process. */
  private static final Map<EventExecutor, LoginQueue> QUEUES = new ConcurrentHashMap<>();

  private final Supplier<String> address;
  private final Runnable onChange;

  /** A copy on the heap, because a read's buffer is many times as large. */
  private final ByteBuf held = Unpooled.buffer(0);

  private @Nullable CompletableFuture<?> turn;

  /**
   * @param address supplies the client's address, which a relay's handshake may change
   * @param onChange runs whenever {@link #isWaiting} may have changed
   */
  public HandshakeGate(Supplier<String> address, Runnable onChange) {
    this.address = address;
    this.onChange = onChange;
  }

  /** Whether the client waits for the broker. That time must not count toward its timeouts. */
  public static boolean isWaiting(ChannelPipeline pipeline) {
    HandshakeGate gate = pipeline.get(HandshakeGate.class);
    return gate != null && gate.turn != null;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    var input = (ByteBuf) message;
    held.writeBytes(input);
    input.release();
    int bytes = held.readableBytes();
    if (bytes > MAX_RECORD_BYTES || (bytes > 0 && held.getByte(0) != HANDSHAKE_RECORD)) {
      // The TLS handler tells the client and the log what is wrong.
      open(context);
    } else if (turn == null
        && bytes >= HEADER_BYTES
        && bytes >= HEADER_BYTES + held.getUnsignedShort(LENGTH_INDEX)) {
      turn =
          QUEUES
              .computeIfAbsent(context.executor(), HandshakeGate::newQueue)
              .submit(address.get(), "", () -> open(context).fireChannelReadComplete());
      onChange.run();
    }
  }

  /** Unlike an ordinary task, a scheduled one runs after the loop has polled its sockets again. */
  private static LoginQueue newQueue(EventExecutor loop) {
    return new LoginQueue(turn -> {
      var _ = loop.schedule(turn, 0, TimeUnit.NANOSECONDS);
    });
  }

  private ChannelHandlerContext open(ChannelHandlerContext context) {
    ByteBuf input = held.retain();
    context.pipeline().remove(this);
    onChange.run();
    return context.fireChannelRead(input);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    held.release();
    if (turn != null) {
      turn.cancel(false);
    }
  }
}
