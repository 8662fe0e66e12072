package io.minikafka.net;

import java.nio.ByteBuffer;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/** Writes the first message of a TLS handshake. */
public final class ClientHellos {
  private ClientHellos() {}

  /** The server sees the label as the client's only application protocol. */
  public static byte[] of(SSLContext tls, String label) throws SSLException {
    SSLEngine client = tls.createSSLEngine();
    client.setUseClientMode(true);
    SSLParameters parameters = client.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {label});
    client.setSSLParameters(parameters);
    var hello = new byte[client.getSession().getPacketBufferSize()];
    return Arrays.copyOf(
        hello, client.wrap(ByteBuffer.allocate(0), ByteBuffer.wrap(hello)).bytesProduced());
  }
}
