package io.minikafka.net.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.net.BufferLeaks;
import io.minikafka.net.ClientHellos;
import io.minikafka.security.TestCertificate;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.DefaultChannelId;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.local.LocalChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Who may stay connected to the HTTP port, and for how long. */
@ExtendWith(BufferLeaks.class)
class HttpConnectionTest {
  private static final int MOST = 4;
  private static final int REQUEST_TIMEOUT_MS = 10_000;
  private static final int IDLE_TIMEOUT_MS = 600_000;
  private static final int SEND_TIMEOUT_MS = 30_000;
  private static final String WHOLE = "GET /q/health HTTP/1.1\r\nHost: h\r\n\r\n";

  private final HandTimers timers = new HandTimers();
  private final List<String> closed = new ArrayList<>();
  private final List<EmbeddedChannel> opened = new ArrayList<>();

  /** The other ends, of some. */
  private final List<EmbeddedChannel> others = new ArrayList<>();

  private int counted;

  private final HttpConnections all =
      new HttpConnections(
          new HttpSettings(MOST, REQUEST_TIMEOUT_MS, IDLE_TIMEOUT_MS, SEND_TIMEOUT_MS),
          timers,
          new EngineObserver() {
            @Override
            public void onHttpConnection(boolean opened) {
              counted += opened ? 1 : -1;
            }

            @Override
            public void onHttpConnectionRefused(String reason, boolean full) {
              closed.add(full ? "full: " + reason : reason);
            }
          });

  /** What is counted is what is open, and nothing waits for what is gone. */
  @AfterEach
  void everyEndIsCounted() {
    assertEquals(opened.stream().filter(EmbeddedChannel::isActive).count(), all.count());
    assertEquals(all.count(), counted);
    // From the front: the codec would wait for its streams.
    Stream.concat(opened.stream(), others.stream())
        .filter(EmbeddedChannel::isActive)
        .forEach(channel -> channel.pipeline().firstContext().close());
    Stream.concat(opened.stream(), others.stream()).forEach(EmbeddedChannel::finishAndReleaseAll);
    assertEquals(0, all.count());
    assertEquals(0, counted);
    assertEquals(0, timers.waiting());
  }

  private EmbeddedChannel open() {
    EmbeddedChannel channel = new EmbeddedChannel(new HttpConnection(all));
    opened.add(channel);
    return channel;
  }

  private static void send(EmbeddedChannel channel, String text) {
    channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
  }

  private static void answer(EmbeddedChannel channel) {
    channel.writeOutbound(Unpooled.copiedBuffer("HTTP/1.1 200 OK\r\n\r\n", StandardCharsets.UTF_8));
  }

  private EmbeddedChannel openAndAsk() {
    EmbeddedChannel channel = open();
    send(channel, WHOLE);
    answer(channel);
    return channel;
  }

  private void advanceMs(long ms) {
    for (long left = ms; left > 0; left -= Math.min(left, 500)) {
      timers.advanceMs(Math.min(left, 500));
      run();
    }
  }

  private void run() {
    opened.forEach(EmbeddedChannel::runPendingTasks);
  }

  private int open(List<EmbeddedChannel> some) {
    run();
    return (int) some.stream().filter(EmbeddedChannel::isActive).count();
  }

  @Test
  void aHandshakeWaitsForItsTurnAndOnlyTheTimeAfterItCounts(@TempDir Path dir) throws Exception {
    EmbeddedChannel channel = openAndAwaitHandshake(dir);
    timers.advanceMs(2 * REQUEST_TIMEOUT_MS);
    assertTrue(channel.outboundMessages().isEmpty());

    run();
    assertFalse(channel.outboundMessages().isEmpty());
    assertEquals(List.of(), closed);
    advanceMs(REQUEST_TIMEOUT_MS + 1000);
    assertFalse(channel.isActive());
  }

