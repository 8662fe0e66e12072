package io.minikafka.frontend.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.append.Destination;
import io.minikafka.broker.jobid.IdHeaders;
import io.minikafka.broker.jobid.JobIds;
import io.minikafka.broker.records.keys.KeyPlacement;
import io.minikafka.broker.records.keys.TopicKeys;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.send.JobRouting;
import io.minikafka.broker.schedule.send.JobSend;
import io.minikafka.broker.schedule.send.NewJob;
import io.minikafka.codec.Bytes;
import io.minikafka.frontend.http.JobPaths;
import io.minikafka.record.BatchMarker;
import io.minikafka.result.Refusal;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.security.quota.Throttle;
import io.minikafka.topic.Topic;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Appends a request's body as one record or as a batch of jobs, and responds when all is fsynced.
 * All that can be checked without the body is checked first, so a refused request takes no memory.
 */
final class SendHandler {
  private static final KeyPlacement DEFAULT_KEYS = KeyPlacement.always(TopicKeys.DEFAULT);

  private final long bodyTimeoutMs;
  private final InstantSource clock;

  SendHandler(long bodyTimeoutMs, InstantSource clock) {
    this.bodyTimeoutMs = bodyTimeoutMs;
    this.clock = clock;
  }

  void sendOne(JobCall call) {
    Parameters parameters = call.parameters();
    Destination to = admit(call, DEFAULT_KEYS);
    var timing =
        JobTiming.parse(
            parameters.text("at"),
            parameters.text("cron"),
            parameters.text("zone"),
            clock.instant());
    ByteBuffer id = parameters.bytes("id").map(Bytes::buffer).orElse(null);
    ByteBuffer key = parameters.bytes("key").map(Bytes::buffer).orElse(null);
    var headers =
        RawRecord.Headers.of(
            JobHeaders.ofRequest(call.request().headers(), parameters.texts("header")));
    boolean isNull = isNull(parameters);
    NewJob head = timing.job(id, key, isNull ? null : Bytes.EMPTY.buffer(), headers);
    JobSend send = begin(call, to, List.of(head));
    JobError.throwIfPresent(send.check(head));
    Topic topic = send.routing().named();
    var body =
        new RequestBody(
            call, JobsReader.MAX_VALUE_BYTES, BatchMarker.BYTES + head.record().entryBytes());
    call.takePlace(JobPlaces.Priority.SENDER, topic.name());
    body.read(
        bodyTimeoutMs,
        value -> {
          if (isNull && value.hasRemaining()) {
            throw JobError.badRequest("A request with null=true must have no body");
          }
          if (!isNull && !value.hasRemaining() && !head.isDelayed() && isSchedule(topic)) {
            throw JobError.badRequest(
                "An empty body is a job that runs now; add null=true to cancel the job, or 'at' to send it");
          }
          List<NewJob> jobs = List.of(isNull ? head : timing.job(id, key, value, headers));
          place(call, topic, () -> jobs, body);
        });
  }

  void sendBatch(JobCall call) {
    Topic topic = begin(call, admit(call, DEFAULT_KEYS), List.of()).routing().named();
    var body = new RequestBody(call, JobsReader.MAX_BODY_BYTES, 0);
    call.takePlace(JobPlaces.Priority.SENDER, topic.name());
    body.read(
        bodyTimeoutMs,
        json -> place(call, topic, () -> JobsReader.jobs(json.duplicate(), clock.instant()), body));
  }

  private static Destination admit(JobCall call, KeyPlacement keys) {
    String name = call.variable("topic");
    call.authorize(Operation.WRITE, ResourceType.TOPIC, name);
    Throttle quota = call.data().security().quotas().produce();
    // Unlike the appender's refusal, this one has a Retry-After header.
    call.checkQuota(quota, "produce");
    return new Destination(name, OptionalInt.empty(), keys, false, quota);
  }

  private static JobSend begin(JobCall call, Destination to, List<NewJob> jobs) {
    return JobError.orThrow(call.controls().schedules().beginSend(call.caller(), to, jobs));
  }

  private static boolean isSchedule(Topic topic) {
    return topic.entry().own().isSchedule();
  }

  private static boolean isNull(Parameters parameters) {
    return switch (parameters.text("null").orElse("false")) {
      case "true" -> true;
      case "false" -> false;
      default -> throw JobError.badRequest("The parameter 'null' must be true or false");
    };
  }

  private static void place(
      JobCall call, Topic topic, Supplier<List<NewJob>> parse, RequestBody body) {
    List<NewJob> jobs = parse.get();
    List<byte[]> tombstones = new ArrayList<>();
    for (NewJob job : jobs) {
      ByteBuffer key = job.record().key();
      if (key != null && job.record().value() == null && !job.isDelayed()) {
        tombstones.add(Bytes.of(key).toArray());
      }
    }
    if (tombstones.isEmpty() || topic.partitions().size() == 1) {
      store(call, topic, DEFAULT_KEYS, jobs, parse, body);
    } else {
      call.await(
          call.records().placeTombstones(topic, tombstones),
          keys -> store(call, topic, keys, jobs, parse, body));
    }
  }

