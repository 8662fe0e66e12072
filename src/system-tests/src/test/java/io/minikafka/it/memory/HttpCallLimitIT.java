package io.minikafka.it.memory;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import grpc.health.v1.HealthGrpc;
import grpc.health.v1.HealthOuterClass.HealthCheckRequest;
import grpc.health.v1.HealthOuterClass.HealthCheckResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.stub.StreamObserver;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServiceWatchLagRequest;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.SecuredBroker;
import io.minikafka.security.TestAcls;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import io.minikafka.suite.Slow;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One client holds many calls on a small secured broker. Probes and the admin get through. */
@NullMarked
@Timeout(120)
class HttpCallLimitIT {
  private static final HealthCheckRequest HEALTH = HealthCheckRequest.getDefaultInstance();
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;

  @TempDir static Path dir;
  private static BrokerProcess broker;
  private final List<AutoCloseable> clients = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    broker =
        BrokerProcess.startBy(
            List.of("env", "JAVA_OPTS=-XX:MaxRAM=256m"),
            dir.resolve("data"),
            "-Dminikafka.http.request-timeout-ms=600000",
            "-Dminikafka.http.send-timeout-ms=600000",
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file="
                + Files.writeString(dir.resolve("password"), TestAcls.PASSWORD));
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @AfterEach
  void othersGetThrough() throws Exception {
    try {
      assertFalse(broker.output().contains("OutOfMemory"), broker.output());
      assertEquals(200, broker.status("/q/health/ready"));
      assertEquals(200, broker.status("/q/metrics"));
      HealthGrpc.newBlockingStub(connect()).check(HEALTH);
      Channel admin = SecuredBroker.as("admin", connect());
      GroupServiceGrpc.newBlockingStub(admin)
          .watchLag(GroupServiceWatchLagRequest.getDefaultInstance())
          .next();
      var large = TopicServiceDescribeRequest.newBuilder().setName("t".repeat(250_000)).build();
      var unknown =
          assertThrows(
              StatusRuntimeException.class,
              () -> TopicServiceGrpc.newBlockingStub(admin).describe(large));
      assertEquals(Status.Code.NOT_FOUND, unknown.getStatus().getCode());
      assertFalse(broker.output().contains("Exception"), broker.output());
    } finally {
      for (AutoCloseable client : clients) {
        client.close();
      }
    }
  }

  @Test
  @Scaled
  void watchesBeyondTheLimitAreRefused() throws Exception {
    Channel channel = connect();
    int watches = Scale.of(1_500, 8_000);
    var responded = new CountDownLatch(watches);
    var open = new AtomicInteger();
    Set<String> errors = ConcurrentHashMap.newKeySet();
    var observer =
        new StreamObserver<HealthCheckResponse>() {
          @Override
          public void onNext(HealthCheckResponse status) {
            open.incrementAndGet();
            responded.countDown();
          }

          @Override
          public void onError(Throwable error) {
            errors.add(error.toString().replaceAll(": this client.*", ""));
            responded.countDown();
          }

          @Override
          public void onCompleted() {}
        };
    for (int i = 0; i < watches; i++) {
      HealthGrpc.newStub(channel).watch(HEALTH, observer);
    }
    responded.await();
    assertEquals(
        Set.of("io.grpc.StatusRuntimeException: RESOURCE_EXHAUSTED: too many streams"), errors);
    assertTrue(open.get() > 50, open::toString);
  }

  @Test
  @Slow
  void aBurstOfShortCallsWaitsItsTurn() throws Exception {
    ManagedChannel channel = connect();
    var health = HealthGrpc.newFutureStub(channel);
    health.check(HEALTH).get();
    for (var response : Stream.generate(() -> health.check(HEALTH)).limit(1_000).toList()) {
      assertEquals("SERVING", response.get().getStatus().name());
    }
  }

  @Test
  void unreadReflectionResponsesEndTheCall() throws Exception {
    var request =
        ServerReflectionRequest.newBuilder()
            .setFileContainingSymbol(GroupServiceGrpc.SERVICE_NAME)
            .build();
    var closed = new CompletableFuture<Status>();
    var call =
        SecuredBroker.as("admin", connect())
            .newCall(ServerReflectionGrpc.getServerReflectionInfoMethod(), CallOptions.DEFAULT);
    call.start(onClose(closed), new Metadata());
    for (int i = 0; i < 5_000; i++) {
      call.sendMessage(request);
    }
    call.halfClose();
    call.request(Integer.MAX_VALUE);
    assertEquals(Status.Code.RESOURCE_EXHAUSTED, closed.get(60, TimeUnit.SECONDS).getCode());
  }

  @Test
  @Slow
  void aCompressedHealthRequestIsNotInflatedBeyondTheLimit() {
    var large = HealthCheckRequest.newBuilder().setService("s".repeat(70_000_000)).build();
    var health = HealthGrpc.newBlockingStub(connect()).withCompression("gzip");
    health.check(HEALTH);
    var refused = assertThrows(StatusRuntimeException.class, () -> health.check(large));
    assertEquals(Status.Code.INVALID_ARGUMENT, refused.getStatus().getCode());
  }

  @Test
  @Slow
  void callsThatNeverSendTheirMessageAreLimited() throws Exception {
    double before = closedForMemory();
    for (int i = 0; i < 80; i++) {
      hold("POST", "/grpc.health.v1.Health/Check", 100, 0);
    }
    awaitMoreClosedThan(before);
  }

