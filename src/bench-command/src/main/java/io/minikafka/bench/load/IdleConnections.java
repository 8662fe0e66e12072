package io.minikafka.bench.load;

import com.sun.management.UnixOperatingSystemMXBean;
import io.minikafka.client.ClientSettings;
import io.minikafka.protocol.Frames;
import io.minikafka.protocol.Hello;
import java.io.EOFException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds many connections that send Hello, as clients do, and then stay idle. The connections have
 * no threads, and {@link #close} closes them all. Not thread-safe.
 */
public final class IdleConnections implements AutoCloseable {
  /** The file descriptors that this process reserves for other uses. */
  private static final int OTHER_DESCRIPTORS = 1_000;

  /**
   * The number of connections from one source address. It is well below the number of ports,
   * because a closed connection keeps its port for a minute. On loopback, further connections use
   * the next address.
   */
  private static final int PER_ADDRESS = 10_000;

  private static final int BUFFER_BYTES = 256;

  private final InetSocketAddress server;
  private final ClientSettings client;
  private final ByteBuffer hello;

  private final List<RawLink> open = new ArrayList<>();

  /** The number of connections opened so far, including closed ones. */
  private int count;

  public IdleConnections(ClientSettings client) {
    this.client = client;
    this.server = new InetSocketAddress(client.server().host(), client.server().port());
    this.hello = Frames.request(Hello.V1, 0, new Hello.Request("minikafka-bench-idle", ""));
  }

  /**
   * Limits {@code wanted} to the process's file descriptor limit, minus {@link #OTHER_DESCRIPTORS}.
   */
  public static int most(int wanted) {
    long limit =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
            ? system.getMaxFileDescriptorCount()
            : Integer.MAX_VALUE;
    return most(wanted, limit);
  }

  public static int most(int wanted, long descriptors) {
    return Math.clamp(descriptors - OTHER_DESCRIPTORS, 1, wanted);
  }

  /** Opens this many additional connections. */
  public void open(int more) throws IOException {
    for (int i = 0; i < more; i++) {
      SocketChannel channel = SocketChannel.open();
      RawLink link = new RawLink(channel, BUFFER_BYTES);
      open.add(link);
      try {
        bind(channel);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.connect(server);
        count++;
        link.authenticate(client);
        link.write(hello.rewind());
        link.readResponse();
      } catch (IOException e) {
        String hint = e instanceof EOFException ? " (check minikafka.net.max-connections)" : "";
        throw new IOException(
            "idle connection %d of %d: %s%s".formatted(i + 1, more, e.getMessage(), hint), e);
      }
    }
  }

  private void bind(SocketChannel channel) throws IOException {
    int address = count / PER_ADDRESS;
    if (address > 0 && server.getAddress().isLoopbackAddress()) {
      byte[] bytes = {127, 0, 0, (byte) (1 + address % 250)};
      channel.bind(new InetSocketAddress(InetAddress.getByAddress(bytes), 0));
    }
  }

  /** Writes the same frame to every connection, and does not read the responses. */
  public void write(ByteBuffer frame) throws IOException {
    for (RawLink link : open) {
      link.write(frame.rewind());
    }
  }

  @Override
  public void close() throws IOException {
    while (!open.isEmpty()) {
      open.removeLast().close();
    }
  }
}
