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
          row("unreadFailure").prints("reported: .*missing.*"),
          row("submitAtExit").onlyPython().prints("offset 0"),
          row("exitBeforeSend").onlyNode().prints(times(2, "reported: The process exits.*")),
          row("exitAfterSend").onlyNode(),
          row("passwordInUrl").prints(times(4, "refused: The URL (?!.*(alice|Zx9|4711|Qw)).*")),
          row("jobOf").prints("ada k 1 3 255"),
          row("defaultGroupAndCounts")
              .prints("counts: waiting 2 running 1 retrying 0 failed 0", "ok", "refused: .*404.*"));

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
          row("oneLoop").onlyPython().prints("loops: 1"),
          row("asyncQueue")
              .onlyPython()
              .prints(
                  "quick runs on the caller's loop: True",
                  "hangs runs on the caller's loop: True",
                  "cancelled: True Counts(waiting=0, running=0, retrying=1, failed=0)")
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
