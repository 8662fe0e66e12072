package io.minikafka.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.minikafka.admin.v1.GroupServiceApplyOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceDescribeRequest;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServiceListDeadLettersRequest;
import io.minikafka.admin.v1.GroupServicePlanOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceUpdateConfigRequest;
import io.minikafka.admin.v1.LogServiceAppendRequest;
import io.minikafka.admin.v1.LogServiceGrpc;
import io.minikafka.admin.v1.Partition;
import io.minikafka.admin.v1.QuotaServiceGrpc;
import io.minikafka.admin.v1.QuotaServiceListRequest;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.admin.v1.TopicServiceDeleteRecordsRequest;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceDescribeResponse;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.TopicServiceUpdateConfigRequest;
import io.minikafka.it.fixture.BrokerProcess;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A confirmation applies exactly what its dialog showed, once, or is refused. */
@Timeout(180)
class ConfirmedDialogsIT {
  private static final String RECREATED = "was deleted and created again";

  @TempDir static Path dir;
  private static BrokerProcess broker;
  private static ManagedChannel admin;
  private static Browser browser;
  private static Visitor visitor;
  private static KafkaConsumer<String, String> member;

  /**
   * @param name also that of the case's topic, which starts with ten records, and of its group
   * @param open leads to the dialog's last step
   * @param meanwhile happens before the visitor presses the button
   * @param outcome what the page says afterwards
   */
  record Case(
      String name,
      Runnable open,
      Runnable meanwhile,
      String button,
      String outcome,
      Supplier<Object> state,
      Object expected) {
    @Override
    public String toString() {
      return name;
    }
  }

  @BeforeAll
  static void start() throws Exception {
    broker = BrokerProcess.start(dir.resolve("data"));
    admin = ManagedChannelBuilder.forAddress("127.0.0.1", broker.httpPort()).usePlaintext().build();
    visitor = new Visitor(HttpClient.newBuilder(), "http://127.0.0.1:" + broker.httpPort());
    browser = new Browser(dir, broker.httpPort());
  }

  @AfterAll
  static void stop() {
    if (member != null) {
      member.close();
    }
    admin.shutdownNow();
    visitor.close();
    broker.close();
    if (browser != null) {
      browser.close();
    }
  }

  @ParameterizedTest
  @MethodSource({"topics", "groups", "records", "others"})
  void aConfirmationDoesWhatItsDialogShowed(Case one) throws Exception {
    create(one.name, 10);
    one.open.run();
    browser.await("the last step", () -> browser.text("dialog .end").startsWith(one.button));
    browser.screenshotWithPhone("confirm-" + one.name);
    one.meanwhile.run();

    browser.press(one.button);
    browser.await(
        "the outcome",
        () -> browser.count("dialog[open]") == 0 || browser.text("body").contains(one.outcome));

    assertEquals(one.expected, one.state.get());
    browser.sees(one.outcome).assertNoErrors();
  }

