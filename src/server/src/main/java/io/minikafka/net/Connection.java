package io.minikafka.net;

import io.minikafka.Pressure;
import io.minikafka.broker.api.ConnectionDescription;
import io.minikafka.broker.api.Endpoint;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.Session;
import io.minikafka.broker.data.slowclient.SlowClientDetector;
import io.minikafka.broker.session.DataSession;
import io.minikafka.broker.session.DataSessions;
import io.minikafka.caller.Caller;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.net.relay.RelayKey;
import io.minikafka.net.socket.PausableInput;
import io.minikafka.socket.SendQueue;
import io.minikafka.text.HostPort;
import io.minikafka.text.Printable;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.DuplexChannel;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Connects one client's channel to its session. It turns frames into requests in arrival order, and
 * responses into frames. {@link Opening} identifies the client, {@link InFlight} and {@link
 * Admission} decide when reading pauses, and {@link Lifecycle} decides how the connection ends.
 *
 * <p>Any thread may call {@link #execute} or respond to a request. Everything else runs on the
 * channel's event loop.
 */
final class Connection extends ChannelInboundHandlerAdapter
    implements FrameDecoder.Receiver,
        Admission.Client,
        InFlight.Client,
        Lifecycle.Effects,
        ResponseQueue.Listener,
        Session.Peer {
  private static final System.Logger LOG = System.getLogger(Connection.class.getName());

  /** What all connections of the data port share. */
  record Dependencies(
      NetSettings settings,
      NetMemory memory,
      Spooler spooler,
      DataSessions sessions,
      List<WireProtocol> protocols,
      WrongProtocol wrongProtocol,
      InstantSource clock) {
    DataPlane data() {
      return sessions.data();
    }
  }

  private final Dependencies dependencies;
  private final NetMemory memory;
  private final ChannelHandlerContext socket;
  private final ConnectionLimit.Slot slot;
  private final Consumer<Connection> onClosed;
  private final Lifecycle lifecycle = new Lifecycle(this);
  private final Abandonment abandonment = new Abandonment();
  private final Opening opening;
  private final Admission admission;
  private final FrameDecoder decoder;
  private final ResponseQueue responses;
  private final InFlight inFlight;
  private final ConnectionTimeouts timeouts;
  private final SlowFrameTimer slowFrameTimer;
  private final Instant openedAt;

  // A relay's handshake replaces these.
  private DataSession session;
  private String peer;

  private @Nullable TlsWriter tlsWriter;
  private @Nullable FrameReads reads;
  private @Nullable Consumer<Request> handler;
  private @Nullable PendingDepartures departures;
  private long requests;
  private long seenFailedSpills;
  private boolean congested;
  private boolean resuming;

  /**
   * @param socket the context for writing to the client
   * @param peer the client's host:port
   */
  Connection(
      Dependencies dependencies,
      ChannelHandlerContext socket,
      ConnectionLimit.Slot slot,
      Endpoint endpoint,
      Caller caller,
      String peer,
      Consumer<Connection> onClosed) {
    NetSettings settings = dependencies.settings;
    this.dependencies = dependencies;
    this.memory = dependencies.memory;
    this.socket = socket;
    this.slot = slot;
    this.onClosed = onClosed;
    this.session = dependencies.sessions.open(caller, endpoint, this);
    this.peer = peer;
    this.opening = new Opening(dependencies, socket, slot, this);
    this.admission = new Admission(memory, dependencies.spooler, this);
    this.decoder = new FrameDecoder(settings.maxFrameBytes(), opening, admission, this);
    var encoder = new ResponseEncoder(socket.alloc(), memory, settings.sendfileMinBytes());
    this.responses =
        new ResponseQueue(socket, memory, encoder, lifecycle, this, this::runReportingOutOfMemory);
    this.inFlight = new InFlight(memory, lifecycle, responses, decoder, this);
    this.timeouts = new ConnectionTimeouts(settings, decoder);
    this.slowFrameTimer = new SlowFrameTimer(decoder, this::hasUnreadInput, this::afterGrace);
    this.seenFailedSpills = memory.failedSpills();
    this.openedAt = dependencies.clock.instant();
  }

  /**
   * Adds this connection's handlers to the pipeline, before the handler of {@link #socket}.
   *
   * @param relayKey present in a cluster, where a standby may relay the connection
   */
  void begin(Optional<Supplier<SSLEngine>> tls, Optional<RelayKey> relayKey) {
    slot.onEviction(() -> execute(() -> close(CloseReason.TOO_MANY_CONNECTIONS)));
    socket.pipeline().addFirst(new PausableInput(lifecycle::disconnect));
    tls.ifPresent(engines -> tlsWriter = opening.startTls(engines.get()));
    reads = new FrameReads(decoder, dependencies.spooler, tlsWriter != null);
    socket.channel().config().setRecvByteBufAllocator(reads);
    opening.limitSendBuffer();
    socket
        .pipeline()
        .addBefore(socket.name(), "frames", decoder)
        .addBefore(socket.name(), "requests", this);
    relayKey.ifPresent(opening::acceptRelay);
  }

  /** Continues under the address of a relay's client, before the first request. */
  void moveTo(String host, int port) {
    slot.moveTo(host);
    peer = HostPort.format(host, port);
    session.close();
    var caller = new Caller(session.id(), Caller.ANONYMOUS, "", host);
    session = dependencies.sessions.open(caller, session.endpoint(), this);
  }

  // Requests.

  /** Called once the client's protocol is known. */
  void serve(WireProtocol protocol, Consumer<Request> requestHandler) {
    handler = requestHandler;
    departures = new PendingDepartures(protocol);
  }

  @Override
  public void onFrame(ByteBuf frame, boolean oneWay) {
    // The previous request may have completed the login.
    slot.tryKeep(!opening.mustAuthenticate());
    OversizedFrame oversized = decoder.oversized();
    Request request = new Request(inFlight, frame, admission.handOver(), oversized);
    request.oneWay = oneWay;
    if (oversized != null && oversized.hasDiscarded()) {
      dependencies.wrongProtocol.logOversized(peer, request.oversizedBytes());
    }
    handle(request);
  }

  private void handle(Request request) {
    requests++;
    inFlight.add(request);
    responses.beginBurst();
    Objects.requireNonNull(handler).accept(request);
  }

  @Override
  public void onDelay() {
    session.departureFence().onDelay();
  }

  @Override
  public void startLate(Runnable start) {
    try {
      start.run();
    } finally {
      session.appender().endOfBurst();
      resumeLater();
    }
  }

  @Override
  public void onBurstEnd() {
    try {
      session.appender().endOfBurst();
      // Each frame protects the slot when it arrives, before its kind is known.
      if (abandonment.holds(session, requests) && !isReceiving()) {
        slot.abandon();
      }
    } finally {
      responses.endBurst();
    }
    slowFrameTimer.start();
    inFlight.reportIfStored();
  }

  private boolean isReceiving() {
    return decoder.frameNumber() > 0 || decoder.isHeld();
  }

  private boolean hasUnreadInput() {
    return reads != null && reads.hasUnreadInput();
  }

  private void afterGrace(Runnable work) {
    SlowFrameTimer.afterGrace(socket.executor(), decoder.othersWait(), work);
  }

  @Override
  public void execute(Runnable work) {
    try {
      socket.executor().execute(() -> runReportingOutOfMemory(work));
    } catch (RejectedExecutionException e) {
      LOG.log(Level.DEBUG, "Dropped a task: the event loop has stopped", e);
    }
  }

  /** The event loop itself would not treat an {@code OutOfMemoryError} as fatal. */
  private void runReportingOutOfMemory(Runnable work) {
    try {
      work.run();
    } catch (OutOfMemoryError e) {
      reportIfOutOfMemory(e);
      throw e;
    }
  }

  private void reportIfOutOfMemory(Throwable failure) {
    if (failure instanceof OutOfMemoryError) {
      dependencies.data().observer().onOutOfMemory(String.valueOf(failure.getMessage()));
    }
  }

  // Back-pressure.

  boolean isPaused() {
    return inFlight.isPaused();
  }

  @Override
  public boolean tryAccept(long frameBytes) {
    // A frame protects an abandoned connection from eviction, unless it comes too late.
    return (lifecycle.isDisconnected() || slot.tryUse())
        && inFlight.accepts(frameBytes, dependencies.settings.connectionInFlightBytes());
  }

  @Override
  public void slowDown(Pressure pressure) {
    inFlight.slowDown(pressure);
  }

  @Override
  public void held(boolean held) {
    session.held(held);
  }

  @Override
  public void onSettled(Request request) {
    inFlight.settle(request);
  }

  @Override
  public void onSent() {
    if (lifecycle.isClosed()) {
      return;
    }
    if (responses.unsentBytes() == 0) {
      session.fetches().onAllSent();
    }
    resumeLater();
    inFlight.reportIfAnswered();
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
    if (!lifecycle.isClosed()) {
      if (congested && !congested()) {
        session.fetches().relieved();
      }
      decoder.resume();
    }
  }

  @Override
  public boolean congested() {
    congested =
        responses.unsentBytes() > dependencies.settings.connectionInFlightBytes()
            || (memory.hasManyAnswers() && responses.unsentMemoryBytes() > 0);
    return congested;
  }

  // State.

  /** Any thread. */
  Executor eventLoop() {
    return socket.executor();
  }

  DataSession session() {
    return session;
  }

  /** The client's host:port. */
  String peer() {
    return peer;
  }

  long id() {
    return session.id();
  }

  boolean isDraining() {
    return lifecycle.isDisconnected() && !lifecycle.isClosed();
  }

  @Override
  public boolean isDisconnected() {
    return lifecycle.isDisconnected();
  }

  Optional<ConnectionDescription> describe() {
    return lifecycle.isClosed()
        ? Optional.empty()
        : Optional.of(
            new ConnectionDescription(
                id(),
                session.caller().clientName(),
                session.caller().principal(),
                peer,
                openedAt,
                inFlight.version < 0 ? OptionalInt.empty() : OptionalInt.of(inFlight.version),
                requests,
                decoder.receivedBytes(),
                responses.sentBytes(),
                inFlight.count(),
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
    lifecycle.stop(decoder.receivedBytes());
    inFlight.reportIfAnswered();
  }

  /** Closes the connection if its client is too slow. See {@link ConnectionTimeouts#check}. */
  void check(long intervalMs) {
    opening.check(intervalMs).ifPresentOrElse(this::close, () -> checkTimeouts(intervalMs));
  }

  private void checkTimeouts(long intervalMs) {
    boolean busy = inFlight.count() > 0 || responses.unsentBytes() > 0 || isReceiving();
    var unsent = socket.channel().unsafe().outboundBuffer();
    long held = inFlight.bytes() + responses.unsentMemoryBytes();
    long sent = tlsWriter == null ? responses.sentBytes() : tlsWriter.sentBytes();
    // A full socket takes new bytes only after up to a megabyte has drained. Without the kernel's
    // figure, a steady reader on a slow link would look stalled for tens of seconds.
    if (unsent != null
        && !unsent.isEmpty()
        && socket.channel() instanceof EpollSocketChannel epoll
        && epoll.isOpen()) {
      sent -= SendQueue.bytes(epoll.fd().intValue());
    }
    long failedSpills = memory.failedSpills();
    boolean contended = memory.isContended() || failedSpills != seenFailedSpills;
    seenFailedSpills = failedSpills;
    if (memory.heap().isContended()) {
      session.finishParkedFetches();
    }
    boolean needsLogin = opening.mustAuthenticate();
    var state =
        new ConnectionTimeouts.ConnectionState(
            busy, needsLogin, requests, hasUnreadInput(), unsent, sent, held, contended);
    timeouts
        .check(intervalMs, state)
        .ifPresent(close -> close(close.reason(), label(), close.advice()));
    // Producers that disconnect faster than their quota drains must not lock out other addresses.
    if (isDraining() || abandonment.check(session, requests, busy, opening.ageMs(), intervalMs)) {
      slot.abandon();
    }
    if (opening.hasAddress() && !slot.tryKeep(!needsLogin) && timeouts.idleMs() > 0) {
      close(CloseReason.TOO_MANY_CONNECTIONS);
    }
  }

  private String label() {
    String name = Printable.of(session.caller().clientName());
    return name.isEmpty() ? peer : "'%s' at %s".formatted(name, peer);
  }

  /** Logs the advice, unless it is empty. */
  void close(CloseReason reason, String client, String advice) {
    if (!lifecycle.isClosed() && !advice.isEmpty()) {
      dependencies.wrongProtocol.log(reason, client, advice);
    }
    close(reason);
  }

  @Override
  public void close(CloseReason reason) {
    if (!lifecycle.isClosed()) {
      reason.reportTo(dependencies.data().observer());
      lifecycle.close();
      closeChannel();
    }
  }

  void closeChannel() {
    var _ = socket.close();
  }

  @Override
  public void revoked() {
    close(CloseReason.REVOKED);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    lifecycle.endOfInput();
    inFlight.reportIfStored();
    context.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof IOException) {
      // An abrupt disconnect is normal, and needs no warning.
      LOG.log(Level.DEBUG, "Connection lost", cause);
      if (!isDisconnected() && socket.channel().isActive()) {
        CloseReason.FAILED.reportTo(dependencies.data().observer());
      }
      lifecycle.disconnect();
    } else {
      onError(cause);
    }
  }

  @Override
  public void onError(Throwable cause) {
    LOG.log(Level.ERROR, "Closing a connection after an unexpected error", cause);
    reportIfOutOfMemory(cause);
    close(CloseReason.FAILED);
  }

  @Override
  public void dropResponses() {
    Request waiting = inFlight.waiting();
    if (waiting != null) {
      onSkipped(waiting.frame);
    }
    responses.close();
  }

  @Override
  public void startDrain() {
    if (socket.channel() instanceof DuplexChannel both && both.isActive()) {
      // A client that is still connected closes when it sees this.
      var _ = both.shutdownOutput();
    }
    decoder.drain();
    resumeLater();
  }

  /** Departures among the dropped requests run at the {@link #release}. */
  @Override
  public void onSkipped(ByteBuf frame) {
    if (departures != null && opening.expectsRequests()) {
      departures.offer(frame);
    }
  }

  @Override
  public void release() {
    try {
      decoder.end();
      if (departures != null) {
        for (byte[] frame : departures.frames()) {
          handle(new Request(inFlight, Unpooled.wrappedBuffer(frame), 0, null));
        }
      }
      session.close();
    } finally {
      inFlight.releaseParts();
      slot.release();
      onClosed.accept(this);
    }
  }
}
