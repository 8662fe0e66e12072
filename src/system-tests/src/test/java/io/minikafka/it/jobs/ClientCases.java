package io.minikafka.it.jobs;

import static io.minikafka.it.jobs.ClientRig.run;
import static java.util.Collections.nCopies;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.jobs.ClientCase.Step;
import io.minikafka.it.jobs.JobProxy.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** The one table of what the Node and Python clients must do in other people's programs. */
final class ClientCases {
  private static final String REFUSED = "refused: .*";
  private static final String TIMED_OUT = "QueueError: .* the option 'timeout' of 1 s";
  private static final Response PLAIN_404 = new Response(404, "404 page not found");
  private static final Response GATEWAY_404 = new Response(404, "{\"message\":\"no route\"}");
  private static final int PROXY_LIMIT_BYTES = 200_000;

  static final List<ClientCase> SENDS =
      List.of(
          row("unknownOptions")
              .prints(
                  "refused: send has no option 'delay'; ours is 'at'",
                  "refused: .* ours is 'at'",
                  "refused: .* ours is 'id'",
                  "refused: .* share.delivery.count.limit",
                  REFUSED,
                  "refused: .*'force'.*",
                  "refused: .*'username'; it has user, .*",
                  "refused: .*'concurency'; it has concurrency, .*",
                  "refused: .*'attempts'.*"),
          row("valuesThatJsonCannotHold").prints(times(14, "refused: .*JSON.*")),
          row("valuesThatJsonHolds")
              .prints(
                  "got {\"x\":1}", "got {\"1\":[1,null]}", "got {\"empty\":{},\"map\":\"own\"}"),
          row("headersInAnyMap").prints("a = 1", "a = 2"),
          row("timeWithoutZone")
              .before(command("topic create %1$s.later --config schedule.target.topic=%1$s"))
              .prints(REFUSED, REFUSED, "ok"),
          row("oddDelays").onQueue().prints(REFUSED, REFUSED, "ok", "delayed: 1"),
          row("unreadFailure").onlyNode().prints("reported: .*missing.*"),
          row("unreadFailure")
              .onlyPython()
              .prints("reported: .*missing.*", "reported: .*exit status.*", "the exit is orderly")
              .exitsWith(120),
          row("readFailure").prints("refused: .*missing.*"),
          row("queueForEachSend")
              .onlyNode()
              .after((_, proxy) -> assertEquals(1, proxy.connections())),
          row("submitAtExit").onlyPython().prints("offset 0"),
          row("exitBeforeSend").onlyNode().prints(times(2, "reported: The process exits.*")),
          row("exitAfterSend").onlyNode(),
          row("passwordInUrl").prints(times(4, "refused: The URL (?!.*(alice|Zx9|4711|Qw)).*")),
          row("jobOf").prints("ada i k 1 3 255"),
          row("defaultGroupAndCounts").prints("counts: 2 1 0 0 0", "ok", "refused: .*404.*"),
          row("stoppedQueue").before(ClientCases::reportStop).prints("memory"));

  static final List<ClientCase> QUEUES =
      List.of(
          row("doubleClick")
              .onQueue()
              .prints("0 pay-17 first", "0 pay-17 duplicate", "1 pay-18 first")
              .after(stored(2)),
          row("idOfAJob").onQueue().prints("now: pay-17", "later: trial-17"),
          row("lostResponseWithId")
              .onQueue()
              .before(ClientCases::loseFirstResponse)
              .prints("0 pay-17 duplicate")
              .after(stored(1)),
          row("lostResponseWithDelay")
              .onQueue()
              .before(ClientCases::loseFirstResponse)
              .prints("in the schedule: yes", "delayed: 1", "delayed: 0"),
          row("replaceAndCancel").onQueue().prints("delayed: 2", "got new", "delayed: 0"),
          row("retryBeforeCancel")
              .onQueue()
              .before(ClientCases::refuseFirstRequestSlowly)
              .prints("delayed: 0")
              .after((_, proxy) ->
                  ClientRig.assertContains("\"value\":null", proxy.bodiesWith("value").getLast())),
          row("mixedSends")
              .onQueue()
              .prints("waiting: 200", "delayed: 100")
              .after((_, proxy) -> assertTrue(proxy.bodiesWith("value").size() < 100)),
          row("recurringJob").onQueue().prints("delayed: 1", "delayed: 0"),
          row("badIdsAndOptions")
              .onQueue()
              .prints(
                  "refused: id must have 1 to 256 bytes of UTF-8",
                  "refused: id must have 1 to 256 bytes of UTF-8",
                  "refused: id must have 1 to 256 bytes of UTF-8",
                  "refused: id must be a string, not 17",
                  "refused: cancel needs the job's ID, not 17",
                  "refused: .* ours is the method 'repeat'",
                  "refused: repeat needs an ID and the option 'cron'",
                  "refused: .* ours is 'zone'",
                  "refused: cron must be a string, not 6",
                  "ok")
              .after((_, proxy) -> assertEquals(1, proxy.bodiesWith("").size())),
          row("refusedAmongOthers")
              .onQueue()
              .prints("ok", "refused: cron .*", "ok", "refused: .*Mars.*", "ok", "delayed: 3"),
          row("refusedKind").onQueue().before(ClientCases::forbidDelays).prints("stored: 600"),
          row("ownSchedule")
              .before(command("topic create %1$s.later --config schedule.target.topic=%1$s"))
              .prints("got a: new", "got b: by its ID"));

