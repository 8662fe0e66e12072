package io.minikafka.frontend.jobs;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.GROUP;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.jobs.Job;
import io.minikafka.broker.jobs.JobRequest;
import io.minikafka.net.http.CallMemory;
import io.minikafka.net.http.OpenCalls;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.text.Units;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Optional;

/**
 * Locks a group's next job and sends it, or waits for one.
 *
 * <p>A waiting request holds a connection and some heap, so {@link JobPlaces} limits the waits. A
 * request that may not wait takes a job if one is available, and is otherwise refused.
 */
final class NextHandler {
  private static final Duration DEFAULT_WAIT = Duration.ofSeconds(20);
  private static final Duration MAX_WAIT = Duration.ofSeconds(60);

  private final int maxWaiting;

  NextHandler(int maxWaiting) {
    this.maxWaiting = maxWaiting;
  }

  void handle(JobCall call, JobPlaces.Place place) {
    authorize(call);
    long waitMs = waitMs(call.parameters());
    checkQuota(call);
    boolean isTurnedAway = waitMs > 0 && !startWaiting(call, place);
    var request =
        new JobRequest<>(
            call.variable("group"),
            call.variable("topic"),
            isTurnedAway ? 0 : waitMs,
            JobHeaders::ofRecord);
    Runnable abandon =
        call.queues()
            .next(
                call.caller(),
                request,
                work -> call.loop().runOnContext(_ -> work.run()),
                reply -> {
                  place.stopWaiting();
                  onReply(call, reply, isTurnedAway);
                });
    if (!call.isOver()) {
      call.onEnd(abandon);
    }
  }

  private static void authorize(JobCall call) {
    call.authorize(READ, GROUP, call.variable("group"));
    call.authorize(READ, TOPIC, call.variable("topic"));
  }

  private static void checkQuota(JobCall call) {
    call.checkQuota(call.data().security().quotas().fetch(), "fetch");
  }

  private static long waitMs(Parameters parameters) {
    return parameters.text("wait").map(NextHandler::parseWait).orElse(DEFAULT_WAIT).toMillis();
  }

  private static Duration parseWait(String text) {
    return Units.duration(text.equals("0") ? "0s" : text)
        .filter(wait -> wait.compareTo(MAX_WAIT) <= 0)
        .orElseThrow(() ->
            JobError.badRequest(
                "'wait' must be a duration with a unit, from 0s to %ds, not '%s'"
                    .formatted(MAX_WAIT.toSeconds(), Echo.of(text))));
  }

  private static boolean startWaiting(JobCall call, JobPlaces.Place place) {
    if (!place.startWaiting(call.variable("group"))) {
      return false;
    }
    OpenCalls.of(call.request())
        .ifPresent(open -> {
          open.countHttp1Body(() -> CallMemory.WAITING_CALL_BYTES);
          call.onEnd(() -> open.countHttp1Body(() -> 0));
        });
    return true;
  }

  private void onReply(JobCall call, Reply<Optional<Job<MultiMap>>> reply, boolean isTurnedAway) {
    switch (reply) {
      case Reply.Answer(Optional<Job<MultiMap>> job) when job.isPresent() ->
          deliver(call, job.get());
      case Reply.Answer(var _) -> call.step(() -> respondWithoutJob(call, isTurnedAway));
      case Reply.Failure(Refusal why) -> call.step(() -> refuse(call, why));
      case Reply.Abandoned() -> {}
    }
  }

  private void respondWithoutJob(JobCall call, boolean isTurnedAway) {
    call.checkLease();
    if (isTurnedAway) {
      throw new JobError(
          429,
          "No job is available, and %d requests already wait; the limit grows with minikafka.http.max-connections and the heap"
              .formatted(maxWaiting));
    }
    call.response().setStatusCode(204).end();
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

  private static void deliver(JobCall call, Job<MultiMap> job) {
    // A call that has ended has abandoned its request, so this one is still open.
    var writer = new ValueWriter(call, job.value());
    call.onEnd(() -> {
      if (!call.response().headers().contains(JobHeaders.RECEIPT)) {
        job.giveBack().run();
      }
    });
    // A failed read must not leave the job's headers in the error's response.
    call.step(() -> writer.read(0, first -> send(call, job, writer, first)));
  }

  private static void send(JobCall call, Job<MultiMap> job, ValueWriter writer, Buffer first) {
    // The login or the ACLs may have ended during the wait.
    authorize(call);
    call.response()
        .headers()
        .add("Content-Type", "application/octet-stream")
        .add("Content-Length", Integer.toString(job.value().length()))
        .add(JobHeaders.RECEIPT, job.receipt().text())
        .add(JobHeaders.ATTEMPT, Integer.toString(job.attempt()))
        .add(JobHeaders.PARTITION, Integer.toString(job.receipt().partition().partition()))
        .add(JobHeaders.OFFSET, Long.toString(job.receipt().offset()))
        .add(JobHeaders.LOCK_MS, Integer.toString(job.lockMs()))
        .addAll(job.head());
    writer.write(0, first);
  }
}
