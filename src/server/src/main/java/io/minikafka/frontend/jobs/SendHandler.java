package io.minikafka.frontend.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.codec.Bytes;
import io.minikafka.net.http.HttpSettings;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.AppendResult.Appended;
import io.minikafka.partition.Durability;
import io.minikafka.partition.Partition;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.Header;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.serde.ClientHash;
import io.minikafka.text.Times;
import io.minikafka.topic.Topic;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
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
  private final Semaphore waitingBodies = new Semaphore(RequestBody.MAX_WAITING);

  /** Spreads the records without a key over the partitions. */
  private final AtomicInteger turn = new AtomicInteger();

  SendHandler(HttpSettings settings, InstantSource clock) {
    // The client should get an error before the port closes its connection.
    this.bodyTimeoutMs = Math.max(1, settings.requestTimeoutMs() * 4 / 5);
    this.clock = clock;
  }

  void handle(JobCall call) {
    var _ = writableTopic(call);
    RawRecord head = withoutValue(call);
    boolean isNull = isNull(call.parameters());
    var body = new RequestBody(call, head.entryBytes(), waitingBodies);
    body.read(
        bodyTimeoutMs,
        value -> {
          if (isNull && value.hasRemaining()) {
            throw JobError.badRequest("A request with null=true must have no body");
          }
          var record =
              new RawRecord(head.timestamp(), head.key(), isNull ? null : value, head.headers());
          append(call, record, body);
        });
  }

  private static Topic writableTopic(JobCall call) {
    String name = call.variable("topic");
    call.authorize(Operation.WRITE, ResourceType.TOPIC, name);
    Topic topic = JobError.orThrow(call.data().locator().topic(name));
    if (topic.isInternal()) {
      throw new JobError(403, "Cannot write to internal topic '%s'".formatted(name));
    }
    if (hasDueTime(call) && !isSchedule(topic)) {
      throw JobError.badRequest(
          "Topic '%s' is not a schedule, so it would deliver the job at once; 'at' needs a topic with schedule.target.topic"
              .formatted(name));
    }
    call.checkQuota(call.data().security().quotas().produce(), "produce");
    return topic;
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
            visitor ->
                headers.forEach(header ->
                    visitor.visit(
                        UTF_8.encode(header.key()),
                        header.value().map(Bytes::buffer).orElse(null))));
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

  private void append(JobCall call, RawRecord record, RequestBody body) {
    // The login, the ACLs or the topic may have changed while the body arrived.
    Topic topic = writableTopic(call);
    ByteBuffer value = record.value();
    if (value != null && !value.hasRemaining() && isSchedule(topic) && !hasDueTime(call)) {
      throw JobError.badRequest(
          "An empty body is a job that runs now; add null=true to cancel the job, or 'at' to send it");
    }
    Partition partition = partition(topic, record);
    call.checkLease();
    CheckedBatch batch =
        switch (body.replaceWithBatch(record)) {
          case CheckedBatch checked -> checked;
          case BatchCheck.Refused(String reason) -> throw JobError.badRequest(reason);
        };
    call.data().security().quotas().produce().charge(call.caller().principal(), batch.bytes());
    var result = new CompletableFuture<AppendResult>();
    body.keepUntil(result);
    partition.append(batch, Durability.FLUSHED, result::complete);
    call.await(result, outcome -> respond(call, partition, outcome));
  }

  private Partition partition(Topic topic, RawRecord record) {
    List<Partition> all = topic.partitions();
    return all.get(
        Optional.ofNullable(record.key())
            .map(key -> ClientHash.MURMUR2.partition(Bytes.of(key).toArray(), all.size()))
            .orElseGet(() -> Integer.remainderUnsigned(turn.getAndIncrement(), all.size())));
  }

  private static void respond(JobCall call, Partition partition, AppendResult result) {
    switch (result) {
      case AppendResult.Refused(var refusal) -> throw JobError.of(refusal);
      case Appended done ->
          call.response()
              .putHeader("Content-Type", "application/json")
              .end(
                  "{\"partition\":"
                      + partition.id().partition()
                      + ",\"offset\":"
                      + done.baseOffset()
                      + "}");
    }
  }
}