  @Test
  void aSecondPressDoesNotAbortTheNextTransaction() throws Exception {
    create("payments", 1);
    var settings = new HashMap<>(client("payments", "transactional.id", "payer"));
    settings.remove("group.id");
    settings.put("transaction.timeout.ms", "90500");
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      beginTransaction(producer);
      String listed = browser.open("/ui/transactions").seesIn("tbody", "payer").text("tbody");
      assertTrue(listed.contains("90500ms"), listed);
      browser.pressIn("payer", "Abort").sees("It has been open");
      producer.commitTransaction();
      beginTransaction(producer);

      confirmStale("Abort transaction", "stale-abort");
      browser.sees("has begun another transaction");
      producer.commitTransaction();

      beginTransaction(producer);
      browser.press("Review again").sees("It has been open").press("Abort transaction");
      browser.sees("Aborted the transaction of payer.").assertNoErrors();
    }
  }

  private static void beginTransaction(KafkaProducer<String, String> producer) throws Exception {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>("payments", "paid")).get();
  }

  @Test
  void aNewPreviewShowsTheGroupsThatAColleagueHasSet() throws Exception {
    visitor.change("/ui/users/create", "name", "lee", "password", "secret", "repeated", "secret");
    browser.open("/ui/users").pressIn("lee", "Set groups").fill("groups", "x".repeat(300));
    browser.press("Set groups").await("an error", () -> browser.count("dialog .bad") == 1);
    browser.fill("groups", "billing");
    visitor.change("/ui/users/groups?user=lee", "groups", "support");

    confirmStale("Set groups", "stale-groups");
    assertEquals("billing", value("groups"));

    browser.press("Review again").sees("Set the groups of lee");
    assertEquals("support", value("groups"));
    browser.fill("groups", "support, billing").press("Set groups").sees("Changed the groups");
  }

  @Test
  void backDoesNotRenewThePreconditionOfAForm() throws Exception {
    create("back", 1);
    register("back-key", "\"long\"");
    recordPage("back").press("Edit and send").fill("value", "new").press("Produce");
    browser.sees("Produce anyway");
    recreate("back");

    browser.press("Back").await("a response", () -> browser.count("dialog #field-value") == 1);

    assertEquals(0, browser.count("dialog .end button"));
    assertEquals("new", value("value"));
  }

  private static void confirmStale(String button, String screenshot) throws Exception {
    browser.script("document.querySelector('dialog form').dataset.old = ''");
    browser.press(button).await("a response", () -> browser.count("form[data-old]") == 0);
    browser.screenshotWithPhone(screenshot);
    assertEquals(0, browser.count("dialog .end button"), "it can be confirmed again");
  }

  private static Object value(String field) {
    return browser.script("return document.querySelector('#field-%s').value".formatted(field));
  }

  @Test
  void deletingAQueueSaysThatItsConfiguredStartRepeatsTheJobs() {
    create("rerun", 1);
    reject("rerun", 1);
    groupPage("rerun").press("Delete group").sees("next worker runs every job again");
  }

  @Test
  void aRateInTheUrlIsSetAndAnUntouchedOneIsKept() {
    visitor.change("/ui/quotas/set", "user", "linked", "produce", "1", "fetch", "2");
    browser.open("/ui/quotas/set?user=linked&produce=4").sees("Produce rate");
    visitor.change("/ui/quotas/set", "user", "linked", "fetch", "3");

    browser.press("Set quota").sees("Set the quota of linked.");

    assertEquals(List.of(4L, 3L), rates("linked"));
  }

  static Stream<Case> topics() {
    return Stream.of(
        new Case(
            "delete",
            () -> topicPage("delete").press("Delete topic"),
            () -> recreate("delete"),
            "Delete topic",
            RECREATED,
            () -> range("delete"),
            "0-20"),
        new Case(
            "delete-busy",
            () -> topicPage("delete-busy").press("Delete topic"),
            () -> arriveAndExpire("delete-busy"),
            "Delete topic",
            "Deleted topic delete-busy.",
            () -> visitor.get("/ui/topics/delete-busy").statusCode(),
            404),
        new Case(
            "trim",
            () -> topicPage("trim").press("Delete records").press("Review"),
            () -> recreate("trim"),
            "Delete records",
            RECREATED,
            () -> range("trim"),
            "0-20"),
        new Case(
            "trim-busy",
            () -> topicPage("trim-busy").press("Delete records").press("Review"),
            () -> arriveAndExpire("trim-busy"),
            "Delete records",
            "Deleted 10 records.",
            () -> range("trim-busy"),
            "10-15"),
        new Case(
            "grow",
            () -> topicPage("grow").press("Add partitions").press("Review"),
            () -> recreate("grow"),
            "Add partitions",
            RECREATED,
            () -> describe("grow").getPartitionsCount(),
            1),
        new Case(
            "configure",
            () ->
                topicPage("configure/settings")
                    .pressIn("segment.bytes", "Edit")
                    .fill("value", "2MiB")
                    .press("Review"),
            () -> configure("configure", "segment.bytes", "4194304"),
            "Change setting",
            "since the preview",
            () -> setting("configure", "segment.bytes"),
            "4194304"));
  }

  static Stream<Case> groups() {
    return Stream.of(
        new Case(
            "undo",
            () -> groupPage("undo", 2, 4).press("Undo reset"),
            () -> reset("undo", 7),
            "Undo reset",
            "was reset again",
            () -> committed("undo"),
            7L),
        new Case(
            "delete-group",
            () -> groupPage("delete-group", 2).press("Delete group"),
            () -> reset("delete-group", 7),
            "Delete group",
            "since the preview",
            () -> committed("delete-group"),
            7L),
        new Case(
            "reset",
            () -> groupPage("reset", 6).press("Reset offsets").press("Preview"),
            () -> reset("reset", 7),
            "Reset offsets",
            "after the plan was made",
            () -> committed("reset"),
            7L),
        new Case(
            "reset-busy",
            () -> groupPage("reset-busy", 6).press("Reset offsets").press("Preview"),
            () -> arriveAndExpire("reset-busy"),
            "Reset offsets",
            "Reset 1 partition.",
            () -> committed("reset-busy"),
            3L),
        new Case(
            "reset-running",
            () -> {
              join("reset-running");
              groupPage("reset-running").press("Reset offsets").choose("to", "latest");
              browser.press("Preview").toggle("force");
            },
            () -> {
              append("reset-running", 5);
              commitAsMember("reset-running", 4);
            },
            "Reset offsets",
            "Reset 1 partition.",
            () -> committed("reset-running"),
            10L),
        new Case(
            "reset-forced",
            () -> {
              join("reset-forced");
              groupPage("reset-forced").press("Reset offsets").choose("to", "latest");
              browser.press("Preview").toggle("force");
            },
            () -> {
              recreate("reset-forced");
              commitAsMember("reset-forced", 4);
            },
            "Reset offsets",
            "was deleted after planning",
            () -> committed("reset-forced"),
            4L),
        new Case(
            "skip",
            () -> groupPage("skip", 2).press("Skip record"),
            () -> reset("skip", 7),
            "Skip record",
            "has moved",
            () -> committed("skip"),
            7L),
        new Case(
            "skip-later",
            () -> groupPage("skip-later", 2).press("Skip record"),
            () -> {
              recreate("skip-later");
              reset("skip-later", 2);
            },
            "Skip record",
            RECREATED,
            () -> committed("skip-later"),
            2L),
        new Case(
            "redrive",
            () -> {
              reject("redrive", 10);
              browser.open("/ui/groups/jobs?group=redrive").press("Send all failed back");
            },
            () -> {
              append("redrive", 5);
              reject("redrive", 5);
            },
            "Send back",
            "Sent 10 jobs back.",
            () -> failedRecords("redrive"),
            5L));
  }

  static Stream<Case> records() {
    return Stream.of(
        new Case(
            "produce",
            () -> topicPage("produce/records").press("Produce").fill("value", "once"),
            ConfirmedDialogsIT::submitUnseen,
            "Produce",
            "at offset 10.",
            () -> range("produce"),
            "0-11"),
        new Case(
            "resend-twice",
            () -> recordPage("resend-twice").press("Resend"),
            ConfirmedDialogsIT::submitUnseen,
            "Resend",
            "at offset 10.",
            () -> range("resend-twice"),
            "0-11"),
        new Case(
            "resend",
            () -> recordPage("resend").press("Resend"),
            () -> recreate("resend"),
            "Resend",
            RECREATED,
            () -> range("resend"),
            "0-20"),
        new Case(
            "edit-later",
            () -> recordPage("edit-later").press("Edit and send").fill("value", "new"),
            () -> recreate("edit-later"),
            "Produce",
            RECREATED,
            () -> range("edit-later"),
            "0-20"),
        new Case(
            "matches",
            () ->
                topicPage("matches/records")
                    .press("Resend all")
                    .fill("to-topic", "matches")
                    .press("Review"),
            () -> append("matches", 5),
            "Resend",
            " records to matches.",
            () -> {
              browser.seesIn("dialog .alert", "Resent");
              return range("matches");
            },
            "0-25"),
        new Case(
            "matches-later",
            () ->
                topicPage("matches-later/records")
                    .press("Resend all")
                    .fill("to-topic", "matches-later")
                    .press("Review"),
            () -> recreate("matches-later"),
            "Resend",
            RECREATED,
            () -> range("matches-later"),
            "0-20"),
        new Case(
            "edit",
            () -> {
              register("edit-key", "\"long\"");
              recordPage("edit").press("Edit and send").fill("value", "new").press("Produce");
              browser.await("a response", () -> browser.count("dialog #field-value") == 0);
              assertTrue(browser.count("dialog[open]") > 0, "the key was encoded");
            },
            () -> {},
            "Produce anyway",
            "at offset 10.",
            () -> key("edit", 10),
            "0"));
  }

  static Stream<Case> others() {
    return Stream.of(
        new Case(
            "quota",
            () -> {
              visitor.change("/ui/quotas/set", "user", "quota", "produce", "1000");
              browser.open("/ui/quotas").press("Set quota").fill("user", "quota");
              browser.fill("fetch", "2000");
            },
            () -> {},
            "Set quota",
            "Set the quota of quota.",
            () -> rates("quota"),
            List.of(1000L, 2000L)),
        new Case(
            "rates",
            () -> {
              visitor.change("/ui/quotas/set", "user", "rates", "produce", "1", "fetch", "2");
              browser.open("/ui/quotas").pressIn("rates", "Edit").fill("fetch", "");
            },
            () -> visitor.change("/ui/quotas/set", "user", "rates", "produce", "3"),
            "Set quota",
            "Set the quota of rates.",
            () -> rates("rates"),
            List.of(3L, 0L)),
        new Case(
            "default-rates",
            () -> {
              visitor.change("/ui/quotas/set", "produce", "1GiB", "fetch", "2GiB");
              browser.open("/ui/quotas").pressIn("(default)", "Edit").fill("fetch", "");
            },
            () -> {},
            "Set quota",
            "Set the default quota.",
            () -> rates(""),
            List.of(1L << 30, 0L)),
        new Case(
            "member",
            () -> {
              visitor.change(
                  "/ui/users/create", "name", "kim", "password", "secret", "repeated", "secret");
              browser.open("/ui/users").pressIn("kim", "Set groups").fill("groups", "billing");
            },
            () -> visitor.change("/ui/users/groups?user=kim", "groups", "oncall"),
            "Set groups",
            "since the preview",
            () -> visitor.get("/ui/users").body().contains("oncall"),
            true),
        new Case(
            "schema",
            () -> {
              register("schema-value", "\"int\"");
              browser.open("/ui/schemas/subject?subject=schema-value").press("Delete");
              browser.choose("versions", "0");
            },
            () -> register("schema-value", "\"long\""),
            "Delete schema",
            "since the preview",
            () -> visitor.get("/ui/schemas/subject?subject=schema-value").statusCode(),
            200));
  }

  /** The first click of a double click: the broker has responded, but the dialog is still open. */
  private static void submitUnseen() {
    browser.script(
        """
        const form = document.querySelector('dialog form');
        const body = new URLSearchParams(new FormData(form, form.querySelector('.primary')));
        return fetch(form.getAttribute('action'), {method: 'POST', body, redirect: 'manual'})
          .then(() => true);
        """);
  }

  private static Browser topicPage(String path) {
    return browser.open("/ui/topics/" + path);
  }

  private static Browser recordPage(String topic) {
    return topicPage(topic + "/records/detail?partition=0&offset=0");
  }

  private static Browser groupPage(String group, long... resets) {
    for (long offset : resets) {
      reset(group, offset);
    }
    return browser.open("/ui/groups/lag?group=" + group);
  }

  private static TopicServiceGrpc.TopicServiceBlockingStub topicService() {
    return TopicServiceGrpc.newBlockingStub(admin);
  }

  private static GroupServiceGrpc.GroupServiceBlockingStub groupService() {
    return GroupServiceGrpc.newBlockingStub(admin);
  }

  private static void create(String topic, int records) {
    visitor.change("/ui/topics/~create", "name", topic, "partitions", "1");
    append(topic, records);
  }

  private static void recreate(String topic) {
    var _ = topicService().delete(TopicServiceDeleteRequest.newBuilder().setName(topic).build());
    create(topic, 20);
  }

  private static void append(String topic, int count) {
    var request = LogServiceAppendRequest.newBuilder().setTopic(topic);
    for (int i = 0; i < count; i++) {
      ByteString number = ByteString.copyFromUtf8(Integer.toString(i));
      request.addRecordsBuilder().setKey(number).setValue(number);
    }
    var _ = LogServiceGrpc.newBlockingStub(admin).append(request.build());
  }

  /** Afterwards the topic has the offsets 3 to 14. */
  private static void arriveAndExpire(String topic) {
    append(topic, 5);
    var delete = TopicServiceDeleteRecordsRequest.newBuilder().setName(topic);
    delete.addTargetsBuilder().setBeforeOffset(3);
    var _ = topicService().deleteRecords(delete.build());
  }

  private static TopicServiceDescribeResponse describe(String topic) {
    return topicService().describe(TopicServiceDescribeRequest.newBuilder().setName(topic).build());
  }

  private static String range(String topic) {
    Partition only = describe(topic).getPartitions(0);
    return only.getLogStartOffset() + "-" + only.getHighWatermark();
  }

  private static void configure(String topic, String key, String value) {
    var update = TopicServiceUpdateConfigRequest.newBuilder().setName(topic).putSet(key, value);
    var _ = topicService().updateConfig(update.build());
  }

  private static String setting(String topic, String key) {
    return describe(topic).getSettingsList().stream()
        .filter(one -> one.getKey().equals(key))
        .findFirst()
        .orElseThrow()
        .getValue();
  }

  private static String key(String topic, long offset) {
    var search = RecordServiceSearchRequest.newBuilder().setTopic(topic);
    search.addRangesBuilder().setFromOffset(offset);
    var found = RecordServiceSearchResponse.newBuilder();
    RecordServiceGrpc.newBlockingStub(admin)
        .search(search.build())
        .forEachRemaining(found::mergeFrom);
    return found.getRecords(0).getKey().getText();
  }

  private static void reset(String group, long offset) {
    var plan = GroupServicePlanOffsetResetRequest.newBuilder().setGroup(group).setOffset(offset);
    plan.addPartitionsBuilder().setTopic(group);
    String token = groupService().planOffsetReset(plan.build()).getToken();
    var apply = GroupServiceApplyOffsetResetRequest.newBuilder().setToken(token);
    var _ = groupService().applyOffsetReset(apply.build());
  }

  private static long committed(String group) {
    return groupService()
        .describe(GroupServiceDescribeRequest.newBuilder().setGroup(group).build())
        .getPartitions(0)
        .getCommittedOffset();
  }

  private static Map<String, Object> client(String group, String key, String value) {
    return Map.of("bootstrap.servers", "127.0.0.1:" + broker.port(), "group.id", group, key, value);
  }

  private static void join(String group) {
    if (member != null) {
      member.close();
    }
    var settings = new HashMap<>(client(group, "enable.auto.commit", "false"));
    settings.put("allow.auto.create.topics", "false");
    member = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    member.subscribe(List.of(group));
    while (member.assignment().isEmpty()) {
      var _ = member.poll(Duration.ofMillis(100));
    }
    commitAsMember(group, 2);
  }

  private static void commitAsMember(String topic, long offset) {
    member.commitSync(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)));
  }

  private static void reject(String group, int count) {
    var update = GroupServiceUpdateConfigRequest.newBuilder().setGroup(group);
    var _ =
        groupService().updateConfig(update.putSet("share.auto.offset.reset", "earliest").build());
    var settings = client(group, "share.acknowledgement.mode", "explicit");
    try (var consumer =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(group));
      for (int rejected = 0; rejected < count; ) {
        for (var record : consumer.poll(Duration.ofMillis(100))) {
          consumer.acknowledge(record, AcknowledgeType.REJECT);
          rejected++;
        }
      }
      var _ = consumer.commitSync();
    }
  }

  private static long failedRecords(String group) {
    return groupService()
        .listDeadLetters(GroupServiceListDeadLettersRequest.newBuilder().setGroup(group).build())
        .getDroppedList()
        .stream()
        .mapToLong(range -> range.getToOffset() - range.getFromOffset())
        .sum();
  }

  private static void register(String subject, String schema) {
    visitor.change(
        "/ui/schemas/register",
        "subject",
        subject,
        "type",
        "AVRO",
        "schema",
        schema,
        "step",
        "confirm");
  }

  private static List<Long> rates(String user) {
    return QuotaServiceGrpc.newBlockingStub(admin)
        .list(QuotaServiceListRequest.getDefaultInstance())
        .getQuotasList()
        .stream()
        .filter(quota -> quota.getUser().equals(user))
        .flatMap(one -> Stream.of(one.getProduceBytesPerSecond(), one.getFetchBytesPerSecond()))
        .toList();
  }
}
