package io.minikafka.bench.load;

import io.minikafka.client.ClientSettings;
import io.minikafka.client.SaslClient;
import io.minikafka.client.ServerAddress;
import io.minikafka.protocol.Authenticate;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Frames;
import io.minikafka.protocol.Hello;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;

/**
 * A minimal blocking connection that only writes and reads frames. One thread uses it, but any
 * thread may call {@link #close}, which ends a blocked call.
 */
public final class RawLink implements AutoCloseable {
  public static final int SOCKET_BUFFER_BYTES = 4 << 20;

  private final SocketChannel channel;
  private ReadableByteChannel source;
  private WritableByteChannel sink;
  private ByteBuffer in;

  public RawLink(SocketChannel channel, int initialBufferBytes) {
    this.channel = channel;
    this.source = channel;
    this.sink = channel;
    this.in = direct(initialBufferBytes).limit(0);
  }

  public static RawLink connect(ClientSettings client) throws IOException {
    ServerAddress server = client.server();
    SocketChannel channel = SocketChannel.open();
    try {
      configure(channel).connect(new InetSocketAddress(server.host(), server.port()));
      RawLink link = new RawLink(channel, 256 << 10);
      link.authenticate(client);
      return link;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** Runs the TLS and SASL handshakes that the settings ask for. */
  void authenticate(ClientSettings client) throws IOException {
    if (client.tls().isPresent()) {
      Socket secure =
          client
              .tls()
              .get()
              .handshake(channel.socket(), client.server(), client.connectTimeoutMs());
      source = Channels.newChannel(secure.getInputStream());
      sink = Channels.newChannel(secure.getOutputStream());
    }
    if (client.credentials().isPresent()) {
      SaslClient.authenticate(
          request -> call(Authenticate.V1, request),
          client,
          call(Hello.V1, new Hello.Request(client.clientName(), "")));
    }
  }

  private <Q, R> R call(Call<Q, R> call, Q request) {
    try {
      write(Frames.request(call, 0, request));
      return call.response().readAll(readResponse());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static SocketChannel configure(SocketChannel channel) throws IOException {
    return channel
        .setOption(StandardSocketOptions.SO_SNDBUF, SOCKET_BUFFER_BYTES)
        .setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER_BYTES)
        .setOption(StandardSocketOptions.TCP_NODELAY, true);
  }

  public static ByteBuffer direct(int bytes) {
    return ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  public void write(ByteBuffer frames) throws IOException {
    while (frames.hasRemaining()) {
      sink.write(frames);
    }
  }

  /**
   * Reads the next response, and returns a view of its body that is valid until the next call.
   *
   * @throws IOException if the connection fails or the response has an error code
   */
  ByteBuffer readResponse() throws IOException {
    need(Frames.LENGTH_BYTES);
    int length = in.getInt(in.position());
    if (length < Frames.RESPONSE_HEADER_BYTES) {
      throw new IOException("invalid response length %d".formatted(length));
    }
    need(Frames.LENGTH_BYTES + length);
    int at = in.position() + Frames.LENGTH_BYTES;
    ErrorCode error = ErrorCode.of(Short.toUnsignedInt(in.getShort(at + Integer.BYTES)));
    if (error != ErrorCode.NONE) {
      throw new IOException("the broker returned " + error);
    }
    ByteBuffer body =
        in.slice(at + Frames.RESPONSE_HEADER_BYTES, length - Frames.RESPONSE_HEADER_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN);
    in.position(at + length);
    return body;
  }

  /**
   * Whether a whole response is buffered, so that {@link #readResponse} would not read the socket.
   */
  boolean hasResponse() {
    return in.remaining() >= Frames.LENGTH_BYTES
        && in.remaining() - Frames.LENGTH_BYTES >= in.getInt(in.position());
  }

  /** Reads until this many bytes are buffered. It may overwrite the bodies of earlier responses. */
  private void need(int bytes) throws IOException {
    if (in.remaining() >= bytes) {
      return;
    }
    if (in.capacity() < bytes) {
      in = direct(Integer.highestOneBit(bytes - 1) << 1).put(in).flip();
    } else if (in.capacity() - in.position() < bytes) {
      in.compact().flip();
    } else if (!in.hasRemaining()) {
      in.clear().limit(0);
    }
    while (in.remaining() < bytes) {
      int end = in.limit();
      in.mark().limit(in.capacity()).position(end);
      int read = source.read(in);
      int filled = in.position();
      in.limit(filled).reset();
      if (read < 0) {
        throw new EOFException("the broker closed the connection");
      }
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
