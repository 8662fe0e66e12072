package io.minikafka.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServiceUpdateConfigRequest;
import io.minikafka.admin.v1.TopicServiceDeleteRecordsRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.suite.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.openqa.selenium.Keys;

/** Each screen says only what is true, and a failure stays visible and looks like one. */
@Timeout(180)
class TruthfulConsoleIT extends SecuredConsole {
  private static final String WARNING = "#notice.warning";
  private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";
  private static final StringDeserializer TEXT = new StringDeserializer();

  /** After the steps, the first match of the selector shows these texts. */
  record Case(String name, Executable steps, String selector, List<String> texts) {
    Case(String name, Executable steps, String selector, String... texts) {
      this(name, steps, selector, List.of(texts));
    }

    @Override
    public String toString() {
      return name;
    }
  }

  @BeforeAll
  static void createResources() {
    createTopic("orders");
    append("orders", 100);
    append("orders", 18);
    createUser("alice");
  }

  @ParameterizedTest
  @MethodSource({"groups", "security", "topics", "refreshes", "failures"})
  void aScreenSaysWhatIsTrue(Case screen) throws Throwable {
    screen.steps.execute();
    browser.seesIn(screen.selector, screen.texts.toArray(String[]::new));
    browser.screenshotWithPhone(screen.name.replaceAll("\\W+", "-"));
    browser.assertNoErrors();
  }

  static Stream<Case> groups() {
    return Stream.of(
        new Case(
            "a running group without a commit is freed",
            TruthfulConsoleIT::skipTheFirstRecordOfARunningGroup,
            "#notice.good",
            "Skipped offset 0 of orders partition 0."),
        new Case(
            "groups that are equally far behind",
            () -> {
              createTopic("backlog");
              append("backlog", 3);
              "jihgfedcba".chars().forEach(name -> commit("slow-" + (char) name, "backlog"));
              browser
                  .open("/ui/")
                  .await(
                      "the order of the names",
                      () ->
                          browser
                              .text("#lagging-groups-table")
                              .matches(".*slow-a.*slow-b.*slow-c.*slow-d.*slow-e.*"));
            },
            "#lagging-groups-table",
            "1–8 of"),
        new Case(
            "the configs of a group without a member",
            () -> {
              browser.open("/ui/groups").press("Configure a group").fill("group", "planned");
              browser.press("Show configs").pressIn("share.delivery.count.limit", "Edit");
              browser.fill("value", "7").press("Change config").seesIn("#notice.good", "is now 7");
              browser.open("/ui/groups").screenshotWithPhone("groups");
              browser.press("planned");
            },
            "main",
            "no members or offsets",
            "share.delivery.count.limit 7 group",
            "consumer.session.timeout.ms"),
        new Case(
            "a dead-letter topic that is missing and lacks the prefix",
            () -> setDeadLetterTopic("failed"),
            WARNING,
            "must start with 'dlq.'",
            "does not exist"),
        new Case(
            "a dead-letter topic that is not enabled and is compacted",
            () -> {
              createTopic("dlq.plain", "cleanup.policy", "compact");
              setDeadLetterTopic("dlq.plain");
            },
            WARNING,
            "errors.deadletterqueue.group.enable=true",
            "cleanup.policy=delete"),
        new Case(
            "a dead-letter topic that works",
            () -> {
              createTopic("dlq.fine", "errors.deadletterqueue.group.enable", "true");
              setDeadLetterTopic("dlq.fine");
            },
            "#notice.good",
            "is now dlq.fine"),
        new Case(
            "dead letters that cannot be written",
            () -> {
              rejectTwoJobs("mailer", "dlq.mailer");
              browser.open("/ui/");
            },
            "#attention",
            "2 dead letters of group mailer cannot be written."),
        new Case(
            "the count of dead letters to send back",
            () -> {
              createTopic("dlq.printer", "errors.deadletterqueue.group.enable", "true");
              rejectTwoJobs("printer", "dlq.printer");
              browser.open("/ui/groups/jobs?group=printer").sees("printer:0:1");
              browser.await("both letters", () -> browser.count("#jobs td .button") == 2);
              browser.press("Send all failed back");
            },
            "dialog",
            "Send 2 failed jobs back to printer?"),
        new Case(
            "dead letters whose originals are gone",
            () -> {
              var delete = TopicServiceDeleteRecordsRequest.newBuilder().setName("printer");
              delete.addTargetsBuilder().setBeforeOffset(2);
              var _ = TopicServiceGrpc.newBlockingStub(admin).deleteRecords(delete.build());
              browser.open("/ui/groups/jobs?group=printer").press("Send all failed back");
              browser.seesIn("dialog", "Append a copy").press("Send back");
            },
            WARNING,
            "Kept 2 dead letters"));
  }

