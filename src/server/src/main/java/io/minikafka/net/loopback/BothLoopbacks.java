package io.minikafka.net.loopback;

import io.netty.bootstrap.ChannelInitializerExtension;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ServerChannel;
import io.netty.util.concurrent.PromiseCombiner;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.Optional;

/**
 * Makes a port on {@code localhost} listen on both 127.0.0.1 and ::1, because some clients try only
 * one of them.
 *
 * <p>A socket has one address, and Quarkus opens one socket. So this class opens a second socket,
 * and passes each connection that it accepts to the first. TLS, limits and routes are then the same
 * for both. The two sockets open and close together.
 *
 * <p>Netty loads this class from {@code META-INF/services}, and calls it for every listening socket
 * of the process. Its handlers run on that socket's event loop.
 */
public final class BothLoopbacks extends ChannelInitializerExtension {
  /** Static because Netty creates the instance. */
  private static volatile boolean enabled = true;

  /** Makes later ports listen only on the first address of {@code localhost}. */
  public static void disable() {
    enabled = false;
  }

  @Override
  public void postInitializeServerListenerChannel(ServerChannel socket) {
    if (enabled) {
      socket.pipeline().addFirst(new Binder());
    }
  }

  private static final class Binder extends ChannelOutboundHandlerAdapter {
    @Override
    public void bind(ChannelHandlerContext context, SocketAddress address, ChannelPromise bound)
        throws IOException {
      Optional<InetAddress> other = otherLoopback(address);
      if (other.isEmpty()) {
        var _ = context.bind(address, bound);
        return;
      }
      var requested = (InetSocketAddress) address;
      int port = requested.getPort() == 0 ? freePort() : requested.getPort();
      // If either bind fails, Netty closes the first socket.
      var both = new PromiseCombiner(context.executor());
      both.add(context.bind(new InetSocketAddress(requested.getAddress(), port)));
      both.add(openSecond(context.channel(), new InetSocketAddress(other.get(), port)));
      both.finish(bound);
    }
  }

  /** Empty unless the address is {@code localhost} and the machine has the other IP version. */
  private static Optional<InetAddress> otherLoopback(SocketAddress address) {
    if (!(address instanceof InetSocketAddress first)
        || !first.getHostString().equalsIgnoreCase("localhost")) {
      return Optional.empty();
    }
    InetAddress other =
        InetAddress.ofLiteral(first.getAddress() instanceof Inet6Address ? "127.0.0.1" : "::1");
    try {
      return Optional.ofNullable(NetworkInterface.getByInetAddress(other)).map(_ -> other);
    } catch (SocketException _) {
      return Optional.empty();
    }
  }

  /** A port that is free on every address. The probe does not listen. */
  private static int freePort() throws IOException {
    try (var probe = new Socket()) {
      probe.bind(null);
      return probe.getLocalPort();
    }
  }

  private static ChannelFuture openSecond(Channel first, InetSocketAddress address) {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(first.eventLoop())
            .channel(first.getClass().asSubclass(ServerChannel.class))
            .option(ChannelOption.SO_REUSEADDR, true)
            .handler(
                new ChannelInboundHandlerAdapter() {
                  @Override
                  public void channelRead(ChannelHandlerContext context, Object connection) {
                    first.pipeline().fireChannelRead(connection);
                  }
                })
            // Netty requires one, but the first socket's handler sets up the connections.
            .childHandler(new ChannelInboundHandlerAdapter())
            .bind(address);
    Channel second = bound.channel();
    closeWith(first, second);
    // A stopping data port closes the socket that accepted each of its connections.
    bound.addListener(_ -> {
      if (bound.isSuccess()) {
        closeWith(second, first);
      }
    });
    return bound;
  }

  private static void closeWith(Channel closing, Channel other) {
    closing
        .closeFuture()
        .addListener(_ -> {
          var _ = other.close();
        });
  }
}
