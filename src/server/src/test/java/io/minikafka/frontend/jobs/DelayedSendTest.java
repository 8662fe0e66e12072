package io.minikafka.frontend.jobs;

import static io.minikafka.broker.schedule.TestJobs.TARGET;
import static io.minikafka.frontend.jobs.SendTest.assertError;
import static io.minikafka.topic.Fixtures.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.schedule.TestJobs;
import io.minikafka.broker.schedule.TestJobs.Job;
import io.minikafka.broker.schedule.WaitingCount;
import io.minikafka.caller.Caller;
import io.minikafka.net.BufferLeaks;
import io.minikafka.suite.Poll;
import io.minikafka.topic.TopicPrecondition;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A queue passes the jobs with {@code at} or {@code cron} to its schedule. */
@ExtendWith(BufferLeaks.class)
class DelayedSendTest {
  private static final String LINK = "schedule.topic";

  private static EmbeddedBroker broker;
  private static JobServer server;
  private static TestJobs jobs;

  @BeforeAll
  static void start(@TempDir Path directory) {
    broker = EmbeddedBroker.start(directory);
    server = new JobServer(broker);
    jobs = new TestJobs(broker);
    createQueue("q");
    broker.createTopic("small.later", 1, TARGET, "small");
    broker.createTopic("small", 1, LINK, "small.later", "max.message.bytes", "1000");
    broker.createTopic("plain", 1);
    broker.createTopic("alone", 1, LINK, "missing");
    broker.createTopic("foreign", 1, LINK, "q.later");
    broker.createTopic("odd", 1, LINK, "plain");
  }

  @AfterAll
  static void stop() {
    server.close();
    broker.close();
  }

  private static void createQueue(String name) {
    broker.createTopic(name + ".later", 1, TARGET, name);
    broker.createTopic(name, 1, LINK, name + ".later");
  }

  private static HttpResponse<String> post(String path, String body) {
    return server.post("/v1/topics/" + path, body);
  }

  private static String send(String path, String body) {
    HttpResponse<String> response = post(path, body);
    assertEquals(200, response.statusCode(), response::body);
    return response.body();
  }

  private static List<String> contents(String topic) {
    return jobs.read(topic).stream().map(job -> job.key() + "=" + job.value()).toList();
  }

  private static void awaitWaiting(String schedule, int count) throws Exception {
    Poll.await(() -> jobs.status(schedule).waiting().equals(new WaitingCount(count, true)));
  }

  @Test
  void anIdReplacesAndCancelsItsJob() throws Exception {
    createQueue("mails");

    assertEquals(
        "{\"partition\":0,\"offset\":0,\"topic\":\"mails.later\",\"id\":\"é\\\"\"}",
        send("mails/records?at=%2B1d&id=%C3%A9%22", "first"));
    send("mails/records?at=%2B1d&id=b", "by ID");
    send("mails/records?at=%2B1d&id=c", "by key");
    awaitWaiting("mails.later", 3);
    assertEquals("{\"partition\":0,\"offset\":0}", send("mails/records?key=k", "now"));

    send("mails/records?at=now&null=true&id=b", "");
    send("mails/records?at=now&null=true&key=c", "");
    send("mails/records?at=now&id=%C3%A9%22", "second");
    Poll.await(() -> contents("mails").equals(List.of("k=now", "é\"=second")));
    awaitWaiting("mails.later", 0);
  }

  @Test
  void onAScheduleTheIdIsTheKey() throws Exception {
    createQueue("own");

    assertEquals("{\"partition\":0,\"offset\":0}", send("own.later/records?at=%2B1d&id=a", "1"));
    send("own.later/records?cron=@yearly&key=b", "2");
    send("own.later/records?id=a", "3");

    Poll.await(() -> contents("own").equals(List.of("a=3")));
    awaitWaiting("own.later", 1);
  }

