package io.minikafka.bucket.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketClient;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.bucket.S3Server;
import io.minikafka.bucket.http.SocketServer.Received;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the HTTP library must do, and must not do by itself, as a server sees it. */
@Timeout(120)
class HttpBucketTest {
  private static final byte[] CONTENT = {1, 2, 3};
  private static final int POOLED = 8;

  @TempDir Path dir;

  @AutoClose("shutdownNow")
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AutoClose private SocketServer server = new SocketServer();
  private final Map<String, String> environment = S3Server.environment(server.port());

  /** Only the test's own timeout can pass, so no result depends on this one. */
  private Duration idleTimeout = Duration.ofMinutes(3);

  @AutoClose private BucketClient bucket = open();

  HttpBucketTest() throws IOException {}

  @ParameterizedTest
  @ValueSource(ints = {301, 302, 303, 307, 308, 401, 407, 408, 421, 503})
  void noResponseRepeatsOrRedirectsAConditionalWrite(int status) throws IOException {
    bucket.delete("key");
    server.handler = request -> request.respond(status, "Retry-After: 0\r\nLocation: /other");
    assertFails("HTTP " + status, () -> bucket.create("key", CONTENT));
    assertFails("HTTP " + status, () -> bucket.create("key", new byte[0]));
    assertEquals(3, server.received.size());
  }

  @ParameterizedTest
  @CsvSource({"302,0", "408,0", "503,0", "503,99999999999"})
  void everyDeleteThatArrivesIsCounted(int status, String retryAfter) {
    idleTimeout = Duration.ofSeconds(1);
    reopen();
    server.handler =
        request -> request.respond(status, "Location: /other\r\nRetry-After: " + retryAfter);
    assertThrows(BucketException.class, () -> bucket.delete("key"));
    assertTrue(server.received.size() <= bucket.requests().requests(Operation.DELETE));
  }

  @Test
  void aWriteIsNotRepeatedWhenItsPooledConnectionEnds() throws IOException {
    List<Socket> pooled = fillPool();
    breakOnUse(pooled, request -> request.socket().close());
    assertFails("failed", () -> bucket.create("key", CONTENT));
    assertEquals(POOLED + 1, server.received.size());
    assertTrue(bucket.create("key", CONTENT).isPresent());
  }

