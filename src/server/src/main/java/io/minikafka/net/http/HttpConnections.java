package io.minikafka.net.http;

import io.minikafka.EngineObserver;
import io.minikafka.Timers;
import io.minikafka.broker.HttpUse;
import io.minikafka.time.LogRateLimiter;
import io.netty.channel.Channel;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of open connections of the HTTP port. If the port simply refused connections at
 * the limit, idle ones could lock out every other client. A new connection therefore replaces an
 * existing one, chosen by its {@link State}:
 *
 * <ol>
 *   <li>The unused, the used and the anonymous connections form three groups. The unused one loses
 *       its oldest member if it has half of them, and otherwise the larger other group does. A
 *       client that opens many connections thus replaces its own, and another client can still
 *       connect, send a request and get the response.
 *   <li>If the queued handshakes outnumber those groups, an idle used connection is replaced
 *       instead. Without one, the address with the most queued handshakes loses its newest. The
 *       oldest are spared, because they are about to be served.
 *   <li>The oldest authenticated connection is replaced instead if those groups and the queued
 *       handshakes have less than an eighth of the limit. It is spared until then, because its
 *       client could not tell whether the request took effect.
 *   <li>If all connections are busy, one whose client has stopped reading is replaced.
 *   <li>If there is no such connection, the new one is closed.
 * </ol>
 *
 * <p>Any other request in progress, such as one over HTTP/1, makes its connection busy too, but
 * only {@linkplain #hasRoomForRequest within limits}, so that slow requests cannot lock out a
 * probe. Beyond those limits, it makes its connection anonymous or authenticated.
 *
 * <p>For example, with 200 unused, 50 used and 6 busy connections at a limit of 256, a new
 * connection replaces the oldest unused one.
 *
 * <p>Two kinds of connection hold a file descriptor without being counted: those that are accepted
 * but not yet admitted, and those that are replaced but not yet closed. At {@link #MAX_UNCOUNTED}
 * of them, the listener stops accepting until there are fewer. Further clients wait in the kernel's
 * backlog. A connection that its event loop has not polled yet also counts toward that pause.
 * Otherwise a busy loop would replace connections whose requests it has not read.
 *
 * <p>Thread-safe. No method blocks.
 */
public final class HttpConnections {
  /**
   * High enough that new connections do not wait for each other, and low compared with the file
   * descriptors that the broker needs for itself.
   */
  static final int MAX_UNCOUNTED = 32;

  private static final System.Logger LOG = System.getLogger(HttpConnections.class.getName());

  private final HttpSettings settings;
  private final Timers timers;
  private final EngineObserver observer;
  private final LogRateLimiter warnings = new LogRateLimiter(Duration.ofMinutes(1));

  // Guarded by this. Each ordered set starts with the connection whose state was set longest ago.
  private final Map<State, SequencedSet<HttpConnection>> byState = new EnumMap<>(State.class);
  private final Set<HttpConnection> uncounted = new HashSet<>();
  private final Set<HttpConnection> unpolled = new HashSet<>();
  private final Set<Channel> pausedListeners = new HashSet<>();

  /** The state of a connection, which decides whether a new one may replace it. */
  enum State {
    /** The client's TLS handshake waits for its turn. */
    QUEUED,
    /** The connection has not served a request yet. */
    UNUSED,
    /** The connection has served a request, and is not busy. */
    USED,
    /** A request found no room to be {@link #SERVING}. The client has not logged in. */
    ANONYMOUS,
    /** A request found no room to be {@link #SERVING}. The client has logged in. */
    AUTHENTICATED,
    /** An open HTTP/2 stream has a complete request, or a response that has begun. */
    BUSY,
    /** A request other than gRPC is in progress, over HTTP/1 or with an incomplete body. */
    SERVING
  }

  public HttpConnections(HttpSettings settings, Timers timers, EngineObserver observer) {
    this.settings = settings;
    this.timers = timers;
    this.observer = observer;
  }

  public synchronized int count() {
    return byState.values().stream().mapToInt(Set::size).sum();
  }

  /** The number of connections that are {@link State#BUSY} or {@link State#SERVING}. */
  public synchronized int busyCount() {
    return in(State.BUSY).size() + in(State.SERVING).size();
  }

  /**
   * Whether another connection may be {@link State#SERVING}. They get half of the limit, and none
   * of the connections that streams must leave to probes.
   */
  synchronized boolean hasRoomForRequest() {
    return in(State.SERVING).size() < limit() / 2
        && new HttpUse(count(), busyCount(), limit()).hasRoomForStream();
  }

  public int limit() {
    return settings.maxConnections();
  }

  HttpSettings settings() {
    return settings;
  }

  Timers timers() {
    return timers;
  }

  /** Records a connection that any listener has accepted. Runs on that listener's thread. */
  synchronized void accepted(HttpConnection connection, Channel listener) {
    uncounted.add(connection);
    if (mustPause()) {
      pausedListeners.add(listener);
      listener.config().setAutoRead(false);
    }
  }

  /** Records that the event loop has looked for an admitted connection's first bytes. */
  synchronized void polled(HttpConnection connection) {
    unpolled.remove(connection);
    resumeListeners();
  }

  private boolean mustPause() {
    return uncounted.size() + unpolled.size() >= MAX_UNCOUNTED;
  }

  private void resumeListeners() {
    if (!mustPause()) {
      pausedListeners.forEach(listener -> listener.config().setAutoRead(true));
      pausedListeners.clear();
    }
  }

  /**
   * Counts a new connection as unused, and at the limit closes another one for it. Returns false if
   * no connection can be replaced.
   */
  boolean admit(HttpConnection connection) {
    Optional<HttpConnection> replaced = Optional.empty();
    synchronized (this) {
      if (count() >= settings.maxConnections()) {
        replaced = chooseReplaced().or(this::findStalled);
        if (replaced.isEmpty()) {
          return false;
        }
        remove(replaced.get());
        uncounted.add(replaced.get());
      }
      in(State.UNUSED).add(connection);
      uncounted.remove(connection);
      unpolled.add(connection);
    }
    observer.onHttpConnection(true);
    replaced.ifPresent(one -> {
      observer.onHttpConnection(false);
      one.close(HttpCloseReason.REPLACED);
    });
    return true;
  }

  private Optional<HttpConnection> chooseReplaced() {
    int unused = in(State.UNUSED).size();
    int used = in(State.USED).size();
    int anonymous = in(State.ANONYMOUS).size();
    int queued = in(State.QUEUED).size();
    int replaceable = unused + used + anonymous;
    if (replaceable + queued < Math.max(1, limit() / 8) && !in(State.AUTHENTICATED).isEmpty()) {
      return oldest(State.AUTHENTICATED);
    }
    if (queued > replaceable) {
      return oldest(State.USED)
          .filter(HttpConnection::isIdle)
          .or(this::newestQueuedOfBusiestAddress);
    }
    if (unused >= used + anonymous) {
      return oldest(State.UNUSED);
    }
    return oldest(used >= anonymous ? State.USED : State.ANONYMOUS);
  }

  /** Prefers a connection that has had the chance to show its request. */
  private Optional<HttpConnection> oldest(State state) {
    return in(state).stream()
        .filter(one -> !unpolled.contains(one))
        .findFirst()
        .or(() -> in(state).stream().findFirst());
  }

  private Optional<HttpConnection> newestQueuedOfBusiestAddress() {
    Map<String, Integer> counts = new HashMap<>();
    HttpConnection newest = null;
    int most = 0;
    for (HttpConnection connection : in(State.QUEUED)) {
      int count = counts.merge(connection.address(), 1, Integer::sum);
      if (count >= most) {
        most = count;
        newest = connection;
      }
    }
    return Optional.ofNullable(newest);
  }

  private Optional<HttpConnection> findStalled() {
    return Stream.concat(in(State.BUSY).stream(), in(State.SERVING).stream())
        .filter(HttpConnection::isStalled)
        .findFirst();
  }

  /**
   * Sets a connection's state. The connection becomes the newest in that state, even if the state
   * is unchanged. A connection that was replaced or has ended is not counted again.
   */
  synchronized void setState(State state, HttpConnection connection) {
    if (remove(connection)) {
      in(state).add(connection);
    }
  }

  /** Stops counting a connection that is closed or exempted. */
  void ended(HttpConnection connection) {
    boolean counted;
    synchronized (this) {
      counted = remove(connection);
      uncounted.remove(connection);
      unpolled.remove(connection);
      resumeListeners();
    }
    if (counted) {
      observer.onHttpConnection(false);
    }
  }

  /** Reports that the broker is about to close a connection. */
  void closing(HttpCloseReason reason) {
    observer.onHttpConnectionRefused(reason.text(), reason.isCausedByConnectionLimit());
  }

  /**
   * Logs a failed TLS handshake, unless it timed out or the client just disconnected, as a TCP
   * probe does.
   */
  void handshakeEnded(@Nullable SocketAddress peer, @Nullable Throwable failure) {
    if (failure instanceof SSLException) {
      warn(
          "tls",
          "A TLS handshake on the HTTP port failed (client %s). %s"
              .formatted(peer, HandshakeFailure.explain(failure)));
    }
  }

  void warn(String kind, String message) {
    if (warnings.tryAcquire(kind, timers.nanoTime())) {
      LOG.log(System.Logger.Level.WARNING, message + " Logged at most once a minute.");
    }
  }

  private boolean remove(HttpConnection connection) {
    for (Set<HttpConnection> group : byState.values()) {
      if (group.remove(connection)) {
        return true;
      }
    }
    return false;
  }

  private SequencedSet<HttpConnection> in(State state) {
    return byState.computeIfAbsent(state, _ -> new LinkedHashSet<>());
  }
}