  static Stream<Case> security() {
    return Stream.of(
        new Case(
            "a new user without ACLs",
            () -> createUserInConsole("nobody"),
            "#notice.good",
            "It can do nothing until an ACL allows it."),
        new Case(
            "a new user for whom ACLs exist",
            () -> {
              allow("User:svc", "WRITE", "orders");
              allow("User:*", "DESCRIBE", "public");
              createUserInConsole("svc");
            },
            WARNING,
            "allow write on topic orders",
            "allow describe on topic public"),
        new Case(
            "the ACLs of a user",
            () -> {
              createUser("app", "team");
              allow("User:app", "READ", "own");
              allow("User:app2", "READ", "foreign");
              allow("Group:team", "READ", "shared");
              allow("Group:others", "READ", "foreign");
              browser.open("/ui/users").pressIn("team", "ACLs").seesIn("tbody", "User:app");
              assertFalse(browser.text("tbody").contains("foreign"));
            },
            "tbody",
            "User:app allow read topic own",
            "Group:team allow read topic shared",
            "User:* allow describe topic public"),
        new Case(
            "an ACL with a misspelled user and topic",
            () -> createAclInConsole("alcie", "ordres"),
            WARNING,
            "user 'alcie'; did you mean 'alice'?",
            "topic 'ordres'; did you mean 'orders'?"),
        new Case(
            "an ACL for a topic that will be created",
            () -> createAclInConsole("alice", "invoices"),
            "#notice.good",
            "Created 1 ACL"),
        new Case(
            "a quota for an unknown user",
            () ->
                browser
                    .open("/ui/quotas/set?user=mallory&produce=1MiB")
                    .sees("Produce rate")
                    .press("Set quota"),
            WARNING,
            "user 'mallory'"),
        new Case(
            "connections by client, user and address",
            TruthfulConsoleIT::countConnections,
            "tbody",
            "counted 127.0.0.1:"));
  }

  static Stream<Case> topics() {
    return Stream.of(
        new Case(
            "retention by size",
            () -> openNewTopic("sized", "retention.bytes", "1GiB"),
            "#tiles",
            "Retention 1.0 GiB"),
        new Case(
            "retention of a compacted topic",
            () -> openNewTopic("latest", "cleanup.policy", "compact", "retention.ms", "1h"),
            "#tiles",
            "Retention – Cleanup compact"),
        new Case(
            "the total of a search",
            () -> {
              browser.open("/ui/topics/orders/records?q=xxx").press("Load more");
              browser.await("100 rows", () -> browser.count("[data-row]") == 100);
              browser.press("Load more");
            },
            "#record-status",
            "118 matches in"),
        new Case(
            "a record that is too large to edit",
            () -> {
              createTopic("large");
              append("large", 1, 100_000);
              browser.open("/ui/topics/large/records/detail?partition=0&offset=0");
            },
            "main",
            "too large for Edit and send"),
        new Case(
            "an error that starts with a setting",
            () -> {
              browser.open("/ui/topics/orders/configure?key=retention.ms");
              browser.fill("value", "soon").press("Review");
            },
            ".alert.bad",
            "retention.ms is 'soon'"),
        new Case(
            "an error that names fields",
            () -> {
              awaitRecoveryPoint("orders", "sound");
              browser.press("Restore").fill("name", "orders").press("Review");
            },
            "dialog .alert.bad",
            "choose another name in \"Restore as\", or check \"Replace\""));
  }

  static Stream<Case> refreshes() {
    return Stream.of(
        new Case(
            "verify of a misspelled topic",
            () -> {
              browser.open("/ui/verify").fill("topic", "ordres").keys(Keys.ENTER).sees("'ordres'");
              awaitRefresh();
              assertFalse(browser.text("main").contains("Starting"));
            },
            "main .alert.bad",
            "'ordres'"),
        new Case(
            "verify that is stopped at once",
            () -> {
              browser.open("/ui/verify").fill("topic", "orders").keys(Keys.ENTER);
              browser.sees("found no problems").await("the end", () -> !isStreaming());
              browser.script(
                  """
                  document.querySelector('[data-stream]').requestSubmit();
                  document.querySelector('[data-stop]').click();
                  """);
              awaitRefresh();
            },
            "#verify-progress",
            "Stopped before anything was verified."),
        new Case(
            "an error of an action survives a refresh",
            () -> {
              browser.open("/ui/topics").script("showProblem('It failed.')");
              awaitRefresh();
            },
            "#problem",
            "It failed."),
        new Case(
            "a refresh keeps the focus",
            () -> {
              createTopic("focused");
              append("focused", 1);
              commit("watcher", "focused");
              browser.open("/ui/groups/lag?group=watcher").pressIn("focused", "Skip record");
              browser.seesIn("dialog", "from 0 to 1").press("Cancel");
              append("focused", 76);
              browser.seesIn("#partitions-table", "77");
            },
            "#partitions-table a:focus",
            "Skip record"));
  }

