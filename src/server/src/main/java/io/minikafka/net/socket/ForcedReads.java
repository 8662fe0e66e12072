package io.minikafka.net.socket;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;

/**
 * Keeps the input of a paused socket in the kernel after the peer has disconnected.
 *
 * <p>Netty's epoll transport ignores {@code autoRead} once the peer has disconnected, and reads all
 * remaining input. That can be megabytes for each socket. It stops only while the input is shut
 * down and half-closure is not allowed. Allowing half-closure resumes the reads. The shutdown
 * discards nothing: no more input can arrive, and Linux still returns what it has queued.
 *
 * <p>A reset still closes the channel, so write nothing to such a peer; see {@link MutedOutput}.
 *
 * <p>Call these methods on the channel's event loop. Other transports force no reads, so the
 * methods do nothing there.
 */
public final class ForcedReads {
  // Linux's TCP states.
  private static final int CLOSE = 7;
  private static final int CLOSE_WAIT = 8;

  private ForcedReads() {}

  /** Whether the kernel has seen the peer's close or reset, even if input is left to read. */
  public static boolean hasDisconnected(Channel channel) {
    if (!(channel instanceof EpollSocketChannel socket) || !socket.isOpen()) {
      return false;
    }
    int state = socket.tcpInfo().state();
    return state == CLOSE_WAIT || state == CLOSE;
  }

  /** Stops the reads until {@link #resume}. Returns false if the peer has not disconnected. */
  public static boolean stop(Channel channel) {
    if (!(channel instanceof EpollSocketChannel socket) || !hasDisconnected(socket)) {
      return false;
    }
    socket.config().setAllowHalfClosure(false);
    if (!socket.isInputShutdown()) {
      // This fails after a reset, but Netty has marked the input as shut down by then.
      var _ = socket.shutdownInput();
    }
    return true;
  }

  /** Lets the next read request succeed, also one by {@code setAutoRead(true)}. */
  public static void resume(Channel channel) {
    if (channel instanceof EpollSocketChannel socket && socket.isInputShutdown()) {
      socket.config().setAllowHalfClosure(true);
    }
  }

  /** Whether this event of a channel that allows half-closure follows its last input. */
  public static boolean isEndOfInput(Object event) {
    // After stop(), Netty sends only the second event.
    return event instanceof ChannelInputShutdownEvent
        || event instanceof ChannelInputShutdownReadComplete;
  }
}
