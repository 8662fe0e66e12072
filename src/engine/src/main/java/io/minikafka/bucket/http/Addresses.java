package io.minikafka.bucket.http;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import okhttp3.Dns;

/**
 * The addresses that a new connection tries. If the name server fails or is slow, a host keeps its
 * last addresses. Java's cache of stale names is not enough, because one caller still waits for
 * each look-up. Thread-safe.
 */
final class Addresses implements Dns {
  private static final long MAX_WAIT_NANOS = MILLISECONDS.toNanos(200);
  private static final int MAX_FAILED = 32;

  /** During an outage, each address of each call holds a thread. A retry takes the next ones. */
  private static final int MAX_PER_FAMILY = 3;

  private record Refresh(Thread thread, long waitUntilNanos) {}

  private final Dns resolver;
  private final Map<String, List<InetAddress>> known = new ConcurrentHashMap<>();
  private final Map<String, Refresh> refreshes = new ConcurrentHashMap<>();

  /** The latest failure is last. Guarded by this. */
  private final List<InetAddress> failed = new ArrayList<>();

  Addresses(Dns resolver) {
    this.resolver = resolver;
  }

  @Override
  public List<InetAddress> lookup(String host) throws UnknownHostException {
    List<InetAddress> last = known.get(host);
    if (last == null) {
      return choose(resolve(host));
    }
    Refresh refresh =
        refreshes.compute(
            host, (_, old) -> old != null && old.thread.isAlive() ? old : startRefresh(host));
    try {
      NANOSECONDS.timedJoin(refresh.thread, refresh.waitUntilNanos - System.nanoTime());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return choose(known.getOrDefault(host, last));
  }

  /** Later connections try this address after the others. */
  synchronized void onFailure(InetAddress address) {
    failed.remove(address);
    failed.add(address);
    if (failed.size() > MAX_FAILED) {
      failed.removeFirst();
    }
  }

  private List<InetAddress> resolve(String host) throws UnknownHostException {
    List<InetAddress> found = resolver.lookup(host);
    known.put(host, found);
    return found;
  }

  private Refresh startRefresh(String host) {
    Runnable lookUp =
        () -> {
          try {
            resolve(host);
          } catch (UnknownHostException _) {
            // The last addresses stay in use.
          }
        };
    return new Refresh(
        Thread.ofPlatform().daemon().name("bucket-dns").start(lookUp),
        System.nanoTime() + MAX_WAIT_NANOS);
  }

  private synchronized List<InetAddress> choose(List<InetAddress> all) {
    List<InetAddress> chosen = new ArrayList<>();
    Map<Class<?>, Integer> perFamily = new HashMap<>();
    for (InetAddress one : all.stream().sorted(Comparator.comparingInt(failed::indexOf)).toList()) {
      if (perFamily.merge(one.getClass(), 1, Integer::sum) <= MAX_PER_FAMILY) {
        chosen.add(one);
      }
    }
    return chosen;
  }
}
