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
 * Many connections that have said Hello, as clients do, and then say nothing. Without threads of
 * their own. One thread; closing it closes them all.
 */
public final class IdleConnections implements AutoCloseable {
  /** What this process keeps for everything else. */
  private static final int OTHER_DESCRIPTORS = 1_000;

  /**
   * Of one address, fewer than it has ports: closed ones keep theirs for a minute. On the loopback
   * network the next ones come from the next address.
   */
  private static final int PER_ADDRESS = 10_000;

  private static final int BUFFER_BYTES = 256;

  private final InetSocketAddress server;
  private final ClientSettings client;
  private final ByteBuffer hello;

  private final List<RawLink> open = new ArrayList<>();

  /** All that were ever opened. */
  private int count;

  public IdleConnections(ClientSettings client) {
    this.client = client;
    this.server = new InetSocketAddress(client.server().host(), client.server().port());
    this.hello = Frames.request(Hello.V1, 0, new Hello.Request("minikafka-bench-idle", ""));
  }

  /** So many of those wanted as one process may have open, with 1,000 to spare. */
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

  /** So many more. */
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
        link.answer();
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

  /** The same frame on each of them; its answers are not read. */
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