  @Test
  void aPausedScheduleTakesRecurringAndSingleJobsInTheirOrder() throws Exception {
    createQueue("digests");
    var schedules = broker.controls().schedules();
    done(
        schedules
            .setPaused(Caller.BROKER, "digests.later", TopicPrecondition.NONE, true, false)
            .get());

    send("digests/records?id=a&cron=0+6+1+1+*&zone=Asia/Tokyo", "yearly");
    String results =
        send(
            "digests/batch",
            """
            {"jobs":[{"id":"b","value":"once","at":"now"},
              {"id":"c","value":{"n":1},"cron":"@yearly","zone":null},
              {"id":"c","value":null,"at":"now"}]}\
            """);

    assertTrue(
        results.endsWith("\"offset\":3,\"topic\":\"digests.later\",\"id\":\"c\"}]}"), results);
    assertEquals(List.of("a=yearly", "b=once", "c={\"n\":1}", "c=null"), contents("digests.later"));
    Job yearly = jobs.read("digests.later").getFirst();
    var due = Instant.ofEpochMilli(yearly.dueMs()).atZone(ZoneId.of("Asia/Tokyo"));
    assertEquals(List.of(1, 6), List.of(due.getDayOfYear(), due.getHour()));
    assertEquals(List.of(), contents("digests"));

    done(
        schedules
            .setPaused(Caller.BROKER, "digests.later", TopicPrecondition.NONE, false, false)
            .get());
    Poll.await(() -> contents("digests").equals(List.of("b=once")));
    awaitWaiting("digests.later", 1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          q/records?at=%2B1d                     | 400 | needs an 'id'
          q/records?at=%2B1d&key=k               | 400 | cannot have a 'key'
          q/records?at=%2B1d&key=k&id=a          | 400 | cannot have a 'key'
          q/records?cron=@daily&key=k            | 400 | cannot have a 'key'
          q/records?at=%2B1d&id=                 | 400 | must have 1 to 256
          q/records?at=%2B1d&id=%FF              | 400 | not UTF-8
          q/records?at=%2B400d&id=a              | 400 | within 366 days
          q/records?cron=@daily                  | 400 | needs an 'id'
          q/records?cron=@daily&id=a&at=now      | 400 | both 'cron' and 'at'
          q/records?cron=@daily&id=a&null=true   | 400 | needs a value
          q/records?cron=0+0+30+2+*&id=a         | 400 | is invalid
          q/records?cron=@daily&id=a&zone=Mars   | 400 | zone 'Mars' is invalid
          q/records?zone=UTC&id=a&at=now         | 400 | needs 'cron'
          q.later/records?id=a&key=b             | 400 | without 'key'
          plain/records?at=%2B1d&id=a            | 400 | --queue
          plain/records?cron=@daily&id=a         | 400 | --queue
          small/records?at=%2B1d&id=a            | 413 | max.message.bytes is 1000
          small/records?cron=@daily&id=a         | 413 | max.message.bytes is 1000
          alone/records?at=%2B1d&id=a            | 409 | schedule 'missing' does not exist
          foreign/records?at=%2B1d&id=a          | 409 | cannot delay jobs
          foreign/records?cron=@daily&id=a       | 409 | cannot delay jobs
          foreign/records?at=now&id=a&null=true  | 409 | cannot delay jobs
          odd/records?at=%2B1d&id=a              | 409 | is not a schedule
          """)
  void refusesAndStoresNothing(String path, int status, String message) {
    assertError(status, message, post(path, "j".repeat(2000)));
    assertNothingIsStored();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"value":"a","id":"a","at":"now"},{"value":"b"}                        | jobs[1]: a batch
          {"value":"a"},{"value":"b","id":"b","cron":"@daily"}                   | jobs[1]: a batch
          {"value":"a","id":"a","cron":"@daily"},{"value":"b","at":"now"}        | jobs[1]: a delayed
          {"value":"a","id":"a","at":"now"},{"value":"b","id":"b","cron":"x"}    | jobs[1]: cron
          {"value":"a","id":7,"at":"now"}                                        | id must be a string
          {"value":"a","id":"\\ud800","at":"now"}                                | not valid Unicode
          {"value":"a","id":"a","at":"now","headers":[{"key":"minikafka.cron","value":"@daily"}]} | reserved
          """)
  void refusesABatchAsAWhole(String batch, String message) {
    assertError(400, message, post("q/batch", "{\"jobs\":[" + batch + "]}"));
    assertNothingIsStored();
  }

  /** Each would get 200 although the job still runs. */
  @Test
  void refusesACancellationWithoutATimeOrAnId() {
    assertError(400, "add at=now", post("q/records?id=a&null=true", ""));
    assertError(400, "needs an 'id'", post("q/records?key=&at=now&null=true", ""));
    assertNothingIsStored();
  }

  private static void assertNothingIsStored() {
    for (String name : List.of("q", "q.later", "small.later", "plain", "alone", "foreign", "odd")) {
      assertEquals(List.of(), contents(name), name);
    }
    assertTrue(broker.data().topics().topic("missing").isEmpty());
  }
}
