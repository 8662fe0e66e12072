package io.minikafka.net;

import io.netty.bootstrap.ChannelInitializerExtension;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollChannelOption;

/**
 * Limits the kernel's buffers for every listener of a small broker. Under cgroup v2 they count
 * against the container's memory, and autotuning grows each to several MiB. Larger brokers keep
 * autotuning, because a fixed receive buffer limits the rate of a distant producer.
 *
 * <p>Netty loads this class from {@code META-INF/services} once {@link
 * io.minikafka.net.http.HttpLimits#set} has enabled extensions. Vert.x has no other way to
 * configure a listening socket. Any thread.
 *
 * <p>With the heap of a 256 MiB container, 40 stalled gRPC streams hold 5 MiB instead of 75 MiB,
 * and 40 stalled consumers hold 9 MiB.
 */
public final class SocketBuffers extends ChannelInitializerExtension {
  /**
   * A broker with less heap than this gets limited buffers. The value lets a 1 GiB container keep
   * autotuning: its heap is 256 MiB, but the JVM may report up to a ninth less.
   */
  private static final long MIN_AUTOTUNED_HEAP_BYTES = 224 << 20;

  /**
   * The receive buffer size to request. Linux caps the request at {@code net.core.rmem_max}, and
   * then doubles it. 208 KiB is the usual cap, so machines with a higher cap get the same buffer.
   */
  private static final int RECEIVE_BUFFER_BYTES = 208 << 10;

  private static final long MAX_UNSENT_BYTES = 256 << 10;

  private final boolean limited;

  public SocketBuffers() {
    this(Runtime.getRuntime().maxMemory());
  }

  SocketBuffers(long heapBytes) {
    this.limited = heapBytes < MIN_AUTOTUNED_HEAP_BYTES;
  }

  /**
   * Sets the receive buffer on the listening socket, from which connections inherit it. If it were
   * set after the handshake, older kernels would keep the initial window of 64 KiB.
   */
  @Override
  public void postInitializeServerListenerChannel(ServerChannel listener) {
    if (limited) {
      listener.config().setOption(ChannelOption.SO_RCVBUF, RECEIVE_BUFFER_BYTES);
    }
  }

  /**
   * Limits a connection's unsent bytes. Unlike SO_SNDBUF, this does not limit the bytes in flight
   * to a distant consumer.
   */
  @Override
  public void postInitializeServerChildChannel(Channel accepted) {
    if (limited) {
      accepted.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, MAX_UNSENT_BYTES);
    }
  }
}