  @Test
  void aConnectionIsNotTheNextToBeEvictedAfterItsHandshake(@TempDir Path dir) throws Exception {
    EmbeddedChannel handshaking = openAndAwaitHandshake(dir);
    List<EmbeddedChannel> crowd = Stream.generate(this::open).limit(MOST - 1).toList();
    run();

    open();

    assertEquals(1, open(List.of(handshaking)));
    assertFalse(crowd.getFirst().isActive());
  }

  @Test
  void anIdleConnectionIsEvictedBeforeQueuedHandshakes(@TempDir Path dir) throws Exception {
    SSLContext tls = tlsContext(dir);
    List<EmbeddedChannel> idle = List.of(openAndAsk(), openAndAsk());
    List<EmbeddedChannel> queued = List.of(queueHandshake(tls, 1), queueHandshake(tls, 1));

    open();

    assertEquals(2, open(queued));
    assertEquals(1, open(idle));
  }

  @Test
  void aLeakedConnectionIsEvictedEvenIfMostAreQueued(@TempDir Path dir) throws Exception {
    SSLContext tls = tlsContext(dir);
    openAndAsk();
    advanceMs(1000);
    List<EmbeddedChannel> queued = new ArrayList<>();

    for (int i = 0; i < MOST; i++) {
      queued.add(queueHandshake(tls, 1));
    }

    assertEquals(MOST, open(queued));
  }

  @Test
  void aQueuedHandshakeOutlastsAFloodOfSilentConnections(@TempDir Path dir) throws Exception {
    EmbeddedChannel queued = openAndAwaitHandshake(dir);

    for (int i = 0; i < 100; i++) {
      open().runPendingTasks();
    }

    assertEquals(1, open(List.of(queued)));
  }

  @Test
  void aFloodOfHandshakesEvictsOnlyItsOwnNewest(@TempDir Path dir) throws Exception {
    SSLContext tls = tlsContext(dir);
    EmbeddedChannel scraper = openAndAsk();
    EmbeddedChannel first = queueHandshake(tls, 1);
    queueHandshake(tls, 1);
    EmbeddedChannel probe = queueHandshake(tls, 2);

    for (int i = 0; i < 20; i++) {
      queueHandshake(tls, 1);
    }

    assertEquals(3, open(List.of(scraper, first, probe)));
    assertEquals(20, closed.size());
  }

  private static SSLContext tlsContext(Path dir) throws Exception {
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    return ca.issue("broker", 1).context(ca);
  }

  private EmbeddedChannel openAndAwaitHandshake(Path dir) throws Exception {
    return queueHandshake(tlsContext(dir), 1);
  }

  /** The handshake gets its turn at the next {@link #run}. */
  private EmbeddedChannel queueHandshake(SSLContext tls, int host) throws Exception {
    SSLEngine engine = tls.createSSLEngine();
    engine.setUseClientMode(false);
    var channel =
        new EmbeddedChannel(new HttpConnection(all), new SslHandler(engine)) {
          @Override
          protected SocketAddress remoteAddress0() {
            return new InetSocketAddress(InetAddress.ofLiteral("127.0.0." + host), 1);
          }
        };
    opened.add(channel);
    channel.runPendingTasks();
    channel.pipeline().fireChannelRead(Unpooled.wrappedBuffer(ClientHellos.of(tls, "h2")));
    return channel;
  }

  @Test
  void atTheLimitTheOldestConnectionWithoutARequestIsEvicted() {
    List<EmbeddedChannel> crowd = new ArrayList<>();
    for (int i = 0; i < MOST; i++) {
      crowd.add(open());
      send(crowd.getLast(), "GET / HT");
    }

    EmbeddedChannel next = open();

    assertEquals(MOST - 1, open(crowd));
    assertFalse(crowd.getFirst().isActive());
    assertTrue(next.isActive());
    assertEquals(List.of("full: made room"), closed);
  }

  @Test
  void aConnectionIsNotEvictedBeforeItsEventLoopHasPolledIt() {
    var unread = new HttpConnection(all);
    all.admit(unread);
    List<EmbeddedChannel> silent = Stream.generate(this::open).limit(MOST - 1).toList();
    run();

    open();

    assertFalse(silent.getFirst().isActive());
    all.ended(unread);
  }

