package io.minikafka.net;

import io.minikafka.net.WireProtocol.Framing;
import io.minikafka.net.relay.RelayHandshake;
import io.minikafka.net.relay.RelayKey;
import io.minikafka.net.socket.HandshakeGate;
import io.minikafka.security.login.Authentication;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.handler.ssl.SslHandler;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who a connection's client is and what it speaks: TLS, a relay's handshake, the protocol
 * and the login. It limits the time and the size of requests until then. Event loop only.
 */
final class Opening implements FrameDecoder.Rules {
  /**
   * The lowest limit on a socket's unsent bytes. A protocol that copies records always gets it:
   * with short writes, a Java consumer replays about a tenth faster.
   */
  private static final int MIN_UNSENT_BYTES = 256 << 10;

  /** A connection that is silent for this long is not a standby's relay. */
  private static final long RELAY_HANDSHAKE_MS = 2000;

  private final Connection.Dependencies dependencies;
  private final NetSettings settings;
  private final WrongProtocol wrong;
  private final ChannelHandlerContext socket;
  private final ConnectionLimit.Slot slot;
  private final Connection connection;

  /**
   * Counted from the first timeout check, without time in which the broker was stalled or the
   * handshake waited for its turn.
   */
  private long ageMs;

  private RelayHandshake.@Nullable Addresses relayed;
  private @Nullable WireProtocol protocol;

  Opening(
      Connection.Dependencies dependencies,
      ChannelHandlerContext socket,
      ConnectionLimit.Slot slot,
      Connection connection) {
    this.dependencies = dependencies;
    this.settings = dependencies.settings();
    this.wrong = dependencies.wrongProtocol();
    this.socket = socket;
    this.slot = slot;
    this.connection = connection;
  }

  void limitSendBuffer() {
    if (settings.sendBufferBytes() > 0) {
      socket.channel().config().setOption(ChannelOption.SO_SNDBUF, settings.sendBufferBytes());
    }
    limitUnsent(Math.clamp(dependencies.memory().limitBytes() / 32, MIN_UNSENT_BYTES, 1 << 30));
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
    relayed = client;
    connection.moveTo(client.remote().getAddress().getHostAddress(), client.remote().getPort());
  }

  TlsWriter startTls(SSLEngine engine) {
    var writer = new TlsWriter(dependencies.memory());
    var tls = new TlsHandler(engine, this::onTlsFailure);
    socket
        .pipeline()
        .addBefore(
            socket.name(),
            "tls-gate",
            new HandshakeGate(() -> connection.session().caller().host(), () -> {}))
        .addBefore(socket.name(), "tls", tls)
        .addBefore(socket.name(), "tls-writer", writer);
    // Some clients close their socket only after the response to their close_notify.
    tls.sslCloseFuture().addListener(_ -> connection.execute(connection::closeChannel));
    return writer;
  }

  private void onTlsFailure(CloseReason reason, String advice) {
    if (connection.isDraining()) {
      // OpenSSL sends an alert when the output is shut down. The held input is still valid.
      connection.closeChannel();
    } else {
      refuse(reason, advice);
    }
  }

  private void refuse(CloseReason reason, String advice) {
    connection.close(reason, connection.peer(), advice);
  }

