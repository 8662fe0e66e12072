package io.minikafka.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.minikafka.bucket.Garage;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Poll;
import java.net.CookieManager;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The console keeps what was typed through errors, outages and actions, and a phone shows every
 * action. In the tables, steps are separated by commas; see {@link #perform}.
 */
@Timeout(180)
class KeptInputIT {
  private static final StringDeserializer TEXT = new StringDeserializer();
  private static final String FORM = "form.dialog";
  private static final String SUBMIT = FORM + " button.primary";
  private static final String ERROR = ".alert.bad";

  /** A refresh replaces a link and its class, but the link has the focus until its dialog opens. */
  private static final String PENDING = ".htmx-request, [aria-haspopup=dialog]:focus";

  private static final String TEXT_FIELDS =
      "document.querySelectorAll('form.dialog :is(textarea, [type=text], [type=password])')";

  /** Lists the cells and buttons of tables that reach beyond the window. */
  private static final String OUT_OF_SIGHT =
      """
      return [...document.querySelectorAll('main td, main td a')]
        .filter(e => e.checkVisibility() && e.getBoundingClientRect().right > innerWidth)
        .map(e => e.innerText);
      """;

  @TempDir static Path dir;
  private static Garage garage;
  private static String[] flags;
  private static BrokerProcess broker;
  private static Browser browser;
  private static KafkaProducer<String, String> producer;

  @BeforeAll
  static void start() throws Exception {
    garage = Garage.start(dir.resolve("garage"));
    flags =
        new String[] {
          "--bucket=" + S3Server.url("console"),
          "-Dminikafka.audit.enabled=true",
          "-Dminikafka.group.dead-letter-auto-create=true",
          "-Dminikafka.security.enabled=true",
          "-Dminikafka.security.admin-password-file="
              + Files.writeString(dir.resolve("password"), "p")
        };
    broker = BrokerProcess.startBy(S3Server.env(garage.environment()), dir.resolve("data"), flags);
    browser = new Browser(dir, broker.httpPort());
    createResources();
    try (var consumer = new KafkaConsumer<>(config("billing"), TEXT, TEXT)) {
      consumer.commitSync(Map.of(new TopicPartition("orders", 2), new OffsetAndMetadata(0)));
    }
    rejectAJob();
    Map<String, Object> config = config("checkout");
    config.put("transactional.id", "checkout-service-in-europe-west");
    config.put("transaction.timeout.ms", 600_000);
    producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    producer.beginTransaction();
    producer.send(new ProducerRecord<>("payments", "open")).get();
    logIn();
    perform("topics/orders-of-last-year", "Delete topic, Delete topic").sees("Deleted topic");
  }

  private static void createResources() {
    String changes =
        """
        login user admin password p
        topics/~create name orders partitions 3
        topics/~create name payments partitions 1
        topics/~create name jobs partitions 1
        topics/~create name scratch partitions 1
        topics/~create name orders-of-last-year partitions 1
        topics/orders/records/produce key k value {"total":7} to-partition 2
        topics/orders/records/produce key k value {"total":7} to-partition 1
        topics/orders-of-last-year/records/produce value x
        topics/jobs/records/produce value {"task":"send-the-invoice-by-mail"}
        topics/~create name reminders partitions 1 target payments
        topics/reminders/records/produce key invoice-2027-000017 value {"remind":"customer-273"} due +30d
        users/create name settlement-service password p repeated p groups finance,operations
        users/create name temporary password p repeated p
        quotas/set user settlement-service produce 100MiB fetch 100MiB
        acls/create principal settlement-service host * type TOPIC name orders operation DESCRIBE_CONFIGS
        acls/create principal settlement-service host * type TOPIC name payments operation READ
        groups/configure?group=mailer&key=share.auto.offset.reset value earliest
        groups/configure?group=mailer&key=errors.deadletterqueue.topic.name value dlq.jobs-of-the-mailer
        """;
    try (var admin =
        new Visitor(
            HttpClient.newBuilder().cookieHandler(new CookieManager()),
            "http://127.0.0.1:" + broker.httpPort())) {
      changes
          .lines()
          .map(line -> line.split(" ", 2))
          .forEach(change -> admin.change("/ui/" + change[0], change[1].split(" ", -1)));
    }
  }

  private static void rejectAJob() throws Exception {
    Map<String, Object> config = config("mailer");
    config.put("share.acknowledgement.mode", "explicit");
    try (var worker = new KafkaShareConsumer<>(config, TEXT, TEXT)) {
      worker.subscribe(List.of("jobs"));
      Poll.await(() -> {
        var jobs = worker.poll(Duration.ofMillis(100));
        jobs.forEach(job -> worker.acknowledge(job, AcknowledgeType.REJECT));
        return !jobs.isEmpty();
      });
      var _ = worker.commitSync();
    }
  }

  private static Map<String, Object> config(String name) {
    Map<String, Object> config = new HashMap<>(Map.of("client.id", name, "group.id", name));
    config.put("bootstrap.servers", "127.0.0.1:" + broker.port());
    config.put("security.protocol", "SASL_PLAINTEXT");
    config.put("sasl.mechanism", "PLAIN");
    config.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=admin password=p;");
    return config;
  }

  private static void logIn() {
    perform("login", "user=admin, password=p, Log in").sees("Log out");
  }

  @AfterEach
  void noScriptHasFailed() {
    browser.assertNoErrorsExceptFailedRequests();
  }

  @AfterAll
  static void stop() throws Exception {
    if (producer != null) {
      producer.close(Duration.ZERO);
    }
    try (var _ = garage;
        var _ = broker;
        var _ = browser) {
      // Closes those that have started, in reverse order.
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          topics                                             | Create topic
          topics/~create                                     | ''
          topics/orders                                      | Add partitions
          topics/orders                                      | Delete records
          topics/orders/settings                             | segment.bytes > Edit
          topics/orders/records                              | Produce
          topics/orders/records                              | Resend all
          topics/orders/records/detail?partition=2&offset=0  | Edit and send
          topics/orders/records/detail?partition=2&offset=0  | Resend
          topics/reminders/jobs                              | Add job
          topics/~points                                     | last-year > Restore
          groups/lag?group=billing                           | Reset offsets
          groups/configs?group=mailer                        | delivery.count.limit > Edit
          schemas                                            | Register schema
          users                                              | Create user
          users                                              | settlement > Set password
          users                                              | settlement > Set groups
          acls                                               | Create ACL
          acls                                               | Allow producer or consumer
          quotas                                             | Set quota
          """)
  void aDialogKeepsItsTextThroughAnOutageAndATooLargeValue(String page, String steps)
      throws Exception {
    perform(page, steps).await("the form", () -> browser.count(SUBMIT) > 0);
    // A list that is still loading would report the outage too.
    browser.await("the list", () -> browser.count("[data-start], [aria-busy]") == 0);
    browser.script(TEXT_FIELDS + ".forEach(field => field.value = 'my ' + field.name)");
    Object typed = typedText();
    browser.setOffline(true);
    try {
      browser.pressAt(SUBMIT).seesIn(FORM + " " + ERROR, "cannot be reached");
    } finally {
      browser.setOffline(false);
    }
    assertEquals(typed, typedText());

    // The field is hidden, because the browser is slow to lay out so much text.
    browser.script(
        "Object.assign(%s[0], {hidden: true, value: 'x'.repeat(300000)})".formatted(TEXT_FIELDS));
    typed = typedText();
    browser.pressAt(SUBMIT).seesIn(FORM + " " + ERROR, "larger than 256 KiB");
    assertEquals(typed, typedText());
    assertEquals(1, browser.count(ERROR));
  }

  /** Of a long text, only its length. */
  private static Object typedText() {
    return browser.script(
        "return [...%s].map(({value}) => value.length > 99 ? value.length : value)"
            .formatted(TEXT_FIELDS));
  }

  @Test
  void aDialogOutlastsAProxysErrorAndARestartThatEndsTheSession() throws Exception {
    perform("topics", "Create topic, name=patient");
    broker.terminate();
    var proxy =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), broker.httpPort()), 0);
    proxy.createContext(
        "/",
        exchange -> {
          try (exchange) {
            byte[] page = "<h1>Bad Gateway</h1>".getBytes(UTF_8);
            exchange.sendResponseHeaders(502, page.length);
            exchange.getResponseBody().write(page);
          }
        });
    proxy.start();
    try {
      browser.pressAt(SUBMIT).seesIn(FORM + " " + ERROR, "status 502");
    } finally {
      proxy.stop(0);
      broker = broker.restart(dir.resolve("data"), flags);
      browser.inNewTab(KeptInputIT::logIn);
    }
    try {
      browser.deleteCookies();
      browser.pressAt(SUBMIT).seesIn(FORM + " " + ERROR, "Your session has ended");
      assertEquals(1, browser.count(FORM + " a[href^='/ui/login'][target=_blank]"));
      browser.screenshotWithPhone("session-ended");
    } finally {
      browser.inNewTab(KeptInputIT::logIn);
    }
    browser.pressAt(SUBMIT).sees("Created topic patient.");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          audit                    | since=yesterday, Filter                             | is not a time           | since     | yesterday
          audit                    | user=admin, action=topic.delte, Filter              | nknown action           | action    | topic.delte
          audit                    | user=nobody, Filter                                 | No matching events      | user      | nobody
          audit                    | user=User:admin, action=topic, Filter               | topic.create            | user      | User:admin
          topics/orders/records    | partition=one, Search                               | must be a whole number  | partition | one
          topics/orders/records    | until=yesterday, Search                             | is not a time           | until     | yesterday
          topics/reminders/jobs    | due-from=soon, Search                               | is not a time           | due-from  | soon
          verify                   | topic=ordres, [data-stream] .primary                | ordres'                 | topic     | ordres
          users                    | Create user, name=admin, password=a, repeated=b, Create user | differ         | password  | a
          users/create             | name=admin, password=a, repeated=b, Create user     | differ                  | repeated  | b
          groups/lag?group=billing | Reset offsets, to:time, time=15m ago, Preview, Back | Reset to                | time      | 15m ago
          groups/reset?group=billing | to:time, time=2026-07-01 12:00, Preview, Back     | Reset to                | time      | 2026-07-01 12:00
          topics/~points           | last-year > Restore, name=copy, Review, Back        | Restore as              | name      | copy
          """)
  void aFieldKeepsItsText(String page, String steps, String shown, String field, String text)
      throws Exception {
    perform(page, steps).sees(shown);
    assertEquals(
        text, browser.script("return document.querySelector('#field-%s').value".formatted(field)));
    browser.screenshotWithPhone(fileName(page + " " + field));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          acls?q=settlement&sort=-resource                      | payments > Delete, Delete ACL                          | Deleted the ACL
          users?q=temp&sort=-name                               | temporary > Delete, Delete user                        | Deleted user
          quotas?q=settle&sort=-fetch                           | settlement > Edit, fetch=90MiB, Set quota              | Set the quota
          topics?q=scr&sort=-size                               | scratch, Delete topic, Delete topic                    | Deleted topic
          topics/jobs/settings?q=segment                        | segment.bytes > Edit, value=2MiB, Review, Change setting | is now
          groups/configs?group=mailer&q=limit                   | delivery.count.limit > Edit, value=7, Change config    | is now 7
          groups/lag?group=billing&sort=-partition              | Reset offsets, to:latest, Preview, Reset offsets       | Undo reset
          topics/reminders/jobs?q=invoice                       | Add job, key=k, due=+9d, Add job                       | Added the job
          topics/orders/records?q=total&columns=value.total     | Produce, value=new, to-partition=0, Produce            | Appended
          topics/orders/records?q=tot&columns=value.total       | [data-expand], Edit and send, Produce                  | Appended
          topics/orders/records?partition=2&columns=value.total | 0, Edit and send, Produce                              | Appended
          topics/orders/records?partition=1&columns=value.total | 0, [href$='/orders/records']:is(.parent *)             | newest first
          """)
  void aListKeepsItsFilterSortAndColumns(String page, String steps, String shown) {
    perform(page, steps).sees(shown);
    assertEquals("/ui/" + page, browser.location());
  }

  @Test
  void theConnectionsKeepTheirFilterAndTheMenuClearsIt() {
    try (var client = new KafkaConsumer<>(config("doomed"), TEXT, TEXT)) {
      var _ = client.listTopics();
      perform("connections?sort=-sent", "q=doomed");
      browser.await("the filter", () -> browser.location().contains("q=doomed"));
      browser.pressIn("doomed", "Close").press("Close connection").sees("Closed connection");
    }
    assertEquals("/ui/connections?sort=-sent&q=doomed", browser.location());
    browser.press("Connections").await("all", () -> browser.location().equals("/ui/connections"));
  }

  /** The records in the partitions 1 and 2 have the same key, so the key cannot explain both. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2 | to-topic=jobs           | Appended to jobs, partition 0
          2 | value=8                 | Appended to orders, partition 2
          1 | value=8                 | Appended to orders, partition 1
          2 | key=f                   | Appended to orders, partition 0
          2 | value=8, to-partition=0 | Appended to orders, partition 0
          """)
  void anEditedRecordKeepsItsPartitionOnlyWithItsTopicAndKey(
      int partition, String steps, String shown) throws Exception {
    perform(
        "topics/orders/records/detail?offset=0&partition=" + partition, "Edit and send, " + steps);
    browser.screenshotWithPhone("edit-and-send");
    browser.press("Produce").seesIn("#notice", shown);
  }

  @Test
  void aRestoreShowsOnlyLocalTimes() throws Exception {
    perform("topics/~points", "").seesIn("tbody", "last-year");
    String listed = browser.text("tr:has([href*=last-year]) time");
    browser.pressIn("last-year", "Restore").seesIn("dialog", listed);
    browser.screenshotWithPhone("restore");
    browser.press("Review").seesIn("dialog .alert", "as of " + listed);
    browser.seesIn("dialog .command", listed.replace(' ', 'T'));
    assertFalse(browser.text("dialog").matches(".*\\dZ.*"), browser.text("dialog"));
    browser.screenshotWithPhone("restore-review");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          groups/jobs?group=mailer         | rejected
          groups/jobs?group=mailer         | Send back
          groups/configs?group=mailer      | Edit
          groups/lag?group=billing         | Reset
          groups/partitions?group=mailer   | jobs
          groups                           | billing
          topics/~points                   | Restore
          topics/orders/settings           | Edit
          topics/reminders/jobs            | Cancel
          topics                           | orders
          acls                             | Delete
          users                            | Set password
          quotas                           | Delete
          connections                      | Close
          transactions                     | Abort
          audit                            | console.login
          """)
  void aPhoneShowsEveryCellAndAction(String page, String shown) throws Exception {
    // The transactions and connections need a client, which may have lost its connection.
    producer.send(new ProducerRecord<>("payments", "open")).get();
    browser.open("/ui/" + page).seesIn("tbody", shown);
    browser.screenshot(fileName(page));
    browser.emulatePhone(fileName(page));
    try {
      browser.await("cells that fit", () -> browser.script(OUT_OF_SIGHT).equals(List.of()));
      assertTrue(browser.text("tbody").contains(shown), browser.text("tbody"));
    } finally {
      browser.endPhone();
    }
  }

  /**
   * Opens a page and performs steps on it. {@code name=text} fills a field, and {@code name:value}
   * picks an option. {@code [selector]}, {@code row > label} and {@code label} press a control.
   */
  private static Browser perform(String page, String steps) {
    browser.open("/ui/" + page);
    for (String step : Stream.of(steps.split(", ", -1)).filter(one -> !one.isEmpty()).toList()) {
      String[] parts = step.split("=|:| > ", 2);
      if (step.startsWith("[")) {
        browser.pressAt("main " + step);
      } else if (parts.length == 1) {
        browser.press(step);
      } else {
        switch (step.charAt(parts[0].length())) {
          case '=' -> browser.fill(parts[0], parts[1]);
          case ':' -> browser.choose(parts[0], parts[1]);
          default -> browser.pressIn(parts[0], parts[1]);
        }
      }
      // The next step must not find the same label on the page that is being replaced.
      browser.await("the response", () -> browser.count(PENDING) == 0);
    }
    return browser;
  }

  private static String fileName(String text) {
    return text.replaceAll("\\W+", "-");
  }
}
