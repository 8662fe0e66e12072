package io.minikafka.net.relay;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.DuplexChannel;

/**
 * Copies one direction of a relayed connection, with back-pressure. Both sockets share an event
 * loop.
 */
final class RelayHandler extends ChannelInboundHandlerAdapter {
  /** The kernel's buffers count against a container's memory, and would grow to several MiB. */
  private static final int SOCKET_BUFFER_BYTES = 256 << 10;

  private static final long CLOSE_TIMEOUT_S = 10;

  private final Channel destination;
  private final RelayMemory memory;

  private RelayHandler(Channel destination, RelayMemory memory) {
    this.destination = destination;
    this.memory = memory;
  }

  static void start(Channel source, Channel destination, RelayMemory memory) {
    source.pipeline().addLast(new RelayHandler(destination, memory));
    source.config().setOption(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES);
    source.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, (long) SOCKET_BUFFER_BYTES);
    source.config().setRecvByteBufAllocator(memory).setAutoRead(true);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    int bytes = ((ByteBuf) message).capacity();
    boolean fits = memory.add(bytes);
    boolean paused = !context.channel().config().isAutoRead();
    ChannelFuture written = destination.writeAndFlush(message);
    context.channel().config().setAutoRead(written.isDone());
    written.addListener(
        _ -> {
          memory.release(bytes);
          context.channel().config().setAutoRead(true);
        });
    // Netty reads all that is left of a socket whose peer has closed, even if it is paused.
    if (paused && !fits) {
      var _ = destination.close();
    }
  }

  /** A close with unread input would reset the destination, and discard its last responses. */
  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (destination.isActive()) {
      destination
          .writeAndFlush(Unpooled.EMPTY_BUFFER)
          .addListener(
              _ -> {
                var _ = ((DuplexChannel) destination).shutdownOutput();
              });
      var timeout =
          context
              .executor()
              .schedule(
                  () -> {
                    var _ = destination.close();
                  },
                  CLOSE_TIMEOUT_S,
                  SECONDS);
      destination.closeFuture().addListener(_ -> timeout.cancel(false));
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = context.close();
  }
}
