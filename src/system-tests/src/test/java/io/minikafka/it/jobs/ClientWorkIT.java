package io.minikafka.it.jobs;

import static java.util.Collections.nCopies;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.jobs.ClientProcess.Language;
import io.minikafka.it.jobs.JobProxy.Response;
import io.minikafka.suite.Poll;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * How the workers of the Node and Python clients take, renew and settle jobs, and how they stop.
 */
@ParameterizedClass
@EnumSource(names = {"NODE", "PYTHON"})
class ClientWorkIT extends ClientRig {
  private static final int FOREVER_MS = 600_000;

  @Test
  void takesOnlyWhatItCanStartAndRenewsIt() throws Exception {
    configure("share.record.lock.duration.ms=3s");
    store(nCopies(3, "hold"));
    store(nCopies(7, "quick"));
    ClientProcess full = worker(Map.of("concurrency", 3));
    full.await("started", 3);
    ClientProcess other = worker(Map.of("url", brokerUrl()));
    other.await("finished", 7);
    // The fourth renewal comes after the first lock would have ended.
    Poll.await(() -> proxy.bodiesWith("renew").size() >= 4);
    other.terminate();
    full.openGate();
    full.terminate().awaitExit(0);

    assertEquals(3, full.events("started").size());
    assertEquals(List.of(), full.events("error"));
    assertEquals(nCopies(7, "1"), other.values("started", "attempt"));
    assertAllFinished();
  }

  @Test
  void oneRequestSettlesAJobAndTakesTheNext() throws Exception {
    store(nCopies(10, "quick"));
    store(List.of("hold"));
    worker(Map.of("async", true)).await("started", 11);

    assertEquals(10, proxy.bodiesWith("accept").size());
    assertEquals(11, proxy.bodiesWith("").size() - proxy.bodiesWith("{\"renew\"").size());
  }

  @Test
  void aSlowJobHoldsUpNoOther() throws Exception {
    store(List.of("hold"));
    store(nCopies(499, "quick"));
    store(nCopies(500, "quick"));
    ClientProcess worker = worker(Map.of("concurrency", 600));
    worker.await("finished", 999);
    worker.openGate();
    worker.terminate().awaitExit(0);
    assertAllFinished();
  }

  @Test
  void anExceptionReleasesItsJobAndARejectFailsIt() throws Exception {
    configure("share.retry.backoff.ms=0");
    store(List.of("reject", "fail"));
    ClientProcess worker = worker(Map.of());
    worker.await("finished", 1);

    assertEquals(List.of("reject", "fail", "fail"), worker.values("started", "text"));
    assertEquals(List.of("1", "1", "2"), worker.values("started", "attempt"));
    assertEquals(List.of("no such user", "no route to Zoë"), worker.values("error", "message"));
    assertContains("Error: no route to Zoë", proxy.bodiesWith("\"release\""));
    assertContains("Reject: no such user", proxy.bodiesWith("\"reject\""));
    assertContains("rejected", run("group dead-letters " + topic));
  }

  @Test
  void aStopFinishesRunningJobsAndUsesNoAttempt() throws Exception {
    store(List.of("hold", "hold, then fail", "waiting"));
    ClientProcess worker = worker(Map.of("concurrency", 2, "graceMs", FOREVER_MS));
    worker.await("started", 2);
    worker.requestStop();
    worker.openGate();

    assertEquals(List.of("0:0"), worker.awaitExit(0).values("finished", "position"));
    assertNextJobsAreFirstAttempts("0:1", "0:2");
  }

