package io.minikafka.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.bucket.Garage;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Interop;
import io.minikafka.suite.Poll;
import java.net.CookieManager;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every page fits a window of 1,280 pixels. {@code -Dbrowser.screenshots=DIR} saves them. */
@Interop
@Timeout(600)
class LongNamesIT {
  private static final String USER = "4f1c9a52-7be0-4d36-a8c4-90d2e6b35f78";
  private static final String TEAM = "/engineering/payments/settlement_and_reconciliation";
  private static final String TOPIC =
      "production.payments.settlement_instructions.europe_west.validated.v12";
  private static final String GROUP =
      "settlement_reconciliation_service.production.europe_west.blue";
  private static final String QUEUE = GROUP + ".jobs";

  private static final String PAGES =
      """
      ? topics topics/~points topics/~create topics/%1$s topics/%1$s/segments?partition=0 topics/%1$s/groups
      topics/%1$s/settings topics/%1$s/records topics/%1$s/records/detail?partition=0&offset=0
      topics/%1$s/records/produce topics/%1$s/delete schemas schemas/subject?subject=%1$s.old-value
      groups groups/lag?group=%2$s groups/members?group=%2$s groups/rebalances?group=%2$s
      groups/configs?group=%3$s groups/partitions?group=%3$s groups/jobs?group=%3$s
      groups/reset?group=%2$s transactions transactions/detail?id=%2$s connections
      connections/client connections/user
      users acls quotas audit broker verify backup bucket account login
      """
          .formatted(TOPIC, GROUP, QUEUE);

  /** A row of the record list is a preview, and expands on a click. */
  private static final String CUT_OFF =
      """
      return [...document.querySelectorAll('html, body *:not(.record > *, input, svg)')]
        .filter(e => e.scrollWidth > e.clientWidth + 1
          && (e.matches('html, .card') || getComputedStyle(e).overflowX !== 'visible'))
        .map(e => `${e.localName}.${e.className} by ${e.scrollWidth - e.clientWidth} px`).join();
      """;

  @TempDir Path dir;

  @Test
  void nothingIsCutOff() throws Exception {
    try (Garage garage = Garage.start(dir.resolve("garage"));
        var broker =
            BrokerProcess.startBy(
                S3Server.env(garage.environment()),
                dir.resolve("data"),
                "--bucket=" + S3Server.url(GROUP),
                "-Dminikafka.audit.enabled=true",
                "-Dminikafka.group.dead-letter-auto-create=true",
                "-Dminikafka.security.enabled=true",
                "-Dminikafka.security.super-users=" + USER,
                "-Dminikafka.security.admin-password-file="
                    + Files.writeString(dir.resolve("password"), "p"));
        var browser = new Browser(dir, broker.httpPort())) {
      createResources(broker);
      rejectAJob(broker);
      var text = new StringDeserializer();
      try (var consumer =
              new KafkaConsumer<>(
                  config(broker, GROUP, "auto.offset.reset", "earliest"), text, text);
          var producer =
              new KafkaProducer<>(
                  config(broker, GROUP, "transactional.id", GROUP),
                  new StringSerializer(),
                  new StringSerializer())) {
        consumer.subscribe(List.of(TOPIC));
        Poll.await(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
        consumer.commitSync();
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(TOPIC, USER, TEAM)).get();
        browser
            .open("/ui/")
            .fill("user", USER)
            .fill("password", "p")
            .press("Log in")
            .sees("Log out");
        assertEquals(List.of(), problems(browser));
      }
    }
  }

  private static List<String> problems(Browser browser) throws Exception {
    List<String> problems = new ArrayList<>();
    for (String page : PAGES.strip().split("\\s+", -1)) {
      String name = "page-" + page.replace(TOPIC, "t").replace(GROUP, "g").replaceAll("\\W+", "-");
      browser.open("/ui/" + page).await("the results", () -> browser.count("[aria-busy]") == 0);
      Object status =
          browser.script("return performance.getEntriesByType('navigation')[0].responseStatus");
      Object cut = browser.script(CUT_OFF);
      if (!status.equals(200L) || !cut.equals("")) {
        problems.add(name + ": " + status + " " + cut);
      }
      browser.screenshot(name);
    }
    return problems;
  }

  private static void createResources(BrokerProcess broker) {
    try (var admin =
        new Visitor(
            HttpClient.newBuilder().cookieHandler(new CookieManager()),
            "http://127.0.0.1:" + broker.httpPort())) {
      String changes =
          """
          login user admin password p
          users/create name %1$s password p repeated p groups %2$s
          quotas/set user %1$s produce 100MiB
          acls/create principal Group:%2$s host 2001:db8:85a3:8d3:1319:8a2e:370:7348 type TOPIC name %3$s operation DESCRIBE_CONFIGS
          topics/~create name %3$s partitions 1
          topics/%3$s/records/produce key %1$s value %2$s%2$s%2$s
          topics/~create name %3$s.old partitions 1
          topics/%3$s.old/records/produce value x
          topics/%3$s.old/delete
          schemas/register subject %3$s.old-value type AVRO schema {"type":"record","name":"%3$s","fields":[]} step confirm
          groups/configure?group=%4$s&key=share.auto.offset.reset value earliest
          groups/configure?group=%4$s&key=errors.deadletterqueue.topic.name value dlq.%3$s
          """
              .formatted(USER, TEAM, TOPIC, QUEUE);
      for (String line : changes.lines().toList()) {
        List<String> words = List.of(line.split(" "));
        admin.change("/ui/" + words.getFirst(), words.stream().skip(1).toArray(String[]::new));
      }
    }
  }

  private static void rejectAJob(BrokerProcess broker) throws Exception {
    var text = new StringDeserializer();
    try (var worker =
        new KafkaShareConsumer<>(
            config(broker, QUEUE, "share.acknowledgement.mode", "explicit"), text, text)) {
      worker.subscribe(List.of(TOPIC));
      Poll.await(() -> {
        var jobs = worker.poll(Duration.ofMillis(100));
        jobs.forEach(job -> worker.acknowledge(job, AcknowledgeType.REJECT));
        return !jobs.isEmpty();
      });
      worker.commitSync();
    }
  }

  private static Map<String, Object> config(
      BrokerProcess broker, String group, String key, String value) {
    return Map.of(
        "bootstrap.servers",
        "127.0.0.1:" + broker.port(),
        "security.protocol",
        "SASL_PLAINTEXT",
        "sasl.mechanism",
        "PLAIN",
        "sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"p\";"
            .formatted(USER),
        "client.id",
        GROUP,
        "group.id",
        group,
        "transaction.timeout.ms",
        600_000,
        key,
        value);
  }
}
