package io.minikafka.bucket.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.bucket.BucketClient;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.RequestCounters;
import io.minikafka.bucket.S3Server;
import io.minikafka.bucket.http.SocketServer.Handler;
import io.minikafka.bucket.http.SocketServer.Received;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A bucket whose name has several addresses. The tests send conditional writes, because those have
 * only one attempt.
 */
@Timeout(120)
class FailingAddressTest {
  private static final String TWO_ADDRESSES = "127.0.0.1 127.0.0.2";
  private static final byte[] CONTENT = {1};

  @AutoClose("shutdownNow")
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private final int port = FreePorts.next();
  private final Map<String, String> environment = S3Server.environment(port);
  private final List<SocketServer> servers = new ArrayList<>();
  @AutoClose private BucketClient bucket;

  @AfterEach
  void stopServers() throws IOException {
    for (SocketServer server : servers) {
      server.close();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1 127.0.0.2,500,InternalError",
    "127.0.0.1 127.0.0.2,502,''",
    "127.0.0.1 127.0.0.2,503,ServiceUnavailable",
    "127.0.0.1 127.0.0.2,200,InternalError",
    "127.0.0.1 ::1,503,''",
    "::1 127.0.0.1,503,''"
  })
  void leavesAnAddressAfterAServerError(String addresses, int status, String code)
      throws IOException {
    serve(addresses);
    assertWrites();
    assertLeaves(error(status, code));
  }

  @Test
  void leavesAnAddressThatClosesNewConnectionsAndReturnsWhenTheOtherFails() throws IOException {
    serve(TWO_ADDRESSES);
    assertLeaves(request -> request.socket().close());
    assertLeaves(error(503, ""));
  }

  @Test
  void leavesAnAddressThatTruncatesResponses() throws IOException {
    serve(TWO_ADDRESSES);
    assertWrites();
    assertLeaves(
        request -> {
          request.skipBody();
          request.write("HTTP/1.1 200 X\r\nETag: 1\r\nContent-Length: 9\r\n\r\n");
          request.socket().close();
        });
  }

  @Test
  void leavesAnAddressThatStopsRespondingBeforeTheTimeout() throws Exception {
    serve(TWO_ADDRESSES);
    assertWrites();
    breakAddressInUse(Received::skipBody);
    awaitSuccessfulRepetition();
  }

  @Test
  void returnsToASlowAddressOnceItHasResponded() throws Exception {
    serve(TWO_ADDRESSES);
    SocketServer slow = servers.getFirst();
    var respond = new CountDownLatch(1);
    slow.handler =
        request -> {
          respond.await();
          request.succeed();
        };
    awaitSuccessfulRepetition();
    respond.countDown();
    threads.close();
    for (SocketServer server : servers) {
      server.closeConnections();
      server.received.clear();
    }
    assertWrites();
    assertEquals(1, slow.received.size());
  }

