package io.minikafka.it.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.jobs.DefaultDeployment;
import io.minikafka.it.jobs.DefaultDeployment.Setup;
import io.minikafka.it.jobs.HttpWorker;
import io.minikafka.it.jobs.HttpWorker.Job;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Upgrade;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes the release under a queue with waiting, running, retrying, failed and finished jobs.
 * Every delivery is checked against the job's state and attempts, and every job must be accepted
 * once.
 */
@Chaos
@Upgrade
@Timeout(900)
class QueueUpgradeIT {
  /** The jobs of each state that one release adds. Together they have the ranges of three pages. */
  private static final int JOBS_PER_STATE = 20;

  /** More than a group keeps in memory. */
  private static final int SCATTERED_FAILURES = 10_500;

  /** More than the previous release lets wait in a partition. */
  private static final int SCATTERED_RETRIES = 5_500;

  private static final int ATTEMPTS = 5;

  private enum State {
    WAITING,
    RUNNING,
    RETRYING,
    FAILED,
    FINISHED
  }

  private final String previous =
      Path.of(System.getProperty("it.previous.launcher")).toAbsolutePath().toString();
  private final Map<String, State> states = new TreeMap<>();
  private final Map<String, Integer> attempts = new HashMap<>();
  private final List<Job> running = new ArrayList<>();
  private DefaultDeployment deployment;
  private HttpWorker worker;

  @BeforeEach
  void prepare(@TempDir Path root) throws Exception {
    deployment = new DefaultDeployment(root);
  }

  @AfterEach
  void stop() throws Exception {
    try (var _ = worker) {
      deployment.close();
    }
  }

  @Test
  void singleBroker() throws Exception {
    upgradeGoBackAndFinalize(Setup.SINGLE);
  }

  @Test
  void clusterOnABucket() throws Exception {
    upgradeGoBackAndFinalize(Setup.CLUSTER_ON_BUCKET);
  }

  @Test
  void clusterWithStorageNodes() throws Exception {
    upgradeGoBackAndFinalize(Setup.CLUSTER_WITH_STORAGE_NODES);
  }

  @Test
  void purgeAndPauseKeepTheWayBack() throws Exception {
    deployment.start(Setup.CLUSTER_ON_BUCKET, previous);
    worker = deployment.newWorker();
    deployment.run("topic create jobs");
    deployment.run("group alter workers --config share.record.lock.duration.ms=1h");
    deployment.replaceBrokers(Node.launcher());
    running.add(sendAndTake());
    send();
    deployment.run("group purge workers --yes");
    states.replaceAll((_, _) -> State.FINISHED);
    deployment.replaceBrokers(previous);
    finishWaitingJobs();

    deployment.replaceBrokers(Node.launcher());
    deployment.run("group pause workers");
    send();
    deployment.killLeader();
    assertEquals(Optional.empty(), worker.next(Duration.ZERO));
    deployment.replaceBrokers(previous);
    assertEquals(Optional.empty(), worker.next(Duration.ZERO));
    deployment.run("group resume workers");
    finishWaitingJobs();
  }

  @Test
  void errorTextsAndManyFailuresKeepTheWayBack() throws Exception {
    upgradeAfterOneJob();
    failScatteredJobs();

    deployment.replaceBrokers(previous);
    assertEquals(SCATTERED_FAILURES, failedCount(deployment.run("group describe workers")));
    assertContains("no mailbox", deployment.run("group jobs workers --max 1"));
    failScatteredJobs();

    deployment.replaceBrokers(Node.launcher());
    long failed = 2 * SCATTERED_FAILURES;
    assertEquals(failed, failedCount(deployment.run("group describe workers")));
    assertContains(
        "\"purgedJobs\":" + failed,
        deployment.run("group purge workers --failed --yes --output json"));
  }

