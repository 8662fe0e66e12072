package io.minikafka.console;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.admin.v1.SchemaServiceGrpc;
import io.minikafka.admin.v1.SchemaServiceRegisterRequest;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.SecuredBroker;
import io.minikafka.security.TestAcls;
import io.minikafka.suite.Poll;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The console offers each user what that user can do, and nothing that is then refused. */
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OffersIT {
  private static final Map<String, Map<String, String>> INPUTS =
      Map.ofEntries(
          entry("topics/~create", Map.of("name", "new")),
          entry("/produce", Map.of("key", "k", "value", "{}", "due", "+1h", "to-topic", "copies")),
          entry("/resend", Map.of("to-topic", "copies")),
          entry("/resend-matches", Map.of("to-topic", "copies")),
          entry("schemas/register", Map.of("subject", "new-value", "schema", "\"string\"")),
          entry("/convert", Map.of("target", "mails")),
          entry("groups/choose", Map.of("group", "billing")),
          entry("users/create", Map.of("name", "new", "password", "p", "repeated", "p")),
          entry("users/password", Map.of("password", "p", "repeated", "p")),
          entry("acls/create", Map.of("principal", "reader", "name", "copies")),
          entry("acls/allow", Map.of("principal", "reader", "topics", "copies", "group", "moved")),
          entry("quotas/set", Map.of("produce", "100MiB")));

  @TempDir static Path dir;
  @AutoClose private static SecuredBroker broker;
  @AutoClose private static Browser browser;

  /** Keeps a connection and a transaction open. */
  private static KafkaProducer<String, String> transactional;

  @BeforeAll
  static void start() throws Exception {
    broker = new SecuredBroker(dir, "-Dminikafka.audit.enabled=true");
    browser = new Browser(dir, broker.process.httpPort());
    broker.createUser("reader");
    broker.createUser("describer");
    run(
        """
        topic create orders
        topic create secret
        topic create copies --partitions 2
        topic create drafts
        topic create mails --partitions 2
        topic create later --config schedule.target.topic=mails
        topic create dlq.orders --partitions 2 --config errors.deadletterqueue.group.enable=true
        group alter workers --config share.auto.offset.reset=earliest --config errors.deadletterqueue.topic.name=dlq.orders
        acl create reader --operation read --topic orders --group * --yes
        acl create describer --operation describe --cluster --topic * --group billing --transactional-id * --yes
        """);
    for (String subject : List.of("orders-value", "secret-value", "gone-value")) {
      var register = SchemaServiceRegisterRequest.newBuilder().setSubject(subject);
      register.getSchemaBuilder().setType("JSON").setText("{\"type\": \"object\"}");
      SchemaServiceGrpc.newBlockingStub(broker.as("admin")).register(register.build());
    }
    produce(Instant.now(), "orders", "secret");
    produce(Instant.now().plus(Duration.ofDays(1)), "later");
    rejectTheFirstOrder();
    run("group reset moved --topic orders --to-offset 1 --yes");
    try (Admin kafka = Admin.create(client(Map.of()))) {
      commit(kafka, "moved", "orders");
      commit(kafka, "billing", "orders");
      commit(kafka, "billing", "secret");
    }
    transactional =
        new KafkaProducer<>(
            client(Map.of("transactional.id", "open", "transaction.timeout.ms", 900_000)),
            new StringSerializer(),
            new StringSerializer());
    transactional.initTransactions();
    transactional.beginTransaction();
    transactional.send(new ProducerRecord<>("secret", "{}")).get();
  }

  @AfterAll
  static void stop() {
    if (transactional != null) {
      transactional.close(Duration.ZERO);
    }
  }

  @AfterEach
  void logOut() {
    browser.deleteCookies();
  }

  static Stream<Arguments> users() {
    return Stream.of(
        Arguments.of(
            "describer",
            """
            account topics/secret topics/secret/segments schemas/subject?subject=secret-value
            groups/lag?group=billing transactions/detail connections users acls broker bucket
            """,
            """
            schemas/register?subject=gone-value schemas/register?subject=orders-value
            schemas/register?subject=secret-value
            """),
        Arguments.of(
            "reader",
            """
            topics/orders/records topics/orders/records/download topics/orders/records/panel
            topics/orders/records/next?group=workers groups/members?group=workers verify
            """,
            """
            schemas/register?subject=orders-value
            groups/reset?group=billing groups/reset?group=billing&topic=orders
            groups/skip?group=billing&topic=orders groups/undo?group=billing
            groups/reset?group=moved groups/reset?group=moved&topic=orders
            groups/skip?group=moved&topic=orders groups/undo?group=moved
            groups/reset?group=workers groups/reset?group=workers&topic=orders
            groups/undo?group=workers groups/purge?group=workers
            """),
        Arguments.of(
            "admin",
            """
            topics/secret/records topics/secret/settings groups/jobs?group=workers
            groups/configs?group=billing quotas audit verify backup
            """,
            """
            topics/~create topics/orders/configure topics/orders/add-partitions
            topics/orders/delete-records topics/orders/delete topics/orders/records/produce
            topics/orders/records/resend topics/orders/records/resend-matches schemas/register
            schemas/compatibility?subject=orders-value schemas/delete?subject=orders-value
            groups/reset?group=billing groups/undo?group=billing groups/redrive?group=workers
            groups/pause?group=workers groups/resume?group=workers
            groups/configure?group=workers groups/delete?group=billing transactions/abort
            connections/close users/create users/password users/groups users/delete acls/create
            acls/allow acls/delete quotas/set quotas/delete topics/later/jobs/pause
            topics/later/jobs/run topics/later/jobs/cancel topics/later/records/resend
            """));
  }

  /** The admin comes last, because its tour deletes everything. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("users")
  @Order(Integer.MAX_VALUE)
  void nothingThatIsOfferedIsRefused(String user, String pages, String dialogs) throws Exception {
    int logged = broker.process.output().length();
    logIn(user, "/ui/");

    Tour tour = new Tour(browser, INPUTS).take();

    String log = broker.process.output().substring(logged);
    assertAll(
        () -> assertEquals("", String.join("\n", tour.refusals)),
        () -> assertEquals(List.of(), log.lines().filter(one -> one.contains("Denied")).toList()),
        () -> assertEquals(Set.of(), without(words(pages), tour.pages), "pages not offered"),
        () -> assertEquals(Set.of(), without(words(dialogs), tour.dialogs), "actions not offered"),
        () -> {
          if (!user.equals("admin")) {
            assertEquals(Set.of(), without(tour.dialogs, words(dialogs)), "further actions");
          }
        });
  }

  @Test
  void aReaderVerifiesAndResetsItsOwnTopicByDefault() throws Exception {
    logIn("reader", "/ui/verify");
    browser
        .pressAt("main button.primary")
        .sees("in 1 partition and found no problems")
        .screenshotWithPhone("verify");
    browser.open("/ui/groups/lag?group=billing").screenshotWithPhone("group");
    browser.press("Reset offsets").seesIn("#field-topic", "orders").screenshotWithPhone("reset");
    assertEquals("orders", browser.text("#field-topic"));
    browser.assertNoErrors();
  }

  @Test
  void aSubjectLeadsToTheFirstPageOfItsTopicThatTheUserMayOpen() throws Exception {
    logIn("describer", "/ui/schemas");
    browser.seesIn("tbody", "gone-value gone").screenshotWithPhone("schemas");
    browser.pressIn("orders-value", "orders").seesIn("h1", "orders").screenshotWithPhone("topic");
    browser.press("ACLs").seesIn("tbody", "describer").screenshotWithPhone("acls");
  }

  @Test
  void anOpenPageFollowsWhatCanBeDoneWithItsGroup() {
    logIn("admin", "/ui/groups/lag?group=moved");
    browser.seesIn("main > header", "Delete group");
    assertFalse(browser.text("main > header").contains("Undo reset"), "it has committed since");
    var settings = client(Map.of("group.id", "moved", "enable.auto.commit", false));
    try (var member =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      member.subscribe(List.of("orders"));
      browser.await(
          "no Delete group",
          () -> {
            member.poll(Duration.ofMillis(100));
            return !browser.text("main > header").contains("Delete group");
          });
    }
    browser.open("/ui/groups/lag?group=moved").seesIn("main > header", "Delete group");
  }

  @Test
  void aUserWhoMayNotReadTheDeadLettersSeesFailedJobsAndCannotSendThemBack() {
    logIn("reader", "/ui/groups/jobs?group=workers");
    browser.seesIn("#jobs", "k0", "failed");
    assertFalse(browser.text("main").contains("Send"));
    assertFalse(browser.text("main").contains("dlq.orders"));
  }

  private static void logIn(String user, String path) {
    browser.open(path).fill("user", user).fill("password", TestAcls.PASSWORD).press("Log in");
    browser.await("a session", () -> browser.count("form[action='/ui/logout']") == 1);
  }

  private static Set<String> words(String text) {
    return Set.of(text.strip().split("\\s+"));
  }

  private static Set<String> without(Set<String> all, Set<String> removed) {
    Set<String> rest = new TreeSet<>(all);
    rest.removeAll(removed);
    return rest;
  }

  private static void run(String lines) throws Exception {
    for (String line : lines.lines().toList()) {
      Launcher.Result result = broker.run("admin", line);
      assertEquals(0, result.exitCode(), () -> line + ": " + result.err());
    }
  }

  private static Map<String, Object> client(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", "127.0.0.1:" + broker.process.port());
    settings.put("security.protocol", "SASL_PLAINTEXT");
    settings.put("sasl.mechanism", "PLAIN");
    settings.put(
        "sasl.jaas.config",
        "%s required username=admin password=\"%s\";"
            .formatted(PlainLoginModule.class.getName(), TestAcls.PASSWORD));
    return settings;
  }

  private static void produce(Instant time, String... topics) throws Exception {
    try (var producer =
        new KafkaProducer<>(client(Map.of()), new StringSerializer(), new StringSerializer())) {
      for (String topic : topics) {
        for (int i = 0; i < 5; i++) {
          producer.send(new ProducerRecord<>(topic, 0, time.toEpochMilli(), "k" + i, "{}")).get();
        }
      }
    }
  }

  /** The share group gets a dead letter, and the other orders remain unread. */
  private static void rejectTheFirstOrder() throws Exception {
    var settings =
        client(
            Map.of(
                "group.id", "workers",
                "share.acknowledgement.mode", "explicit",
                "share.acquire.mode", "record_limit",
                "max.poll.records", 1));
    try (var worker =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      worker.subscribe(List.of("orders"));
      var records = worker.poll(Duration.ofSeconds(60));
      assertEquals(1, records.count());
      records.forEach(record -> worker.acknowledge(record, AcknowledgeType.REJECT));
      worker.commitSync();
    }
    Poll.await(() ->
        broker
            .run("admin", "group dead-letters workers --output json")
            .out()
            .contains("deliveryCount"));
  }

  /** Unlike a reset, this leaves nothing to undo. */
  private static void commit(Admin kafka, String group, String topic) throws Exception {
    var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(2));
    kafka.alterConsumerGroupOffsets(group, offsets).all().get();
  }
}
