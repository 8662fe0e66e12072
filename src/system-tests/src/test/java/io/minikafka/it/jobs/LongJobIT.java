package io.minikafka.it.jobs;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.it.cluster.Background;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.jobs.DefaultDeployment.Setup;
import io.minikafka.it.jobs.HttpWorker.Job;
import io.minikafka.suite.Chaos;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * A job of two minutes renews its lock over HTTP, while a second worker polls. Its broker gets
 * SIGTERM and then SIGKILL; in a cluster, each causes a failover. All settings have their defaults.
 */
@Chaos
@Timeout(900)
class LongJobIT {
  private static final Duration JOB_TIME = Duration.ofMinutes(2);

  @TempDir Path root;

  /** The setups run together, because they mostly wait. */
  @Test
  void aJobThatRenewsItsLockRunsOnceInEverySetup() {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Executable> results = new ArrayList<>();
      for (Setup setup : Setup.values()) {
        results.add(threads.submit(() -> run(setup))::get);
      }
      assertAll(results);
    }
  }

  private Setup run(Setup setup) {
    try (var deployment = new DefaultDeployment(root.resolve(setup.name()))) {
      deployment.start(setup, Node.launcher());
      deployment.run("topic create jobs");
      try (var first = deployment.newWorker();
          var second = deployment.newWorker()) {
        first.send("video");
        try (var workers = new Workers(deployment, first, second)) {
          workers.liveThroughFaults();
        }
      }
      return setup;
    } catch (Exception | AssertionError e) {
      throw new AssertionError(setup + ": " + e.getMessage(), e);
    }
  }

  private static final class Workers implements AutoCloseable {
    private final DefaultDeployment deployment;
    private final HttpWorker first;
    private final Job video;
    private final Instant end;
    private final CountDownLatch finished = new CountDownLatch(1);
    private final AtomicInteger renewals = new AtomicInteger();
    private final AtomicInteger emptyPolls = new AtomicInteger();
    private final List<String> secondWorkersJobs = new CopyOnWriteArrayList<>();
    private final Background working;
    private final Background polling;

    Workers(DefaultDeployment deployment, HttpWorker first, HttpWorker second) throws Exception {
      this.deployment = deployment;
      this.first = first;
      video = first.next(Duration.ofSeconds(30)).orElseThrow();
      end = Instant.now().plus(JOB_TIME);
      working = new Background("the first worker", this::work);
      polling = new Background("the second worker", () -> poll(second));
    }

    private void work() throws InterruptedException {
      while (!finished.await(video.lock().toMillis() / 3, TimeUnit.MILLISECONDS)) {
        assertEquals(204, first.settle(video, "renew"), "a renewal");
        renewals.incrementAndGet();
      }
      assertEquals(204, first.settle(video, "accept"), "the accept");
      first.send("thumbnail");
    }

    private void poll(HttpWorker second) throws InterruptedException {
      while (secondWorkersJobs.isEmpty()) {
        second
            .next(Duration.ofSeconds(2))
            .ifPresentOrElse(
                job -> secondWorkersJobs.add(job.value()), emptyPolls::incrementAndGet);
      }
    }

    void liveThroughFaults() throws Exception {
      awaitBothWorkers();
      deployment.terminateLeader();
      awaitBothWorkers();
      deployment.killLeader();
      // A restored lock lasts for one period, so only the renewals can carry the job beyond it.
      Instant restoredLockEnd = Instant.now().plus(video.lock());
      awaitBothWorkers();
      await("the restored lock's end", () -> Instant.now().isAfter(restoredLockEnd));
      await("the job's end", () -> Instant.now().isAfter(end));
      awaitBothWorkers();
      assertEquals(List.of(), secondWorkersJobs);

      // The next job shows that the second worker was able to receive one.
      finished.countDown();
      await("the next job", () -> !secondWorkersJobs.isEmpty());
      assertEquals(List.of("thumbnail"), secondWorkersJobs);
    }

    private void awaitBothWorkers() throws Exception {
      int renewed = renewals.get();
      int polled = emptyPolls.get();
      await(
          "a renewal and an empty poll",
          () -> renewals.get() > renewed && emptyPolls.get() > polled);
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
      deployment.await(
          what,
          () -> {
            working.check();
            polling.check();
            assertFalse(secondWorkersJobs.contains("video"), "the job has run twice");
            return condition.call();
          });
    }

    @Override
    public void close() {
      working.close();
      polling.close();
    }
  }
}