  private static void store(
      JobCall call,
      Topic before,
      KeyPlacement keys,
      List<NewJob> jobs,
      Supplier<List<NewJob>> parse,
      RequestBody body) {
    // The login, the ACLs, the topic or its schedule may have changed while the body arrived.
    JobSend send = begin(call, admit(call, keys), jobs);
    if (isSchedule(send.routing().named()) != isSchedule(before)) {
      throw topicChanged();
    }
    if (!send.routing().isScheduled() && hasId(jobs)) {
      storeOnce(call, send, keys, jobs, parse, body);
      return;
    }
    var outcomes = append(call, send, jobs, i -> i, body);
    IntFunction<String> moreFields = moreFields(send.routing(), jobs);
    call.await(outcomes, all -> respond(call, all, moreFields));
  }

  private static boolean hasId(List<NewJob> jobs) {
    for (NewJob job : jobs) {
      if (job.id() != null) {
        return true;
      }
    }
    return false;
  }

  /** Leaves out the duplicates. The jobs are checked first, so a duplicate must be valid too. */
  private static void storeOnce(
      JobCall call,
      JobSend checks,
      KeyPlacement keys,
      List<NewJob> jobs,
      Supplier<List<NewJob>> parse,
      RequestBody body) {
    for (int i = 0; i < jobs.size(); i++) {
      refuseIfPresent(call, i, checks.check(jobs.get(i)));
    }
    Topic topic = checks.routing().named();
    var parsed = new AtomicReference<@Nullable List<NewJob>>(jobs);
    JobIds.Store store =
        (indexes, headers) -> {
          List<NewJob> all = Objects.requireNonNullElseGet(parsed.get(), parse);
          List<NewJob> fresh = new ArrayList<>(indexes.size());
          indexes.forEach(index -> fresh.add(withId(call, index, all.get(index), headers)));
          JobSend send = begin(call, admit(call, keys), fresh);
          if (send.routing().isScheduled() || !send.routing().named().id().equals(topic.id())) {
            throw topicChanged();
          }
          return append(call, send, fresh, indexes::get, body);
        };
    var ids = jobs.stream().map(job -> Optional.ofNullable(job.id())).toList();
    var outcomes = call.jobIds().send(topic, ids, call::later, store);
    // A request that waits keeps only its body, which is counted and is outside the heap.
    parsed.set(null);
    call.onEnd(() -> outcomes.cancel(false));
    call.await(
        outcomes,
        all ->
            respond(
                call,
                all.stream().map(JobIds.Outcome::record).toList(),
                index -> all.get(index).isDuplicate() ? ",\"duplicate\":true" : ""));
  }

  private static NewJob withId(JobCall call, int index, NewJob job, IdHeaders headers) {
    ByteBuffer id = job.id();
    if (id == null) {
      return job;
    }
    RawRecord record = headers.addTo(job.record(), id);
    try {
      JobHeaders.checkSize(record);
    } catch (JobError e) {
      throw inJob(call, index, e);
    }
    return new NewJob(record, id, job.hasDueTime(), job.recurrence());
  }

  private static JobError topicChanged() {
    return JobError.unavailable("The topic has changed during the request; retry");
  }

  /**
   * @param indexInRequest of each job, for an error
   */
  private static CompletableFuture<List<AppendedRecord>> append(
      JobCall call,
      JobSend send,
      List<NewJob> jobs,
      IntUnaryOperator indexInRequest,
      RequestBody body) {
    call.checkLease();
    body.replaceWithRecords(
        Math.toIntExact(send.memoryBytes(jobs)),
        memory -> {
          send.using(memory);
          for (int i = 0; i < jobs.size(); i++) {
            refuseIfPresent(call, indexInRequest.applyAsInt(i), send.add(jobs.get(i)));
          }
        });
    var outcomes = send.append();
    body.releaseAfter(outcomes);
    return outcomes;
  }

  private static void refuseIfPresent(JobCall call, int index, Optional<Refusal> refusal) {
    if (refusal.isPresent()) {
      throw inJob(call, index, JobError.of(refusal.get()));
    }
  }

  private static JobError inJob(JobCall call, int index, JobError error) {
    return call.route() == JobRoute.BATCH ? error.inJob(index) : error;
  }

  /** By index, what a job's result has beside its position. It does not keep the jobs' values. */
  private static IntFunction<String> moreFields(JobRouting routing, List<NewJob> jobs) {
    if (!routing.isForwarded()) {
      return _ -> "";
    }
    String topic = JobPaths.quote(routing.stored().name());
    List<String> ids =
        jobs.stream()
            .map(job -> UTF_8.decode(Objects.requireNonNull(job.name()).duplicate()).toString())
            .toList();
    return index -> ",\"topic\":" + topic + ",\"id\":" + JobPaths.quote(ids.get(index));
  }

  private static void respond(
      JobCall call, List<AppendedRecord> outcomes, IntFunction<String> moreFields) {
    var jobs = new StringJoiner(",");
    Refusal failure = null;
    for (int i = 0; i < outcomes.size(); i++) {
      if (outcomes.get(i) instanceof AppendedRecord.Failed(var _, Refusal why)) {
        failure = why;
        jobs.add("{\"error\":" + JobPaths.quote(why.message()) + "}");
      } else if (outcomes.get(i) instanceof AppendedRecord.Done done) {
        String position = "\"partition\":" + done.partition() + ",\"offset\":" + done.offset();
        jobs.add("{" + position + moreFields.apply(i) + "}");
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
