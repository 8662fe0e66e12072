package io.minikafka.storagenode;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.common.util.concurrent.Uninterruptibles;
import io.minikafka.bookkeeper.peer.PeerTlsHandlers;
import io.minikafka.bookkeeper.peer.RequestTimeouts;
import io.minikafka.suite.Extended;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.common.util.OrderedExecutor;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.net.BookieSocketAddress;
import org.apache.bookkeeper.proto.BookieClientImpl;
import org.apache.bookkeeper.stats.NullStatsLogger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test acts as a storage node that has received a StartTLS request. */
@Timeout(60)
@Extended
class RequestTimeoutsTest {
  private final EventLoopGroup ioThread =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final OrderedExecutor worker = OrderedExecutor.newBuilder().numThreads(1).build();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final CompletableFuture<Integer> resultCode = new CompletableFuture<>();
  private Socket connection;

  @BeforeEach
  void connect() throws IOException {
    var conf = new ClientConfiguration();
    conf.setReadEntryTimeout(1);
    conf.setTimeoutMonitorIntervalSec(1);
    conf.setTLSProviderFactoryClass(PeerTlsHandlers.class.getName());
    var client =
        new BookieClientImpl(
            conf,
            ioThread,
            UnpooledByteBufAllocator.DEFAULT,
            worker,
            timer,
            NullStatsLogger.INSTANCE,
            BookieSocketAddress.LEGACY_BOOKIEID_RESOLVER);
    RequestTimeouts.moveToIoThread(client);
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      BookieId node = BookieId.parse("127.0.0.1:" + server.getLocalPort());
      client.getBookieInfo(node, 0, (code, _, _) -> resultCode.complete(code), null);
      connection = server.accept();
    }
  }

  @AfterEach
  void close() throws IOException {
    connection.close();
    timer.shutdownNow();
    var _ = ioThread.shutdownGracefully(0, 0, SECONDS);
    worker.shutdown();
  }

  @Test
  void aRequestWithoutAResponseTimesOut() throws Exception {
    assertEquals(BKException.Code.TimeoutException, resultCode.get(20, SECONDS));
  }

  @Test
  void aResponseThatIsReadAfterItsTimeoutDoesNotDeadlock() throws Exception {
    var in = new DataInputStream(connection.getInputStream());
    byte[] request = in.readNBytes(in.readInt());
    pauseIoThread();
    // Both messages begin with the same header field: a tag, a length and its bytes.
    int headerBytes = 2 + request[1];
    byte[] badRequestStatus = HexFormat.of().parseHex("109403");
    var out = new DataOutputStream(connection.getOutputStream());
    out.writeInt(headerBytes + badRequestStatus.length);
    out.write(request, 0, headerBytes);
    out.write(badRequestStatus);

    assertNotEquals(BKException.Code.OK, resultCode.get(20, SECONDS));
  }

  /** As after a pause of the process, the thread reads its sockets before it runs new tasks. */
  private void pauseIoThread() {
    var paused = new CompletableFuture<Boolean>();
    ioThread.execute(() -> {
      // Netty returns to its sockets after 64 tasks.
      for (int i = 0; i < 64; i++) {
        ioThread.execute(() -> {});
      }
      paused.complete(true);
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(2500));
    });
    paused.join();
  }
}