  @Test
  void sigtermHandsBackALongJobAndTheJobsOfTheLastPoll() throws Exception {
    var polling = new CountDownLatch(1);
    var stopped = new CountDownLatch(1);
    proxy.inject(
        proxy::forward,
        poll -> {
          polling.countDown();
          stopped.await();
          return proxy.forward(poll);
        });
    store(List.of("hold"));
    ClientProcess worker = worker(Map.of("concurrency", 3, "graceMs", 100, "lingers", true));
    worker.await("started", 1);
    polling.await();
    worker.terminate().await("lost", 1);
    store(List.of("late"));
    stopped.countDown();

    // The Node driver keeps its input open, as a server would keep its port.
    worker.awaitExit(language == Language.NODE ? 143 : 0);
    assertEquals(1, worker.events("stopped").size());
    assertEquals(1, worker.events("started").size());
    assertEquals(1, proxy.bodiesWith("\"delayMs\":10000").size(), "the long job is snoozed");
    assertNextJobsAreFirstAttempts("0:1");
  }

  @Test
  void tellsAHandlerThatItsLockIsGone() throws Exception {
    configure("share.record.lock.duration.ms=3s");
    store(List.of("hold"));
    ClientProcess worker = worker(Map.of());
    Poll.await(() -> !proxy.bodiesWith("renew").isEmpty());
    var renewal = ClientProcess.JSON.readTree(proxy.bodiesWith("renew").getFirst());
    assertEquals(204, post("receipts/" + renewal.at("/renew/0").asText() + "/return", ""));

    worker.await("lost", 1);
    assertContains("may run again", worker.await("error", 1));
    assertEquals(1, worker.events("started").size(), "the handler still has the only slot");
  }

  @Test
  void repeatsAnAcceptThatFailed() throws Exception {
    proxy.inject(proxy::forward, _ -> new Response(503, "down"), _ -> Response.NONE);
    store(List.of("quick"));
    ClientProcess worker = worker(Map.of());
    worker.await("finished", 1);
    worker.terminate().awaitExit(0);

    assertEquals(3, proxy.bodiesWith("accept").size());
    assertAllFinished();
  }

  @Test
  void aRefusalEndsTheWorkerWithTheBrokersMessage() throws Exception {
    store(List.of("quick", "hold"));
    worker(Map.of()).await("started", 2);

    assertContains("group reset", worker(Map.of("group", "second" + topic)).awaitExit(1));
    assertContains("mials", worker(Map.of("topic", "mials")).awaitExit(1));
    assertContains("positive integer", worker(Map.of("concurrency", 0)).awaitExit(1));
  }

  @Test
  void aWorkerAndASenderSurviveACrashOfTheBroker() throws Exception {
    ClientProcess sender = sender(Map.of("url", brokerUrl()));
    ClientProcess worker = worker(Map.of("url", brokerUrl(), "concurrency", 2));
    sender.send(List.of(Map.of("value", "hold"))).await("sent", 1);
    worker.await("started", 1);

    broker.kill();
    try {
      sender.send(List.of(Map.of("value", "quick"))).await("error", 1);
      worker.openGate();
      worker.await("error", 1);
    } finally {
      broker = broker.restart(data);
    }
    assertEquals(List.of("0:0", "0:1"), sender.finish().values("sent", "position"));
    worker.await("finished", 2);
    worker.terminate().awaitExit(0);

    assertEquals(List.of("1", "1"), worker.values("started", "attempt"));
    assertTrue(worker.values("error", "message").stream().allMatch(m -> m.startsWith("Retrying")));
    assertAllFinished();
  }

  private void configure(String config) throws Exception {
    run("group alter %s --config %s".formatted(topic, config));
  }

  private void assertAllFinished() throws Exception {
    String lag = run("lag %s --output json".formatted(topic));
    assertTrue(isZeroLag(lag), lag);
  }

  private void assertNextJobsAreFirstAttempts(String... positions) throws Exception {
    ClientProcess next = worker(Map.of("concurrency", positions.length));
    next.await("started", positions.length);
    assertEquals(List.of(positions), next.values("started", "position").stream().sorted().toList());
    assertEquals(nCopies(positions.length, "1"), next.values("started", "attempt"));
  }
}
