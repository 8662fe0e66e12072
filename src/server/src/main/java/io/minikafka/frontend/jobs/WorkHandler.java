package io.minikafka.frontend.jobs;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.GROUP;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.jobs.Job;
import io.minikafka.broker.jobs.JobRequest;
import io.minikafka.broker.jobs.Jobs;
import io.minikafka.broker.jobs.Settlement;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.frontend.jobs.JobPlaces.Priority;
import io.minikafka.net.http.CallMemory;
import io.minikafka.net.http.OpenCalls;
import io.minikafka.record.RecordView;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.vertx.core.MultiMap;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Locks a group's next jobs and sends them, or waits for one. The route {@code work} first settles
 * the receipts in its body. The route {@code next} takes one job, and sends its value as the body.
 *
 * <p>A waiting request holds a connection and some heap, so {@link JobPlaces} limits the waits. A
 * request that may not wait takes a job if one is available, and is otherwise refused.
 */
final class WorkHandler {
  private static final Duration DEFAULT_WAIT = Duration.ofSeconds(20);
  private static final String MAX_WAIT = "60s";
  private static final Pattern DIGITS = Pattern.compile("\\d{1,9}");

  private final int maxWaiting;
  private final long bodyTimeoutMs;
  private final Semaphore largeParts;

  WorkHandler(int maxWaiting, long bodyTimeoutMs, CallMemory memory) {
    this.maxWaiting = maxWaiting;
    this.bodyTimeoutMs = bodyTimeoutMs;
    this.largeParts =
        new Semaphore((int) (memory.maxJobResponseBytes() / ResponseWriter.LARGE_PART_BYTES));
  }

  void next(JobCall call) {
    authorize(call);
    call.takePlace(Priority.WORKER, call.variable("topic"));
    var _ =
        take(
            call,
            List.of(),
            1,
            record -> JobHeaders.ofRecord(RawRecord.of(record)),
            jobs -> sendValue(call, jobs));
  }

  /** Whether the body of {@code work} can be more than an empty object. */
  private static boolean maySettle(JobCall call) {
    return call.bodyLength() < 0 || call.bodyLength() > "{}".length();
  }

  void work(JobCall call) {
    authorize(call);
    int max = call.parameters().text("max").map(WorkHandler::parseMax).orElse(1);
    var body = new RequestBody(call, JobsReader.MAX_BODY_BYTES, 0);
    call.takePlace(maySettle(call) ? Priority.RECEIPT : Priority.WORKER, call.variable("topic"));
    Consumer<List<Settlement>> proceed =
        settlements -> {
          var ended = take(call, settlements, max, JobsJson.Head::of, jobs -> sendJson(call, jobs));
          // The reservation covers the error texts until their fsync, also after a disconnect.
          body.releaseAfter(
              settlements.isEmpty() ? CompletableFuture.completedFuture(null) : ended);
        };
    if (call.bodyLength() == 0) {
      call.resumeBody();
      proceed.accept(List.of());
      return;
    }
    body.read(
        bodyTimeoutMs,
        json -> {
          List<Settlement> settlements = JobsReader.settlements(json);
          if (settlements.isEmpty()) {
            call.takePlace(Priority.WORKER, call.variable("topic"));
          }
          // The login may have ended while the body arrived.
          authorize(call);
          proceed.accept(settlements);
        });
  }

  /**
   * @param send gets the jobs while the call is open, and must release them
   * @return a future that completes when the broker has ended the request
   */
  private <H> CompletableFuture<?> take(
      JobCall call,
      List<Settlement> settlements,
      int max,
      Function<RecordView, H> head,
      Consumer<Jobs<H>> send) {
    long waitMs = call.parameters().duration("wait", MAX_WAIT).orElse(DEFAULT_WAIT).toMillis();
    boolean onlyTakes = settlements.isEmpty() && max > 0;
    if (onlyTakes) {
      checkQuota(call);
    }
    boolean isTurnedAway = onlyTakes && waitMs > 0 && !startWaiting(call);
    var ended = new CompletableFuture<Void>();
    call.work(
        new JobRequest<>(
            call.variable("group"),
            call.variable("topic"),
            settlements,
            max,
            isTurnedAway ? 0 : waitMs,
            head),
        reply -> {
          ended.complete(null);
          call.place().stopWaiting();
          // A call that has ended has abandoned its request, and so gets no jobs.
          call.step(() -> onReply(call, reply, isTurnedAway, send));
        });
    return ended;
  }