  @ParameterizedTest
  @ValueSource(strings = {TWO_ADDRESSES, "::1 127.0.0.1", "127.0.0.1 ::1"})
  void leavesAnAddressThatStallsHandshakesBeforeTheTimeout(String addresses, @TempDir Path dir)
      throws Exception {
    TestCertificate own = TestCertificate.ca(dir, "s3.test", TestCertificate.EC);
    environment.put("AWS_CA_BUNDLE", own.cert().toString());
    List<String> all = List.of(addresses.split(" "));
    // A server without TLS waits for the end of a request's headers.
    listen(all.getFirst(), ServerSocketFactory.getDefault());
    listen(all.getLast(), own.context(own).getServerSocketFactory());
    open("https", addresses);
    awaitSuccessfulRepetition();
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1 ::1", "::1 127.0.0.1"})
  void triesTheFamiliesInTheResolversOrder(String addresses) throws IOException {
    serve(addresses);
    assertWrites();
    assertEquals(1, servers.getFirst().received.size());
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1 ::1,::1", "127.0.0.1 ::1,127.0.0.1", "::1 127.0.0.1,127.0.0.1"})
  void reachesTheOnlyFamilyThatWorksAlsoAfterItHasFailed(String addresses, String working)
      throws IOException {
    SocketServer.local("::1");
    SocketServer server = listen(working, ServerSocketFactory.getDefault());
    open("http", addresses);
    for (int i = 0; i < 3; i++) {
      server.handler = error(500, "InternalError");
      assertWriteFails();
      server.handler = Received::succeed;
      assertWrites();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1 127.0.0.2,503,SlowDown",
    "127.0.0.1 127.0.0.2,200,SlowDown",
    "127.0.0.1 127.0.0.2,429,''",
    "127.0.0.1 127.0.0.2,501,NotImplemented",
    "127.0.0.1 127.0.0.2,403,AccessDenied",
    "127.0.0.1,503,ServiceUnavailable"
  })
  void keepsTheConnectionIfNoOtherAddressWouldHelp(String addresses, int status, String code)
      throws IOException {
    serve(addresses);
    assertKeepsConnection(error(status, code));
  }

  @Test
  void keepsTheConnectionToAProxyThatPassesOnAnError() throws IOException {
    environment.remove("no_proxy");
    environment.put("http_proxy", "s3.test:" + port);
    serve(TWO_ADDRESSES);
    assertKeepsConnection(error(503, "ServiceUnavailable"));
    assertTrue(received().getFirst().head().startsWith("PUT http://"));
  }

  private void assertLeaves(Handler fault) throws IOException {
    breakAddressInUse(fault);
    assertWriteFails();
    assertWrites();
    assertWrites();
  }

  private void assertKeepsConnection(Handler fault) {
    servers.forEach(server -> server.handler = fault);
    for (int i = 0; i < 3; i++) {
      assertWriteFails();
    }
    List<Socket> used = received().stream().map(Received::socket).toList();
    assertEquals(List.of(used.getFirst(), used.getFirst(), used.getFirst()), used);
  }

  private List<Received> received() {
    return servers.stream().flatMap(server -> server.received.stream()).toList();
  }

  /** The fault affects the server that receives the next request. */
  private void breakAddressInUse(Handler fault) {
    var broken = new AtomicReference<SocketServer>();
    for (SocketServer server : servers) {
      server.handler =
          request -> {
            broken.compareAndSet(null, server);
            Handler handler = server.equals(broken.get()) ? fault : Received::succeed;
            handler.handle(request);
          };
    }
  }

  /** Repeats a write while its earlier attempts still wait, as a cluster does. */
  private void awaitSuccessfulRepetition() throws Exception {
    long storedBefore = bucket.requests().uploadedBytes();
    new Poll(20, 500)
        .until(
            () -> "a stored write",
            () -> {
              var _ = threads.submit(() -> bucket.create("key", CONTENT));
              return bucket.requests().uploadedBytes() > storedBefore;
            });
  }

  private void assertWrites() throws IOException {
    assertTrue(bucket.create("key", CONTENT).isPresent());
  }

  private void assertWriteFails() {
    assertThrows(BucketException.class, () -> bucket.create("key", CONTENT));
  }

  private static Handler error(int status, String code) {
    String body = "<Error><Code>" + code + "</Code></Error>";
    return request -> {
      request.skipBody();
      request.write(
          "HTTP/1.1 %s X\r\nContent-Length: %s\r\n\r\n%s".formatted(status, body.length(), body));
    };
  }

  private void serve(String addresses) throws IOException {
    for (String address : addresses.split(" ", -1)) {
      listen(address, ServerSocketFactory.getDefault());
    }
    open("http", addresses);
  }

  private SocketServer listen(String address, ServerSocketFactory sockets) throws IOException {
    servers.add(
        new SocketServer(sockets.createServerSocket(port, 50, SocketServer.local(address))));
    return servers.getLast();
  }

  /** Only the test's own timeout can pass. */
  private void open(String scheme, String addresses) {
    environment.put("AWS_ENDPOINT_URL", scheme + "://s3.test:" + port);
    bucket =
        Buckets.open(
            "s3://logs",
            new ClientOptions(
                environment,
                Clock.systemUTC(),
                Duration.ofMinutes(3),
                new RequestCounters(),
                _ -> AddressesTest.parse(addresses)));
  }
}
