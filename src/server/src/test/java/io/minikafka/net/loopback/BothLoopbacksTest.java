package io.minikafka.net.loopback;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.FreePorts;
import io.minikafka.suite.Poll;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BothLoopbacksTest {
  private static final InetAddress IPV4 = InetAddress.ofLiteral("127.0.0.1");
  private static final InetAddress IPV6 = InetAddress.ofLiteral("::1");

  private final EventLoopGroup loop = new NioEventLoopGroup(1);
  private final BlockingQueue<Channel> accepted = new LinkedBlockingQueue<>();

  @BeforeEach
  void needIpv6() throws IOException {
    assumeTrue(NetworkInterface.getByInetAddress(IPV6) != null, "needs IPv6");
  }

  @AfterEach
  void stop() {
    loop.shutdownGracefully(0, 10, TimeUnit.SECONDS).syncUninterruptibly();
  }

  @Test
  void localhostHasOnePortOnBothAddressesUntilItCloses() throws Exception {
    Channel socket = bind("localhost", 0).sync().channel();
    int port = ((InetSocketAddress) socket.localAddress()).getPort();
    assertEquals(new InetSocketAddress(IPV4, port), connect(IPV4, port).localAddress());
    assertEquals(new InetSocketAddress(IPV6, port), connect(IPV6, port).localAddress());
    Channel second = connect(IPV6, port).parent();
    socket.close().sync();
    assertFalse(second.isOpen());
  }

  @Test
  void closingTheSecondSocketClosesTheFirst() throws Exception {
    int port = FreePorts.next();
    Channel first = bind("localhost", port).sync().channel();
    connect(IPV6, port).parent().close().sync();
    assertFalse(first.isOpen());
  }

  @Test
  void anAddressIsBoundAlone() throws Exception {
    int port = FreePorts.next();
    bind("127.0.0.1", port).sync();
    assertTrue(connect(IPV4, port).parent().isOpen());
    assertThrows(ConnectException.class, () -> connect(IPV6, port));
  }

  /** Otherwise some clients of localhost would reach the other program. */
  @Test
  void aPortThatIsTakenOnOneAddressFails() throws Exception {
    int port = FreePorts.next();
    try (var _ = new ServerSocket(port, 1, IPV6)) {
      ChannelFuture bound = bind("localhost", port).await();
      assertEquals("Address already in use", bound.cause().getMessage());
      Poll.await(() -> !bound.channel().isOpen());
    }
  }

  private ChannelFuture bind(String host, int port) {
    return new ServerBootstrap()
        .group(loop)
        .channelFactory(() -> {
          ServerChannel socket = new NioServerSocketChannel();
          new BothLoopbacks().postInitializeServerListenerChannel(socket);
          return socket;
        })
        .childHandler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel connection) {
                // A channel remembers its address after it has closed.
                connection.localAddress();
                accepted.add(connection);
              }
            })
        .bind(host, port);
  }

  private Channel connect(InetAddress address, int port) throws Exception {
    try (var _ = new Socket(address, port)) {
      return accepted.take();
    }
  }
}