  @Test
  void acceptingPausesWhileManyConnectionsAwaitTheirFirstPoll() {
    var large =
        new HttpConnections(
            new HttpSettings(256, REQUEST_TIMEOUT_MS, IDLE_TIMEOUT_MS, SEND_TIMEOUT_MS),
            timers,
            new EngineObserver() {});
    var listener = new EmbeddedChannel();
    List<HttpConnection> unread =
        Stream.generate(() -> new HttpConnection(large))
            .limit(HttpConnections.MAX_UNCOUNTED)
            .toList();
    for (HttpConnection connection : unread) {
      assertTrue(listener.config().isAutoRead());
      large.accepted(connection, listener);
      large.admit(connection);
    }
    assertFalse(listener.config().isAutoRead());

    large.polled(unread.getFirst());

    assertTrue(listener.config().isAutoRead());
  }

  @Test
  void idleConnectionsAreEvictedBeforeOneThatHasJustOpened() {
    EmbeddedChannel first = openAndAsk();
    EmbeddedChannel second = openAndAsk();
    EmbeddedChannel third = openAndAsk();
    send(first, WHOLE);
    answer(first);
    EmbeddedChannel probe = open();

    EmbeddedChannel next = open();

    assertEquals(0, open(List.of(second)));
    assertEquals(4, open(List.of(first, third, probe, next)));
  }

  @Test
  void floodOfPartialRequestsDoesNotEvictAClientThatSentARequest() {
    EmbeddedChannel scraper = openAndAsk();
    for (int i = 0; i < 100; i++) {
      send(open(), "GET / HT");
    }

    assertEquals(1, open(List.of(scraper)));
    assertEquals(100 - (MOST - 1), closed.size());
  }

  @Test
  void clientsThatReadNothingDoNotKeepAProbeOut() throws Http2Exception {
    for (int i = 0; i < MOST; i++) {
      Far far = new Far();
      far.takesNothing();
      far.ask(true);
    }
    advanceMs(2_000);

    EmbeddedChannel probe = open();

    assertEquals(1, open(List.of(probe)));
    assertEquals(List.of("full: made room"), closed);
  }

  @Test
  void connectionsWithOpenStreamsStayAndANewOneIsClosedAtTheLimit() {
    for (int i = 0; i < MOST; i++) {
      new Far().ask(true);
    }

    EmbeddedChannel next = open();

    assertEquals(0, open(List.of(next)));
    assertEquals(MOST, all.count());
    assertEquals(List.of("full: connection limit"), closed);
  }

  @Test
  void http1RequestIsNotEvictedUntilItHasEnded() {
    EmbeddedChannel working = openAndAsk();
    Runnable end = startRequest(working);

    for (int i = 0; i < 2 * MOST; i++) {
      openAndAsk();
    }
    assertEquals(1, open(List.of(working)));

    end.run();
    for (int i = 0; i < MOST; i++) {
      openAndAsk();
    }
    assertEquals(0, open(List.of(working)));
  }

  @Test
  void http1RequestsKeepOnlyHalfOfTheConnections() {
    List<EmbeddedChannel> crowd = openWithRequests(MOST);

    EmbeddedChannel probe = open();

    assertEquals(MOST / 2, all.busyCount());
    assertEquals(MOST / 2 + 1, open(List.of(crowd.get(0), crowd.get(1), probe)));
  }

  @Test
  void aRequestBeyondThatHalfOutlastsAFloodOfConnections() {
    openWithRequests(MOST / 2);
    List<EmbeddedChannel> working = openWithRequests(1);

    for (int i = 0; i < 100; i++) {
      open();
    }

    assertEquals(1, open(working));
  }

  @Test
  void anAuthenticatedRequestOutlastsAFloodOfFailingLogins() {
    openWithRequests(MOST / 2);
    List<EmbeddedChannel> working = openWithRequests(1);
    authenticate(working.getFirst());

    openWithRequests(100);

    assertEquals(1, open(working));
  }

