package io.minikafka.bookkeeper.peer;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.bookkeeper.stats.NullStatsLogger;
import org.apache.bookkeeper.zookeeper.RetryPolicy;
import org.apache.bookkeeper.zookeeper.ZooKeeperClient;
import org.apache.bookkeeper.zookeeper.ZooKeeperWatcherBase;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * A ZooKeeper client that retries requests and replaces an expired session. Any thread.
 *
 * <p>During an outage, BookKeeper's client starts another connection attempt after each session
 * timeout and never ends the earlier ones. They use up threads and the servers' connection limit,
 * and each one closes the working session when it expires. This class keeps one attempt.
 */
public final class ZooKeeperSession extends ZooKeeperClient {
  /** BookKeeper's own policy pauses for a whole session timeout. */
  private static final long RETRY_PAUSE_MS = 50;

  private final AtomicBoolean closed;
  private volatile @Nullable ZooKeeper replacement;

  private record RetryWithin(long limitMs, AtomicBoolean closed) implements RetryPolicy {
    @Override
    public boolean allowRetry(int attempts, long elapsedMs) {
      return elapsedMs < limitMs && !closed.get();
    }

    @Override
    public long nextRetryWaitTime(int attempts, long elapsedMs) {
      return RETRY_PAUSE_MS;
    }
  }

  private ZooKeeperSession(String servers, int timeoutMs, long retryMs, AtomicBoolean closed)
      throws IOException {
    super(
        servers,
        timeoutMs,
        new ZooKeeperWatcherBase(timeoutMs, /* allowReadOnlyMode= */ false),
        // If this policy gave up, BookKeeper would end the process.
        new RetryWithin(Long.MAX_VALUE, new AtomicBoolean()),
        new RetryWithin(retryMs, closed),
        NullStatsLogger.INSTANCE,
        /* retryExecThreadCount= */ 1,
        /* rate= */ 0,
        /* allowReadOnlyMode= */ false);
    this.closed = closed;
  }

  /**
   * Waits up to one session timeout for a session.
   *
   * @param retryMs how long a request is repeated while ZooKeeper is unavailable
   */
  public static ZooKeeperSession open(String servers, int timeoutMs, long retryMs)
      throws IOException, KeeperException, InterruptedException {
    ZooKeeperSession session =
        new ZooKeeperSession(servers, timeoutMs, retryMs, new AtomicBoolean());
    try {
      session.waitForConnection();
      return session;
    } catch (KeeperException | InterruptedException e) {
      session.close();
      throw e;
    }
  }

  @Override
  protected ZooKeeper createZooKeeper() throws IOException {
    ZooKeeper attempt = replacement;
    if (attempt == null || !(closed.get() || attempt.getState().isAlive())) {
      attempt = super.createZooKeeper();
      replacement = attempt;
    }
    return attempt;
  }

  /** Returns at once after {@link #close}, which ends the attempts to reconnect. */
  @Override
  public void waitForConnection() throws KeeperException, InterruptedException {
    if (closed.get()) {
      closeReplacement();
    } else {
      super.waitForConnection();
    }
  }

  @Override
  @SuppressWarnings("UnsynchronizedOverridesSynchronized") // As in ZooKeeperClient.
  public void close() throws InterruptedException {
    closed.set(true);
    super.close();
    closeReplacement();
  }

  private void closeReplacement() throws InterruptedException {
    ZooKeeper attempt = replacement;
    if (attempt != null) {
      attempt.close();
    }
  }
}