  static final List<ClientCase> HANDLERS =
      List.of(
          row("ignoredTimeout")
              .settles("reject " + TIMED_OUT + ", and its handler did not stop", "accept"),
          row("timeout")
              .prints("aborted", "refused: .* turns it off", "ok")
              .settles("release " + TIMED_OUT, "accept"),
          row("renewalDisabled")
              .before(
                  command(
                      "group alter %s --config share.renew.acknowledge.enable=false"
                          + " --config share.record.lock.duration.ms=6s"))
              .prints("long: .*409.*", "long: .*may run again")
              .settles(times(25, "accept")),
          row("loweredLock")
              .before(ClientCases::lowerLockAfterFirstJob)
              .prints("errors: 0")
              .settles(times(3, "accept")),
          row("returnedWork")
              .prints("the rest has ended", "the next job runs", "refused: .*generator.*")
              .settles(
                  "release .*failed later",
                  "release .*failed later",
                  "release .*generator.*",
                  "accept",
                  "accept"),
          row("lazyMap").settles("release .*lazy map.*", "accept"),
          row("resultsOfPools")
              .onlyPython()
              .settles(
                  "release .*failed later", "release .*failed later", "accept", "accept", "accept"),
          row("wrappedErrors")
              .settles("release .*: outer, caused by .*inner", "release .*inner", "accept"),
          row("verdictsFromElsewhere").settles("reject Reject: no", "return 60000", "accept"),
          row("oddExceptions").settles("release .*", "release .*", "accept"),
          row("variablesOfFailedJobs").onlyPython().prints(times(2, "freed: True")),
          row("threadWorker")
              .onlyPython()
              .prints("work has returned")
              .exitsWith(143)
              .settles("accept", "return 10000"),
          row("poolInThreadWorker").onlyPython().prints("sum: 3").exitsWith(143),
          row("renewalWhileStopping")
              .before(command("group alter %s --config share.record.lock.duration.ms=6s"))
              .prints("errors: 0")
              .settles("accept"),
          row("oneLoop").onlyPython().prints("loops: 1"),
          row("asyncQueue")
              .onlyPython()
              .prints(
                  "quick runs on the caller's loop: True",
                  "hangs runs on the caller's loop: True",
                  "cancelled: True retrying: 1")
              .settles("accept", "return 10000"),
          row("contextOfEachJob").prints(times(3, "tenant: of the worker")),
          row("handBack").prints("next: last").settles("accept", "return 10000", "accept"),
          row("processPool").onlyPython().prints("sum: 3").settles("accept", "accept"),
          row("unprintableError").settles("release An error that cannot be printed", "accept"),
          row("twoWorkers").prints("both have stopped").settles(times(2, "return 10000")),
          row("daemonWorker").onlyPython().settles("return 10000"),
          row("snooze")
              .prints(
                  "ok",
                  "ok",
                  "ok",
                  "refused: .*24 hours",
                  REFUSED,
                  REFUSED,
                  "attempt 1",
                  "attempt 1",
                  "errors: 0")
              .settles("return 1500", "accept"));

