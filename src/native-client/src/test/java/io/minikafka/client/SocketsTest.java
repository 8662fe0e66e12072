package io.minikafka.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs further loopback addresses")
class SocketsTest {
  private static final InetAddress STANDBY = InetAddress.ofLiteral("127.0.0.2");
  private static final InetAddress LEADER = InetAddress.ofLiteral("127.0.0.1");

  @Test
  void anAddressThatRefusesIsSkipped() throws IOException {
    try (ServerSocket server = new ServerSocket(FreePorts.next(), 1, LEADER);
        Socket socket = Sockets.connect(List.of(STANDBY, LEADER), server.getLocalPort(), 20_000)) {
      assertEquals(LEADER, socket.getInetAddress());
    }
  }

  @Test
  void connectFailsIfAllAddressesRefuse() {
    assertThrows(
        ConnectException.class,
        () -> Sockets.connect(List.of(LEADER, STANDBY), FreePorts.next(), 20_000));
  }
}
