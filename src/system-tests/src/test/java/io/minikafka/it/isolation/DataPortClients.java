package io.minikafka.it.isolation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/** The data port tells applications apart by their addresses, so the faulty one has its own. */
abstract class DataPortClients extends SocketClients {
  static final int WAIT_MS = 20_000;
  static final int RECORD_BYTES = 64 << 10;

  DataPortClients(SmallSecureBroker broker) {
    super(broker);
  }

  @Override
  final void connect(Socket tcp) throws IOException {
    tcp.bind(new InetSocketAddress("127.0.0.2", 0));
    tcp.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), broker.port()));
  }

  static byte[] plainToken(String user, String password) {
    return ("\0" + user + "\0" + password).getBytes(UTF_8);
  }
}
