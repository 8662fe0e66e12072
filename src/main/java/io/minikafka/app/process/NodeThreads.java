package io.minikafka.app.process;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Every thread of the broker that is not an event loop, by name:
 *
 * <ul>
 *   <li>{@code minikafka-worker-n}: cold reads, segments, deletion, retention, changes of topics
 *   <li>{@code minikafka-reader-n}: cold reads in a cluster
 *   <li>{@code minikafka-search-n}: searches, on at most half of the processors
 *   <li>{@code minikafka-schemas-1}: requests to the schema registry
 *   <li>{@code minikafka-groups-1}: the group coordinator
 *   <li>{@code minikafka-forcer-n}: fsync, and nothing else
 *   <li>{@code minikafka-hasher-1}: password hashing
 *   <li>{@code minikafka-timer}: timeouts and periodic tasks
 *   <li>{@code minikafka-node}: startup
 * </ul>
 *
 * <p>All are daemons, so a thread that is stuck in the kernel does not delay the exit. They are
 * never interrupted, because an interrupt closes files that other threads use.
 */
public final class NodeThreads implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(NodeThreads.class.getName());

  private static final Duration IDLE = Duration.ofMinutes(1);

  private final ThreadPoolExecutor worker;
  private final ThreadPoolExecutor reader;
  private final ThreadPoolExecutor groups;
  private final ThreadPoolExecutor forcer;
  private final ThreadPoolExecutor hasher = pool("minikafka-hasher-", 1);
  private final ThreadPoolExecutor search =
      pool("minikafka-search-", Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 4));
  private final ThreadPoolExecutor schemas = pool("minikafka-schemas-", 1);
  private final TimerThread timers;

  public NodeThreads(int workers, int forcers) {
    worker = pool("minikafka-worker-", workers);
    reader = pool("minikafka-reader-", workers);
    groups = pool("minikafka-groups-", 1);
    forcer = pool("minikafka-forcer-", forcers);
    timers = new TimerThread(work -> daemon("minikafka-timer", work));
  }

  /** Runs blocking tasks. Its queue is unbounded, so callers must limit what they submit. */
  public ExecutorService worker() {
    return worker;
  }

  /** A separate thread, because sessions expire while heartbeats are queued behind other work. */
  public ExecutorService groups() {
    return groups;
  }

  public ExecutorService reader() {
    return reader;
  }

  public ExecutorService forcer() {
    return forcer;
  }

  public ExecutorService hasher() {
    return hasher;
  }

  public ExecutorService search() {
    return search;
  }

  public ExecutorService schemas() {
    return schemas;
  }

  public TimerThread timers() {
    return timers;
  }

  /** A thread for one long task; not started. */
  public static Thread daemon(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler(
        (failed, e) -> {
          LOG.log(Level.ERROR, "thread " + failed.getName() + " failed", e);
          FatalExit.ifOutOfMemory(e);
        });
    return thread;
  }

  /** Rejects new tasks, without waiting for running ones. */
  @Override
  public void close() {
    timers.stop();
    worker.shutdown();
    reader.shutdown();
    groups.shutdown();
    forcer.shutdown();
    hasher.shutdown();
    search.shutdown();
    schemas.shutdown();
  }

  /** Threads start on demand, and end when they are idle. */
  public static ThreadPoolExecutor pool(String prefix, int size) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            size, size, IDLE.toSeconds(), SECONDS, new LinkedBlockingQueue<>(), daemons(prefix));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** Runs every task at once, on an idle thread if there is one. */
  public static ExecutorService unboundedPool(String prefix) {
    return Executors.newCachedThreadPool(daemons(prefix));
  }

  private static ThreadFactory daemons(String prefix) {
    AtomicInteger number = new AtomicInteger();
    return work -> daemon(prefix + number.incrementAndGet(), work);
  }
}
