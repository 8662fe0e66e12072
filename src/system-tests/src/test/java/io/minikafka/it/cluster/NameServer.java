package io.minikafka.it.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** The DNS server of a {@link PrivateNetwork}: A and AAAA records over UDP. Any thread. */
@NullMarked
public final class NameServer implements AutoCloseable {
  private static final int PORT = 53;
  private static final int MAX_BYTES = 512;
  private static final int HEADER_BYTES = 12;
  private static final int RESPONSE_FLAGS = 0x8580;
  private static final int SERVFAIL = 2;
  private static final int NXDOMAIN = 3;
  private static final short TYPE_A = 1;
  private static final short TYPE_AAAA = 28;
  private static final short CLASS_IN = 1;
  private static final short POINTER_TO_QUESTION = (short) (0xc000 | HEADER_BYTES);
  private static final int TTL_S = 5;

  private enum State {
    RESPONDING,
    FAILING,
    SILENT
  }

  private final List<DatagramChannel> channels = new CopyOnWriteArrayList<>();
  private final Map<String, List<InetAddress>> records = new ConcurrentHashMap<>();
  private final AtomicLong failedQueries = new AtomicLong();
  private volatile State state = State.RESPONDING;

  NameServer() {}

  void listen(InetAddress address) throws IOException {
    DatagramChannel channel = DatagramChannel.open();
    channels.add(channel);
    channel.bind(new InetSocketAddress(address, PORT));
    Thread.ofPlatform().daemon().name("name-server").start(() -> serve(channel));
  }

  /** Replaces a name's addresses. They are sent in this order, but a resolver may sort them. */
  public void set(String name, List<InetAddress> addresses) {
    records.put(name, List.copyOf(addresses));
  }

  /** Responds to every query with SERVFAIL. */
  public void fail() {
    state = State.FAILING;
  }

  /** Drops every query. */
  public void silence() {
    state = State.SILENT;
  }

  public void resume() {
    state = State.RESPONDING;
  }

  /**
   * The queries that a fault has hit. Java caches an address for 30 s, and sends none meanwhile.
   */
  public long failedQueries() {
    return failedQueries.get();
  }

  private void serve(DatagramChannel channel) {
    ByteBuffer message = ByteBuffer.allocate(MAX_BYTES);
    while (channel.isOpen()) {
      try {
        SocketAddress client = channel.receive(message.clear());
        State now = state;
        if (now != State.RESPONDING) {
          failedQueries.incrementAndGet();
        }
        if (now != State.SILENT) {
          channel.send(toResponse(message, now == State.FAILING), client);
        }
      } catch (IOException _) {
        // The server is closed, or a fault has cut the client off.
      }
    }
  }

  /** A response repeats its query's ID and question (RFC 1035, section 4.1). */
  private ByteBuffer toResponse(ByteBuffer message, boolean fails) {
    String name = readName(message.position(HEADER_BYTES));
    short type = message.getShort();
    message.putShort(CLASS_IN);
    short answers = 0;
    for (InetAddress address : records.getOrDefault(name, List.of())) {
      if (!fails && type == (address instanceof Inet4Address ? TYPE_A : TYPE_AAAA)) {
        message.putShort(POINTER_TO_QUESTION).putShort(type).putShort(CLASS_IN).putInt(TTL_S);
        message.putShort((short) address.getAddress().length).put(address.getAddress());
        answers++;
      }
    }
    int code = fails ? SERVFAIL : records.containsKey(name) ? 0 : NXDOMAIN;
    message.putShort(2, (short) (RESPONSE_FLAGS | code));
    return message.putShort(6, answers).putInt(8, 0).flip();
  }

  private static String readName(ByteBuffer message) {
    StringJoiner name = new StringJoiner(".");
    for (int length = message.get(); length > 0; length = message.get()) {
      byte[] label = new byte[length];
      message.get(label);
      name.add(new String(label, US_ASCII));
    }
    return name.toString().toLowerCase(Locale.ROOT);
  }

  @Override
  public void close() throws IOException {
    for (DatagramChannel channel : channels) {
      channel.close();
    }
  }
}
