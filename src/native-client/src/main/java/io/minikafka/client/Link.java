package io.minikafka.client;

import io.minikafka.protocol.Hello;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Maintains at most one {@link Session} (a connection that has completed its handshake) with the
 * broker. The link connects and reconnects on demand. It retries with exponential backoff for up to
 * {@link ClientSettings#outageMs}.
 *
 * <p>Thread-safe; only {@link #close} blocks. A temporary thread makes the connection attempts and
 * completes the futures that {@link #session} returns.
 */
final class Link implements AutoCloseable {
  private static final int RETRY_MS = 200;

  // Constant after construction.
  private final ClientSettings settings;
  private final ClientRuntime runtime;
  private final AtomicInteger failedHandshakes = new AtomicInteger();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition closing = lock.newCondition();

  // Guarded by lock.
  private final Backoff backoff;
  private @Nullable CompletableFuture<Session> pending;
  private @Nullable CompletableFuture<Session> urgentSession;

  /** The connection whose handshake is in progress. */
  private @Nullable Connection greeted;

  private boolean closed;
  private int pauseMs;
  private long currentSinceNanos;

  /** Written under lock. */
  private volatile @Nullable Session current;

  private volatile boolean everConnected;

  Link(ClientSettings settings, ClientRuntime runtime) {
    this.settings = settings;
    this.runtime = runtime;
    this.backoff = new Backoff(settings.backoffMs(), settings.maxBackoffMs());
  }

  /** The open session if there is one. It may end at any moment. */
  Optional<Session> current() {
    Session now = current;
    return now != null && now.connection().isOpen() ? Optional.of(now) : Optional.empty();
  }

  /**
   * Returns the session, connecting if necessary. The future fails with {@link ConnectionException}
   * after {@code outageMs} without success. The next call then tries again.
   */
  CompletableFuture<Session> session() {
    CompletableFuture<Session> made;
    lock.lock();
    try {
      Session now = current;
      if (now != null && now.connection().isOpen()) {
        return CompletableFuture.completedFuture(now);
      }
      if (now != null) {
        retire();
      }
      if (closed) {
        return CompletableFuture.failedFuture(closedByOwner());
      }
      if (pending != null) {
        return pending;
      }
      made = new CompletableFuture<>();
      pending = made;
    } finally {
      lock.unlock();
    }
    runtime.threads().newThread(() -> connect(made)).start();
    return made;
  }

  /**
   * Works like {@link #session}, but skips the backoff. The future fails as soon as any connection
   * attempt fails, including an attempt already in progress. This method supports one caller at a
   * time.
   */
  CompletableFuture<Session> sessionAtOnce() {
    CompletableFuture<Session> asked = new CompletableFuture<>();
    lock.lock();
    try {
      urgentSession = asked;
      closing.signalAll();
    } finally {
      lock.unlock();
    }
    session()
        .whenComplete((session, why) -> {
          if (why == null) {
            asked.complete(session);
          } else {
            asked.completeExceptionally(why);
          }
        });
    return asked;
  }

  /**
   * Sends a request that is safe to repeat. It is repeated after a lost connection, or while the
   * broker starts or stops, until {@code outageMs} after its first failure.
   */
  <T> CompletableFuture<T> retrying(Function<BrokerApi, CompletableFuture<T>> request) {
    return retrying(request, OptionalLong.empty());
  }

  private <T> CompletableFuture<T> retrying(
      Function<BrokerApi, CompletableFuture<T>> request, OptionalLong failingSinceNanos) {
    return session()
        .thenCompose(session ->
            request
                .apply(session.api())
                .exceptionallyCompose(thrown -> {
                  long nowNanos = runtime.timers().nanoTime();
                  long sinceNanos = failingSinceNanos.orElse(nowNanos);
                  boolean retriable =
                      Failures.of(thrown) instanceof ServerException refusal
                          ? refusal.isTransient()
                          : !session.connection().isOpen();
                  if (!retriable || nowNanos - sinceNanos >= settings.outageMs() * 1_000_000L) {
                    return CompletableFuture.failedFuture(thrown);
                  }
                  // Avoid the client's timers: closing the client cancels them, and the
                  // caller would wait forever.
                  return new CompletableFuture<OptionalLong>()
                      .completeOnTimeout(
                          OptionalLong.of(sinceNanos), RETRY_MS, TimeUnit.MILLISECONDS)
                      .thenCompose(since -> retrying(request, since));
                }));
  }

  private void failHurried(ConnectionException why) {
    CompletableFuture<Session> asked;
    lock.lock();
    try {
      asked = urgentSession;
      urgentSession = null;
    } finally {
      lock.unlock();
    }
    if (asked != null) {
      asked.completeExceptionally(why);
    }
  }

  /**
   * Closes the link permanently. Before returning, it fails all unanswered requests and pending
   * {@link #session} futures.
   */
  @Override
  public void close() {
    Session last;
    Connection unfinished;
    CompletableFuture<Session> waiting;
    lock.lock();
    try {
      closed = true;
      last = current;
      unfinished = greeted;
      waiting = pending;
      closing.signalAll();
    } finally {
      lock.unlock();
    }
    if (unfinished != null) {
      unfinished.close(closedByOwner());
    }
    if (waiting != null) {
      waiting.completeExceptionally(closedByOwner());
    }
    if (last != null) {
      last.connection().close(closedByOwner());
      try {
        last.connection().awaitEnd();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void connect(CompletableFuture<Session> made) {
    try {
      tryToConnect(made);
    } catch (Throwable e) {
      // This includes OutOfMemoryError, because no other thread would fail the future.
      giveUp(made, new ConnectionException("cannot connect to " + settings.server() + ": " + e, e));
    }
  }

  /**
   * Retries until there is a session, a failure is final, {@code outageMs} has passed, or the link
   * is closed.
   */
  private void tryToConnect(CompletableFuture<Session> made) {
    long sinceNanos = runtime.timers().nanoTime();
    // A backoff left over from an earlier call may delay the first attempt beyond outageMs. Later
    // backoffs are shortened to end within outageMs.
    long longestNanos = Long.MAX_VALUE;
    while (awaitPause(longestNanos)) {
      Attempt attempt = explainTls(attempt());
      if (attempt.session != null && publish(attempt.session)) {
        made.complete(attempt.session);
        return;
      }
      failHurried(attempt.failure);
      long elapsedNanos = runtime.timers().nanoTime() - sinceNanos;
      longestNanos = TimeUnit.MILLISECONDS.toNanos(settings.outageMs()) - elapsedNanos;
      if (attempt.isFinal || longestNanos <= 0) {
        giveUp(made, attempt.failure);
        return;
      }
    }
    giveUp(made, closedByOwner());
  }

  private void giveUp(CompletableFuture<Session> made, ConnectionException why) {
    lock.lock();
    try {
      pending = null;
    } finally {
      lock.unlock();
    }
    made.completeExceptionally(why);
  }

  /**
   * Waits out the backoff, for at most {@code longestNanos}. Returns false if the link is closed.
   */
  private boolean awaitPause(long longestNanos) {
    lock.lock();
    try {
      long leftNanos = Math.min(TimeUnit.MILLISECONDS.toNanos(pauseMs), longestNanos);
      while (!closed && urgentSession == null && leftNanos > 0) {
        leftNanos = closing.awaitNanos(leftNanos);
      }
      pauseMs = backoff.afterFailureMs();
      return !closed;
    } catch (InterruptedException e) {
      throw new AssertionError("the connecting thread was interrupted", e);
    } finally {
      lock.unlock();
    }
  }

  /** Makes the session the current one unless it has ended already or the link is closed. */
  private boolean publish(Session session) {
    lock.lock();
    try {
      if (!closed && session.connection().isOpen()) {
        pending = null;
        urgentSession = null;
        current = session;
        everConnected = true;
        currentSinceNanos = runtime.timers().nanoTime();
        return true;
      }
    } finally {
      lock.unlock();
    }
    session.connection().close(closedByOwner());
    return false;
  }

  private void ended(Connection connection) {
    lock.lock();
    try {
      Session now = current;
      if (now != null && now.connection() == connection) {
        retire();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Drops the session; the caller holds the lock. Only a long-lived session resets the backoff, to
   * prevent a tight reconnect loop.
   */
  private void retire() {
    current = null;
    long livedMs = (runtime.timers().nanoTime() - currentSinceNanos) / 1_000_000;
    if (livedMs >= settings.maxBackoffMs()) {
      backoff.reset();
      pauseMs = 0;
    }
  }

  /**
   * Reports a failed attempt as a {@link TlsException} if TLS caused it. With TLS 1.3, the client
   * learns that its certificate was rejected only when it reads the first response.
   */
  private Attempt explainTls(Attempt attempt) {
    if (settings.tls().isEmpty() || attempt.failure instanceof TlsException) {
      return attempt;
    }
    return TlsException.from(settings.server(), attempt.failure)
        .map(failure -> new Attempt(null, failure, !everConnected))
        .orElse(attempt);
  }

  private Attempt attempt() {
    Connection connection;
    try {
      connection =
          new Connection(
              settings, failedHandshakes.get(), runtime.timers(), runtime.threads(), this::ended);
    } catch (TlsException e) {
      return new Attempt(null, e, !everConnected);
    } catch (IOException e) {
      String reason = e instanceof UnknownHostException ? "unknown host" : e.getMessage();
      return Attempt.failed("cannot connect to %s: %s".formatted(settings.server(), reason), e);
    }
    if (!greets(connection)) {
      connection.close(closedByOwner());
    }
    Attempt attempt = greet(connection);
    greets(null);
    if (attempt.session == null) {
      failedHandshakes.incrementAndGet();
      connection.close(attempt.failure);
    }
    return attempt;
  }

  /**
   * Registers a handshake for {@link #close} to abort. Returns false if the link is already closed.
   */
  private boolean greets(@Nullable Connection connection) {
    lock.lock();
    try {
      greeted = connection;
      return !closed;
    } finally {
      lock.unlock();
    }
  }

  private Attempt greet(Connection connection) {
    Hello.Request hello = new Hello.Request(settings.clientName(), version());
    try {
      Hello.Response answer =
          Failures.await(connection.call(Hello.V1, hello, settings.connectTimeoutMs()).answer());
      SaslClient.authenticate(connection, settings, answer);
      connection.limitRequests(answer.maxFrame());
      return Attempt.made(
          new Session(
              connection,
              new BrokerApi(
                  connection,
                  settings.requestTimeoutMs(),
                  new ProduceCombiner(connection, answer.maxFrame())),
              new ServerDescription(
                  1, answer.clusterId(), answer.serverVersion(), answer.maxFrame())));
    } catch (AuthenticationException e) {
      return new Attempt(null, e, true);
    } catch (ServerException e) {
      return Attempt.failed("%s rejected the handshake: %s".formatted(settings.server(), e), e);
    } catch (MinikafkaException e) {
      if (e.getCause() instanceof ProtocolException other) {
        if (Handshake.SPEAKS_TLS.equals(other.getMessage())) {
          return new Attempt(
              null,
              new TlsException(settings.server() + " speaks TLS; enable TLS in the client", other),
              !everConnected);
        }
        String message =
            "%s is not a minikafka data port: %s".formatted(settings.server(), other.getMessage());
        // Retry if this address has worked before: a proxy may be responding while its broker
        // restarts.
        return new Attempt(null, new ConnectionException(message, other), !everConnected);
      }
      String hint =
          everConnected
              ? ""
              : "; the handshake failed, so this may be another kind of server, such as Kafka";
      return Attempt.failed(e.getMessage() + hint, e);
    }
  }

  private static String version() {
    String version = Link.class.getPackage().getImplementationVersion();
    return version == null ? "" : version;
  }

  private static ConnectionException closedByOwner() {
    return new ConnectionException("the client was closed", null);
  }

  /**
   * The result of one connection attempt.
   *
   * @param failure the error to report if {@code session} is null, or closes before the link starts
   *     using it
   * @param isFinal whether a retry would fail in the same way
   */
  private record Attempt(@Nullable Session session, ConnectionException failure, boolean isFinal) {
    static Attempt made(Session session) {
      return new Attempt(
          session,
          new ConnectionException("the connection closed after the handshake", null),
          false);
    }

    static Attempt failed(String message, Throwable cause) {
      return new Attempt(null, new ConnectionException(message, cause), false);
    }
  }
}
