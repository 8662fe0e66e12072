package io.minikafka.it.isolation;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.minikafka.suite.Poll;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The clients of a faulty application. The broker may refuse or disconnect them, and they then try
 * again. At least one must show that the mistake has its effect, so that a malformed request cannot
 * pass for a harmless one.
 */
final class Crowd {
  private static final int RETRY_MS = 1_000;

  private final int size;
  private final Behaviour behaviour;
  private final CountDownLatch settled;
  private final CountDownLatch effective = new CountDownLatch(1);
  private final Queue<AutoCloseable> resources = new ConcurrentLinkedQueue<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Set<Client> betweenRequests = ConcurrentHashMap.newKeySet();
  private volatile boolean stopped;

  /** One attempt of a client. It returns, or throws an {@link IOException}, if it is refused. */
  interface Behaviour {
    void run(Client client) throws Exception;
  }

  final class Client {
    final int number;
    private final List<AutoCloseable> own = new ArrayList<>();
    private boolean isSettled;

    private Client(int number) {
      this.number = number;
    }

    /** Closes the resource after this attempt. */
    <T extends AutoCloseable> T own(T resource) {
      own.add(resource);
      resources.add(resource);
      return resource;
    }

    /** The client has made its mistake, or has been refused. */
    void settle() {
      if (!isSettled) {
        isSettled = true;
        settled.countDown();
      }
    }

    /** The broker has treated the client as the mistake intends. */
    void confirm() {
      effective.countDown();
    }

    /**
     * Sends a request in 7 s, within the 8 s that a job's body may take. The first client instead
     * shows at full speed that the request is valid.
     */
    void trickle(byte[] request, OutputStream out) throws IOException, InterruptedException {
      if (number == 0) {
        out.write(request);
        return;
      }
      effective.await();
      int partBytes = Math.ceilDiv(request.length, 70);
      try {
        for (int at = 0; at < request.length; at += partBytes) {
          out.write(request, at, Math.min(partBytes, request.length - at));
          Thread.sleep(100);
          betweenRequests.remove(this);
          settle();
        }
      } finally {
        betweenRequests.add(this);
      }
    }

    /** Keeps everything open until the crowd stops. */
    void hang() throws InterruptedException {
      settle();
      Thread.sleep(Long.MAX_VALUE);
    }

    private Void repeat() throws Exception {
      while (!stopped) {
        try {
          behaviour.run(this);
        } catch (IOException _) {
          // The broker may disconnect a faulty client.
        } finally {
          settle();
          for (AutoCloseable resource : own) {
            resources.remove(resource);
            resource.close();
          }
          own.clear();
        }
        Thread.sleep(RETRY_MS);
      }
      return null;
    }
  }

  private Crowd(int size, Behaviour behaviour) {
    this.size = size;
    this.behaviour = behaviour;
    this.settled = new CountDownLatch(size);
  }

  static Optional<Crowd> of(int size, Behaviour behaviour) {
    return Optional.of(new Crowd(size, behaviour));
  }

  /** Returns once every client has made its mistake or has been refused. */
  void start() throws InterruptedException {
    for (int i = 0; i < size; i++) {
      var client = new Client(i);
      threads.add(
          Thread.startVirtualThread(() -> {
            try {
              client.repeat();
            } catch (Exception | AssertionError e) {
              if (!stopped) {
                failures.add(e);
              }
            }
          }));
    }
    boolean started = settled.await(60, TimeUnit.SECONDS) && effective.await(20, TimeUnit.SECONDS);
    assertAll(failures.stream().limit(1).map(failure -> () -> fail("a faulty client", failure)));
    assertTrue(
        started, () -> "the mistake has no effect; unsettled clients: " + settled.getCount());
  }

  /** Waits for the next slow requests, so that a healthy application cannot slip through a gap. */
  void awaitPressure() throws Exception {
    Poll.await(() -> betweenRequests.size() <= size / 2);
  }

  void stop() throws Exception {
    stopped = true;
    threads.forEach(Thread::interrupt);
    for (AutoCloseable resource : resources) {
      resource.close();
    }
    for (Thread thread : threads) {
      assertTrue(thread.join(Duration.ofSeconds(60)), "a faulty client did not stop");
    }
  }
}