  /** These come last, because they leave a corrupt topic and a bucket that is down. */
  static Stream<Case> failures() {
    return Stream.of(
        new Case(
            "a corrupt offset",
            () -> {
              corruptTheSecondBatch("rotten");
              browser.open("/ui/topics/rotten/records/next?partition=0&from=5");
            },
            WARNING,
            "5 to 9"),
        new Case(
            "the recovery points of a healthy topic",
            () -> {
              awaitRecoveryPoint("rotten", "1 problem");
              browser.open("/ui/topics/~points?topic=orders").seesIn("tbody", "orders");
              assertFalse(browser.text("tbody").contains("problem"));
            },
            "tbody tr",
            "sound"),
        new Case(
            "a deletion while the bucket is down",
            () -> {
              bucket.stop();
              openNewTopic("doomed");
              append("doomed", 1);
              browser.press("Delete topic").sees("Delete topic doomed?").press("Delete topic");
            },
            WARNING,
            "Deleted topic doomed."));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          acl create alize --operation read --topic orderz | user 'alize'; did you mean 'alice'?
          quota set alize --produce 1MiB                   | user 'alize'; did you mean 'alice'?
          group alter typed --config errors.deadletterqueue.topic.name=none | topic 'none' does not exist
          """)
  void theCommandLineWarnsToo(String command, String warning) throws Exception {
    String errors = command(0, command);

    assertTrue(errors.contains("warning: ") && errors.contains(warning), errors);
  }

  private static void skipTheFirstRecordOfARunningGroup() throws Exception {
    Map<String, Object> config = config("failing");
    config.putAll(
        Map.of(
            "group.protocol", "consumer",
            "enable.auto.commit", false,
            "auto.offset.reset", "earliest"));
    try (var consumer = new KafkaConsumer<>(config, TEXT, TEXT)) {
      consumer.subscribe(List.of("orders"));
      Poll.await(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
      browser.open("/ui/").seesIn("#lagging-groups-table", "failing ≤ 118").press("failing");
      browser.seesIn("#charts", "Unread118").pressIn("orders", "no commit");
      browser.sees("Group failing is at offset 0").press("Skip record");
      browser.toggle("force").press("Skip record").sees("Skipped");
    }
  }

  private static void countConnections() throws Exception {
    Map<String, Object> config = config("counted");
    try (var first = new KafkaConsumer<>(config, TEXT, TEXT)) {
      var _ = first.listTopics();
      browser.open("/ui/connections").press("By user").seesIn("tbody", "admin");
      browser.press("By address").seesIn(".tabs [aria-current]", "By address");
      browser.seesIn("tbody", "127.0.0.1");
      assertEquals(1, browser.count("tbody tr"));
      browser.press("By client").seesIn("tbody", "counted").screenshotWithPhone("by-client");
      browser.press("counted").seesIn("h1", "Client counted");
      // Without the refresh, the page keeps the connection after it has closed.
      browser.script("document.querySelector('#connections-table').removeAttribute('data-live')");
    }
  }

  private static void setDeadLetterTopic(String topic) {
    browser.open("/ui/groups/configure?group=slow-a&key=" + DEAD_LETTER_TOPIC);
    browser.fill("value", topic).press("Change config");
  }

  /** The jobs are in a new topic with the group's name. */
  private static void rejectTwoJobs(String group, String deadLetterTopic) throws Exception {
    createTopic(group);
    append(group, 2);
    var update =
        GroupServiceUpdateConfigRequest.newBuilder()
            .setGroup(group)
            .putSet("share.auto.offset.reset", "earliest")
            .putSet(DEAD_LETTER_TOPIC, deadLetterTopic);
    var _ = GroupServiceGrpc.newBlockingStub(admin).updateConfig(update.build());
    Map<String, Object> config = config(group);
    config.put("share.acknowledgement.mode", "explicit");
    try (var worker = new KafkaShareConsumer<>(config, TEXT, TEXT)) {
      worker.subscribe(List.of(group));
      List<Long> rejected = new ArrayList<>();
      Poll.await(() -> {
        for (var job : worker.poll(Duration.ofMillis(100))) {
          worker.acknowledge(job, AcknowledgeType.REJECT);
          rejected.add(job.offset());
        }
        return rejected.size() == 2;
      });
      var _ = worker.commitSync();
    }
  }

  private static Map<String, Object> config(String name) {
    return new HashMap<>(
        Map.of(
            "bootstrap.servers",
            "127.0.0.1:" + broker.port(),
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\" password=\"p\";",
            "client.id",
            name,
            "group.id",
            name));
  }

  private static void createUserInConsole(String name) {
    browser.open("/ui/users").press("Create user").fill("name", name);
    browser.fill("password", "p").fill("repeated", "p").press("Create user");
  }

  private static void createAclInConsole(String user, String topic) {
    browser.open("/ui/acls/create").fill("principal", user).fill("name", topic).press("Create ACL");
  }

  private static void openNewTopic(String name, String... configs) {
    createTopic(name, configs);
    browser.open("/ui/topics/" + name);
  }

  private static boolean isStreaming() {
    return browser.count("form[aria-busy]") > 0;
  }

  /** A refresh replaces the marked element. */
  private static void awaitRefresh() {
    browser.script("document.querySelector('#badges').dataset.old = ''");
    browser.await("a refresh", () -> browser.count("#badges[data-old]") == 0);
  }
}
