package io.minikafka.it.jobs;

import static io.minikafka.it.jobs.ClientProcess.JSON;
import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.minikafka.FreePorts;
import io.minikafka.it.jobs.ClientProcess.Language;
import io.minikafka.it.jobs.JobProxy.Request;
import io.minikafka.it.jobs.JobProxy.Response;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** How the Node and Python clients send. Each sender must also exit by itself. */
@ParameterizedClass
@EnumSource(names = {"NODE", "PYTHON"})
class ClientSendIT extends ClientRig {
  private static final int MIB = 1 << 20;
  private static final List<Map<String, ?>> ONE_JOB = List.of(Map.of("value", "job"));

  @Test
  void aWorkerGetsExactlyWhatWasSent() throws Exception {
    long before = System.currentTimeMillis();
    var binary = Map.of("hex", "00ff80");
    var headers = Map.of("trace", "é", "__proto__", binary);
    sender(Map.of())
        .send(
            List.of(
                Map.of("value", Map.of("to", "Zoë"), "key", "order-17", "headers", headers),
                Map.of("value", "\"a\"\n😀"),
                Map.of("value", binary, "key", binary),
                Map.of("value", "", "key", ""),
                Map.of("value", "\u0001", "repeat", MIB)))
        .finish();

    ClientProcess worker = worker(Map.of());
    List<JsonNode> jobs = worker.await("started", 5);
    assertEquals(
        List.of("{\"to\":\"Zoë\"}", "\"a\"\n😀"), worker.values("started", "text").subList(0, 2));
    assertEquals("Zoë", jobs.get(0).get("to").asText());
    assertEquals(JSON.valueToTree(headers), jobs.get(0).get("headers"));
    assertTrue(jobs.get(0).get("timestamp").asLong() >= before);
    assertEquals("00ff80", jobs.get(2).get("hex").asText());
    assertEquals(
        "[\"order-17\", null, {\"hex\":\"00ff80\"}, \"\", null]",
        jobs.stream().map(job -> job.get("key")).toList().toString());
    assertEquals(List.of("13", "8", "3", "0", "" + MIB), worker.values("started", "size"));
  }

  @Test
  void concurrentSendsShareRequests() throws Exception {
    assertInOrder(2_000, sender(Map.of()).send(numbered(2_000)).finish());
    int requests = proxy.bodiesWith("").size();
    assertTrue(requests < 100, requests + " requests");
  }

  @Test
  void aBadJobFailsOnlyItsOwnCall() throws Exception {
    List<Map<String, ?>> jobs = new ArrayList<>(numbered(20));
    jobs.add(3, Map.of("id", "due", "value", "job", "at", "+1d"));
    jobs.add(7, Map.of("id", "large", "value", "x", "repeat", MIB + 1));
    jobs.add(9, Map.of("id", "long key", "value", "job", "key", "k".repeat(9_000)));
    jobs.add(11, Map.of("id", "no value"));
    ClientProcess sender = sender(Map.of()).send(jobs).finish();

    assertInOrder(20, sender);
    Map<String, String> errors =
        sender.events("failed").stream()
            .collect(toMap(job -> job.get("id").asText(), job -> job.get("message").asText()));
    assertEquals(4, errors.size(), errors::toString);
    assertContains("is not a schedule", errors.getOrDefault("due", ""));
    assertContains("413", errors.getOrDefault("large", ""));
    assertContains("key and headers", errors.getOrDefault("long key", ""));
    assertContains("needs a value", errors.getOrDefault("no value", ""));
  }

  @Test
  void retriesKeepAKeysOrderAndRepeatNoStoredJob() throws Exception {
    proxy.inject(
        _ -> new Response(502, "<html>"),
        _ -> new Response(429, "{\"message\":\"busy\"}"),
        this::storeOnlyTheFirstJob,
        _ -> new Response(503, "{\"message\":\"no leader\"}"));
    ClientProcess sender = sender(Map.of()).send(numbered(1_200)).finish();

    assertInOrder(1_200, sender);
    assertContains("Retrying: Bad Gateway (502", sender.events("error"));
  }

  private Response storeOnlyTheFirstJob(Request request) throws Exception {
    JsonNode jobs = JSON.readTree(request.body()).get("jobs");
    Response first = proxy.forward(new Request(request.uri(), "{\"jobs\":[" + jobs.get(0) + "]}"));
    List<Object> results = new ArrayList<>(Collections.nCopies(jobs.size(), Map.of("error", "no")));
    results.set(0, JSON.readTree(first.body()).at("/jobs/0"));
    return new Response(503, JSON.writeValueAsString(Map.of("message", "some", "jobs", results)));
  }

