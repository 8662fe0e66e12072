package io.minikafka.bucket.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SocketsTest {
  @AutoClose private final SocketServer server = new SocketServer();
  private final SSLSocketFactory java = SSLContext.getDefault().getSocketFactory();

  SocketsTest() throws Exception {}

  @ParameterizedTest
  @ValueSource(strings = {"minio", "minio-1", "1st", "s3.test"})
  void theHandshakeNamesTheHost(String host) throws Exception {
    assertEquals(List.of(new SNIHostName(host)), serverNames(new Sockets(java), host));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"127.0.0.1", "2130706433", "::1", "my_minio", "minio-", "minio.", "s3.test."})
  void javaDecidesForAddressesAndUnusualNames(String host) throws Exception {
    assertEquals(serverNames(java, host), serverNames(new Sockets(java), host));
  }

  private List<SNIServerName> serverNames(SSLSocketFactory factory, String host) throws Exception {
    try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      SSLSocket socket = (SSLSocket) factory.createSocket(plain, host, 443, true);
      return Objects.requireNonNullElse(socket.getSSLParameters().getServerNames(), List.of());
    }
  }
}
