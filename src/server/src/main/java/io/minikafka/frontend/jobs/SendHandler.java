package io.minikafka.frontend.jobs;

import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.append.Destination;
import io.minikafka.broker.append.RecordAppender;
import io.minikafka.broker.records.keys.KeyPlacement;
import io.minikafka.broker.records.keys.TopicKeys;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.codec.Bytes;
import io.minikafka.frontend.http.JobPaths;
import io.minikafka.partition.Durability;
import io.minikafka.record.BatchMarker;
import io.minikafka.result.Refusal;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.security.quota.Throttle;
import io.minikafka.text.Times;
import io.minikafka.topic.Topic;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * Appends a request's body as one record or as a batch of jobs, and responds when all is fsynced.
 * All that can be checked without the body is checked first, so a refused request takes no memory.
 */
final class SendHandler {
  /** The unescaped plus sign of a delay or a UTC offset, which form decoding turns into a space. */
  private static final Pattern LOST_PLUS = Pattern.compile("(^|:[\\d.]+) (?=\\d)");

  private static final KeyPlacement DEFAULT_KEYS = KeyPlacement.always(TopicKeys.DEFAULT);

  private final long bodyTimeoutMs;
  private final InstantSource clock;

  SendHandler(long bodyTimeoutMs, InstantSource clock) {
    this.bodyTimeoutMs = bodyTimeoutMs;
    this.clock = clock;
  }

  void sendOne(JobCall call) {
    Parameters parameters = call.parameters();
    Topic topic = begin(call, DEFAULT_KEYS).topic();
    Optional<String> at = parameters.text("at");
    long timestamp = timestamp(topic, at);
    ByteBuffer key = parameters.bytes("key").map(Bytes::buffer).orElse(null);
    var headers =
        RawRecord.Headers.of(
            JobHeaders.ofRequest(call.request().headers(), parameters.texts("header")));
    var head = new RawRecord(timestamp, key, null, headers);
    JobHeaders.checkSize(head);
    boolean isNull = isNull(parameters);
    var body =
        new RequestBody(call, JobsReader.MAX_VALUE_BYTES, BatchMarker.BYTES + head.entryBytes());
    call.takePlace(JobPlaces.Priority.SENDER, topic.name());
    body.read(
        bodyTimeoutMs,
        value -> {
          if (isNull && value.hasRemaining()) {
            throw JobError.badRequest("A request with null=true must have no body");
          }
          if (!isNull && !value.hasRemaining() && at.isEmpty() && isSchedule(topic)) {
            throw JobError.badRequest(
                "An empty body is a job that runs now; add null=true to cancel the job, or 'at' to send it");
          }
          var record = new RawRecord(timestamp, key, isNull ? null : value, headers);
          place(call, topic, List.of(record), body);
        });
  }

  void sendBatch(JobCall call) {
    Topic topic = begin(call, DEFAULT_KEYS).topic();
    var body = new RequestBody(call, JobsReader.MAX_BODY_BYTES, 0);
    call.takePlace(JobPlaces.Priority.SENDER, topic.name());
    body.read(
        bodyTimeoutMs,
        json -> place(call, topic, JobsReader.jobs(json, at -> timestamp(topic, at)), body));
  }

  private static RecordAppender begin(JobCall call, KeyPlacement keys) {
    String name = call.variable("topic");
    call.authorize(Operation.WRITE, ResourceType.TOPIC, name);
    Throttle quota = call.data().security().quotas().produce();
    // Unlike the appender's refusal, this one has a Retry-After header.
    call.checkQuota(quota, "produce");
    var to = new Destination(name, OptionalInt.empty(), keys, false, quota);
    return JobError.orThrow(RecordAppender.begin(call.data().locator(), call.caller(), to));
  }

  private static boolean isSchedule(Topic topic) {
    return topic.partitions().getFirst().settings().timestamps().dueTimes();
  }

  private long timestamp(Topic topic, Optional<String> at) {
    if (at.isEmpty()) {
      return clock.millis();
    }
    if (!isSchedule(topic)) {
      throw JobError.badRequest(
          "Topic '%s' is not a schedule, so it delivers every job at once; 'at' and cancellations need a topic with schedule.target.topic"
              .formatted(topic.name()));
    }
    try {
      return Times.dueTimestamp(LOST_PLUS.matcher(at.get()).replaceAll("$1+"), clock.instant());
    } catch (IllegalArgumentException e) {
      throw JobError.badRequest("at: " + e.getMessage());
    }
  }

  private static boolean isNull(Parameters parameters) {
    return switch (parameters.text("null").orElse("false")) {
      case "true" -> true;
      case "false" -> false;
      default -> throw JobError.badRequest("The parameter 'null' must be true or false");
    };
  }

  private static void place(JobCall call, Topic topic, List<RawRecord> records, RequestBody body) {
    List<byte[]> tombstones = new ArrayList<>();
    for (RawRecord record : records) {
      ByteBuffer key = record.key();
      if (key != null && record.value() == null) {
        tombstones.add(Bytes.of(key).toArray());
      }
    }
    if (tombstones.isEmpty() || topic.partitions().size() == 1) {
      append(call, topic, DEFAULT_KEYS, records, body);
    } else {
      call.await(
          call.records().placeTombstones(topic, tombstones),
          keys -> append(call, topic, keys, records, body));
    }
  }

  private static void append(
      JobCall call, Topic before, KeyPlacement keys, List<RawRecord> records, RequestBody body) {
    // The login, the ACLs or the topic may have changed while the body arrived.
    RecordAppender appender = begin(call, keys);
    if (isSchedule(appender.topic()) != isSchedule(before)) {
      throw JobError.unavailable("The topic has changed during the request; retry");
    }
    call.checkLease();
    long bytes = records.stream().mapToLong(one -> BatchMarker.BYTES + one.entryBytes()).sum();
    body.replaceWithRecords(
        Math.toIntExact(records.size() > 1 ? 2 * bytes : bytes),
        memory -> addAll(call, appender.using(memory), records));
    var outcomes = appender.append(Durability.FLUSHED);
    body.releaseAfter(outcomes);
    call.await(outcomes, all -> respond(call, all));
  }

  private static void addAll(JobCall call, RecordAppender appender, List<RawRecord> records) {
    for (int i = 0; i < records.size(); i++) {
      Optional<JobError> error = appender.add(records.get(i)).map(JobError::of);
      if (error.isPresent()) {
        throw call.route() == JobRoute.BATCH ? error.get().inJob(i) : error.get();
      }
    }
  }

  private static void respond(JobCall call, List<AppendedRecord> outcomes) {
    var jobs = new StringJoiner(",");
    Refusal failure = null;
    for (AppendedRecord outcome : outcomes) {
      if (outcome instanceof AppendedRecord.Failed(var _, Refusal why)) {
        failure = why;
        jobs.add("{\"error\":" + JobPaths.quote(why.message()) + "}");
      } else if (outcome instanceof AppendedRecord.Done done) {
        jobs.add("{\"partition\":" + done.partition() + ",\"offset\":" + done.offset() + "}");
      }
    }
    boolean isBatch = call.route() == JobRoute.BATCH;
    if (failure != null) {
      throw isBatch
          ? new JobError(503, failure.message(), ",\"jobs\":[" + jobs + "]")
          : JobError.of(failure);
    }
    call.response()
        .putHeader("Content-Type", "application/json")
        .end(isBatch ? "{\"jobs\":[" + jobs + "]}" : jobs.toString());
  }
}
