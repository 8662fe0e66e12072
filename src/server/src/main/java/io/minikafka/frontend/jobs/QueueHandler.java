package io.minikafka.frontend.jobs;

import static io.minikafka.security.acl.ResourceType.GROUP;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.broker.queue.admin.QueuedJobPage;
import io.minikafka.broker.queue.admin.QueuedJobQuery;
import io.minikafka.broker.records.search.RecordPreview;
import io.minikafka.broker.schedule.WaitingCount;
import io.minikafka.group.DeliveryStop;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.share.JobCounts;
import io.minikafka.group.share.QueueStatus;
import io.minikafka.group.share.QueuedJobStatus;
import io.minikafka.group.share.QueuedJobStatus.State;
import io.minikafka.record.Utf8;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Operation;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Serves a queue's counts and its list of jobs. Times are milliseconds since 1970. */
final class QueueHandler {
  private QueueHandler() {}

  static void describe(JobCall call) {
    String group = call.variable("group");
    call.authorize(Operation.DESCRIBE, GROUP, group);
    // An autoscaler needs the counts most during a flood of jobs.
    call.takePlace(JobPlaces.Priority.WORKER, "");
    respond(
        call,
        call.administration().describe(call.caller(), group),
        queue -> status(queue, call.controls().schedules().delayedJobs(queue)));
  }

  static void listJobs(JobCall call) {
    String group = call.variable("group");
    call.authorize(Operation.READ, GROUP, group);
    call.takePlace(JobPlaces.Priority.SENDER, "");
    Parameters given = call.parameters();
    if (given.text("key").filter(String::isEmpty).isPresent()) {
      throw JobError.badRequest("The parameter 'key' must not be empty");
    }
    var query =
        new QueuedJobQuery(
            group,
            given.text("state").map(QueueHandler::state),
            given.text("key").orElse(""),
            Optional.empty(),
            0,
            given.text("cursor").orElse(""));
    respond(call, call.administration().listJobs(call.caller(), query), QueueHandler::page);
  }

  private static State state(String name) {
    return Stream.of(State.values())
        .filter(state -> word(state).equals(name))
        .findAny()
        .orElseThrow(
            () -> JobError.badRequest("The state must be waiting, running, retrying or failed"));
  }

  private static <T> void respond(
      JobCall call, CompletableFuture<Result<T>> result, Function<T, JsonObject> toJson) {
    call.await(
        result,
        outcome -> {
          // A worker's unknown group is a fault that passes, so the other routes send 503 for it.
          if (outcome instanceof Result.Refused<T>(Refusal why)
              && why.error() == BrokerError.UNKNOWN_GROUP) {
            throw new JobError(404, why.message());
          }
          JsonObject json = toJson.apply(JobError.orThrow(outcome));
          call.response().putHeader("Content-Type", "application/json").end(json.toBuffer());
        });
  }

  static JsonObject status(QueueStatus status, Map<String, WaitingCount> delayed) {
    JsonObject json = counts(status.total(), status.stopped(), status.forgotten());
    WaitingCount.sum(delayed.values()).ifPresent(all -> putDelayed(json, all));
    json.put("paused", status.pausedAtMs().isPresent());
    status.pausedAtMs().ifPresent(ms -> json.put("pausedAt", ms));
    var topics = new JsonObject();
    for (QueueStatus.Topic topic : status.topics()) {
      JsonObject own = counts(topic.counts(), topic.stopped(), topic.forgotten());
      Optional.ofNullable(delayed.get(topic.name())).ifPresent(count -> putDelayed(own, count));
      topics.put(topic.name(), own);
    }
    return json.put("hasWorkers", status.hasWorkers()).put("topics", topics);
  }

  private static void putDelayed(JsonObject json, WaitingCount count) {
    putIf(json.put("delayed", count.jobs()), !count.isExact(), "delayedAtLeast", true);
  }

  private static JsonObject counts(
      JobCounts counts, Optional<DeliveryStop> stopped, long forgotten) {
    var json =
        new JsonObject()
            .put("waiting", counts.waiting())
            .put("running", counts.running())
            .put("retrying", counts.retrying())
            .put("failed", counts.failed())
            .put("waitingAtMost", counts.isWaitingAtMost());
    stopped.ifPresent(why ->
        json.put(
            "stopped", JsonObject.of("code", word(why), "reason", why.reason(), "fix", why.fix())));
    return putIf(json, forgotten > 0, "forgotten", forgotten);
  }

  private static JsonObject page(QueuedJobPage page) {
    var json = JsonObject.of("jobs", page.jobs().stream().map(QueueHandler::job).toList());
    putIf(json, !page.nextToken().isEmpty(), "cursor", page.nextToken());
    return putIf(json, !page.notes().isEmpty(), "notes", page.notes());
  }

  private static JsonObject job(QueuedJobPage.Job job) {
    QueuedJobStatus status = job.status();
    var json =
        new JsonObject()
            .put("topic", job.topic())
            .put("partition", status.partition().partition())
            .put("offset", status.offset())
            .put("state", word(status.state()));
    job.record().ifPresent(record -> json.put("timestamp", record.timestamp()));
    job.record().flatMap(RecordPreview::key).ifPresent(key -> putKey(json, key.stored()));
    putIf(json, status.attempts() > 0, "attempt", status.attempts());
    putIf(json, status.sinceMs() > 0, "since", status.sinceMs());
    putIf(json, status.untilMs() > 0, "until", status.untilMs());
    putIf(json, !status.owner().isEmpty(), "owner", status.owner());
    putIf(json, status.failure() != Failure.NONE, "failure", word(status.failure()));
    job.error()
        .ifPresent(error ->
            json.put(
                "lastError",
                JsonObject.of(
                    "text", error.text(), "attempt", error.attempt(), "at", error.atMs())));
    return json;
  }

  private static void putKey(JsonObject json, RecordPreview.Prefix key) {
    byte[] bytes = key.bytes().toArray();
    if (Utf8.isWellFormed(key.bytes().buffer(), 0, bytes.length)) {
      json.put("key", new String(bytes, UTF_8));
    } else {
      json.put("keyBase64", Base64.getEncoder().encodeToString(bytes));
    }
    putIf(json, key.isTruncated(), "keyTruncated", true);
  }

  private static JsonObject putIf(JsonObject json, boolean present, String name, Object value) {
    return present ? json.put(name, value) : json;
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
