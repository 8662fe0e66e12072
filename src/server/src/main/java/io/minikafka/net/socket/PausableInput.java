package io.minikafka.net.socket;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;

/**
 * Keeps a paused socket's input in the kernel after the peer has closed or reset the connection.
 * The channel becomes inactive only after its last input, unless the application closes it.
 *
 * <p>Netty's epoll transport ignores {@code autoRead} once the peer has disconnected, and reads all
 * that is left. That can be megabytes for each socket. This handler stops those reads in two steps,
 * and undoes both when reading resumes:
 *
 * <ol>
 *   <li>It deregisters the channel from the event loop. Otherwise, after step 2, a reset would make
 *       Netty close the channel.
 *   <li>It shuts down the input and disallows half-closure, which ends Netty's read loop. Linux
 *       still returns the input that it has queued.
 * </ol>
 *
 * <p>Other transports force no reads, so this handler does nothing there. It must precede the
 * handlers that pause. Event loop only.
 */
public final class PausableInput extends ChannelDuplexHandler {
  /** In Linux's TCP states from this one on, no more input can arrive. */
  private static final int TCP_TIME_WAIT = 6;

  private final Runnable onDisconnect;
  private boolean deregistering;
  private boolean inactive;

  /**
   * @param onDisconnect runs before each deregistration
   */
  public PausableInput(Runnable onDisconnect) {
    this.onDisconnect = onDisconnect;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    // A failed write would close the channel.
    context.channel().config().setAutoClose(false);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (context.channel() instanceof EpollSocketChannel socket
        && !socket.config().isAutoRead()
        && !deregistering
        && socket.tcpInfo().state() >= TCP_TIME_WAIT) {
      onDisconnect.run();
      // A write that fills a deregistered socket would never continue.
      var _ = socket.shutdownOutput();
      deregistering = true;
      var _ = context.deregister().addListener(_ -> onDeregistered(socket));
    }
    context.fireChannelRead(message);
  }

  private void onDeregistered(EpollSocketChannel socket) {
    deregistering = false;
    if (socket.config().isAutoRead()) {
      register(socket);
    } else if (socket.isOpen()) {
      socket.config().setAllowHalfClosure(false);
      // This fails after a reset, but Netty has marked the input as shut down by then.
      var _ = socket.shutdownInput();
    }
  }

  private static void register(EpollSocketChannel socket) {
    if (socket.isOpen() && !socket.isRegistered()) {
      socket.config().setAllowHalfClosure(socket.isInputShutdown());
      var _ = socket.eventLoop().register(socket);
    }
  }

  @Override
  public void read(ChannelHandlerContext context) {
    if (context.channel() instanceof EpollSocketChannel socket && socket.config().isAutoRead()) {
      register(socket);
    }
    context.read();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownReadComplete) {
      var _ = context.close();
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  /** Netty would not tell the handlers that a deregistered channel has closed. */
  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    if (context.channel() instanceof EpollSocketChannel socket) {
      register(socket);
    }
    var _ = context.close(promise);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    inactive = true;
    context.fireChannelInactive();
  }

  /** If the channel has closed during step 1, Netty removes its handlers without that event. */
  @Override
  public void channelUnregistered(ChannelHandlerContext context) {
    if (!context.channel().isOpen() && !inactive) {
      channelInactive(context);
    }
    context.fireChannelUnregistered();
  }
}