  @Test
  void aConnectionThatWasClosedWhileIdleLosesNothing() throws Exception {
    proxy.inject(proxy::forward, _ -> Response.NONE);
    ClientProcess sender = sender(Map.of());
    sender.send(ONE_JOB).await("sent", 1);
    sender.send(ONE_JOB).finish();

    assertEquals(List.of("0:0", "0:1"), sender.values("sent", "position"));
    assertEquals(List.of(), sender.events("error"));
  }

  /** Node cannot block a caller, so it refuses jobs instead. */
  @Test
  void unsentJobsHaveALimit() throws Exception {
    List<Map<String, ?>> jobs =
        new ArrayList<>(Collections.nCopies(50, Map.of("value", "x", "repeat", MIB)));
    jobs.add(Map.of("id", "fails when it is submitted"));
    proxy.inject(_ -> new Response(503, "busy"), _ -> new Response(503, "busy"));
    ClientProcess sender = sender(Map.of()).send(jobs).finish();

    if (language == Language.NODE) {
      assertContains("await earlier sends", sender.events("failed").getFirst());
      assertEquals(51, sender.events("sent").size() + sender.events("failed").size());
    } else {
      int sentBefore = sender.events().indexOf(sender.events("failed").getFirst());
      assertTrue(sentBefore > 15, sender::toString);
      assertEquals(50, sender.events("sent").size());
    }
  }

  @Test
  void aScheduledJobRunsUnlessItIsCancelled() throws Exception {
    run("topic create %1$s.later --config schedule.target.topic=%1$s".formatted(topic));
    long dueMs = System.currentTimeMillis() + 1_000;
    ClientProcess sender =
        sender(Map.of("topic", topic + ".later"))
            .send(
                List.of(
                    Map.of("value", "cancelled", "key", "a", "at", "+1d"),
                    Map.of("cancel", "a"),
                    Map.of("value", "due", "key", "b", "atMs", dueMs)))
            .finish();
    assertEquals(3, sender.events("sent").size(), sender::toString);
    assertEquals(1, proxy.bodiesWith("{\"value\":null,\"key\":\"a\",\"at\":\"now\"}").size());

    JsonNode job = worker(Map.of()).await("started", 1).getFirst();
    assertEquals("due", job.get("text").asText());
    assertTrue(System.currentTimeMillis() >= dueMs);
  }

  @Test
  void aCancellationOnAnOrdinaryTopicFailsAndSendsNoJob() throws Exception {
    ClientProcess sender =
        sender(Map.of()).send(List.of(Map.of("cancel", "a"))).send(ONE_JOB).finish();

    assertEquals(1, sender.events("failed").size(), sender::toString);
    assertContains("is not a schedule", sender.events("failed").getFirst());
    assertEquals("0:0", sender.events("sent").getFirst().get("position").asText());
  }

  @Test
  void aWrongAddressOrTopicFails() throws Exception {
    String unused = "http://127.0.0.1:" + FreePorts.next();
    ClientProcess noBroker = sender(Map.of("url", unused)).send(ONE_JOB);
    ClientProcess noBrokerForWork = worker(Map.of("url", unused));
    ClientProcess dataPort =
        sender(Map.of("url", "http://127.0.0.1:" + broker.port())).send(ONE_JOB);
    ClientProcess noTopic = sender(Map.of("topic", "mials")).send(ONE_JOB);
    ClientProcess oneOfTwo = sender(Map.of("url", List.of(unused, brokerUrl()))).send(ONE_JOB);

    assertContains("must look like", sender(Map.of("url", "localhost:8080")).awaitExit(1));
    assertContains("mials", noTopic.finish().events("failed"));
    assertEquals(List.of(), noTopic.retries());
    assertContains(unused, noBroker.finish().events("failed"));
    assertContains("QueueError: " + unused, noBrokerForWork.awaitExit(1));
    assertEquals(1, dataPort.finish().events("failed").size());
    assertEquals(List.of("0:0"), oneOfTwo.finish().values("sent", "position"));
  }

  private static List<Map<String, ?>> numbered(int count) {
    return IntStream.range(0, count)
        .<Map<String, ?>>mapToObj(i -> Map.of("id", i, "value", "job", "key", "same"))
        .toList();
  }

  private static void assertInOrder(int count, ClientProcess sender) {
    assertEquals(count, sender.events("sent").size(), sender::toString);
    for (JsonNode job : sender.events("sent")) {
      assertEquals("0:" + job.get("id"), job.get("position").asText());
    }
  }
}