  private static void authorize(JobCall call) {
    call.authorize(READ, GROUP, call.variable("group"));
    call.authorize(READ, TOPIC, call.variable("topic"));
  }

  private static void checkQuota(JobCall call) {
    call.checkQuota(call.data().security().quotas().fetch(), "fetch");
  }

  private static int parseMax(String text) {
    if (!DIGITS.matcher(text).matches() || Integer.parseInt(text) > JobsReader.MAX_JOBS) {
      throw JobError.badRequest(
          "'max' must be a number from 0 to %d, not '%s'"
              .formatted(JobsReader.MAX_JOBS, Echo.of(text)));
    }
    return Integer.parseInt(text);
  }

  private static boolean startWaiting(JobCall call) {
    if (!call.place().awaitJob(call.variable("group"))) {
      return false;
    }
    OpenCalls.of(call.request())
        .ifPresent(open -> {
          open.countHttp1Body(() -> CallMemory.WAITING_CALL_BYTES);
          call.onEnd(() -> open.countHttp1Body(() -> 0));
        });
    return true;
  }

  private <H> void onReply(
      JobCall call, Reply<Jobs<H>> reply, boolean isTurnedAway, Consumer<Jobs<H>> send) {
    switch (reply) {
      case Reply.Answer(Jobs<H> jobs) when isTurnedAway && jobs.taken().isEmpty() -> {
        call.checkLease();
        throw new JobError(
            429,
            "No job is available, and %d requests already wait; the limit grows with minikafka.http.max-connections and the heap"
                .formatted(maxWaiting));
      }
      case Reply.Answer(Jobs<H> jobs) -> send.accept(jobs);
      case Reply.Failure(Refusal why) -> refuse(call, why);
      case Reply.Abandoned() -> {}
    }
  }

  private static void refuse(JobCall call, Refusal why) {
    call.checkLease();
    if (why.error() == BrokerError.THROTTLED) {
      checkQuota(call);
    }
    // Unlike in a send, a corrupt record is not the client's fault.
    throw why.error() == BrokerError.CORRUPT_MESSAGE
        ? JobError.unavailable(why.message())
        : JobError.of(why);
  }

  private void sendJson(JobCall call, Jobs<JobsJson.Head> jobs) {
    send(call, jobs, new JobsJson(jobs), http -> http.add("Content-Type", "application/json"));
  }

  private void sendValue(JobCall call, Jobs<MultiMap> jobs) {
    if (jobs.taken().isEmpty()) {
      call.checkLease();
      call.response().setStatusCode(204).end();
      return;
    }
    Job<MultiMap> job = jobs.taken().getFirst();
    send(
        call,
        jobs,
        ResponseWriter.bodyOf(job.value()),
        http ->
            http.add("Content-Type", "application/octet-stream")
                .add("Content-Length", Integer.toString(job.value().length()))
                .add(JobHeaders.RECEIPT, job.receipt().text())
                .add(JobHeaders.ATTEMPT, Integer.toString(job.attempt()))
                .add(JobHeaders.PARTITION, Integer.toString(job.receipt().partition().partition()))
                .add(JobHeaders.OFFSET, Long.toString(job.receipt().offset()))
                .add(JobHeaders.LOCK_MS, Integer.toString(jobs.lockMs()))
                .addAll(job.head()));
  }

  private void send(JobCall call, Jobs<?> jobs, ResponseWriter.Body body, Consumer<MultiMap> head) {
    new ResponseWriter(call, jobs, body, largeParts)
        .start(() -> {
          // The login or the ACLs may have ended during the wait.
          authorize(call);
          head.accept(call.response().headers());
        });
  }
}
