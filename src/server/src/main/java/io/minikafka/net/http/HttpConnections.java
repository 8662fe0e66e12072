package io.minikafka.net.http;

import io.minikafka.EngineObserver;
import io.minikafka.Timers;
import io.minikafka.time.LogRateLimiter;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The open connections of the HTTP port, and the bound on them. When there are as many as there may
 * be, the next one takes the place of one that nothing is owed to. Of those that have not asked for
 * anything yet and those that have, the more numerous lose their oldest; so neither a crowd of the
 * ones nor of the others keeps anybody from connecting, asking and being answered. One that waits
 * for an answer, or has an open stream, keeps its place, unless all are like that and its client
 * has stopped reading.
 *
 * <p><b>Threads.</b> Any; nothing here waits.
 *
 * <p><b>Bounds.</b> The connections. Those that were accepted and are not let in yet, and those
 * that had to go and are not closed yet, hold a descriptor too: at {@link #MAX_UNCOUNTED} of them
 * nothing more is accepted until there are fewer, and the system lets the others wait.
 */
public final class HttpConnections {
  /** Enough to never wait for each other, and few beside what the program has for itself. */
  static final int MAX_UNCOUNTED = 32;

  private static final System.Logger LOG = System.getLogger(HttpConnections.class.getName());

  private final HttpSettings settings;
  private final Timers timers;
  private final EngineObserver observer;
  private final LogRateLimiter warnings = new LogRateLimiter(Duration.ofMinutes(1));

  // Guarded by this; each in the order in which they came to be so.
  private final SequencedSet<HttpConnection> unused = new LinkedHashSet<>();
  private final SequencedSet<HttpConnection> used = new LinkedHashSet<>();
  private final SequencedSet<HttpConnection> busy = new LinkedHashSet<>();
  private final Set<HttpConnection> uncounted = new HashSet<>();
  private final Set<Channel> pausedListeners = new HashSet<>();

  /** What a connection is at the moment. */
  enum State {
    /** It has not asked for anything yet. */
    UNUSED,
    /** It has asked before. */
    USED,
    /** An answer is owed. */
    BUSY
  }

  public HttpConnections(HttpSettings settings, Timers timers, EngineObserver observer) {
    this.settings = settings;
    this.timers = timers;
    this.observer = observer;
  }

  /** How many are open. */
  public synchronized int count() {
    return unused.size() + used.size() + busy.size();
  }

  /** How many of them wait for an answer, or have a stream that is open. */
  public synchronized int busyCount() {
    return busy.size();
  }

  /** How many may be open at once. */
  public int limit() {
    return settings.maxConnections();
  }

  HttpSettings settings() {
    return settings;
  }

  Timers timers() {
    return timers;
  }

  /** One was accepted, by whichever listener; on that one's thread. */
  synchronized void accepted(HttpConnection connection, Channel listener) {
    uncounted.add(connection);
    if (uncounted.size() >= MAX_UNCOUNTED) {
      pausedListeners.add(listener);
      listener.config().setAutoRead(false);
    }
  }

  /** One was let in, is closed, or is none of these. */
  private void removeUncounted(HttpConnection connection) {
    if (uncounted.remove(connection)
        && uncounted.size() < MAX_UNCOUNTED
        && !pausedListeners.isEmpty()) {
      pausedListeners.forEach(listener -> listener.config().setAutoRead(true));
      pausedListeners.clear();
    }
  }

  /** Lets one in, as a stranger; false if all others are owed an answer. */
  boolean admit(HttpConnection connection) {
    Optional<HttpConnection> replaced = Optional.empty();
    synchronized (this) {
      if (count() >= settings.maxConnections()) {
        SequencedSet<HttpConnection> larger = unused.size() >= used.size() ? unused : used;
        replaced =
            larger.stream()
                .findFirst()
                .or(() -> busy.stream().filter(HttpConnection::isStalled).findFirst());
        if (replaced.isEmpty()) {
          return false;
        }
        remove(replaced.get());
        uncounted.add(replaced.get());
      }
      unused.add(connection);
      removeUncounted(connection);
    }
    observer.onHttpConnection(true);
    replaced.ifPresent(
        one -> {
          observer.onHttpConnection(false);
          one.close(HttpCloseReason.REPLACED);
        });
    return true;
  }

  /**
   * A connection has become something else, or so once more.
   *
   * @return false if it had to leave
   */
  synchronized boolean setState(State state, HttpConnection connection) {
    if (!remove(connection)) {
      return false;
    }
    return switch (state) {
      case UNUSED -> unused.add(connection);
      case USED -> used.add(connection);
      case BUSY -> busy.add(connection);
    };
  }

  /** A connection has ended, or is none of these. */
  void ended(HttpConnection connection) {
    boolean counted;
    synchronized (this) {
      counted = remove(connection);
      removeUncounted(connection);
    }
    if (counted) {
      observer.onHttpConnection(false);
    }
  }

  /** A connection is about to be closed from this side. */
  void closing(HttpCloseReason reason) {
    observer.onHttpConnectionRefused(reason.text(), reason.isCausedByConnectionLimit());
  }

  /** A connection that just closes, as a TCP probe does, is not logged. */
  void handshakeEnded(@Nullable SocketAddress peer, @Nullable Throwable failure) {
    if (failure instanceof SSLException && !(failure instanceof SslHandshakeTimeoutException)) {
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
    return unused.remove(connection) || used.remove(connection) || busy.remove(connection);
  }
}
