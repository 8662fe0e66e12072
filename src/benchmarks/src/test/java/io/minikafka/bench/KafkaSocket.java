package io.minikafka.bench;

import io.minikafka.client.ServerAddress;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.function.IntFunction;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/** A blocking connection that sends encoded Kafka requests. It copies nothing. */
final class KafkaSocket implements AutoCloseable {
  /** The last version of both Produce and Fetch that names its topics. */
  static final short VERSION = 12;

  private static final short RESPONSE_HEADER_VERSION = 1;

  private final ByteChannel channel;
  private final ByteBuffer response;

  KafkaSocket(String bootstrap, Optional<Certificate> tls, int maxResponseBytes)
      throws IOException {
    ServerAddress server = ServerAddress.parse(bootstrap);
    var socket = SocketChannel.open(new InetSocketAddress(server.host(), server.port()));
    socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel = tls.isPresent() ? new TlsChannel(socket, tls.get()) : socket;
    response = ByteBuffer.allocateDirect(maxResponseBytes);
  }

  /** A whole frame, which any number of connections may send. */
  static ByteBuffer encode(ApiMessage request) {
    return encode(request, VERSION, ByteBuffer::allocateDirect);
  }

  private static ByteBuffer encode(
      ApiMessage request, short version, IntFunction<ByteBuffer> allocate) {
    var header = new RequestHeader(ApiKeys.forId(request.apiKey()), version, "bench", 0);
    ByteBuffer body =
        RequestUtils.serialize(header.data(), header.headerVersion(), request, version);
    return allocate
        .apply(Integer.BYTES + body.remaining())
        .putInt(body.remaining())
        .put(body)
        .flip();
  }

  /** Encodes and sends one request, and returns the body of its response. */
  ByteBufferAccessor call(ApiMessage request, short version) throws IOException {
    send(encode(request, version, ByteBuffer::allocate));
    return receive();
  }

  void send(ByteBuffer frame) throws IOException {
    for (ByteBuffer rest = frame.duplicate(); rest.hasRemaining(); ) {
      channel.write(rest);
    }
  }

  /** The body of the next response, valid until the next call. */
  ByteBufferAccessor receive() throws IOException {
    read(read(Integer.BYTES).getInt());
    ResponseHeader.parse(response, RESPONSE_HEADER_VERSION);
    return new ByteBufferAccessor(response);
  }

  private ByteBuffer read(int bytes) throws IOException {
    response.clear().limit(bytes);
    while (response.hasRemaining()) {
      if (channel.read(response) < 0) {
        throw new EOFException("the broker closed the connection");
      }
    }
    return response.flip();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