  @Override
  public @Nullable Framing framing(int firstFour, int fifth) {
    Optional<CloseReason> reason = wrong.detect(firstFour, fifth);
    if (reason.isPresent() && fifth >= 0) {
      wrong.log(reason.get(), connection.peer());
      // Send an HTTP error, even to a TLS client, which then reports a protocol mismatch instead of
      // a lost connection.
      if (reason.get() == CloseReason.HTTP_CLIENT || reason.get() == CloseReason.TLS_CLIENT) {
        var _ = socket.writeAndFlush(wrong.httpResponse());
      }
      connection.close(reason.get());
    }
    List<WireProtocol> all = dependencies.protocols();
    WireProtocol chosen =
        all.stream().filter(one -> one.recognizes(firstFour, fifth)).findFirst().orElseThrow();
    if (reason.isPresent() || (fifth < 0 && !chosen.equals(all.getLast()))) {
      return null;
    }
    useCertificate();
    if (!slot.tryKeep(!mustAuthenticate())) {
      connection.close(CloseReason.TOO_MANY_CONNECTIONS);
      return null;
    }
    protocol = chosen;
    if (chosen.copiesRecords()) {
      limitUnsent(MIN_UNSENT_BYTES);
    }
    Channel channel = socket.channel();
    connection.serve(
        chosen,
        relayed != null
            ? chosen.open(connection.session(), relayed.local(), relayed.remote())
            : chosen.open(connection.session(), channel.localAddress(), channel.remoteAddress()));
    return chosen.framing();
  }

  @Override
  public boolean refuses(int frameBytes) {
    // While the connection is paused, an earlier request may still authenticate the client.
    if (frameBytes <= Authentication.MAX_FRAME_BYTES
        || connection.isPaused()
        || !mustAuthenticate()
        || frameBytes <= authentication().maxFrameBytes()) {
      return false;
    }
    refuse(
        CloseReason.UNAUTHENTICATED,
        ("It sent a request of %d bytes, but the limit before authentication is %d. Configure the"
                + " client for SASL, or use a shorter token.")
            .formatted(frameBytes, authentication().maxFrameBytes()));
    return true;
  }

  @Override
  public void badLength(int frameBytes) {
    if (frameBytes < 0 || frameBytes > settings.maxFrameBytes()) {
      wrong.logOversized(connection.peer(), Integer.toUnsignedLong(frameBytes));
      connection.close(CloseReason.FRAME_TOO_LONG);
    } else {
      connection.close(CloseReason.FRAME_TOO_SHORT);
    }
  }

  @Override
  public FrameFilter oversizedFrameFilter() {
    return Objects.requireNonNull(protocol).oversizedFrameFilter(settings.maxFrameBytes());
  }

  @Override
  public boolean maySpool(ByteBuffer frame) {
    return expectsRequests() && Objects.requireNonNull(protocol).isProduce(frame);
  }

  @Override
  public boolean mayBeOneWay(ByteBuffer head) {
    return Objects.requireNonNull(protocol).mayBeOneWay(head);
  }

  private void useCertificate() {
    SslHandler tls = socket.pipeline().get(SslHandler.class);
    if (tls != null && tls.handshakeFuture().isSuccess()) {
      authentication().useCertificate(tls.engine().getSession());
    }
  }

  private Authentication authentication() {
    return connection.session().authentication();
  }

  long ageMs() {
    return ageMs;
  }

  boolean mustAuthenticate() {
    return authentication().isRequired();
  }

  /** A SASL token may come without a request's header, and so look like any request. */
  boolean expectsRequests() {
    return !mustAuthenticate() && !authentication().expectsToken();
  }

  /** Whether no relay can still change the client's address. */
  boolean hasAddress() {
    return protocol != null || ageMs > RELAY_HANDSHAKE_MS;
  }

  /** Returns why the connection must close, if its handshake or login is overdue. */
  Optional<CloseReason> check(long intervalMs) {
    if (HandshakeGate.isWaiting(socket.pipeline())) {
      return Optional.empty();
    }
    TlsHandler tls = socket.pipeline().get(TlsHandler.class);
    if (tls != null && tls.isHandshakeOverdue(ageMs)) {
      return Optional.of(CloseReason.TLS_FAILED);
    }
    if (mustAuthenticate()) {
      useCertificate();
    }
    if (mustAuthenticate() && ageMs >= dependencies.data().security().authenticationTimeoutMs()) {
      return Optional.of(CloseReason.AUTHENTICATION_TIMEOUT);
    }
    ageMs += intervalMs;
    return Optional.empty();
  }
}
