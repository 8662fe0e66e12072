package io.minikafka.frontend.jobs;

import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.append.Destination;
import io.minikafka.broker.append.RecordAppender;
import io.minikafka.broker.records.keys.KeyPlacement;
import io.minikafka.broker.records.keys.TopicKeys;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.codec.Bytes;
import io.minikafka.net.http.HttpSettings;
import io.minikafka.partition.Durability;
import io.minikafka.record.Header;
import io.minikafka.result.Refusal;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.security.quota.Throttle;
import io.minikafka.text.Times;
import io.minikafka.topic.Topic;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * Appends a request's body as one record, and responds when it is fsynced. All that can be checked
 * without the body is checked first, so a refused request takes no memory.
 */
final class SendHandler {
  /** The unescaped plus sign of a delay or a UTC offset, which form decoding turns into a space. */
  private static final Pattern LOST_PLUS = Pattern.compile("(^|:[\\d.]+) (?=\\d)");

  private final long bodyTimeoutMs;
  private final InstantSource clock;

  SendHandler(HttpSettings settings, InstantSource clock) {
    // The client should get an error before the port closes its connection.
    this.bodyTimeoutMs = Math.max(1, settings.requestTimeoutMs() * 4 / 5);
    this.clock = clock;
  }

  void handle(JobCall call) {
    KeyPlacement keys = KeyPlacement.always(TopicKeys.DEFAULT);
    Topic topic = begin(call, keys).topic();
    RawRecord head = withoutValue(call);
    ByteBuffer key = head.key();
    if (isNull(call.parameters()) && key != null && topic.partitions().size() > 1) {
      call.await(
          call.records().placeTombstone(topic, Bytes.of(key).toArray()),
          checked -> read(call, head, checked));
    } else {
      read(call, head, keys);
    }
  }

  private void read(JobCall call, RawRecord head, KeyPlacement keys) {
    boolean isNull = isNull(call.parameters());
    var body = new RequestBody(call, head.entryBytes());
    body.read(
        bodyTimeoutMs,
        value -> {
          if (isNull && value.hasRemaining()) {
            throw JobError.badRequest("A request with null=true must have no body");
          }
          var record =
              new RawRecord(head.timestamp(), head.key(), isNull ? null : value, head.headers());
          // The login, the ACLs or the topic may have changed while the body arrived.
          append(call, begin(call, keys), record, body);
        });
  }

  private static RecordAppender begin(JobCall call, KeyPlacement keys) {
    String name = call.variable("topic");
    call.authorize(Operation.WRITE, ResourceType.TOPIC, name);
    Throttle quota = call.data().security().quotas().produce();
    // Unlike the appender's refusal, this one has a Retry-After header.
    call.checkQuota(quota, "produce");
    var to = new Destination(name, OptionalInt.empty(), keys, false, quota);
    var appender = JobError.orThrow(RecordAppender.begin(call.data().locator(), call.caller(), to));
    if (hasDueTime(call) && !isSchedule(appender.topic())) {
      throw JobError.badRequest(
          "Topic '%s' is not a schedule, so it would deliver the job at once; 'at' needs a topic with schedule.target.topic"
              .formatted(name));
    }
    return appender;
  }

  private static boolean hasDueTime(JobCall call) {
    return call.parameters().bytes("at").isPresent();
  }

  private static boolean isSchedule(Topic topic) {
    return topic.partitions().getFirst().settings().timestamps().dueTimes();
  }

  private RawRecord withoutValue(JobCall call) {
    Parameters parameters = call.parameters();
    List<Header> headers =
        JobHeaders.ofRequest(call.request().headers(), parameters.texts("header"));
    var record =
        new RawRecord(
            parameters.text("at").map(this::dueTimestamp).orElseGet(clock::millis),
            parameters.bytes("key").map(Bytes::buffer).orElse(null),
            null,
            RawRecord.Headers.of(headers));
    // Measured as in a response, so that a worker gets all that was sent.
    if (JobHeaders.ofRecord(record).contains(JobHeaders.TRUNCATED)) {
      throw new JobError(
          413,
          "The key and headers exceed %d bytes when percent-encoded"
              .formatted(JobHeaders.MAX_BYTES));
    }
    return record;
  }

  private long dueTimestamp(String at) {
    try {
      return Times.dueTimestamp(LOST_PLUS.matcher(at).replaceAll("$1+"), clock.instant());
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

  private static void append(
      JobCall call, RecordAppender appender, RawRecord record, RequestBody body) {
    ByteBuffer value = record.value();
    if (value != null
        && !value.hasRemaining()
        && isSchedule(appender.topic())
        && !hasDueTime(call)) {
      throw JobError.badRequest(
          "An empty body is a job that runs now; add null=true to cancel the job, or 'at' to send it");
    }
    call.checkLease();
    Optional<Refusal> refusal = appender.add(record, body.replaceWithBatch(record));
    if (refusal.isPresent()) {
      throw JobError.of(refusal.get());
    }
    var outcomes = appender.append(Durability.FLUSHED);
    body.keepUntil(outcomes);
    call.await(outcomes, all -> respond(call, all.getFirst()));
  }

  private static void respond(JobCall call, AppendedRecord outcome) {
    var done = (AppendedRecord.Done) JobError.orThrow(outcome.toResult());
    call.response()
        .putHeader("Content-Type", "application/json")
        .end("{\"partition\":" + done.partition() + ",\"offset\":" + done.offset() + "}");
  }
}
