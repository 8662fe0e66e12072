package io.minikafka.net.relay;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.net.socket.PausableInput;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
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

  /**
   * Whether the source is the client. Its last requests wait for the leader, because a producer
   * with acks=0 does not send them again.
   */
  private final boolean fromClient;

  private int pendingWrites;

  private RelayHandler(Channel destination, RelayMemory memory, boolean fromClient) {
    this.destination = destination;
    this.memory = memory;
    this.fromClient = fromClient;
  }

  static void start(Channel client, Channel leader, RelayMemory memory) {
    client.pipeline().addFirst(new PausableInput(() -> {}));
    new RelayHandler(client, memory, false).readFrom(leader);
    new RelayHandler(leader, memory, true).readFrom(client);
  }

  private void readFrom(Channel source) {
    source.pipeline().addLast(this);
    source.config().setOption(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES);
    source.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, (long) SOCKET_BUFFER_BYTES);
    source.config().setRecvByteBufAllocator(memory).setAutoRead(true);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    int bytes = ((ByteBuf) message).capacity();
    boolean fits = memory.add(bytes);
    boolean paused = !context.channel().config().isAutoRead();
    pendingWrites++;
    destination.writeAndFlush(message).addListener(_ -> onWritten(context.channel(), bytes));
    context.channel().config().setAutoRead(pendingWrites == 0);
    // Netty reads all that a closed leader has left, even while the relay is paused.
    if (paused && !fromClient && !fits) {
      var _ = destination.close();
    }
  }

  private void onWritten(Channel source, int bytes) {
    memory.release(bytes);
    pendingWrites--;
    if (pendingWrites == 0) {
      source.config().setAutoRead(true);
    }
  }

  /**
   * A close with unread input would reset the destination, and discard what it has not received.
   */
  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (!destination.isActive()) {
      return;
    }
    destination
        .writeAndFlush(Unpooled.EMPTY_BUFFER)
        .addListener(_ -> {
          var _ = ((DuplexChannel) destination).shutdownOutput();
        });
    if (!fromClient) {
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
