package io.minikafka.net;

import io.minikafka.Pressure;
import io.minikafka.broker.api.ConnectionDescription;
import io.minikafka.broker.api.Endpoint;
import io.minikafka.broker.data.Session;
import io.minikafka.broker.data.slowclient.SlowClientDetector;
import io.minikafka.caller.Caller;
import io.minikafka.net.WireProtocol.Framing;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.net.memory.RequestHeap;
import io.minikafka.net.relay.RelayHandshake;
import io.minikafka.net.relay.RelayKey;
import io.minikafka.net.socket.PausableInput;
import io.minikafka.text.Printable;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * One client's connection. It turns frames into requests in arrival order, and responses into
 * frames.
 *
 * <p><b>Lifecycle.</b> {@link #begin} adds the connection to its channel's pipeline. Once the
 * client can receive no more responses, the connection {@linkplain #drain drains}, which can
 * outlast the channel. After its last input, or when the broker closes it, the connection releases
 * its resources. An in-flight request still keeps its frame until it completes, and the broker
 * completes every request.
 *
 * <p><b>Back-pressure.</b> The connection accepts no new frame while:
 *
 * <ul>
 *   <li>its in-flight requests and unsent responses exceed a per-connection byte limit,
 *   <li>a partition or quota applies back-pressure,
 *   <li>the memory that all connections share is exhausted, or
 *   <li>{@link ResponseQueue} needs an earlier request to complete first.
 * </ul>
 *
 * <p><b>Threads.</b> Any thread may call {@link #execute} or respond to a request. Everything else
 * runs on the channel's event loop.
 */
final class Connection extends ChannelInboundHandlerAdapter
    implements FrameDecoder.Receiver, Admission.Client, ResponseQueue.Listener, Session.Peer {

  /** The limit on in-flight requests whose response may be far larger than the request. */
  private static final int MAX_LARGE_RESPONSES = 4;

  /**
   * The lowest limit on a socket's unsent bytes. A protocol that copies records always gets it:
   * with short writes, a Java consumer replays about a tenth faster.
   */
  private static final int MIN_UNSENT_BYTES = 256 << 10;

  /** A connection that is silent for this long is not a standby's relay. */
  private static final long RELAY_HANDSHAKE_MS = 2000;

  /**
   * A stop lifts the quotas, so it limits the further input of a client that keeps sending. This
   * exceeds what the socket buffers of both sides hold by default.
   */
  private static final long MAX_STOP_BYTES = 16 << 20;

  private static final System.Logger LOG = System.getLogger(Connection.class.getName());

  // Constant after construction.
  private final DataPort port;
  private final NetSettings settings;
  private final ChannelHandlerContext socket;
  private final ConnectionLimit.Slot slot;
  private final FrameDecoder decoder;
  final ResponseQueue responses;
  final NetMemory memory;
  private final ConnectionTimeouts timeouts;
  private final SlowFrameTimer slowFrameTimer;
  private final Admission admission;
  private final Abandonment abandonment = new Abandonment();
  private final Instant openedAt;

  // Touched only by the event loop.
  private Session session;
  private String peer;
  private RelayHandshake.@Nullable Addresses relayed;
  private @Nullable WireProtocol protocol;
  private @Nullable Consumer<Request> handler;
  private @Nullable PendingDepartures departures;
  private @Nullable TlsWriter tlsWriter;
  private @Nullable FrameReads reads;
  private long inFlightBytes;
  private int inFlight;
  private int oneWayInFlight;
  private int largeResponses;
  private long requests;
  private long seenFailedSpills;
  private @Nullable Request awaitingHeap;

  /**
   * An oversized request may be split and handled in parts. While more parts follow, this field
   * holds the latest part, whose reserved heap passes to the next part.
   */
  private @Nullable Request previousPart;

  /** The heap of {@link #previousPart}, once that part is stored. */
  private long retainedHeapBytes;

  /**
   * The connection's age, counted from the first timeout check. It excludes time in which the
   * broker process was stalled, for example by garbage collection.
   */
  private long ageMs;

  /** The protocol version of the last request; -1 before the first. */
  private int version = -1;

  /**
   * The reasons why reading from this client is paused. A quota and a partition's back-pressure can
   * both apply.
   */
  private final Set<Pressure> slowedBy = new HashSet<>();

  /** Where a stop ends the input of a draining connection. */
  private long maxReceivedBytes = Long.MAX_VALUE;

  private boolean congested;
  private boolean resuming;
  private boolean stopping;
  private boolean draining;
  private boolean inputEnded;
  private boolean closed;

  /**
   * @param socket the context for writing to the client
   * @param peer the client's host:port
   */
  Connection(
      DataPort port,
      ChannelHandlerContext socket,
      ConnectionLimit.Slot slot,
      Endpoint endpoint,
      Caller caller,
      String peer) {
    this.port = port;
    this.settings = port.server.settings;
    this.memory = port.server.memory;
    this.socket = socket;
    this.slot = slot;
    this.admission = new Admission(settings, memory, port.server.spooler, this);
    this.decoder = new FrameDecoder(settings.maxFrameBytes(), admission, this);
    ResponseEncoder encoder =
        new ResponseEncoder(socket.alloc(), memory, settings.sendfileMinBytes());
    this.responses =
        new ResponseQueue(socket, memory, encoder, this, port::runReportingOutOfMemory);
    this.session = port.server.data.open(caller, endpoint, this);
    this.timeouts = new ConnectionTimeouts(settings, decoder);
    this.slowFrameTimer = new SlowFrameTimer(decoder, this::hasUnreadInput, this::afterGrace);
    this.peer = peer;
    this.seenFailedSpills = memory.failedSpills();
    this.openedAt = port.server.clock.instant();
  }

  /** Adds this connection's handlers to the pipeline, before the handler of {@link #socket}. */
  void begin(Optional<Supplier<SSLEngine>> tls) {
    slot.onEviction(() -> execute(() -> close(CloseReason.TOO_MANY_CONNECTIONS)));
    socket.pipeline().addFirst(new PausableInput(this::drain));
    tls.ifPresent(engines -> startTls(engines.get()));
    reads = new FrameReads(decoder, port.server.spooler, tlsWriter != null);
    socket.channel().config().setRecvByteBufAllocator(reads);
    if (settings.sendBufferBytes() > 0) {
      socket.channel().config().setOption(ChannelOption.SO_SNDBUF, settings.sendBufferBytes());
    }
    limitUnsent(Math.clamp(memory.limitBytes() / 32, MIN_UNSENT_BYTES, 1 << 30));
    socket
        .pipeline()
        .addBefore(socket.name(), "frames", decoder)
        .addBefore(socket.name(), "requests", this);
  }

  /**
   * Limits the socket's unsent bytes, or a stalled reader would pin a 4 MiB send buffer in the
   * container's memory. Unlike SO_SNDBUF, this option does not limit the bytes in flight. Only
   * epoll supports it.
   */
  private void limitUnsent(long bytes) {
    if (settings.sendBufferBytes() <= 0) {
      socket.channel().config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, bytes);
    }
  }

  /**
   * Accepts a relay handshake, in which a standby broker that forwards a client's connection sends
   * that client's address. The standby must prove that it has {@code key}.
   */
  void acceptRelay(RelayKey key) {
    Runnable refused =
        () ->
            refuse(
                CloseReason.UNAUTHENTICATED,
                "It began like a standby's relay, but does not have this leader's key.");
    socket.pipeline().addFirst(new RelayHandshake.Acceptor(key, this::useAddresses, refused));
  }

  private void useAddresses(RelayHandshake.Addresses client) {
    String host = client.remote().getAddress().getHostAddress();
    relayed = client;
    slot.moveTo(host);
    peer = DataPort.hostAndPort(host, client.remote().getPort());
    session.close();
    session =
        port.server.data.open(
            new Caller(id(), Caller.ANONYMOUS, "", host), session.endpoint(), this);
  }

  private void startTls(SSLEngine engine) {
    tlsWriter = new TlsWriter(memory);
    var tls = new TlsHandler(engine, this::onTlsFailure);
    socket
        .pipeline()
        .addBefore(socket.name(), "tls", tls)
        .addBefore(socket.name(), "tls-writer", tlsWriter);
    // Some clients close their socket only after the response to their close_notify.
    tls.sslCloseFuture().addListener(_ -> execute(this::closeChannel));
  }

  private void onTlsFailure(CloseReason reason, String advice) {
    if (draining) {
      // OpenSSL sends an alert when the output is shut down. The held input is still valid.
      closeChannel();
    } else {
      refuse(reason, advice);
    }
  }

  private void refuse(CloseReason reason, String advice) {
    if (!closed) {
      port.server.wrongProtocol.log(reason, peer, advice);
      close(reason);
    }
  }

  // Requests.

  @Override
  public @Nullable Framing framing(int firstFour, int fifth) {
    WrongProtocol wrong = port.server.wrongProtocol;
    Optional<CloseReason> reason = wrong.detect(firstFour, fifth);
    if (reason.isPresent() && fifth >= 0) {
      wrong.log(reason.get(), peer);
      // Send an HTTP error, even to a TLS client, which then reports a protocol mismatch instead of
      // a lost connection.
      if (reason.get() == CloseReason.HTTP_CLIENT || reason.get() == CloseReason.TLS_CLIENT) {
        var _ = socket.writeAndFlush(wrong.httpResponse());
      }
      close(reason.get());
    }
    List<WireProtocol> all = port.server.protocols;
    WireProtocol chosen =
        all.stream().filter(one -> one.recognizes(firstFour, fifth)).findFirst().orElseThrow();
    if (reason.isPresent() || (fifth < 0 && !chosen.equals(all.getLast()))) {
      return null;
    }
    useCertificate();
    if (!slot.tryKeep(!mustAuthenticate())) {
      close(CloseReason.TOO_MANY_CONNECTIONS);
      return null;
    }
    protocol = chosen;
    departures = new PendingDepartures(chosen);
    if (chosen.copiesRecords()) {
      limitUnsent(MIN_UNSENT_BYTES);
    }
    handler =
        relayed != null
            ? chosen.open(session, relayed.local(), relayed.remote())
            : chosen.open(
                session, socket.channel().localAddress(), socket.channel().remoteAddress());
    return chosen.framing();
  }

  @Override
  public FrameFilter oversizedFrameFilter() {
    return Objects.requireNonNull(protocol).oversizedFrameFilter(settings.maxFrameBytes());
  }

  @Override
  public void logOversized(long frameBytes) {
    port.server.wrongProtocol.logOversized(peer, frameBytes);
  }

  private void useCertificate() {
    SslHandler tls = socket.pipeline().get(SslHandler.class);
    if (tls != null && tls.handshakeFuture().isSuccess()) {
      session.authentication().useCertificate(tls.engine().getSession());
    }
  }

  private boolean mustAuthenticate() {
    return session.authentication().isRequired();
  }

  @Override
  public boolean maySpool(ByteBuffer frame) {
    // A SASL token may come without a request's header, and so look like any request.
    return !mustAuthenticate()
        && !session.authentication().expectsToken()
        && Objects.requireNonNull(protocol).isProduce(frame);
  }

  @Override
  public boolean refusesUnauthenticated(int frameBytes) {
    if (!mustAuthenticate() || frameBytes <= session.authentication().maxFrameBytes()) {
      return false;
    }
    refuse(
        CloseReason.UNAUTHENTICATED,
        ("It sent a request of %d bytes, but the limit before authentication is %d. Configure the"
                + " client for SASL, or use a shorter token.")
            .formatted(frameBytes, session.authentication().maxFrameBytes()));
    return true;
  }

  @Override
  public void revoked() {
    close(CloseReason.REVOKED);
  }

  @Override
  public void onFrame(ByteBuf frame, boolean oneWay) {
    // The previous request may have completed the login.
    slot.tryKeep(!mustAuthenticate());
    OversizedFrame oversized = decoder.oversized();
    Request request = new Request(this, frame, admission.handOver(), oversized);
    request.oneWay = oneWay;
    if (previousPart != null) {
      request.earlierHeapBytes = previousPart.takeHeap();
      retainHeap(0);
    }
    previousPart = request.hasNextPart() ? request : null;
    if (oversized != null && oversized.hasDiscarded()) {
      logOversized(request.oversizedBytes());
    }
    handle(request);
  }

  private void handle(Request request) {
    inFlightBytes += request.bytes;
    inFlight++;
    oneWayInFlight += request.oneWay ? 1 : 0;
    requests++;
    responses.beginBurst();
    Objects.requireNonNull(handler).accept(request);
  }

  void onBegun(Request request, int requestVersion) {
    version = requestVersion;
    largeResponses += request.largeResponse ? 1 : 0;
    responses.expect(request);
  }

  void startInTurn(Request request, Runnable start) {
    responses.startInTurn(request, start);
    if (responses.deferred() != null) {
      session.departureFence().onDelay();
    }
  }

  /** Reserves heap for {@code request} and then runs {@code start}. Reading pauses until then. */
  void awaitHeap(Request request, RequestHeap.Kind kind, long bytes, Runnable start) {
    awaitingHeap = request;
    session.departureFence().onDelay();
    memory.heap().reserveLater(kind, bytes, () -> execute(() -> onHeap(request, bytes, start)));
  }

  private void onHeap(Request request, long bytes, Runnable start) {
    awaitingHeap = null;
    request.heapBytes = bytes;
    if (closed || (draining && !request.oneWay)) {
      request.respond(_ -> {});
      return;
    }
    try {
      start.run();
    } finally {
      session.endOfBurst();
      resumeLater();
    }
  }

  @Override
  public void onBurstEnd() {
    try {
      session.endOfBurst();
    } finally {
      responses.endBurst();
    }
    slowFrameTimer.start();
    endIfDrained();
  }

  private boolean hasUnreadInput() {
    return reads != null && reads.hasUnreadInput();
  }

  private void afterGrace(Runnable work) {
    SlowFrameTimer.afterGrace(socket.executor(), decoder.othersWait(), work);
  }

  @Override
  public void slowDown(Pressure pressure) {
    if (slowedBy.add(pressure)) {
      pressure.whenRelieved(
          () ->
              execute(
                  () -> {
                    slowedBy.remove(pressure);
                    resumeLater();
                  }));
    }
  }

  @Override
  public void execute(Runnable work) {
    try {
      socket.executor().execute(() -> port.runReportingOutOfMemory(work));
    } catch (RejectedExecutionException e) {
      LOG.log(Level.DEBUG, "Dropped a task: the event loop has stopped", e);
    }
  }

  @Override
  public boolean takesNone() {
    return (draining ? decoder.receivedBytes() > maxReceivedBytes : stopping || !slot.tryUse())
        || awaitingHeap != null
        // Do not pause between the parts of a split request. A client that timed out during the
        // pause would resend the parts that are already stored.
        || (!slowedBy.isEmpty() && !decoder.awaitsPart())
        || responses.isBlocked()
        || largeResponses >= MAX_LARGE_RESPONSES;
  }

  @Override
  public long busyBytes() {
    return inFlightBytes + responses.unsentBytes();
  }

  @Override
  public void held(boolean held) {
    session.held(held);
  }

  // Responses.

  @Override
  public void onSettled(Request request) {
    memory.recycle(request.frame);
    inFlightBytes -= request.bytes;
    inFlight--;
    oneWayInFlight -= request.oneWay ? 1 : 0;
    largeResponses -= request.largeResponse ? 1 : 0;
    if (request.equals(previousPart)) {
      retainHeap(request.heapBytes + request.earlierHeapBytes);
    } else {
      releaseHeap(request);
    }
    memory.release(request.batchBytes);
    memory.releaseFrame(request.bytes);
    if (!closed) {
      resumeLater();
      closeIfDone();
    }
    if (inputEnded && request.oneWay && oneWayInFlight == 0) {
      // The decoder may be running, and have more input.
      execute(this::endIfDrained);
    }
  }

  private void retainHeap(long bytes) {
    memory.heap().addRetained(bytes - retainedHeapBytes);
    retainedHeapBytes = bytes;
  }

  private void releaseHeap(Request request) {
    long bytes = request.takeHeap();
    if (bytes > 0) {
      memory.heap().release(bytes);
    }
  }

  @Override
  public void onSent() {
    if (closed) {
      return;
    }
    if (responses.unsentBytes() == 0) {
      session.onAllSent();
    }
    resumeLater();
    closeIfDone();
  }

  @Override
  public void onSocketError() {
    drain();
  }

  /**
   * Resumes in a separate task, because resuming can produce responses that would call this method
   * recursively.
   */
  @Override
  public void resumeLater() {
    if (!resuming && (congested || decoder.isHeld())) {
      resuming = true;
      execute(this::resume);
    }
  }

  private void resume() {
    resuming = false;
    if (!closed) {
      if (congested && !congested()) {
        session.relieved();
      }
      decoder.resume();
    }
  }

  @Override
  public boolean congested() {
    congested =
        responses.unsentBytes() > settings.connectionInFlightBytes()
            || (memory.hasManyAnswers() && responses.unsentMemoryBytes() > 0);
    return congested;
  }

  // State.

  /** Any thread. */
  Executor eventLoop() {
    return socket.executor();
  }

  long id() {
    return session.id();
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public boolean isDisconnected() {
    return closed || draining;
  }

  Optional<ConnectionDescription> describe() {
    return closed
        ? Optional.empty()
        : Optional.of(
            new ConnectionDescription(
                id(),
                session.caller().clientName(),
                peer,
                openedAt,
                version < 0 ? OptionalInt.empty() : OptionalInt.of(version),
                requests,
                decoder.receivedBytes(),
                responses.sentBytes(),
                inFlight,
                session.parked(),
                session.member(),
                decoder.isHeld(),
                session.slowClientDetector().flatMap(SlowClientDetector::warning).orElse("")));
  }

  // Closing.

  /** Closes the listening socket that accepted this connection. */
  void stopListening() {
    Channel listening = socket.channel().parent();
    if (listening != null) {
      listening.close();
    }
  }

  /** Stops accepting requests, and closes once all responses are sent. */
  void stop() {
    stopping = true;
    maxReceivedBytes = decoder.receivedBytes() + MAX_STOP_BYTES;
    closeIfDone();
  }

  private void closeIfDone() {
    if (!stopping || draining || inFlight > 0 || responses.unsentBytes() > 0) {
      return;
    }
    if (decoder.isHeld()) {
      // Closing a socket with unread input resets it, and the client may lose the last responses.
      drain();
    } else {
      close(CloseReason.STOPPING);
    }
  }

  /** Closes the connection if its client is too slow. See {@link ConnectionTimeouts#check}. */
  void check(long intervalMs) {
    TlsHandler tls = socket.pipeline().get(TlsHandler.class);
    if (tls != null && tls.isHandshakeOverdue(ageMs)) {
      close(CloseReason.TLS_FAILED);
      return;
    }
    if (mustAuthenticate()) {
      useCertificate();
    }
    if (mustAuthenticate() && ageMs >= port.server.data.security().authenticationTimeoutMs()) {
      close(CloseReason.AUTHENTICATION_TIMEOUT);
      return;
    }
    ageMs += intervalMs;
    boolean busy =
        inFlight > 0
            || responses.unsentBytes() > 0
            || decoder.frameNumber() > 0
            || decoder.isHeld();
    var unsent = socket.channel().unsafe().outboundBuffer();
    long held = inFlightBytes + responses.unsentMemoryBytes();
    long sent = tlsWriter == null ? responses.sentBytes() : tlsWriter.sentBytes();
    if (unsent != null && !unsent.isEmpty()) {
      sent -= SendQueue.bytes(socket.channel());
    }
    long failedSpills = memory.failedSpills();
    boolean contended = memory.isContended() || failedSpills != seenFailedSpills;
    seenFailedSpills = failedSpills;
    if (memory.heap().isContended()) {
      session.finishParkedFetches();
    }
    var state =
        new ConnectionTimeouts.ConnectionState(
            busy, mustAuthenticate(), requests, hasUnreadInput(), unsent, sent, held, contended);
    timeouts.check(intervalMs, state).ifPresent(close -> close(close.reason(), close.advice()));
    checkSlot();
  }

  private void checkSlot() {
    // Producers that disconnect faster than their quota drains must not lock out other addresses.
    if (draining || abandonment.check(session, ageMs, timeouts.idleMs())) {
      slot.abandon();
    }
    boolean hasAddress = protocol != null || ageMs > RELAY_HANDSHAKE_MS;
    if (hasAddress && !slot.tryKeep(!mustAuthenticate()) && timeouts.idleMs() > 0) {
      close(CloseReason.TOO_MANY_CONNECTIONS);
    }
  }

  private void close(CloseReason reason, String advice) {
    if (!closed && !advice.isEmpty()) {
      String name = Printable.of(session.caller().clientName());
      String client = name.isEmpty() ? peer : "'%s' at %s".formatted(name, peer);
      port.server.wrongProtocol.log(reason, client, advice);
    }
    close(reason);
  }

  @Override
  public void close(CloseReason reason) {
    if (!closed) {
      port.closing(reason);
      end();
      closeChannel();
    }
  }

  private void closeChannel() {
    var _ = socket.close();
  }

  /**
   * Ends the responses, and reads the rest of the input. One-way requests are handled as before,
   * under the same back-pressure. Other requests that have not started are dropped, because the
   * client retries them; departures among them run at the {@link #end}.
   */
  private void drain() {
    if (draining || closed) {
      return;
    }
    draining = true;
    dropResponses();
    if (socket.channel() instanceof DuplexChannel both && both.isActive()) {
      // A client that is still connected closes when it sees this.
      var _ = both.shutdownOutput();
    }
    decoder.drain();
    resumeLater();
  }

  private void dropResponses() {
    // Waiting for heap or for earlier requests pauses the decoder, so at most one request waits.
    Request waiting = awaitingHeap != null ? awaitingHeap : responses.deferred();
    if (waiting != null) {
      onSkipped(waiting.frame);
    }
    responses.close();
  }

  @Override
  public boolean mayBeOneWay(ByteBuffer head) {
    return Objects.requireNonNull(protocol).mayBeOneWay(head);
  }

  @Override
  public void onSkipped(ByteBuf frame) {
    if (departures != null && !mustAuthenticate() && !session.authentication().expectsToken()) {
      departures.offer(frame);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    inputEnded = true;
    drain();
    endIfDrained();
    context.fireChannelInactive();
  }

  /** A stop waits only for open connections, so this waits until the records are stored. */
  private void endIfDrained() {
    if (inputEnded && !decoder.isHeld() && oneWayInFlight == 0) {
      end();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof IOException) {
      // An abrupt disconnect is normal, and needs no warning.
      LOG.log(Level.DEBUG, "Connection lost", cause);
      if (!isDisconnected() && socket.channel().isActive()) {
        port.closing(CloseReason.FAILED);
      }
      drain();
    } else {
      onError(cause);
    }
  }

  @Override
  public void onError(Throwable cause) {
    LOG.log(Level.ERROR, "Closing a connection after an unexpected error", cause);
    port.ifOutOfMemory(cause);
    close(CloseReason.FAILED);
  }

  private void end() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      if (!draining) {
        dropResponses();
      }
      decoder.end();
      if (departures != null) {
        departures
            .frames()
            .forEach(frame -> handle(new Request(this, Unpooled.wrappedBuffer(frame), 0, null)));
      }
      session.close();
    } finally {
      if (previousPart != null) {
        releaseHeap(previousPart);
        retainHeap(0);
        previousPart = null;
      }
      slot.release();
      port.ended(this);
    }
  }
}
