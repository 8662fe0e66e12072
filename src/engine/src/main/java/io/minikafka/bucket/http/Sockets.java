package io.minikafka.bucket.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** Creates OkHttp's plain sockets, and the TLS sockets on top of them. */
final class Sockets extends SSLSocketFactory {
  /** A valid host name without a dot. Only digits would be an IPv4 address. */
  private static final Pattern SINGLE_LABEL =
      Pattern.compile("(?!\\d+$)\\p{Alnum}([\\p{Alnum}-]{0,61}\\p{Alnum})?");

  private final SSLSocketFactory tls;

  Sockets(SSLSocketFactory tls) {
    this.tls = tls;
  }

  /** Between responses, a server sends nothing but the end of the connection. */
  static boolean isOpenAndQuiet(Socket idle) {
    SocketChannel channel = idle.getChannel();
    try {
      channel.configureBlocking(false);
      int count = channel.read(ByteBuffer.allocate(1));
      channel.configureBlocking(true);
      return count == 0;
    } catch (IOException reset) {
      return false;
    }
  }

  /**
   * A plain socket. It has a channel, so an interrupt ends a blocked read or write, and an idle
   * socket can be checked without waiting.
   */
  @Override
  public Socket createSocket() throws IOException {
    Socket socket = SocketChannel.open().socket();
    socket.setTcpNoDelay(true);
    return socket;
  }

  /**
   * Has Java check the host name during the handshake. OkHttp's own check would reject a private
   * certificate that has the host only as its common name.
   */
  @Override
  public Socket createSocket(Socket plain, String host, int port, boolean autoClose)
      throws IOException {
    SSLSocket socket = (SSLSocket) tls.createSocket(plain, host, port, autoClose);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    // Java omits such a name from the handshake, but a reverse proxy selects its certificate by it.
    if (SINGLE_LABEL.matcher(host).matches()) {
      parameters.setServerNames(List.of(new SNIHostName(host)));
    }
    socket.setSSLParameters(parameters);
    return socket;
  }

  @Override
  public Socket createSocket(String host, int port) {
    throw unused();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort) {
    throw unused();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    throw unused();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
    throw unused();
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return tls.getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return tls.getSupportedCipherSuites();
  }

  private static UnsupportedOperationException unused() {
    return new UnsupportedOperationException("OkHttp connects its sockets itself");
  }
}
