package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SocketBuffersTest {
  /** The heaps that the JVM reports in 256 MiB, 512 MiB, 1 GiB and 8 GiB. */
  @ParameterizedTest
  @CsvSource({"61, true", "123, true", "228, false", "1979, false"})
  void onlySmallBrokersSetTheReceiveBuffer(long heapMib, boolean limited) throws IOException {
    try (var listener = ServerSocketChannel.open();
        var expected = ServerSocketChannel.open()) {
      if (limited) {
        expected.setOption(StandardSocketOptions.SO_RCVBUF, 208 << 10);
      }

      new SocketBuffers(heapMib << 20)
          .postInitializeServerListenerChannel(new NioServerSocketChannel(listener));

      assertEquals(
          expected.getOption(StandardSocketOptions.SO_RCVBUF),
          listener.getOption(StandardSocketOptions.SO_RCVBUF));
    }
  }

  @ParameterizedTest
  @CsvSource({"61, 262144", "228, 0"})
  void onlySmallBrokersLimitTheUnsentBytes(long heapMib, long expectedBytes) throws IOException {
    assumeTrue(Epoll.isAvailable(), "needs Linux");
    var accepted = new EpollSocketChannel();
    try {
      new SocketBuffers(heapMib << 20).postInitializeServerChildChannel(accepted);

      assertEquals(expectedBytes, accepted.config().getTcpNotSentLowAt());
    } finally {
      accepted.fd().close();
    }
  }
}