  @Test
  void unfinishedRequestBodiesAreLimited() throws Exception {
    double before = closedForMemory();
    for (int i = 0; i < 80; i++) {
      hold("POST", "/grpc.health.v1.Health/Check", 1, 16_000);
      hold("POST", "/minikafka.admin.v1.LogService/Append", 3, 16_000);
    }
    awaitMoreClosedThan(before);
  }

  @Test
  void unreadMetricsPagesAreLimited() throws Exception {
    double before = closedForMemory();
    // The calls alone would fit.
    hold("GET", "/q/metrics", 100, 0);
    hold("GET", "/q/metrics", 100, 0);
    awaitMoreClosedThan(before);
  }

  @Test
  void onlyAnAuthenticatedEncodeWidensTheWindowOfItsConnection() throws Exception {
    String encode = "/minikafka.admin.v1.SchemaService/Encode";
    assertEquals(0, windowGrowth(encode, "wrong"));
    assertEquals(0, windowGrowth("/minikafka.admin.v1.TopicService/List", TestAcls.PASSWORD));
    assertEquals((1 << 20) - 65_535, windowGrowth(encode, TestAcls.PASSWORD));
  }

  /** Makes one empty call, and sums the connection's WINDOW_UPDATE frames before its response. */
  private static int windowGrowth(String path, String password) throws Exception {
    String login = Base64.getEncoder().encodeToString(("admin:" + password).getBytes(US_ASCII));
    var headers = new DefaultHttp2Headers().method("POST").scheme("http").authority("h").path(path);
    headers.add("content-type", "application/grpc").add("authorization", "Basic " + login);
    ByteBuf block = Unpooled.buffer();
    new DefaultHttp2HeadersEncoder().encodeHeaders(1, headers, block);
    ByteBuf out = preface();
    frame(out, Http2FrameTypes.HEADERS, END_HEADERS, 1, block);
    frame(out, Http2FrameTypes.DATA, END_STREAM, 1, Unpooled.buffer().writeZero(5));
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), broker.httpPort())) {
      socket.getOutputStream().write(ByteBufUtil.getBytes(out));
      int growth = 0;
      while (true) {
        ByteBuf head = Unpooled.wrappedBuffer(socket.getInputStream().readNBytes(9));
        byte[] payload = socket.getInputStream().readNBytes(head.getMedium(0));
        if (head.getByte(3) == Http2FrameTypes.HEADERS) {
          return growth;
        }
        if (head.getByte(3) == Http2FrameTypes.WINDOW_UPDATE && head.getInt(5) == 0) {
          growth += Unpooled.wrappedBuffer(payload).readInt();
        }
      }
    }
  }

  private static ByteBuf preface() {
    ByteBuf out = Unpooled.buffer();
    out.writeCharSequence("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", US_ASCII);
    frame(out, Http2FrameTypes.SETTINGS, 0, 0, Unpooled.EMPTY_BUFFER);
    return out;
  }

  private static double closedForMemory() throws Exception {
    String series = "minikafka_http_connections_refused_total{reason=\"memory limit\"} ";
    return broker
        .body("/q/metrics")
        .lines()
        .filter(line -> line.startsWith(series))
        .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
        .sum();
  }

  private static void awaitMoreClosedThan(double before) throws Exception {
    while (closedForMemory() == before) {
      Thread.sleep(50);
    }
  }

  private ManagedChannel connect() {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", broker.httpPort())
            .usePlaintext()
            .flowControlWindow(65_535)
            .build();
    clients.add(channel::shutdownNow);
    return channel;
  }

  private static <A> ClientCall.Listener<A> onClose(CompletableFuture<Status> closed) {
    return new ClientCall.Listener<>() {
      @Override
      public void onClose(Status status, Metadata trailers) {
        closed.complete(status);
      }
    };
  }

  /** Opens HTTP/2 streams on a new connection and reads nothing. A POST stays unfinished. */
  private void hold(String method, String path, int streams, int bodyBytes)
      throws IOException, Http2Exception {
    boolean get = method.equals("GET");
    var headers = new DefaultHttp2Headers().method(method).scheme("http").authority("h").path(path);
    headers.add("content-type", get ? "text/plain" : "application/grpc");
    var encoder = new DefaultHttp2HeadersEncoder();
    ByteBuf out = preface();
    for (int id = 1; id < 2 * streams; id += 2) {
      ByteBuf block = Unpooled.buffer();
      encoder.encodeHeaders(id, headers, block);
      frame(out, Http2FrameTypes.HEADERS, END_HEADERS | (get ? END_STREAM : 0), id, block);
      if (bodyBytes > 0) {
        ByteBuf body = Unpooled.buffer().writeByte(0).writeInt(bodyBytes + 1).writeZero(bodyBytes);
        frame(out, Http2FrameTypes.DATA, 0, id, body);
      }
    }
    var socket = new Socket(InetAddress.getLoopbackAddress(), broker.httpPort());
    clients.add(socket);
    socket.getOutputStream().write(ByteBufUtil.getBytes(out));
  }

  private static void frame(ByteBuf out, int type, int flags, int stream, ByteBuf payload) {
    out.writeMedium(payload.readableBytes()).writeByte(type).writeByte(flags).writeInt(stream);
    out.writeBytes(payload);
  }
}
