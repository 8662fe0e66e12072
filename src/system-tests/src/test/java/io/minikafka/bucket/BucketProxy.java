package io.minikafka.bucket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A loopback TCP proxy before a {@link BucketServer} that delays, stops or stalls its requests. */
public final class BucketProxy implements AutoCloseable {
  /** The method, and the first part of the key after the prefix and a cluster's directory. */
  private static final Pattern REQUEST =
      Pattern.compile(
          "(GET|PUT|DELETE) (?:/"
              + Azurite.ACCOUNT
              + ")?/[^/? ]+(?:/[^/ ]+/(?:cluster/(?:\\d+/)?)?([a-z]+))?");

  private static final double UNLIMITED = Double.POSITIVE_INFINITY;

  /** The wait before a request, and the rate of its own bytes and then its response's. */
  public record Speed(Duration delay, double bytesPerSecond) {}

  private static final Pattern WRITE = Pattern.compile("(?:PUT|DELETE) (/[^? ]+)");
  private static final Pattern CONTENT_LENGTH = Pattern.compile("(?i)\nContent-Length: (\\d+)");

  /** R2 has no error code of its own for this. */
  private static final String THROTTLED =
      "<Error><Code>ServiceUnavailable</Code><Message>Reduce your concurrent request rate for the same object.</Message></Error>";

  private static final String FAILED = "<Error><Code>InternalError</Code></Error>";

  /** The connections of a limited uplink take turns of this size. */
  private static final int UPLINK_BLOCK_BYTES = 16 << 10;

  private static final String UNAVAILABLE = "<html><body>No server is available</body></html>";

  private enum State {
    FORWARDING,
    STOPPED,
    STALLED
  }

  private final ServerSocket listener;
  private final BucketServer target;
  private final Map<Socket, Exchange> sockets = new ConcurrentHashMap<>();
  private final AtomicLong requests = new AtomicLong();
  private final Map<String, Long> requestsByKind = new ConcurrentHashMap<>();
  private final AtomicLong responseBytes = new AtomicLong();
  private final AtomicLong lostResponses = new AtomicLong();
  private volatile BooleanSupplier losesResponse = () -> false;
  private volatile Predicate<String> hangs = _ -> false;
  private volatile Predicate<String> admitsWrite = _ -> true;
  private volatile State state = State.FORWARDING;
  private volatile Function<String, Speed> speeds = _ -> new Speed(Duration.ZERO, UNLIMITED);
  private volatile boolean hidesDates;
  private volatile boolean unavailable;
  private volatile boolean stallsHandshakes;
  private volatile Predicate<String> fails = _ -> false;
  private volatile double uplinkBytesPerSecond = UNLIMITED;
  private final AtomicLong uplinkFreeNanos = new AtomicLong(System.nanoTime());
  private final Map<String, Long> bodyBytesByKind = new ConcurrentHashMap<>();

  /** The request that a connection is forwarding. */
  private static final class Exchange {
    /** HTTP/1.1 alternates, so the first bytes after a response start a request. */
    final AtomicBoolean responded = new AtomicBoolean(true);

    volatile boolean dropped;
    volatile Speed speed = new Speed(Duration.ZERO, UNLIMITED);
  }

  public BucketProxy(BucketServer server) throws IOException {
    this(server, InetAddress.getLoopbackAddress());
  }

  /** Listens on the test's own address in a private network, whose nodes cannot reach loopback. */
  public BucketProxy(BucketServer server, InetAddress address) throws IOException {
    this(server, address, 0);
  }

  /** The addresses of one name need the same port. */
  public BucketProxy(BucketServer server, InetAddress address, int port) throws IOException {
    this(server, new ServerSocket(port, 128, address));
  }

  /** With a TLS listener, the proxy ends TLS. */
  public BucketProxy(BucketServer server, ServerSocket listener) {
    this.listener = listener;
    target = server;
    Thread.ofPlatform().daemon().name("bucket-proxy").start(this::accept);
  }

