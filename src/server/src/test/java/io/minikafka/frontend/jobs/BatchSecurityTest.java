package io.minikafka.frontend.jobs;

import static io.minikafka.frontend.jobs.SendTest.assertError;
import static io.minikafka.security.TestAcls.PASSWORD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.caller.Caller;
import io.minikafka.net.BufferLeaks;
import io.minikafka.security.Security;
import io.minikafka.security.TestAcls;
import io.minikafka.security.quota.Quotas;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** ACLs and quotas apply to the batch routes. */
@ExtendWith(BufferLeaks.class)
@NullMarked
class BatchSecurityTest {
  private static final String JOB = "{\"key\":\"k\",\"value\":\"%s\"}".formatted("j".repeat(5000));
  private static final String[] ALL = {"allow shop all topic *", "allow shop all group *"};
  private static final String GROUP = "allow shop read group mailers";
  private static final String TOPIC = "allow shop read topic mails";
  private static final String SETTLED = "{\"jobs\":[],\"gone\":[],\"lockMs\":30000}";

  private EmbeddedBroker broker;
  private JobServer server;
  private Security security;

  @BeforeEach
  void start(@TempDir Path directory) {
    broker =
        EmbeddedBroker.start(
            directory,
            "security.enabled",
            "true",
            "security.super-users",
            "root",
            "group.defaults",
            "share.auto.offset.reset=earliest");
    broker.createTopic("mails", 1);
    security = broker.controls().security();
    JobError.orThrow(security.users().create(Caller.BROKER, "shop", PASSWORD, false).join());
    TestAcls.set(security, ALL);
    server = new JobServer(broker);
  }

  @AfterEach
  void stop() {
    server.close();
    broker.close();
  }

  @Test
  void sendingNeedsWriteOnTheTopicAndASchedulesTarget() {
    broker.createTopic("later", 1, "schedule.target.topic", "mails");

    TestAcls.set(security, TOPIC, "allow shop write topic later");
    assertError(403, "not authorized to WRITE topic 'mails'", send("mails", JOB));
    assertError(403, "not authorized to WRITE topic 'missing'", send("missing", JOB));
    assertError(403, "the target of schedule 'later'", send("later", JOB));

    TestAcls.set(security, "allow shop write topic mails", "allow shop write topic later");
    String first = "{\"jobs\":[{\"partition\":0,\"offset\":0}]}";
    assertEquals(first, send("mails", JOB).body());
    assertEquals(first, send("later", JOB).body());
  }

  @Test
  void takingAndSettlingNeedReadOnTheGroupAndTheTopic() {
    String accept = acceptOfANewJob("mailers", "mails");

    for (String body : new String[] {"", "{}", accept}) {
      TestAcls.set(security, GROUP);
      assertError(403, "READ topic 'mails'", work("mailers", "mails", body));
      TestAcls.set(security, TOPIC);
      assertError(403, "READ group 'mailers'", work("mailers", "mails", body));
    }
    TestAcls.set(security, GROUP, TOPIC);
    assertEquals(SETTLED, work("mailers", "mails", accept).body());
  }

  @Test
  void rightsDoNotReachTheReceiptsOfAnotherGroupOrTopic() {
    broker.createTopic("salaries", 1);
    String otherGroup = acceptOfANewJob("audit", "mails");
    String otherTopic = acceptOfANewJob("mailers", "salaries");

    TestAcls.set(security, GROUP, TOPIC);
    assertError(400, "another group or topic", work("mailers", "mails", otherGroup));
    assertError(400, "another group or topic", work("mailers", "mails", otherTopic));

    TestAcls.set(security, ALL);
    assertEquals(SETTLED, work("audit", "mails", otherGroup).body());
    assertEquals(SETTLED, work("mailers", "salaries", otherTopic).body());
  }

  @Test
  void onlyAnAcceptedBatchUsesTheQuota() {
    broker.createTopic("compacted", 1, "cleanup.policy", "compact");
    var change = new Quotas.Change(Optional.of("shop"), OptionalLong.of(1), OptionalLong.empty());
    JobError.orThrow(security.quotas().alter(Caller.BROKER, change, false).join());

    assertError(400, "jobs[1]: ", send("compacted", JOB + ",{\"value\":\"no key\"}"));
    assertEquals(200, send("compacted", JOB + "," + JOB).statusCode());
    assertError(429, "produce quota", send("compacted", JOB));
  }

  private String acceptOfANewJob(String group, String topic) {
    assertEquals(200, send(topic, JOB).statusCode());
    var job = new JsonObject(work(group, topic, "").body()).getJsonArray("jobs").getJsonObject(0);
    return "{\"accept\":[\"%s\"]}".formatted(job.getString("receipt"));
  }

  private HttpResponse<String> send(String topic, String jobs) {
    return post("/v1/topics/" + topic + "/batch", "{\"jobs\":[" + jobs + "]}");
  }

  private HttpResponse<String> work(String group, String topic, String body) {
    return post("/v1/groups/%s/topics/%s/work?wait=0s".formatted(group, topic), body);
  }

  private HttpResponse<String> post(String path, String body) {
    return server.post(path, body, JobServer.basic("shop", PASSWORD));
  }
}
