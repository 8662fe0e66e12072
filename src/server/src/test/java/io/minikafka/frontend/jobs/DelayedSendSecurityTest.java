package io.minikafka.frontend.jobs;

import static io.minikafka.broker.schedule.TestJobs.TARGET;
import static io.minikafka.frontend.jobs.SendTest.assertError;
import static io.minikafka.security.TestAcls.PASSWORD;
import static io.minikafka.topic.Fixtures.done;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.schedule.JobSelection;
import io.minikafka.broker.schedule.TestJobs;
import io.minikafka.broker.schedule.TestJobs.Job;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.broker.topics.TopicHistory.Request;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.net.BufferLeaks;
import io.minikafka.result.Result;
import io.minikafka.security.Security;
import io.minikafka.security.TestAcls;
import io.minikafka.suite.Poll;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.TopicPrecondition;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The user "shop" may only write to the queue "mails". Whatever happens to its schedule "later", no
 * new job of that user reaches "payments". The broker has a bucket, from which topics are restored.
 */
@ExtendWith(BufferLeaks.class)
class DelayedSendSecurityTest {
  private static final String LINK = "schedule.topic";
  private static final String[] LOGIN = JobServer.basic("shop", PASSWORD);

  private EmbeddedBroker broker;
  private JobServer server;
  private TopicAdministration topics;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    broker =
        EmbeddedBroker.start(
            directory,
            new MemoryBucket()::newClient,
            "security.enabled",
            "true",
            "security.super-users",
            "root");
    broker.awaitGauge("minikafka.bucket.owner", 1);
    topics = broker.controls().topics();
    broker.createTopic("payments", 1);
    broker.createTopic("later", 1, TARGET, "mails");
    broker.createTopic("mails", 1, LINK, "later");
    Security security = broker.controls().security();
    done(security.users().create(Caller.BROKER, "shop", PASSWORD, false).join());
    TestAcls.set(security, "allow shop write topic mails");
    server = new JobServer(broker);
  }

  @AfterEach
  void stop() {
    server.close();
    broker.close();
  }

  @Test
  void writeOnTheQueueIsEnoughForItsJobsAndNothingElse() throws Exception {
    assertEquals(200, send("mails/records?id=daily&cron=@daily").statusCode());
    assertDelivers();
    assertError(403, "WRITE topic 'later'", send("later/records?id=a&at=now"));
  }

  @Test
  void theJobsThatWaitForAQueueGetNoOtherTargetWhileItNamesTheSchedule() throws Exception {
    assertEquals(200, send("mails/records?id=daily&cron=@daily").statusCode());
    var change = List.of(SettingChange.set(TARGET, "payments"));

    Result<?> result = topics.updateConfig(Caller.BROKER, "later", change, false).join();

    String message = assertInstanceOf(Result.Refused.class, result).refusal().message();
    assertTrue(message.contains("jobs of the queue 'mails'"), message);
    assertDelivers();
  }

  @Test
  void aRetargetedScheduleIsRefusedAlsoWithoutItsTarget() throws Exception {
    retarget();
    assertRefused("later");
    alter("later", TARGET, "");
    assertRefused("later");
    alter("later", TARGET, "mails");
    assertDelivers();
  }

  @Test
  void aScheduleThatIsRetargetedDuringTheUploadGetsNothing() throws Exception {
    String head =
        "POST /v1/topics/mails/records?id=a&at=now HTTP/1.1\r\nHost: h\r\nContent-Length: 3\r\n%s\r\n\r\nj"
            .formatted(String.join(": ", LOGIN));
    try (Socket socket = server.open(head)) {
      Poll.await(() -> broker.server().memory().usedBytes() > 0);
      retarget();
      socket.getOutputStream().write("ob".getBytes(UTF_8));

      assertTrue(SendLimitsTest.response(socket).startsWith("HTTP/1.1 409"));
    }
    assertEquals(List.of(), values("later"));
  }

  @Test
  void aRecreatedRestoredOrRenamedScheduleOfAnotherTopicIsRefused() throws Exception {
    delete("later");
    assertError(409, "does not exist", send("mails/records?id=a&at=now"));
    broker.createTopic("later", 1, TARGET, "payments");
    assertRefused("later");

    delete("later");
    restore("later", "later");
    assertRefused("later");

    restore("later", "copy");
    alter("mails", LINK, "copy");
    assertRefused("copy");
  }

  @Test
  void aRestoredQueueKeepsItsDelayedJobs() throws Exception {
    assertEquals(200, send("mails/records?id=kept&at=%2B1d").statusCode());
    delete("later");
    delete("mails");
    restore("mails", "mails");
    restore("later", "later");

    var schedules = broker.controls().schedules();
    done(schedules.setPaused(Caller.BROKER, "later", TopicPrecondition.NONE, false, false).get());
    done(
        schedules.runJobs(Caller.BROKER, "later", TopicPrecondition.NONE, id("kept"), false).get());
    Poll.await(() -> values("mails").equals(List.of("job")));
    assertDelivers();
  }

  private HttpResponse<String> send(String path) {
    return server.post("/v1/topics/" + path, "job", LOGIN);
  }

  private void assertDelivers() throws Exception {
    int before = values("mails").size();
    assertEquals(200, send("mails/records?id=a&at=now").statusCode());
    Poll.await(() -> values("mails").size() > before);
    assertEquals(List.of(), values("payments"));
  }

  /** The error must not tell the user the other target. */
  private void assertRefused(String schedule) throws Exception {
    for (String when : List.of("at=now", "cron=@daily")) {
      HttpResponse<String> response = send("mails/records?id=a&" + when);
      assertError(409, "does not have it as the target", response);
      assertFalse(response.body().contains("payments"));
    }
    var cancellation =
        broker
            .controls()
            .schedules()
            .cancelJobs(Caller.BROKER, "mails", TopicPrecondition.NONE, id("a"), false);
    assertTrue(cancellation.get() instanceof Result.Refused<?>);
    assertEquals(List.of(), values(schedule));
  }

  private static JobSelection id(String id) {
    return new JobSelection.Keys(List.of(UTF_8.encode(id)));
  }

  private List<String> values(String topic) {
    return new TestJobs(broker).read(topic).stream().map(Job::value).toList();
  }

  private void alter(String topic, String key, String value) {
    done(
        topics
            .updateConfig(Caller.BROKER, topic, List.of(SettingChange.set(key, value)), false)
            .join());
  }

  private void retarget() {
    alter("mails", LINK, "");
    alter("later", TARGET, "payments");
    alter("mails", LINK, "later");
  }

  private void delete(String topic) {
    done(topics.delete(Caller.BROKER, topic, false).join());
  }

  /** From the newest recovery point that has the topic. */
  private void restore(String topic, String name) {
    var points = done(topics.history().compose(history -> history.points(topic)).join());
    var at = OptionalLong.of(points.getFirst().timeMs());
    var feed =
        done(topics.restore(Caller.BROKER, new Request(topic, at, name, false, false, false)));
    boolean hasEnded = false;
    while (!hasEnded) {
      hasEnded = done(feed.next().join()).orElseThrow().outcome().isPresent();
    }
  }
}