  static final List<ClientCase> NETWORK =
      List.of(
          row("secondQueue").before(outage(Response.NONE, 8)).prints("ok"),
          row("slowResponse")
              .before(ClientCases::delaySecondResponse)
              .prints("ok", "ok", "errors: 0")
              .after((_, proxy) -> assertEquals(1, proxy.bodiesWith("slow").size())),
          row("outage").before(outage(new Response(521, "down"), 3)).settles(times(3, "accept")),
          row("outage").before(outage(PLAIN_404, 3)).settles(times(3, "accept")),
          row("outage").before(outage(new Response(400, "bad"), 3)).settles(times(3, "accept")),
          row("outage").before(outage(GATEWAY_404, 3)).settles(times(3, "accept")),
          row("readFailure").before(ClientCases::dropMark).prints("refused: .*missing.*"),
          row("stopDuringOutage")
              .before(refuse("accept", Response.NONE))
              .prints("has stopped: .*did not confirm 'accept'.*"),
          row("jobDuringStop").before(ClientCases::delaySecondResponse).settles("return"),
          row("lastingDenial")
              .before(outage(PLAIN_404, 600))
              .prints("refused: .*404.*", "two minutes have passed: yes"),
          row("wrongPath")
              .before((_, proxy) -> proxy.inject(_ -> PLAIN_404))
              .prints("refused: .*404.*"),
          largeBatches(new Response(408, "{\"message\":\"The body is too slow\"}")),
          largeBatches(new Response(413, "<html>")),
          row("sendTimeout")
              .before(refuse("lost", new Response(503, "down")))
              .prints("refused: .*timed out.*", "refused: .*(timed out|timeout).*", "ok"),
          row("idlePoll").before(ClientCases::turnAwayFirstPoll).prints("errors: 0"));

  private ClientCases() {}

  /** Without a remembered size, every full batch of the 4 MB would be refused seven times. */
  private static ClientCase largeBatches(Response refusal) {
    return row("largeBatches")
        .before((_, proxy) ->
            proxy.intercept(request -> isLarge(request.body()) ? refusal : proxy.forward(request)))
        .prints("ok", "ok")
        .after((_, proxy) -> {
          long refused = proxy.bodiesWith("").stream().filter(ClientCases::isLarge).count();
          assertTrue(refused <= 8, refused + " refusals");
        });
  }

  private static boolean isLarge(String body) {
    return body.length() > PROXY_LIMIT_BYTES;
  }

  /** Forwards the first request, and then responds in the broker's place for a while. */
  private static Step outage(Response response, int seconds) {
    return (_, proxy) -> {
      var endMs = new AtomicLong();
      proxy.inject(proxy::forward);
      proxy.intercept(request -> {
        endMs.compareAndSet(0, System.currentTimeMillis() + 1_000L * seconds);
        return System.currentTimeMillis() < endMs.get() ? response : proxy.forward(request);
      });
    };
  }

  private static Step refuse(String text, Response response) {
    return (_, proxy) ->
        proxy.intercept(
            request -> request.body().contains(text) ? response : proxy.forward(request));
  }

  /** The delay outlasts the proxy's Keep-Alive hint. */
  private static void delaySecondResponse(String topic, JobProxy proxy) {
    proxy.inject(
        proxy::forward,
        request -> {
          Thread.sleep(Duration.ofSeconds(5));
          return proxy.forward(request);
        });
  }

  private static void loseFirstResponse(String topic, JobProxy proxy) {
    proxy.inject(request -> {
      assertEquals(200, proxy.forward(request).status());
      return Response.NONE;
    });
  }

  /** A later request would arrive meanwhile, unless the client holds it back. */
  private static void refuseFirstRequestSlowly(String topic, JobProxy proxy) {
    proxy.inject(_ -> {
      Thread.sleep(Duration.ofSeconds(1));
      return new Response(503, "down");
    });
  }

  private static void forbidDelays(String topic, JobProxy proxy) throws Exception {
    refuse("\"at\"", new Response(403, "{\"message\":\"Not allowed\"}", true)).run(topic, proxy);
  }

  private static void dropMark(String topic, JobProxy proxy) {
    proxy.intercept(request -> {
      Response response = proxy.forward(request);
      return new Response(response.status(), response.body());
    });
  }

  private static void reportStop(String topic, JobProxy proxy) {
    String counts =
        """
        {"topics":{"%s":{"waiting":1,"running":0,"retrying":0,"failed":0,"stopped":{"code":"memory"}}}}\
        """
            .formatted(topic);
    proxy.inject(_ -> new Response(200, counts, true));
  }

  private static Step stored(int jobs) {
    return (topic, _) ->
        ClientRig.assertContains(jobs + " waiting", run("group describe " + topic));
  }

  private static void turnAwayFirstPoll(String topic, JobProxy proxy) {
    proxy.inject(proxy::forward, _ -> new Response(429, "{\"message\":\"Too many wait\"}"));
  }

  private static void lowerLockAfterFirstJob(String topic, JobProxy proxy) {
    var isLowered = new AtomicBoolean();
    proxy.intercept(request -> {
      if (request.body().contains("accept") && !isLowered.getAndSet(true)) {
        run("group alter %s --config share.record.lock.duration.ms=6s".formatted(topic));
      }
      return proxy.forward(request);
    });
  }

  private static Step command(String format) {
    return (topic, _) -> run(format.formatted(topic));
  }

  private static ClientCase row(String name) {
    return new ClientCase(name);
  }

  private static String[] times(int count, String line) {
    return nCopies(count, line).toArray(String[]::new);
  }
}