  @Test
  void anIdleConnectionIsEvictedBeforeAuthenticatedRequests() {
    EmbeddedChannel idle = open();
    Runnable end = startRequest(idle);
    List<EmbeddedChannel> working = openWithRequests(MOST - 1);
    working.forEach(HttpConnectionTest::authenticate);
    end.run();

    open();

    assertEquals(MOST - 1, open(working));
    assertFalse(idle.isActive());
  }

  @Test
  void aRequestThatEndsOnAWorkerIsCountedOnTheEventLoop() throws Exception {
    var loop = new DefaultEventLoop();
    var channel = new LocalChannel();
    var connection = new HttpConnection(all);
    var resume = new CompletableFuture<Void>();
    try {
      loop.register(channel).sync();
      Runnable end =
          loop.submit(
                  () -> {
                    channel.pipeline().addLast(connection);
                    all.admit(connection);
                    return connection.requestStarted();
                  })
              .get();
      loop.execute(resume::join);

      end.run();

      assertEquals(1, all.busyCount());
      resume.complete(null);
      assertEquals(0, loop.submit(all::busyCount).get());
    } finally {
      resume.complete(null);
      channel.close().sync();
      loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
    }
  }

  @Test
  void authenticatedRequestsDoNotKeepAProbeOut() {
    List<EmbeddedChannel> crowd = openWithRequests(MOST);
    crowd.forEach(HttpConnectionTest::authenticate);

    EmbeddedChannel probe = open();

    assertEquals(1, open(List.of(probe)));
    assertFalse(crowd.get(MOST / 2).isActive());
  }