  @Test
  void snoozesAndManyRetriesKeepTheWayBack() throws Exception {
    upgradeAfterOneJob();
    setRetryDelay("0");
    send();
    for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
      settle(take(), "release", State.WAITING);
    }
    Job onLastAttempt = take();
    settle(onLastAttempt, "return?delay=1h", State.RETRYING);
    Job onFirstAttempt = sendAndTake();
    settle(onFirstAttempt, "return?delay=1h", State.RETRYING);
    setRetryDelay("1h");
    for (int sent = 0; sent < 2 * SCATTERED_RETRIES; sent += 500) {
      worker.sendBatch(500);
    }
    List<Long> delivered =
        worker.work(2 * SCATTERED_RETRIES, offset -> offset % 2 == 0 ? "release" : "accept");
    assertCounts("0 waiting, 0 running, 5,502 retrying, 0 failed");

    // The previous release ends each snooze at once, and counts it as an attempt.
    deployment.replaceBrokers(previous);
    states.put(onFirstAttempt.value(), State.WAITING);
    finishWaitingJobs();
    assertCounts("0 waiting, 0 running, 5,500 retrying, 1 failed");

    deployment.replaceBrokers(Node.launcher());
    assertCounts("0 waiting, 0 running, 5,500 retrying, 1 failed");
    deployment.run("group redrive workers --yes");
    states.put(onLastAttempt.value(), State.WAITING);
    attempts.remove(onLastAttempt.value());
    finishWaitingJobs();
    setRetryDelay("0");
    assertEquals(
        delivered.stream().filter(offset -> offset % 2 == 0).toList(),
        worker.work(SCATTERED_RETRIES, _ -> "accept").stream().sorted().toList());
    assertCounts("0 waiting, 0 running, 0 retrying, 0 failed");
  }

  @Test
  void archivedFailuresThatRanAgainKeepTheWayBack() throws Exception {
    upgradeAfterOneJob();
    failScatteredJobs();
    deployment.run("group reset workers --topic jobs --to-earliest --force --yes");
    // The broker stops at once, so the newest reruns are usually still marks beside their page.
    worker.work(2_001, _ -> "accept");
    List<Long> neverSucceeded =
        LongStream.rangeClosed(1_001, SCATTERED_FAILURES).map(i -> 2 * i).boxed().toList();

    // The previous release ignores the marks, so it can also list jobs that have succeeded.
    deployment.replaceBrokers(previous);
    deployment.run("group reset workers --topic jobs --to-latest --force --yes");
    assertTrue(redriveCount() >= neverSucceeded.size());

    deployment.replaceBrokers(Node.launcher());
    int listed = redriveCount();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var redriven = threads.submit(() -> worker.work(listed, _ -> "accept"));
      deployment.run("group redrive workers --yes");
      assertTrue(Set.copyOf(redriven.get()).containsAll(neverSucceeded));
    }
    assertCounts("0 waiting, 0 running, 0 retrying, 0 failed");
  }

  /** Unlike the failed count, it is exact before the broker has rewritten the archived pages. */
  private int redriveCount() throws Exception {
    String preview = deployment.run("group redrive workers --dry-run --output json");
    return new ObjectMapper().readTree(preview).get("redrivenCount").asInt();
  }

  private void upgradeAfterOneJob() throws Exception {
    deployment.start(Setup.SINGLE, previous);
    worker = deployment.newWorker();
    deployment.run("topic create jobs");
    settle(sendAndTake(), "accept", State.FINISHED);
    deployment.replaceBrokers(Node.launcher());
  }

  private void assertCounts(String counts) throws Exception {
    assertContains(counts, deployment.run("group describe workers"));
  }

  private void failScatteredJobs() throws Exception {
    for (int failed = 0; failed < SCATTERED_FAILURES; failed += 250) {
      worker.sendAndRejectHalf(500, "no mailbox");
    }
  }

  private static long failedCount(String description) {
    Matcher count = Pattern.compile("([\\d,]+) failed").matcher(description);
    assertTrue(count.find(), description);
    return Long.parseLong(count.group(1).replace(",", ""));
  }

  private static void assertContains(String expected, String output) {
    assertTrue(output.contains(expected), output);
  }

  private void upgradeGoBackAndFinalize(Setup setup) throws Exception {
    // The test makes 2,000 requests in a row, and each waits for the next PUT.
    deployment.start(setup, previous, "-Dminikafka.cluster.write-interval-ms=10");
    worker = deployment.newWorker();
    deployment.run("topic create jobs");
    // No lock and no delay may end by itself, so that the state of each job is known.
    deployment.run("group alter workers --config share.record.lock.duration.ms=1h");
    setRetryDelay("1h");
    addJobsInEveryState();

    replaceBrokers(Node.launcher());
    addJobsInEveryState();
    assertContains("8 of 9", deployment.run("upgrade status"));

    replaceBrokers(previous);
    finishEveryJob();
    setRetryDelay("1h");
    addJobsInEveryState();

    replaceBrokers(Node.launcher());
    addJobsInEveryState();
    deployment.run("upgrade finalize --yes");
    assertContains("9 of 9", deployment.run("upgrade status"));
    addJobsInEveryState();
    deployment.killLeader();
    assertPreviousReleaseRefuses(setup);
    finishEveryJob();
  }

  private void assertPreviousReleaseRefuses(Setup setup) throws Exception {
    Node broker = deployment.stopBrokers().useLauncher(previous).start();
    if (setup == Setup.SINGLE) {
      broker.assertRefused(1, "has version 9, this broker knows version 8");
    } else {
      broker.awaitOutput("cannot take over: the cluster has directory format 9");
      assertEquals(143, broker.terminate());
      assertFalse(broker.output().contains(" serves: "), broker.output());
    }
    broker.useLauncher(Node.launcher());
    deployment.awaitAllBrokers();
  }

  private void addJobsInEveryState() throws Exception {
    finishWaitingJobs();
    for (int i = 0; i < JOBS_PER_STATE; i++) {
      running.add(sendAndTake());
      settle(sendAndTake(), "accept", State.FINISHED);
      settle(sendAndTake(), "release", State.RETRYING);
      settle(sendAndTake(), "reject", State.FAILED);
    }
    for (int i = 0; i < JOBS_PER_STATE; i++) {
      send();
    }
  }

  /** Locks are stored, so running jobs stay with their worker. */
  private void replaceBrokers(String launcher) throws Exception {
    deployment.replaceBrokers(launcher);
    for (Job job : running) {
      settle(job, "renew", State.RUNNING);
    }
  }

  private void finishWaitingJobs() throws Exception {
    while (states.containsValue(State.WAITING)) {
      settle(take(), "accept", State.FINISHED);
    }
    assertEquals(Optional.empty(), worker.next(Duration.ZERO));
  }

  private void finishEveryJob() throws Exception {
    finishWaitingJobs();
    for (Job job : running) {
      settle(job, "accept", State.FINISHED);
    }
    running.clear();
    setRetryDelay("0");
    states.replaceAll((_, state) -> state == State.RETRYING ? State.WAITING : state);
    finishWaitingJobs();

    deployment.run("group redrive workers --yes");
    attempts.keySet().removeIf(job -> states.get(job) == State.FAILED);
    states.replaceAll((_, state) -> state == State.FAILED ? State.WAITING : state);
    finishWaitingJobs();
    String group = deployment.run("group describe workers");
    // The partition, committed offset, log start, high watermark and lag.
    assertTrue(
        group.matches("(?s).*\\njobs +0 +(%d) +0 +\\1 +0 .*".formatted(states.size())), group);
  }

  private void send() throws Exception {
    String job = "job" + states.size();
    states.put(job, State.WAITING);
    worker.send(job);
  }

  private Job sendAndTake() throws Exception {
    send();
    return take();
  }

  private Job take() throws Exception {
    Job job =
        worker
            .next(Duration.ofSeconds(30))
            .orElseThrow(() -> new AssertionError("waiting jobs are lost: " + states));
    assertEquals(State.WAITING, states.put(job.value(), State.RUNNING), job::toString);
    assertEquals(attempts.merge(job.value(), 1, Integer::sum), job.attempt(), job::toString);
    return job;
  }

  private void settle(Job job, String action, State next) throws Exception {
    assertEquals(204, worker.settle(job, action), job::toString);
    states.put(job.value(), next);
  }

  private void setRetryDelay(String delay) throws Exception {
    deployment.run("group alter workers --config share.retry.backoff.ms=" + delay);
  }
}
