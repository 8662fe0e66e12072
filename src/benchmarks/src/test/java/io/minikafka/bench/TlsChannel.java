package io.minikafka.bench;

import io.minikafka.client.ServerAddress;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;

/** A blocking TLS client on BoringSSL. The JDK's socket would use more CPU than the broker. */
final class TlsChannel implements ByteChannel {
  private static final int BUFFER_BYTES = 256 << 10;

  /** The largest TLS record, with its overhead. */
  private static final int RECORD_BYTES = 18 << 10;

  private final SocketChannel socket;
  private final SSLEngine engine;
  private final ByteBuffer outgoing = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private final ByteBuffer incoming = ByteBuffer.allocateDirect(BUFFER_BYTES).flip();

  /** The rest of a record that did not fit the caller's buffer. */
  private final ByteBuffer decrypted = ByteBuffer.allocateDirect(RECORD_BYTES).flip();

  /** Returns a plain channel if there is no certificate. */
  static ByteChannel connect(ServerAddress server, Optional<Certificate> tls) throws IOException {
    var socket = SocketChannel.open(new InetSocketAddress(server.host(), server.port()));
    socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
    return tls.isPresent() ? new TlsChannel(socket, tls.get()) : socket;
  }

  private TlsChannel(SocketChannel socket, Certificate trusted) throws IOException {
    this.socket = socket;
    this.engine =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.OPENSSL)
            .trustManager(trusted.cert().toFile())
            .build()
            .newEngine(UnpooledByteBufAllocator.DEFAULT);
    engine.beginHandshake();
    while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> engine.getDelegatedTask().run();
        case NEED_WRAP -> write(ByteBuffer.allocateDirect(0));
        default -> unwrapAhead();
      }
    }
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    int before = source.position();
    outgoing.clear();
    do {
      requireOpen(engine.wrap(source, outgoing));
    } while (source.hasRemaining() && outgoing.remaining() >= RECORD_BYTES);
    for (outgoing.flip(); outgoing.hasRemaining(); ) {
      socket.write(outgoing);
    }
    return source.position() - before;
  }

  /** May return 0. */
  @Override
  public int read(ByteBuffer target) throws IOException {
    if (!decrypted.hasRemaining()) {
      if (target.remaining() >= RECORD_BYTES) {
        return unwrap(target);
      }
      unwrapAhead();
    }
    int bytes = Math.min(decrypted.remaining(), target.remaining());
    target.put(decrypted.slice(decrypted.position(), bytes));
    decrypted.position(decrypted.position() + bytes);
    return bytes;
  }

  private void unwrapAhead() throws IOException {
    unwrap(decrypted.clear());
    decrypted.flip();
  }

  private int unwrap(ByteBuffer target) throws IOException {
    SSLEngineResult result = requireOpen(engine.unwrap(incoming, target));
    if (result.getStatus() == Status.BUFFER_UNDERFLOW
        && result.getHandshakeStatus() != HandshakeStatus.NEED_WRAP) {
      if (socket.read(incoming.compact()) < 0) {
        throw new EOFException("the broker closed the connection");
      }
      incoming.flip();
    }
    return result.bytesProduced();
  }

  private static SSLEngineResult requireOpen(SSLEngineResult result) throws EOFException {
    if (result.getStatus() == Status.CLOSED) {
      throw new EOFException("the broker closed the TLS session");
    }
    return result;
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
