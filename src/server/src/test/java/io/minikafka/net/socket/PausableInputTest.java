package io.minikafka.net.socket;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.suite.Poll;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Guards the behavior of Netty's epoll transport on which the handler depends. */
@Timeout(120)
@EnabledOnOs(OS.LINUX)
class PausableInputTest {
  private static final int READ_BYTES = 1000;

  /** The read that pauses, and those that Netty forces until the channel is deregistered. */
  private static final int MAX_READS_PER_PAUSE = 4;

  private final EventLoopGroup loop = new EpollEventLoopGroup(1);

  enum Ending {
    CLOSE,
    RESET,
    /** The closed socket responds to a write with a reset. */
    CLOSE_AND_WRITE
  }

  @AfterEach
  void stop() {
    loop.shutdownGracefully(0, 1, TimeUnit.MINUTES).syncUninterruptibly();
  }

  /** With few reads, the input ends while the channel is being deregistered. */
  @ParameterizedTest
  @EnumSource
  void allInputArrivesAtTheReadersPaceAndTheChannelEndsOnce(Ending ending) throws Exception {
    for (int reads : new int[] {1, 2, 3, 4, 5, 50}) {
      byte[] sent = new byte[reads * READ_BYTES];
      new Random(reads).nextBytes(sent);
      Reader reader = disconnect(sent, ending);

      for (int before = 0; !reader.removed.isDone(); ) {
        Poll.await(() -> !reader.channel.isRegistered());
        int received = reader.received.size();
        assertTrue(received - before <= MAX_READS_PER_PAUSE * READ_BYTES);
        before = received;
        loop.submit(() -> reader.channel.config().setAutoRead(true)).get();
      }

      reader.removed.get();
      assertArrayEquals(sent, reader.received.toByteArray());
      assertEquals(1, reader.inactive.get());
    }
  }

  @ParameterizedTest
  @EnumSource
  void closingADeregisteredChannelEndsItsHandlers(Ending ending) throws Exception {
    Reader reader = disconnect(new byte[50 * READ_BYTES], ending);
    Poll.await(() -> !reader.channel.isRegistered());

    reader.channel.close().sync();

    reader.removed.get();
    assertEquals(1, reader.inactive.get());
  }

  private Reader disconnect(byte[] bytes, Ending ending) throws Exception {
    var accepted = new CompletableFuture<Reader>();
    Channel server = listen(accepted);
    var address = (InetSocketAddress) server.localAddress();
    try (var client = new Socket(address.getAddress(), address.getPort())) {
      client.getOutputStream().write(bytes);
      Poll.await(() -> accepted.get().received.size() > 0);
      if (ending == Ending.RESET) {
        Resets.afterLastByte(client);
      } else if (ending == Ending.CLOSE_AND_WRITE) {
        Resets.awaitSent(client);
        loop.submit(() -> closeAndWrite(client, accepted.join().channel)).get();
      }
    }
    server.close().sync();
    return accepted.get();
  }

  /** On the event loop, which thus writes before it sees the close. The second write fails. */
  private static Void closeAndWrite(Socket client, Channel channel) throws IOException {
    client.close();
    for (int i = 0; i < 2; i++) {
      var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[1]));
    }
    return null;
  }

  private Channel listen(CompletableFuture<Reader> accepted) throws InterruptedException {
    return new ServerBootstrap()
        .group(loop)
        .channel(EpollServerSocketChannel.class)
        .childOption(ChannelOption.RCVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(READ_BYTES))
        .childHandler(
            new ChannelInitializer<SocketChannel>() {
              @Override
              protected void initChannel(SocketChannel channel) {
                var reader = new Reader(channel);
                channel.pipeline().addLast(new PausableInput(() -> {}), reader);
                accepted.complete(reader);
              }
            })
        .bind(InetAddress.getLoopbackAddress(), 0)
        .sync()
        .channel();
  }

  /** Pauses after each read. */
  private static final class Reader extends SimpleChannelInboundHandler<ByteBuf> {
    final Channel channel;
    final ByteArrayOutputStream received = new ByteArrayOutputStream();
    final AtomicInteger inactive = new AtomicInteger();
    final CompletableFuture<Void> removed = new CompletableFuture<>();

    Reader(Channel channel) {
      this.channel = channel;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      channel.config().setAutoRead(false);
      received.writeBytes(ByteBufUtil.getBytes(bytes));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      inactive.incrementAndGet();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
      removed.complete(null);
    }

    /** A reset fails the read after the last input. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (!(cause instanceof IOException)) {
        removed.completeExceptionally(cause);
      }
    }
  }
}
