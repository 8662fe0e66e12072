package io.minikafka.app.process;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.Timers;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/**
 * The engine's threads, named {@code minikafka-worker-1} and so on. All are daemons, so a thread
 * that is stuck in the kernel does not delay the exit. They are never interrupted, because an
 * interrupt closes files that other threads use. The queues are unbounded, so callers must limit
 * what they submit.
 *
 * @param worker cold reads, segments, deletion, retention and changes of topics
 * @param reader cold reads in a cluster
 * @param groups only the coordinator, because sessions expire while heartbeats are queued
 * @param forcer only fsync
 * @param hasher password hashing
 * @param schemas requests to the schema registry
 * @param registryReader the built-in registry's lookups
 * @param registryParser its lookups that parse a schema
 * @param registryWriter its changes and compatibility checks
 * @param audit writes the audit trail; not on the worker, because a write waits for the worker
 * @param schedules delivers the jobs of all schedules
 */
public record NodeThreads(
    ExecutorService worker,
    ExecutorService reader,
    ExecutorService groups,
    ExecutorService forcer,
    ExecutorService hasher,
    ExecutorService search,
    ExecutorService schemas,
    ExecutorService registryReader,
    ExecutorService registryParser,
    ExecutorService registryWriter,
    ExecutorService audit,
    ExecutorService schedules,
    Timers timers,
    TimerThread timerThread)
    implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(NodeThreads.class.getName());
  private static final long IDLE_S = 60;

  public NodeThreads(int workers, int forcers, UnaryOperator<Timers> timers) {
    this(workers, forcers, timers, new TimerThread(work -> daemon("minikafka-timer", work)));
  }

  private NodeThreads(int workers, int forcers, UnaryOperator<Timers> timers, TimerThread thread) {
    this(
        pool("minikafka-worker-", workers),
        pool("minikafka-reader-", workers),
        pool("minikafka-groups-", 1),
        pool("minikafka-forcer-", forcers),
        pool("minikafka-hasher-", 1),
        pool("minikafka-search-", Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 4)),
        pool("minikafka-schemas-", 1),
        pool("minikafka-registry-reader-", 2),
        pool("minikafka-registry-parser-", 1),
        pool("minikafka-registry-writer-", 1),
        pool("minikafka-audit-", 2),
        pool("minikafka-schedules-", 1),
        timers.apply(thread),
        thread);
  }

  /** A thread for one long task; not started. */
  public static Thread daemon(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler((failed, e) -> {
      LOG.log(Level.ERROR, "thread " + failed.getName() + " failed", e);
      FatalExit.ifOutOfMemory(e);
    });
    return thread;
  }

  /** Rejects new tasks, without waiting for running ones. */
  @Override
  public void close() {
    timerThread.stop();
    List.of(
            worker,
            reader,
            groups,
            forcer,
            hasher,
            search,
            schemas,
            registryReader,
            registryParser,
            registryWriter,
            audit,
            schedules)
        .forEach(ExecutorService::shutdown);
  }

  /** Threads start on demand, and end when they are idle. */
  public static ThreadPoolExecutor pool(String prefix, int size) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            size, size, IDLE_S, SECONDS, new LinkedBlockingQueue<>(), daemons(prefix));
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
