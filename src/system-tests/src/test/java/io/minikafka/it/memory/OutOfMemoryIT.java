package io.minikafka.it.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import io.minikafka.suite.Slow;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A broker that may take little memory outside of the heap, or too little. */
@Timeout(120)
class OutOfMemoryIT {
  @TempDir Path dir;

  @Test
  @Slow
  void brokerOutOfMemoryExitsWithAMessage() throws Exception {
    // That is enough to start, but less than Netty reserves for its first read.
    try (BrokerProcess broker =
        BrokerProcess.launchBy(
            List.of("env", "JAVA_OPTS=-XX:MaxDirectMemorySize=2m"), dir.resolve("data"))) {
      broker.awaitReadyLine();

      try (Socket client = new Socket(InetAddress.getLoopbackAddress(), broker.port())) {
        announce(client, 60_000, 2_000);
        assertEquals(1, broker.exitCode());
      }

      assertTrue(broker.output().contains("minikafka serve: out of memory: "), broker.output());
    }
  }

  @Test
  @Scaled
  void framesUpToTheDerivedLimitAreServedAndLongerOnesCloseOnlyTheirConnection() throws Exception {
    try (BrokerProcess broker =
        BrokerProcess.startBy(List.of("env", "JAVA_OPTS=-Xmx64m"), dir.resolve("data"))) {
      String said = broker.output();
      String bound = "net.max-frame-bytes=";
      assertTrue(said.contains(bound), said);
      int begin = said.indexOf(bound) + bound.length();
      int bearable = Integer.parseInt(said.substring(begin, said.indexOf(',', begin)));
      assertTrue(bearable > 4 << 20 && bearable < 16 << 20, said);

      try (Socket client = new Socket(InetAddress.getLoopbackAddress(), broker.port())) {
        assertThrows(
            IOException.class,
            () -> {
              announce(client, bearable + 1, 500_000);
              answered(client);
            });
      }
      int rounds = Scale.of(3, 10);
      AtomicInteger served = new AtomicInteger();
      List<Thread> senders = new ArrayList<>();
      for (int i = 0; i < 12; i++) {
        senders.add(
            Thread.ofPlatform()
                .start(() -> {
                  for (int round = 0; round < rounds; round++) {
                    served.addAndGet(sendWhole(broker.port(), bearable) ? 1 : 0);
                  }
                }));
      }
      for (Thread sender : senders) {
        sender.join();
      }
      assertEquals(12 * rounds, served.get(), broker.output());
      assertEquals(143, broker.terminate());
    }
  }

  /** Sends a frame of zeros, which gets an error response; false if the connection is closed. */
  private static boolean sendWhole(int port, int frameBytes) {
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
      ByteBuffer frame = ByteBuffer.allocate(4 + frameBytes).order(ByteOrder.LITTLE_ENDIAN);
      frame.putInt(frameBytes).put((byte) 3).put((byte) 0).putInt(1);
      client.getOutputStream().write(frame.array());
      answered(client);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static void answered(Socket client) throws IOException {
    if (client.getInputStream().readNBytes(10).length < 10) {
      throw new EOFException();
    }
  }

  /** Begins a frame and sends a part of it. */
  private static void announce(Socket client, int frameBytes, int sent) throws IOException {
    ByteBuffer begin = ByteBuffer.allocate(sent).order(ByteOrder.LITTLE_ENDIAN);
    begin.putInt(frameBytes).put((byte) 3).put((byte) 0).putInt(1);
    client.getOutputStream().write(begin.array());
  }
}