  public InetAddress address() {
    return listener.getInetAddress();
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** The variables that send a client through this proxy. */
  public Map<String, String> environment() {
    return target.environment(listener.getInetAddress().getHostAddress(), listener.getLocalPort());
  }

  /** Holds back the start of each request. */
  public void delay(Duration perRequest) {
    slow(_ -> new Speed(perRequest, UNLIMITED));
  }

  /** Gives each request the speed of its {@linkplain #requestsByKind kind}. */
  public void slow(Function<String, Speed> byKind) {
    speeds = byKind;
  }

  /** Renames the Date header of responses, so that a cluster follows its brokers' clocks. */
  public void hideDates() {
    hidesDates = true;
  }

  /** Closes every connection, now and as it arrives, as when the server's process has ended. */
  public void stop() {
    state = State.STOPPED;
    sockets.keySet().forEach(this::disconnect);
  }

  /** Closes the connections that wait for no response. */
  public void closeIdleConnections() {
    sockets.forEach((socket, exchange) -> {
      if (exchange.responded.get()) {
        disconnect(socket);
      }
    });
  }

  /** From now on, discards the bytes of the connections that are open now. */
  public void dropConnections() {
    sockets.values().forEach(exchange -> exchange.dropped = true);
  }

  /** Keeps connections open and holds their bytes until {@link #resume}, as a frozen server. */
  public void stall() {
    state = State.STALLED;
  }

  /** Lets the server process every request, but closes the connection instead of some responses. */
  public void loseResponses(int oneIn, long seed) {
    Random random = new Random(seed);
    losesResponse = () -> random.nextInt(oneIn) == 0;
  }

  /**
   * Discards the requests whose {@linkplain #requestsByKind kind} matches, and sends no response.
   */
  public void hang(Predicate<String> kinds) {
    hangs = kinds;
  }

  /** Responds with HTTP 500 to the requests whose {@linkplain #requestsByKind kind} matches. */
  public void fail(Predicate<String> kinds) {
    fails = kinds;
  }

  /**
   * Responds with HTTP 503 to every request and keeps the connection open, as a load balancer
   * without servers does.
   */
  public void respondUnavailable() {
    unavailable = true;
  }

  /** Closes every connection. It accepts new ones, but does not read from them. */
  public void stallHandshakes() {
    stallsHandshakes = true;
    sockets.keySet().forEach(this::disconnect);
  }

  /**
   * Lets the requests of all new connections share one link. The sockets' buffers hide the progress
   * of an upload from its sender.
   */
  public void limitUplink(double bytesPerSecond) {
    uplinkBytesPerSecond = bytesPerSecond;
  }

  /** The forwarded bytes of the requests of one {@linkplain #requestsByKind kind}. */
  public long bodyBytes(String kind) {
    return bodyBytesByKind.getOrDefault(kind, 0L);
  }

  /** From now on, responds as R2 does to a second write of a name within a second. */
  public WriteLimit limitWrites() {
    return limitWrites(new WriteLimit(System::nanoTime));
  }

  public WriteLimit limitWrites(WriteLimit limit) {
    admitsWrite = limit::admits;
    return limit;
  }

  public long lostResponses() {
    return lostResponses.get();
  }

  /** Ends every fault and the delay. */
  public void resume() {
    delay(Duration.ZERO);
    recover();
  }

  /** Ends every fault, but keeps the delay. */
  public void recover() {
    unavailable = false;
    stallsHandshakes = false;
    fails = _ -> false;
    hangs = _ -> false;
    losesResponse = () -> false;
    state = State.FORWARDING;
  }

  public long requests() {
    return requests.get();
  }

  /** A copy of the counts, with keys such as "PUT entries" and "LIST". */
  public Map<String, Long> requestsByKind() {
    return new TreeMap<>(requestsByKind);
  }

  public long responseBytes() {
    return responseBytes.get();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    stop();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        connect(listener.accept());
      } catch (IOException closed) {
        // The loop's condition decides.
      }
    }
  }

  private void connect(Socket client) throws IOException {
    Socket server = new Socket(InetAddress.getLoopbackAddress(), target.nextPort());
    Exchange exchange = new Exchange();
    for (Socket from : Set.of(client, server)) {
      sockets.put(from, exchange);
      Socket to = from.equals(client) ? server : client;
      Thread.ofPlatform().daemon().start(() -> forward(from, to, from.equals(client), exchange));
    }
  }

  private void forward(Socket from, Socket to, boolean isRequest, Exchange exchange) {
    long dueNanos = System.nanoTime();
    boolean sharesUplink = isRequest && uplinkBytesPerSecond < UNLIMITED;
    byte[] block = new byte[sharesUplink ? UPLINK_BLOCK_BYTES : 256 << 10];
    String kind = "";
    try {
      to.setTcpNoDelay(true);
      while (stallsHandshakes && !from.isClosed()) {
        Thread.sleep(20);
      }
      InputStream in = from.getInputStream();
      for (int count = in.read(block); count >= 0; count = in.read(block)) {
        if (exchange.dropped) {
          continue;
        }
        int headerBytes = 0;
        if (!isRequest) {
          if (!exchange.responded.getAndSet(true)) {
            if (losesResponse.getAsBoolean()) {
              lostResponses.incrementAndGet();
              return;
            }
            if (hidesDates) {
              hideDate(block, count);
            }
            dueNanos = System.nanoTime();
          }
          responseBytes.addAndGet(count);
        } else if (exchange.responded.getAndSet(false)) {
          String start = new String(block, 0, Math.min(count, 2_000), ISO_8859_1);
          kind = count(start);
          headerBytes = start.indexOf("\r\n\r\n") + 4;
          if (unavailable) {
            respondUnavailable(start, count - headerBytes, from);
            exchange.responded.set(true);
            continue;
          }
          if (hangs.test(kind) || rejects(kind, start, from)) {
            in.transferTo(OutputStream.nullOutputStream());
            return;
          }
          exchange.speed = speeds.apply(kind);
          dueNanos = System.nanoTime() + exchange.speed.delay().toNanos();
        }
        // A deadline, so that late wake-ups on a busy machine do not add up.
        dueNanos += (long) (count * 1e9 / exchange.speed.bytesPerSecond());
        Thread.sleep(Duration.ofNanos(dueNanos - System.nanoTime()));
        if (sharesUplink) {
          awaitUplink(count);
        }
        while (state == State.STALLED) {
          Thread.sleep(20);
        }
        if (state == State.STOPPED) {
          return;
        }
        to.getOutputStream().write(block, 0, count);
        bodyBytesByKind.merge(kind, (long) count - headerBytes, Long::sum);
      }
    } catch (IOException | InterruptedException ended) {
      // Either side may close at any time.
    } finally {
      disconnect(from);
      disconnect(to);
    }
  }

  private static void hideDate(byte[] response, int count) {
    int header = new String(response, 0, Math.min(count, 2_000), ISO_8859_1).indexOf("\nDate:");
    if (header >= 0) {
      response[header + 1] = 'X';
    }
  }

  private void awaitUplink(int bytes) throws InterruptedException {
    long nanos = (long) (bytes * 1e9 / uplinkBytesPerSecond);
    // A late wake-up on a busy machine must not leave the link idle.
    long earliest = System.nanoTime() - Duration.ofMillis(20).toNanos();
    long sentNanos = uplinkFreeNanos.updateAndGet(free -> Math.max(free, earliest) + nanos);
    Thread.sleep(Duration.ofNanos(sentNanos - System.nanoTime()));
  }

  private static void respondUnavailable(String start, int bodyBytesRead, Socket client)
      throws IOException {
    Matcher length = CONTENT_LENGTH.matcher(start);
    if (length.find() && !start.contains("100-continue")) {
      client.getInputStream().skipNBytes(Long.parseLong(length.group(1)) - bodyBytesRead);
    }
    String response =
        "HTTP/1.1 503 Service Unavailable\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(UNAVAILABLE.length(), UNAVAILABLE);
    client.getOutputStream().write(response.getBytes(ISO_8859_1));
  }

  private boolean rejects(String kind, String start, Socket client) throws IOException {
    Matcher write = WRITE.matcher(start);
    boolean throttles = write.lookingAt() && !admitsWrite.test(write.group(1));
    if (!throttles && !fails.test(kind)) {
      return false;
    }
    String body = throttles ? THROTTLED : FAILED;
    String response =
        "HTTP/1.1 %s\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(
                throttles ? "429 Too Many Requests" : "500 Internal Server Error",
                body.length(),
                body);
    client.getOutputStream().write(response.getBytes(ISO_8859_1));
    return true;
  }

  /** Returns the request's kind. */
  private String count(String start) {
    requests.incrementAndGet();
    Matcher request = REQUEST.matcher(start);
    if (request.lookingAt()) {
      String kind =
          start.contains("?list-type") || start.contains("&comp=list")
              ? "LIST"
              : request.group(1) + " " + request.group(2);
      requestsByKind.merge(kind, 1L, Long::sum);
      return kind;
    }
    return "";
  }

  private void disconnect(Socket socket) {
    sockets.remove(socket);
    try {
      socket.close();
    } catch (IOException alreadyBroken) {
      // It is closed either way.
    }
  }
}
