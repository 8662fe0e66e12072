package io.minikafka.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.client.ServerAddress;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.util.Optional;
import java.util.function.IntFunction;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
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
    channel = TlsChannel.connect(ServerAddress.parse(bootstrap), tls);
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
    return receive(ApiKeys.forId(request.apiKey()).responseHeaderVersion(version));
  }

  /** Uses SASL PLAIN. The mechanism does not affect the cost of later requests. */
  void logIn(String user, String password) throws IOException {
    short version = 1;
    var handshake = new SaslHandshakeRequestData().setMechanism("PLAIN");
    Errors.forCode(new SaslHandshakeResponseData(call(handshake, version), version).errorCode())
        .maybeThrow();
    var login =
        new SaslAuthenticateRequestData()
            .setAuthBytes(("\0" + user + "\0" + password).getBytes(UTF_8));
    Errors.forCode(new SaslAuthenticateResponseData(call(login, version), version).errorCode())
        .maybeThrow();
  }

  void send(ByteBuffer frame) throws IOException {
    for (ByteBuffer rest = frame.duplicate(); rest.hasRemaining(); ) {
      channel.write(rest);
    }
  }

  /** The body of the next response, valid until the next call. */
  ByteBufferAccessor receive() throws IOException {
    return receive(RESPONSE_HEADER_VERSION);
  }

  private ByteBufferAccessor receive(short headerVersion) throws IOException {
    read(read(Integer.BYTES).getInt());
    ResponseHeader.parse(response, headerVersion);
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
