package io.minikafka.client;

import io.minikafka.protocol.Api;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A loopback TCP proxy that can stop forwarding without closing, as a NAT that lost its table. */
public final class DroppingProxy implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final Set<Socket> dropped = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Api trigger;
  private volatile BooleanSupplier closes = () -> false;

  public DroppingProxy(int brokerPort) throws IOException {
    background(() -> {
      while (true) {
        Socket client = listener.accept();
        Socket broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort);
        sockets.addAll(List.of(client, broker));
        client.setTcpNoDelay(true);
        broker.setTcpNoDelay(true);
        background(() -> forward(client, broker, true));
        background(() -> forward(broker, client, false));
      }
    });
  }

  public String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /** Drops all open connections when the next request of this API arrives. New ones work. */
  public void dropAt(Api api) {
    trigger = api;
  }

  /** Closes a connection instead of forwarding a response whenever the condition holds. */
  void closeBeforeResponse(BooleanSupplier condition) {
    closes = condition;
  }

  public boolean hasDropped() {
    return trigger == null;
  }

  private Void forward(Socket from, Socket to, boolean requests) throws IOException {
    DataInputStream in = new DataInputStream(from.getInputStream());
    while (true) {
      int length = in.readInt();
      byte[] frame = new byte[Integer.reverseBytes(length)];
      in.readFully(frame);
      if (!requests && closes.getAsBoolean()) {
        from.close();
        to.close();
      }
      if (requests && Api.of(frame[0]).orElseThrow() == trigger) {
        dropped.addAll(sockets);
        trigger = null;
      }
      if (!dropped.contains(from)) {
        to.getOutputStream()
            .write(ByteBuffer.allocate(4 + frame.length).putInt(length).put(frame).array());
      }
    }
  }

  /** Runs until its socket is closed. */
  private static void background(Callable<Void> loop) {
    Thread.ofVirtual().start(new FutureTask<>(loop));
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