  private List<EmbeddedChannel> openWithRequests(int count) {
    List<EmbeddedChannel> channels = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      channels.add(open());
      var _ = startRequest(channels.getLast());
    }
    return channels;
  }

  private static void authenticate(EmbeddedChannel channel) {
    channel.pipeline().get(HttpConnection.class).setAuthenticated();
  }

  @Test
  void http1RequestTimesOutOnlyWhileItsBodyIsIncomplete() {
    EmbeddedChannel uploading = open();
    var _ = startRequest(uploading);
    EmbeddedChannel waiting = open();
    var _ = startRequest(waiting);
    waiting.pipeline().get(HttpConnection.class).requestReceived();

    advanceMs(IDLE_TIMEOUT_MS + 1000);

    assertEquals(List.of("request timeout"), closed);
    assertTrue(waiting.isActive());
  }

  private static Runnable startRequest(EmbeddedChannel channel) {
    send(channel, WHOLE);
    return channel.pipeline().get(HttpConnection.class).requestStarted();
  }

  @Test
  void connectionThatSendsNothingTimesOut() {
    open();
    advanceMs(REQUEST_TIMEOUT_MS - 1);
    assertEquals(List.of(), closed);
    advanceMs(1_001);
    assertEquals(List.of("request timeout"), closed);
  }

  @Test
  void partialRequestTimesOutAlthoughBytesTrickleIn() {
    EmbeddedChannel channel = open();
    for (int s = 0; s < 12 && channel.isActive(); s++) {
      send(channel, "G");
      advanceMs(1_000);
    }
    assertEquals(List.of("request timeout"), closed);
  }

  @Test
  void partialRequestAfterACompleteOneHasTheSameTimeout() {
    EmbeddedChannel channel = openAndAsk();
    advanceMs(60_000);
    for (int s = 0; s < 12 && channel.isActive(); s++) {
      send(channel, "G");
      advanceMs(1_000);
    }
    assertEquals(List.of("request timeout"), closed);
  }

  @Test
  void partialPrefaceTimesOut() {
    send(open(), "PRI * HTTP/2.0\r\n");
    advanceMs(REQUEST_TIMEOUT_MS + 1_000);
    assertEquals(List.of("request timeout"), closed);
  }

  @Test
  void connectionWithoutRequestsEndsAfterTheIdleTimeout() {
    EmbeddedChannel channel = openAndAsk();
    advanceMs(IDLE_TIMEOUT_MS - 1_000);
    send(channel, WHOLE);
    answer(channel);
    advanceMs(IDLE_TIMEOUT_MS - 1_000);
    assertEquals(List.of(), closed);
    advanceMs(2_000);
    assertEquals(List.of("idle"), closed);
  }

  @Test
  void quietStreamKeepsItsConnection() {
    Far far = new Far();
    far.ask(true);

    advanceMs(3 * IDLE_TIMEOUT_MS);

    assertTrue(far.near.isActive());
    assertEquals(List.of(), closed);
  }

  @Test
  void bidirectionalStreamKeepsItsConnection() {
    Far far = new Far();
    far.ask(false);
    far.answerBegins();

    advanceMs(3 * IDLE_TIMEOUT_MS);

    assertTrue(far.near.isActive());
  }

  @Test
  void streamWithAnIncompleteRequestClosesItsConnection() {
    Far far = new Far();
    far.ask(false);
    advanceMs(REQUEST_TIMEOUT_MS - 1_000);
    assertEquals(List.of(), closed);
    advanceMs(2_000);
    assertEquals(List.of("request timeout"), closed);
  }

  @Test
  void connectionWithoutStreamsIsIdleDespitePings() {
    Far far = new Far();
    for (int s = 0; s < IDLE_TIMEOUT_MS / 1000 + 2 && far.near.isActive(); s++) {
      far.ping();
      advanceMs(1_000);
    }
    assertEquals(List.of("idle"), closed);
  }

  @Test
  void idleTimeoutStartsWhenTheLastStreamEnds() {
    Far far = new Far();
    far.ask(true);
    advanceMs(2 * IDLE_TIMEOUT_MS);
    far.answerEnds();
    advanceMs(IDLE_TIMEOUT_MS - 1_000);
    assertEquals(List.of(), closed);
    advanceMs(2_000);
    assertEquals(List.of("idle"), closed);
  }

  /** An upgrade to HTTP/2 takes out whatever is not of it. */
  @Test
  void connectionWhoseHandlersAreRemovedStillCounts() {
    EmbeddedChannel channel = open();
    send(channel, WHOLE);
    channel.pipeline().remove(HttpConnection.class);
    run();
    assertEquals(1, all.count());
    channel.pipeline().addLast(Far.codec(true));
    advanceMs(IDLE_TIMEOUT_MS + 1_000);
    assertEquals(List.of("idle"), closed);
  }

  @Test
  void unreadResponseClosesItsConnectionDespitePings() {
    Far far = new Far();
    far.ask(true);
    far.answerWith(100_000);
    for (int s = 0; s < SEND_TIMEOUT_MS / 1000 - 1; s++) {
      far.ping();
      advanceMs(1_000);
    }
    assertEquals(List.of(), closed);
    far.ping();
    advanceMs(2_000);
    assertEquals(List.of("send timeout"), closed);
  }

  @Test
  void responseBlockedFromItsFirstByteClosesItsConnection() throws Http2Exception {
    Far far = new Far();
    far.takesNothing();
    far.ask(true);
    advanceMs(SEND_TIMEOUT_MS - 1_000);
    assertEquals(List.of(), closed);
    advanceMs(2_000);
    assertEquals(List.of("send timeout"), closed);
  }

  @Test
  void slowlyReadResponseDoesNotTimeOut() throws Http2Exception {
    Far far = new Far();
    far.ask(true);
    far.answerWith(1_000_000);
    for (int i = 0; i < 5; i++) {
      advanceMs(SEND_TIMEOUT_MS - 5_000);
      far.takeWhatCame();
    }
    assertEquals(List.of(), closed);
  }

  @Test
  void exemptConnectionIsNotCounted() throws Exception {
    EmbeddedChannel channel = accept(new EmbeddedChannel());
    HttpLimits.exempt(channel);
    channel.register();

    assertEquals(0, all.count());
    assertNull(channel.pipeline().get(HttpConnection.class));
    channel.close().syncUninterruptibly();
  }

  /** Whatever is accepted and not yet counted holds a descriptor, too. */
  @Test
  void acceptingPausesWhileManyConnectionsAwaitRegistration() throws Exception {
    EmbeddedChannel listener = new EmbeddedChannel();
    List<EmbeddedChannel> accepted = new ArrayList<>();
    while (listener.config().isAutoRead()) {
      accepted.add(accept(listener));
    }
    assertEquals(HttpConnections.MAX_UNCOUNTED, accepted.size());

    HttpLimits.exempt(accepted.getFirst());

    assertTrue(listener.config().isAutoRead());
    accept(listener);
    assertFalse(listener.config().isAutoRead());
    accepted.get(1).register();
    opened.add(accepted.get(1));
    run();
    assertTrue(listener.config().isAutoRead());
  }

  private EmbeddedChannel accept(EmbeddedChannel listener) {
    EmbeddedChannel channel =
        new EmbeddedChannel(listener, DefaultChannelId.newInstance(), false, false);
    HttpLimits.install(channel, all);
    return channel;
  }

  /** A client of HTTP/2 and the codec of the server it talks to. */
  private final class Far {
    private final EmbeddedChannel near = open();
    private final Http2ConnectionHandler server = codec(true);
    private final Http2ConnectionHandler client = codec(false);
    private final EmbeddedChannel far;

    Far() {
      near.pipeline().addLast(server);
      far = new EmbeddedChannel(client);
      others.add(far);
      exchange();
    }

    private static Http2ConnectionHandler codec(boolean server) {
      return new Http2ConnectionHandlerBuilder()
          .server(server)
          .frameListener(
              new Http2FrameAdapter() {
                @Override
                public int onDataRead(
                    ChannelHandlerContext ctx, int stream, ByteBuf data, int padding, boolean end) {
                  // Nothing is read of it: the window stays as it is until the test opens it.
                  return 0;
                }
              })
          .build();
    }

    private void exchange() {
      boolean some = true;
      while (some) {
        some = pass(far, near) | pass(near, far);
      }
    }

    private static boolean pass(EmbeddedChannel from, EmbeddedChannel to) {
      boolean some = false;
      for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
        to.writeInbound(bytes);
        some = true;
      }
      return some;
    }

    private static ChannelHandlerContext context(EmbeddedChannel channel) {
      return channel.pipeline().context(Http2ConnectionHandler.class);
    }

    private static void headers(
        EmbeddedChannel channel, Http2ConnectionHandler codec, boolean whole) {
      var ctx = context(channel);
      codec
          .encoder()
          .writeHeaders(
              ctx,
              1,
              codec.connection().isServer()
                  ? new DefaultHttp2Headers().status("200")
                  : new DefaultHttp2Headers()
                      .method("POST")
                      .scheme("http")
                      .authority("h")
                      .path("/"),
              0,
              whole,
              ctx.newPromise());
      ctx.flush();
    }

    /** Opens a stream. */
    void ask(boolean whole) {
      headers(far, client, whole);
      exchange();
    }

    void answerBegins() {
      headers(near, server, false);
      exchange();
    }

    void answerEnds() {
      headers(near, server, true);
      exchange();
    }

    /** More than the other side lets come at first. */
    void answerWith(int bytes) {
      var ctx = context(near);
      headers(near, server, false);
      server
          .encoder()
          .writeData(ctx, 1, Unpooled.wrappedBuffer(new byte[bytes]), 0, true, ctx.newPromise());
      server.flush(ctx);
      exchange();
    }

    void takesNothing() throws Http2Exception {
      var ctx = context(far);
      client
          .encoder()
          .writeSettings(ctx, new Http2Settings().initialWindowSize(0), ctx.newPromise());
      ctx.flush();
      exchange();
    }

    /** Lets as much more come. */
    void takeWhatCame() throws Http2Exception {
      var flow = client.connection().local().flowController();
      var stream = client.connection().stream(1);
      assertTrue(flow.unconsumedBytes(stream) > 0);
      flow.consumeBytes(stream, flow.unconsumedBytes(stream));
      context(far).flush();
      exchange();
    }

    void ping() {
      var ctx = context(far);
      client.encoder().writePing(ctx, false, 1, ctx.newPromise());
      ctx.flush();
      exchange();
    }
  }
}
