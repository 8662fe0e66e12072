package io.minikafka.frontend.grpc;

import static io.minikafka.broker.schedule.TestJobs.TARGET;
import static io.minikafka.topic.Fixtures.done;
import static io.minikafka.topic.Fixtures.refused;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.minikafka.admin.v1.RecordLocation;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.admin.v1.RecordServiceResendRequest;
import io.minikafka.admin.v1.RecordServiceResendResponse;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.schedule.TestJobs;
import io.minikafka.broker.schedule.TestJobs.Job;
import io.minikafka.caller.Caller;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Poll;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Copies and edits the records of the schedule "later", which has one of each kind. */
@Timeout(120)
@Extended
class JobCopiesTest {
  private static final int WAITING_OFFSET = 4;

  private final long nowMs = System.currentTimeMillis();
  private final long dueMs = nowMs + Duration.ofDays(30).toMillis();
  private final Job delivered = new Job("a", "delivered", nowMs);
  private final Job waiting = new Job("c", "waiting", dueMs);

  private EmbeddedBroker broker;
  private TestJobs jobs;
  private ProduceCalls calls;

  @BeforeEach
  void start(@TempDir Path data) throws Exception {
    broker = EmbeddedBroker.start(data);
    jobs = new TestJobs(broker);
    calls = new ProduceCalls(broker.controls(), Caller.BROKER);
    broker.createTopic("jobs", 1);
    broker.createTopic("later", 1, TARGET, "jobs");
    broker.createTopic("other", 1, TARGET, "");
    jobs.send(
        "later",
        delivered,
        new Job("b", "cancelled", dueMs - 1),
        new Job("b", null, nowMs),
        new Job("c", "replaced", dueMs - 1),
        waiting);
    jobs.await("jobs", delivered);
    jobs.awaitNextDue("later", dueMs);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void aResendBetweenSchedulesCopiesOnlyWaitingJobsWithTheirDueTimes() {
    RecordServiceResendResponse response = done(resendAll("later", "other"));
    assertEquals(List.of(waiting), jobs.read("other"));
    assertEquals(1, response.getSentCount());
    assertEquals(4, response.getOmittedJobCount());

    for (int offset = 0; offset < WAITING_OFFSET; offset++) {
      assertEquals(BrokerError.STATE_MOVED, refused(resend(offset, "other")).error());
    }
    done(resend(WAITING_OFFSET, "other"));
    assertEquals(List.of(waiting, waiting), jobs.read("other"));
  }

  @Test
  void aResendDoesNotLeaveOutARecurringJobThatHasRunSinceItsPreview() throws Exception {
    try (var producer = broker.producer()) {
      var job = new ProducerRecord<>("later", 0, nowMs, new byte[] {'r'}, new byte[] {'v'});
      job.headers().add("minikafka.cron", "@yearly".getBytes(UTF_8));
      producer.send(job).get();
    }
    Poll.await(() -> jobs.read("later").size() == WAITING_OFFSET + 3);
    var previewed = RecordServiceResendRequest.newBuilder().setTopic("other");
    previewed
        .getSearchBuilder()
        .setTopic("later")
        .addRangesBuilder()
        .setToOffset(WAITING_OFFSET + 2);

    assertTrue(refused(calls.resend(previewed.build()).join()).message().contains("pause"));
    assertEquals(List.of(), jobs.read("other"));

    assertEquals(2, done(resendAll("later", "other")).getSentCount());
  }

  @Test
  void aResendToTheTargetIsRefusedAndOtherTopicsGetEveryRecord() {
    assertTrue(refused(resendAll("later", "jobs")).message().contains("schedule run"));
    assertEquals(BrokerError.NOT_POSSIBLE, refused(resend(WAITING_OFFSET, "jobs")).error());
    assertEquals(List.of(delivered), jobs.read("jobs"));

    broker.createTopic("archive", 1);
    assertEquals(5, done(resendAll("later", "archive")).getSentCount());
    assertTrue(jobs.read("archive").stream().allMatch(copy -> copy.dueMs() < dueMs - 1));
  }

  @Test
  void aResendFromAnOrdinaryTopicKeepsFutureTimes() throws Exception {
    var soon = new Job("x", "soon", nowMs + Duration.ofMinutes(30).toMillis());
    jobs.send("plain", soon, new Job("y", "ancient", 1));
    done(resendAll("plain", "other"));
    assertEquals(soon, jobs.read("other").getFirst());
    assertTrue(jobs.read("other").getLast().dueMs() >= nowMs);
  }

  @Test
  void anEditKeepsTheDueTimeAndRevivesNoJob() {
    done(produce(record("later", "corrected").setEditOf(at(WAITING_OFFSET))));
    assertEquals(new Job("c", "corrected", dueMs), jobs.read("later").getLast());

    var postponed = record("later", "postponed").setEditOf(at(WAITING_OFFSET + 1));
    postponed.getRecordBuilder().setTimestamp(Timestamps.fromMillis(dueMs + 1));
    done(produce(postponed));
    assertEquals(new Job("c", "postponed", dueMs + 1), jobs.read("later").getLast());

    for (int offset = 0; offset <= WAITING_OFFSET; offset++) {
      var stale = record("later", "stale").setEditOf(at(offset));
      assertEquals(BrokerError.STATE_MOVED, refused(produce(stale)).error());
    }
  }

  @Test
  void aTypedRecordThatWouldRunAtOnceGetsAWarning() {
    assertTrue(warnings("jobs", "v", true).toString().contains("not a schedule"));
    assertTrue(warnings("later", "", false).toString().contains("not a cancellation"));
    assertEquals(List.of(), warnings("later", "", true));
    assertEquals(List.of(), warnings("later", "v", false));
    assertEquals(List.of(), warnings("jobs", "", false));
  }

  private List<String> warnings(String topic, String value, boolean hasDueTime) {
    var request = record(topic, value).setValidateOnly(true);
    if (hasDueTime) {
      request.getRecordBuilder().setTimestamp(Timestamps.fromMillis(dueMs));
    }
    return done(calls.produce(request.build()).join()).getWarningsList();
  }

  private static RecordServiceProduceRequest.Builder record(String topic, String value) {
    var request = RecordServiceProduceRequest.newBuilder().setTopic(topic);
    request
        .getRecordBuilder()
        .setKey(ByteString.copyFromUtf8("c"))
        .setValue(ByteString.copyFromUtf8(value));
    return request;
  }

  private static RecordLocation at(long offset) {
    return RecordLocation.newBuilder().setTopic("later").setOffset(offset).build();
  }

  private Result<?> produce(RecordServiceProduceRequest.Builder request) {
    return calls.produce(request.build()).join();
  }

  private Result<?> resend(long offset, String to) {
    return produce(RecordServiceProduceRequest.newBuilder().setTopic(to).setResend(at(offset)));
  }

  private Result<RecordServiceResendResponse> resendAll(String from, String to) {
    var request = RecordServiceResendRequest.newBuilder().setTopic(to);
    request.getSearchBuilder().setTopic(from);
    return calls.resend(request.build()).join();
  }
}