  @Test
  void aReadDoesNotFailWhenItsPooledConnectionEnds() throws IOException {
    breakOnUse(fillPool(), request -> request.socket().close());
    assertTrue(bucket.read("key", 1).isPresent());
    assertEquals(0, bucket.requests().failures(Operation.GET));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void connectionsAreReusedUntilTheServerClosesThem(boolean tls) throws Exception {
    useTls(tls);
    fillPool();
    server.closeConnections();
    for (int i = 0; i < 3; i++) {
      assertTrue(bucket.create("key", CONTENT).isPresent());
    }
    assertEquals(POOLED + 3, server.received.size());
    assertEquals(POOLED + 1, server.accepted.size());
    assertEquals(0, bucket.requests().failures(Operation.PUT));
  }

  @Test
  void anIdleConnectionsTimeoutMessageIsNotTheNextResponse() throws IOException {
    bucket.delete("key");
    server.received.getLast().respond(408, "Connection: close");
    assertTrue(bucket.create("key", CONTENT).isPresent());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStalledWritesRepetitionGetsANewConnection(boolean tls) throws Exception {
    useTls(tls);
    List<Socket> pooled = fillPool();
    breakOnUse(pooled, Received::skipBody);
    var stalled = threads.submit(() -> bucket.create("key", CONTENT));
    // After 30 s, idle connections are closed anyway.
    new Poll(25, 5)
        .until(
            () -> "the idle connections to close",
            () -> pooled.stream().filter(Socket::isClosed).count() == POOLED - 1);
    assertTrue(bucket.create("key", CONTENT).isPresent());
    assertFalse(stalled.isDone());
    stalled.cancel(true);
    Poll.await(() -> pooled.stream().allMatch(Socket::isClosed));
  }

  @ParameterizedTest
  @CsvSource({"false,1", "true,1", "false,16000000", "true,16000000"})
  void anInterruptEndsABlockedCall(boolean tls, int bytes) throws Exception {
    useTls(tls);
    Thread caller = Thread.currentThread();
    var ended = new CountDownLatch(1);
    server.handler =
        _ -> {
          Poll.await(() -> caller.getStackTrace()[0].isNativeMethod());
          caller.interrupt();
          ended.await();
        };
    try {
      assertFails("interrupted", () -> bucket.put("key", new byte[bytes]));
      assertTrue(Thread.interrupted());
    } finally {
      ended.countDown();
    }
  }

  @Test
  void aSourcesFailureWhileSendingReachesTheCallerUnchanged() {
    IOException broken = new IOException("bad sector");
    AtomicInteger reads = new AtomicInteger();
    Bucket.Source source =
        (target, position) -> {
          if (reads.incrementAndGet() > 1) {
            throw broken;
          }
          return Bucket.Source.of(CONTENT).read(target, position);
        };
    assertSame(broken, assertThrows(IOException.class, () -> bucket.put("key", source, 0, 3)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reportsARefusalThatComesBeforeTheUploadsEnd(boolean tls) throws Exception {
    useTls(tls);
    server.handler =
        request -> {
          request.write("HTTP/1.1 403 X\r\nContent-Length: 0\r\n\r\n");
          request.socket().close();
        };
    assertFails("HTTP 403", () -> bucket.put("key", new byte[16 << 20]));
  }

  @Test
  void aRetriedUploadDoesNotTimeOutOnAServerThatIgnoresExpect() throws IOException {
    idleTimeout = Buckets.IDLE_TIMEOUT;
    reopen();
    server.handler =
        request -> {
          request.skipBody();
          int status = server.received.size() == 1 ? 500 : 200;
          request.write("HTTP/1.1 " + status + " X\r\nETag: 1\r\nContent-Length: 0\r\n\r\n");
        };
    bucket.put("key", CONTENT);
    assertEquals(
        List.of("", "100-continue", ""),
        server.received.stream().map(request -> request.header("Expect")).toList());
    assertEquals(1, bucket.requests().failures(Operation.PUT));
    assertEquals(3, bucket.requests().requests(Operation.PUT));
  }

  @Test
  void decompressesNothing() throws IOException {
    String body = "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>";
    server.handler =
        request ->
            request.write(
                "HTTP/1.1 200 X\r\nETag: 1\r\nContent-Encoding: gzip\r\nContent-Length: %s\r\n\r\n%s"
                    .formatted(body.length(), body));
    assertEquals(body.length(), bucket.get("key", 999).length);
    assertFalse(bucket.hasObjects(""));
    assertFalse(server.received.getLast().head().contains("gzip"));
  }

  @ParameterizedTest
  @CsvSource({
    "a b+c,a%20b%2Bc",
    "a//b/,a//b/",
    "a\\b?#,a%5Cb%3F%23",
    "%2e%2e/ü,%252e%252e/%C3%BC",
    ".../.a/~*,.../.a/~%2A"
  })
  void sendsAKeyAsItWasSigned(String key, String path) throws IOException {
    bucket.delete(key);
    assertEquals(
        "DELETE /logs/" + path + " HTTP/1.1",
        server.received.getLast().head().lines().findFirst().orElseThrow());
  }

  @ParameterizedTest
  @ValueSource(strings = {"data/../owner", "./owner", "data/.."})
  void aKeyWithDotsNeverAddressesAnotherObject(String key) {
    assertFails("/../", () -> bucket.delete(key));
    assertEquals(List.of(), server.received);
  }

  @ParameterizedTest
  @ValueSource(strings = {"LocalHost", "[::1]", "[0:0:0:0:0:0:0:1]"})
  void sendsTheHostAsItWasSigned(String host) throws IOException {
    InetAddress address = InetAddress.getByName(host);
    assumeTrue(NetworkInterface.getByInetAddress(address) != null, "no IPv6");
    useServer(new ServerSocket(0, 50, address), "http://" + host);
    bucket.delete("key");
    assertEquals(host + ":" + server.port(), server.received.getLast().header("Host"));
  }

  @Test
  void theCertificateMustNameTheHost() throws Exception {
    useTls(true);
    environment.put("AWS_ENDPOINT_URL", "https://127.0.0.1:" + server.port());
    reopen();
    assertFails("is not trusted", () -> bucket.delete("key"));
    assertEquals(List.of(), server.received);
  }

  @Test
  void namesAnEndpointWithoutTls() throws Exception {
    environment.put("AWS_ENDPOINT_URL", "https://127.0.0.1:" + server.port());
    reopen();
    var call = threads.submit(() -> assertFails("does not use TLS", () -> bucket.delete("key")));
    Poll.await(() -> !server.accepted.isEmpty());
    new Received(server.accepted.getFirst(), "").respond(400, "Connection: close");
    call.get();
  }

  @Test
  void onlyTheProxySeesATunnelsPassword() throws Exception {
    useTls(true);
    try (SocketServer proxy = new SocketServer()) {
      environment.remove("no_proxy");
      environment.put("https_proxy", "me:p%40ss@127.0.0.1:" + proxy.port());
      reopen();
      proxy.handler = request -> request.respond(407, "Proxy-Authenticate: Basic");
      assertFails("user and password", () -> bucket.delete("key"));
      proxy.handler = this::tunnel;
      bucket.put("key", CONTENT);
      bucket.put("key", CONTENT);
      assertEquals(2, proxy.received.size());
      assertEquals("Basic bWU6cEBzcw==", proxy.received.getLast().header("Proxy-Authorization"));
      assertEquals("", server.received.getLast().header("Proxy-Authorization"));
    }
  }

  @Test
  void aCertificateThatNamesOnlyTheProxyIsRefused() throws Exception {
    useTls(true);
    try (SocketServer proxy = new SocketServer()) {
      proxy.handler = this::tunnel;
      environment.remove("no_proxy");
      environment.put("https_proxy", "localhost:" + proxy.port());
      environment.put("AWS_ENDPOINT_URL", "https://s3.test");
      reopen();
      assertFails("matching s3.test", () -> bucket.delete("key"));
      assertEquals(List.of(), server.received);
    }
  }

  private void tunnel(Received connect) throws IOException {
    Socket client = connect.socket();
    try (Socket target = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      connect.write("HTTP/1.1 200 X\r\n\r\n");
      var _ = threads.submit(() -> target.getInputStream().transferTo(client.getOutputStream()));
      client.getInputStream().transferTo(target.getOutputStream());
    }
  }

  /** Each download begins inside the sink of the one before, and so needs another connection. */
  private List<Socket> fillPool() throws IOException {
    server.handler =
        request ->
            request.write(
                "HTTP/1.1 200 X\r\nETag: 1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n");
    download(0);
    server.handler = Received::succeed;
    return List.copyOf(server.accepted);
  }

  private void download(int number) throws IOException {
    Bucket.Sink next =
        (_, _) -> {
          if (number + 1 < POOLED) {
            download(number + 1);
          }
          server.received.get(number).write("0\r\n\r\n");
        };
    bucket.get("key", 0, 1, next);
  }

  private void breakOnUse(List<Socket> connections, SocketServer.Handler fault) {
    server.handler =
        request -> {
          if (connections.contains(request.socket())) {
            fault.handle(request);
          } else {
            request.succeed();
          }
        };
  }

  /** The certificate has the host only as its common name, as many self-made ones do. */
  private void useTls(boolean tls) throws Exception {
    if (tls) {
      TestCertificate own = TestCertificate.ca(dir, "localhost", TestCertificate.EC);
      environment.put("AWS_CA_BUNDLE", own.cert().toString());
      var sockets = own.context(own).getServerSocketFactory();
      useServer(
          sockets.createServerSocket(0, 50, InetAddress.getLoopbackAddress()), "https://localhost");
    }
  }

  private void useServer(ServerSocket listener, String url) throws IOException {
    server.close();
    server = new SocketServer(listener);
    environment.put("AWS_ENDPOINT_URL", url + ":" + server.port());
    reopen();
  }

  private void reopen() {
    bucket.close();
    bucket = open();
  }

  private BucketClient open() {
    return Buckets.open(
        "s3://logs", new ClientOptions(environment, Clock.systemUTC(), idleTimeout));
  }

  private static void assertFails(String expected, Executable call) {
    String message = String.valueOf(assertThrows(BucketException.class, call).getMessage());
    assertTrue(message.contains(expected), message);
  }
}
