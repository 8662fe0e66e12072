package io.minikafka.bucket.http;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.bucket.BucketClient;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.RequestCounters;
import io.minikafka.bucket.RequestCounters.Operation;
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
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ServerSocketFactory;
import okhttp3.Dns;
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
  private final AtomicLong skippedNanos = new AtomicLong();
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
    "127.0.0.1 127.0.0.2,301,PermanentRedirect",
    "127.0.0.1 127.0.0.2,403,AccessDenied",
    "127.0.0.1 127.0.0.2,404,''",
    "127.0.0.1 127.0.0.2,407,''",
    "127.0.0.1 127.0.0.2,409,''",
    "127.0.0.1 127.0.0.2,429,''",
    "127.0.0.1 127.0.0.2,501,NotImplemented",
    "127.0.0.1 ::1,503,''",
    "::1 127.0.0.1,503,''"
  })
  void leavesAnAddressAfterTwoErrors(String addresses, int status, String code) throws IOException {
    serve(addresses);
    assertWrites();
    assertLeaves(error(status, code));
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 302, 400, 403, 404, 429, 503})
  void returnsFromAnAddressThatIsNotTheBucket(int status) throws IOException {
    serve(TWO_ADDRESSES + " 127.0.0.3");
    assertWrites();
    servers.forEach(server -> server.handler = request -> request.respond(status, "Server: web"));
    servers.getFirst().handler = error(500, "InternalError");
    assertWriteFails();
    assertWriteFails();
    servers.getFirst().handler = Received::succeed;
    assertWriteFails();
    assertWrites();
    assertWrites();
  }

  @Test
  void leavesAnAddressThatFailsOnlyWrites() throws IOException {
    serve(TWO_ADDRESSES);
    assertWrites();
    for (int i = 0; i < 2; i++) {
      servers.getFirst().handler = error(500, "InternalError");
      assertWriteFails();
      servers.getFirst().handler = Received::succeed;
      assertTrue(bucket.read("key", 1).isPresent());
    }
    assertEquals(1, servers.getLast().received.size());
  }

  @Test
  void leavesAnAddressThatClosesNewConnectionsAndReturnsWhenTheOtherFails() throws IOException {
    serve(TWO_ADDRESSES);
    breakAddressInUse(request -> request.socket().close());
    assertWriteFails();
    assertWrites();
    assertLeaves(error(503, ""));
  }

  @Test
  void leavesAnAddressThatTruncatesResponses() throws IOException {
    serve(TWO_ADDRESSES);
    assertWrites();
    assertLeaves(request -> {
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
  void returnsToASlowAddressIfTheOtherRefuses() throws Exception {
    serve(TWO_ADDRESSES);
    assertWrites();
    SocketServer slow = servers.getFirst();
    servers.getLast().handler = error(403, "AccessDenied");
    slow.handler = Received::skipBody;
    new Poll(20, 500)
        .until(
            () -> "a trial of the other address",
            () -> {
              var _ = threads.submit(() -> bucket.create("key", CONTENT));
              return !servers.getLast().received.isEmpty();
            });
    slow.handler = Received::succeed;
    awaitSuccessfulRepetition();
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
    "127.0.0.1 127.0.0.2,429,ServiceUnavailable",
    "127.0.0.1 127.0.0.2,409,ConditionalRequestConflict",
    "127.0.0.1,403,AccessDenied",
    "127.0.0.1,503,ServiceUnavailable"
  })
  void keepsTheConnectionIfNoOtherAddressWouldHelp(String addresses, int status, String code)
      throws IOException {
    serve(addresses);
    assertKeepsConnection(error(status, code));
  }

  @ParameterizedTest
  @CsvSource({"404,NoSuchKey", "416,InvalidRange", "412,PreconditionFailed"})
  void staysAfterAnExpectedError(int status, String code) throws IOException {
    serve(TWO_ADDRESSES);
    servers.getFirst().handler = error(status, code);
    for (int i = 0; i < 3; i++) {
      var _ = status == 412 ? bucket.create("key", CONTENT) : bucket.read("key", 1);
    }
    assertEquals(List.of(), servers.getLast().received);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRefusalOfEveryAddressCausesNoFurtherReconnects(boolean hasWorked) throws Exception {
    serve(TWO_ADDRESSES + " 127.0.0.3");
    if (hasWorked) {
      assertWrites();
    }
    servers.forEach(server -> server.handler = error(403, "AccessDenied"));
    awaitNoReconnects(this::assertWriteFails);
    servers.getLast().handler = Received::succeed;
    awaitSuccessfulRepetition();
  }

  /** A cluster reads the key after each failed write. */
  @Test
  void aReadOnlyPolicyCausesNoFurtherReconnects() throws Exception {
    serve(TWO_ADDRESSES);
    assertWrites();
    awaitNoReconnects(() -> {
      servers.forEach(server -> server.handler = error(403, "AccessDenied"));
      assertWriteFails();
      servers.forEach(server -> server.handler = error(404, "NoSuchKey"));
      assertTrue(assertDoesNotThrow(() -> bucket.read("key", 1)).isEmpty());
    });
    servers.getLast().handler = Received::succeed;
    awaitSuccessfulRepetition();
  }

  @Test
  void keepsTheConnectionIfEachLookUpHasOtherAddresses() throws Exception {
    listen("127.0.0.1", ServerSocketFactory.getDefault());
    listen("127.0.0.2", ServerSocketFactory.getDefault());
    var lookUps = new AtomicInteger();
    open("http", _ -> AddressesTest.parse("127.0.0." + (1 + lookUps.getAndIncrement() % 2)));
    assertWrites();
    servers.getFirst().closeConnections();
    awaitNoReconnects(() -> assertDoesNotThrow(this::assertWrites));
  }

  @Test
  void keepsTheConnectionToAProxyThatPassesOnAnError() throws IOException {
    environment.remove("no_proxy");
    environment.put("http_proxy", "s3.test:" + port);
    serve(TWO_ADDRESSES);
    assertKeepsConnection(error(503, "ServiceUnavailable"));
    assertTrue(received().getFirst().head().startsWith("PUT http://"));
  }

  @ParameterizedTest
  @ValueSource(strings = {TWO_ADDRESSES, "::1 127.0.0.1", "127.0.0.1 ::1"})
  void returnsToTheFirstAddressAfterAListingInTheBackground(String addresses) throws Exception {
    leaveFirstAddress(addresses);
    SocketServer first = servers.getFirst();
    first.handler = FailingAddressTest::listOrStore;
    Poll.await(() -> {
      skippedNanos.addAndGet(AddressChoice.FORGET_NANOS);
      assertWrites();
      return first.received.stream().anyMatch(one -> one.head().startsWith("PUT"));
    });
    assertTrue(first.received.getFirst().head().startsWith("GET"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"hangs", "closes", "refuses", "is a web server"})
  void aFailedRecheckAffectsNoWrite(String fault) throws Exception {
    leaveFirstAddress(TWO_ADDRESSES);
    SocketServer first = servers.getFirst();
    first.handler =
        switch (fault) {
          case "hangs" -> Received::skipBody;
          case "closes" -> request -> request.socket().close();
          case "refuses" -> error(403, "AccessDenied");
          default -> request -> request.respond(200, "Server: web");
        };
    for (int round = 1; round <= 3; round++) {
      int rechecks = round;
      skippedNanos.addAndGet(AddressChoice.FORGET_NANOS);
      Poll.await(() -> {
        assertWrites();
        return first.received.size() == rechecks;
      });
    }
    assertTrue(first.received.stream().allMatch(one -> one.head().startsWith("GET")));
    assertEquals(0, bucket.requests().failures(Operation.LIST));
  }

  @Test
  void aProxyIsNeverRechecked() throws Exception {
    environment.remove("no_proxy");
    environment.put("http_proxy", "s3.test:" + port);
    listen("127.0.0.2", ServerSocketFactory.getDefault());
    open("http", TWO_ADDRESSES);
    assertWrites();
    listen("127.0.0.1", ServerSocketFactory.getDefault());
    for (int i = 0; i < 10; i++) {
      skippedNanos.addAndGet(AddressChoice.FORGET_NANOS);
      assertWrites();
    }
    assertEquals(11, bucket.requests().requests());
  }

  /** The first address refuses connections until the second has worked. */
  private void leaveFirstAddress(String addresses) throws IOException {
    List<String> all = List.of(addresses.split(" "));
    listen(all.getLast(), ServerSocketFactory.getDefault());
    open("http", addresses);
    assertWrites();
    listen(all.getFirst(), ServerSocketFactory.getDefault());
    Collections.reverse(servers);
  }

  private static void listOrStore(Received request) throws IOException {
    if (request.head().startsWith("GET")) {
      String body = "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>";
      request.write(
          "HTTP/1.1 200 X\r\nContent-Length: %s\r\n\r\n%s".formatted(body.length(), body));
    } else {
      request.succeed();
    }
  }

  private void assertLeaves(Handler fault) throws IOException {
    breakAddressInUse(fault);
    assertWriteFails();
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

  private void awaitNoReconnects(Runnable request) throws Exception {
    Poll.await(() -> {
      int before = connections();
      for (int i = 0; i < 12; i++) {
        request.run();
      }
      return connections() == before;
    });
  }

  private int connections() {
    return servers.stream().mapToInt(server -> server.accepted.size()).sum();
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

  private void open(String scheme, String addresses) {
    open(scheme, _ -> AddressesTest.parse(addresses));
  }

  /** Only the test's own timeout can pass. */
  private void open(String scheme, Dns resolver) {
    environment.put("AWS_ENDPOINT_URL", scheme + "://s3.test:" + port);
    bucket =
        Buckets.open(
            "s3://logs",
            new ClientOptions(
                environment,
                Clock.systemUTC(),
                Duration.ofMinutes(3),
                new RequestCounters(),
                resolver,
                () -> System.nanoTime() + skippedNanos.get()));
  }
}
