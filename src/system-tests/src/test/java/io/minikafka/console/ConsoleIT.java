package io.minikafka.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.minikafka.admin.v1.AppendRecord;
import io.minikafka.admin.v1.GroupServiceApplyOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceDescribeRequest;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServicePlanOffsetResetRequest;
import io.minikafka.admin.v1.LogServiceAppendRequest;
import io.minikafka.admin.v1.LogServiceGrpc;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.admin.v1.TopicPartitions;
import io.minikafka.admin.v1.TopicServiceCreateRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.console.ui.Url;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;

/** The views of a broker without security, in a browser. */
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleIT {
  /** Breaks out of HTML, attributes, URLs, templates and shell quotes if any is not escaped. */
  private static final String HOSTILE = "../<img src=x> \"a\" 'b' &amp; {c} 50%+?#";

  @TempDir static Path dir;
  private static BrokerProcess broker;
  private static ManagedChannel admin;
  private static Browser browser;
  private static Visitor visitor;

  @BeforeAll
  static void start() throws Exception {
    broker = BrokerProcess.start(dir.resolve("data"));
    admin = ManagedChannelBuilder.forAddress("127.0.0.1", broker.httpPort()).usePlaintext().build();
    visitor = new Visitor(HttpClient.newBuilder(), "http://127.0.0.1:" + broker.httpPort());
    browser = new Browser(dir, broker.httpPort());
  }

  @AfterAll
  static void stop() {
    admin.shutdownNow();
    visitor.close();
    broker.close();
    if (browser != null) {
      browser.close();
    }
  }

  @AfterEach
  void noScriptFailedAndNoNameBecameHtml() {
    browser.assertNoErrors();
    assertEquals(0, browser.count("main img, dialog img"));
  }

  @Test
  @Order(1)
  void anEmptyBrokerSaysWhatToDoNext() {
    browser.open("/").sees("Overview", "No lagging groups");
    assertEquals("/ui/", browser.location());
    browser.press("Groups").sees("No groups", "minikafka consume TOPIC --group NAME");
    browser.press("ACLs").sees("Security is off");
    browser.press("Broker").sees("Data directory", "minikafka.port " + broker.port());
    browser.open("/ui/topics/missing").sees("Not found", "missing");
  }

  @Test
  void aTopicIsCreatedChangedAndDeleted() {
    browser
        .open("/ui/topics")
        .press("Create topic")
        .fill("name", "<img src=x>")
        .press("Create topic");
    browser
        .seesIn("dialog .alert", "illegal character")
        .fill("name", "life")
        .fill("settings", "retention.ms=2h");
    browser.press("Create topic").sees("Created topic life.", "Retention 2h");
    append("life", 0, 7);

    browser.press("Add partitions").fill("partitions", "3").press("Review");
    browser
        .sees("minikafka topic alter life --partitions 3")
        .press("Back")
        .sees("It has 1 partition now");
    browser.press("Review").press("Add partitions").sees("life now has 3 partitions.", "Records 7");
    browser.pressIn("7", "1").sees("Segments of partition 0", "0 active 7");

    browser.open("/ui/topics/life/settings").pressIn("segment.bytes", "Edit").fill("value", "2MiB");
    browser.press("Review").sees("--config 'segment.bytes=2MiB'").press("Change setting");
    browser.sees("segment.bytes is now 2.0 MiB", "segment.bytes 2.0 MiB topic");

    browser.press("Delete records").fill("partition", "0").fill("before", "5").press("Review");
    browser.sees("Delete 5 records of life?", "minikafka topic delete-records --before 5 life 0");
    browser.press("Delete records").sees("Deleted 5 records.", "Records 2");

    // Cancel has the focus, so a stray Enter deletes nothing.
    browser.press("Delete topic").sees("This deletes 2 records", "minikafka topic delete life");
    browser.keys(Keys.ENTER).await("a closed dialog", () -> browser.count("dialog[open]") == 0);
    browser
        .press("Delete topic")
        .sees("Delete topic life?")
        .press("Delete topic")
        .sees("Deleted topic life.");
    assertFalse(browser.text("#topics-table").contains("life"));
  }

  @Test
  void compactedRecordsAreNotCounted() {
    visitor.change(
        "/ui/topics/~create",
        "name",
        "compacted",
        "partitions",
        "1",
        "settings",
        "cleanup.policy=compact\nsegment.bytes=1KiB\nmin.cleanable.dirty.ratio=0");
    for (int batch = 0; batch < 4; batch++) {
      append("compacted", 0, 10);
    }

    // Each batch fills a segment, and the active one is not compacted.
    browser.open("/ui/topics/compacted").seesIn("#tiles", "Records 20");
    browser.press("Delete topic").sees("This deletes 20 records");
    String review = visitor.post("/ui/topics/compacted/delete-records", "before", "25").body();
    assertTrue(review.contains("Delete 5 records of compacted?"), review);
    browser
        .open("/ui/topics?q=compacted")
        .sees("Offsets Size Retention Cleanup compacted online 1");
  }

  @Test
  void markersAndAbortedRecordsAreNotCounted() {
    create("ledger", 1);
    writeTransactions("ledger", "one", "aborted", "two");

    browser.open("/ui/topics/ledger").seesIn("tbody", "0 online 0 6 2");
    browser.press("Delete records").fill("before", "4").press("Review");
    browser.sees("Delete 1 record of ledger?").press("Delete records");
    browser.sees("Deleted 1 record.").seesIn("#tiles", "Records 1");
  }

  @Test
  void aLargePartitionGetsAnUpperBoundAndADividedBatchIsCounted() {
    create("large", 2);
    var settings =
        Map.<String, Object>of(
            "bootstrap.servers", "127.0.0.1:" + broker.port(), "linger.ms", 60_000);
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < 18; i++) {
        var _ = producer.send(new ProducerRecord<>("large", 0, null, "x".repeat(1_000_000)));
        var _ = producer.send(new ProducerRecord<>("large", 1, null, "in one batch"));
      }
    }

    assertTrue(visitor.get("/ui/topics/large").body().contains("≤ 36"));
    assertTrue(visitor.get("/ui/topics/large/delete").body().contains("deletes up to 36 records"));
    String review =
        visitor.post("/ui/topics/large/delete-records", "partition", "1", "before", "4").body();
    assertTrue(review.contains("Delete 4 records"), review);
    visitor.change("/ui/topics/large/delete");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "retention.ms | unlimited | unlimited",
        "max.compaction.lag.ms | unlimited | unlimited",
        "local.retention.bytes | unlimited | unlimited",
        "retention.bytes | 1.5 GiB | 1.5 GiB",
        "retention.ms | 7 d | 7d",
        "segment.ms | 1d 12h | 1d 12h",
        "flush.messages | 5,011 | 5011"
      })
  void aSettingIsAcceptedAsPagesPrintIt(String key, String typed, String shown) {
    visitor.post(
        "/ui/topics/~create",
        "name",
        "printed",
        "partitions",
        "1",
        "settings",
        "local.retention.bytes=1\nflush.messages=1");
    String review = visitor.post("/ui/topics/printed/configure?key=" + key, "value", typed).body();
    assertTrue(review.matches("(?s).*Afterwards</dt><dd><[^>]*>" + shown + "<.*"), review);
  }

  @Test
  void aNewRetentionOfUnderASecondNeedsAUnit() {
    String advice = "7d for days or 7ms";
    String create = "/ui/topics/~create";
    String page =
        visitor
            .post(create, "name", "typo", "partitions", "1", "settings", "Retention.ms = 7")
            .body();
    assertTrue(page.contains(advice), page);
    visitor.post(create, "name", "typo", "partitions", "1", "settings", "retention.ms=8ms");

    String configure = "/ui/topics/typo/configure?key=retention.ms";
    page = visitor.post(configure, "value", "7").body();
    assertTrue(page.contains(advice), page);
    for (String accepted : List.of("8", "7ms", "1000", "")) {
      page = visitor.post(configure, "value", accepted).body();
      assertTrue(page.contains("Afterwards"), page);
    }
    visitor.change("/ui/topics/typo/delete");
  }

  @Test
  void aCountIsAcceptedAsPagesPrintItAndAChangeWithoutEffectIsRefused() {
    create("counted", 2);
    for (int batch = 0; batch < 11; batch++) {
      append("counted", 0, 100);
    }
    commit("counter", "counted", 0);

    String reset = "/ui/groups/reset?group=counter";
    String plan =
        visitor
            .post(reset, "to", "shift", "shift", "1,011", "topic", "counted", "partitions", "0-1")
            .body();
    assertTrue(plan.contains("skip up to 1,011 records"), plan);
    String grow = visitor.post("/ui/topics/counted/add-partitions", "partitions", "2").body();
    assertTrue(grow.contains("already has 2 partitions"), grow);
    String delete = visitor.post("/ui/topics/counted/delete-records", "before", "0").body();
    assertTrue(delete.contains("no records to delete before offset 0"), delete);
    visitor.change("/ui/topics/counted/delete");
  }

  @Test
  void aListIsFilteredSortedAndPagedInItsUrl() {
    create("wide", 120);
    append("wide", 77, 3);

    browser.open("/ui/topics/wide").sees("1–50 of 120").press("Next").sees("51–100 of 120");
    assertEquals("/ui/topics/wide?page=2", browser.location());
    browser.press("Size").seesIn("tbody tr", "77 online");

    browser.open("/ui/topics").keys("/").keys("WID");
    browser.await("the filter in the URL", () -> browser.location().equals("/ui/topics?q=WID"));
    browser
        .await("one row", () -> browser.count("tbody tr") == 1)
        .seesIn("tbody", "wide online 120 1 3");
  }

  @Test
  void onePartitionIsResetAfterAPreviewAndTheResetIsUndone() {
    create("orders", 2);
    append("orders", 0, 10);
    append("orders", 1, 10);
    commit(HOSTILE, "orders", 6);

    browser.open("/ui/topics/orders/groups").press(HOSTILE).seesIn("h1", HOSTILE).sees("Lag 8");
    browser
        .pressIn("orders\t1", "Reset")
        .choose("to", "shift")
        .fill("shift", "-4")
        .press("Preview");
    browser.sees(
        "read up to 4 records again",
        "orders 1 6 2 4 0",
        "minikafka group reset '../<img src=x> \"a\" '\\''b'\\'' &amp; {c} 50%+?#' --shift-by=-4 --topic orders:1");
    assertEquals(List.of(6L, 6L), committed(HOSTILE));
    browser.press("Reset offsets").sees("Reset 1 partition.", "Lag 12");
    assertEquals(List.of(6L, 2L), committed(HOSTILE));

    browser
        .press("Undo reset")
        .sees("orders 1 2 6 0 4")
        .press("Undo reset")
        .sees("Restored the offsets of 1 partition.");
    assertEquals(List.of(6L, 6L), committed(HOSTILE));
    assertFalse(browser.text("main header").contains("Undo reset"));
    assertTrue(browser.text("main header").contains("Reset offsets"));

    browser
        .press("Delete group")
        .sees("2 committed offsets")
        .press("Delete group")
        .sees("Deleted group " + HOSTILE);
  }

  @Test
  void aLagIncludesPartitionsWithRecordsAndNoCommit() {
    create("uneven", 3);
    append("uneven", 0, 5);
    commit("sparse", "uneven", 5, 0);
    browser.open("/ui/topics/uneven/groups").seesIn("#groups-table", "sparse");
    assertFalse(browser.text("#groups-table").contains("≤"));
    browser.open("/ui/").sees("Groups furthest behind");
    assertFalse(browser.text("#lagging-groups-table").contains("sparse"));

    append("uneven", 2, 5);

    browser.open("/ui/").seesIn("#lagging-groups-table", "sparse ≤ 5");
    browser.open("/ui/topics/uneven/groups").seesIn("#groups-table", "≤ 5");
    browser.open("/ui/groups?q=sparse").seesIn("#groups-table", "≤ 5");
    browser.press("sparse").press("Delete group").sees("1 committed offset");
    browser.press("Delete group").sees("Deleted group sparse");
  }

  @Test
  void withoutABucketNothingOffersRecoveryPoints() {
    create("bucketless", 1);
    browser.open("/ui/topics").seesIn("main header", "Create topic");
    assertFalse(browser.text("main").contains("Deleted topics"));
    browser.open("/ui/topics/bucketless").seesIn("main header", "Delete topic");
    assertFalse(browser.text("main").contains("Recovery points"));
  }

  @Test
  void aGroupIsMovedPastTheRecordAfterItsOffset() {
    create("poison", 1);
    // Offset 1 is a commit marker, 2 an aborted record and 3 its marker.
    writeTransactions("poison", "good", "aborted", "bad", "later");
    commit("stuck", "poison", 1);
    String skip = "/ui/groups/skip?group=stuck&topic=poison&partition=0";

    browser.open("/ui/groups/lag?group=stuck").pressIn("poison", "1").seesIn("h1", "offset 2");
    browser.open("/ui/groups/lag?group=stuck").pressIn("poison", "Skip record");
    browser.seesIn("dialog", "from 1 to 3", "was aborted").press("Choose offset 4");
    browser.seesIn("dialog", "Value bad", "from offset 2 on", "--to-offset 5 --topic poison:0");
    browser.press("Skip record").sees("Skipped offset 4 of poison partition 0.");
    assertEquals(List.of(5L), committed("stuck"));

    // A second click, or a dialog that stayed open, skips nothing more.
    assertTrue(visitor.post(skip, "committed", "1", "record", "6").body().contains("has moved"));
    assertTrue(visitor.get(skip + "&offset=4").body().contains("already past this record"));
    assertEquals(List.of(5L), committed("stuck"));
  }

  @Test
  void aGroupWithoutACommitIsMovedPastItsFirstRecord() throws IOException {
    create("partial", 3);
    append("partial", 0, 21);
    append("partial", 1, 5);
    commit("partial", "partial", 2, 1);

    browser
        .open("/ui/groups/lag?group=partial")
        .seesIn("tbody", "partial 0 – no commit 21 ≤ 21", "partial 2 – no commit 0 0")
        .seesIn("#tiles", "Lag ≤ 24 includes partitions with no commit")
        .screenshot("no-commit");
    assertEquals(List.of(2L), committed("partial"));

    browser.open("/ui/groups/skip?group=partial&topic=partial&partition=0");
    browser.sees("from 0 to 1").press("Skip record").sees("Skipped offset 0");
    assertEquals(List.of(1L, 2L), committed("partial"));
  }

  @Test
  void showsTheRetentionThatAppliesToEachTopic() throws IOException {
    Map.of(
            "kept-a",
            "retention.ms=7d\nretention.bytes=1GiB",
            "kept-b",
            "retention.ms=7d\ncleanup.policy=compact",
            "kept-c",
            "")
        .forEach((name, settings) ->
            visitor.change(
                "/ui/topics/~create", "name", name, "partitions", "1", "settings", settings));

    browser
        .open("/ui/topics?q=kept-")
        .seesIn("tbody", "7d or 1.0 GiB delete kept-b", "– compact kept-c", "unlimited delete")
        .screenshot("topics");
    browser.open("/ui/topics/kept-a/settings").sees("up to two more segments");
  }

  @Test
  void showsALinkInEachWarning() throws IOException {
    browser.open("/ui/").seesIn("#attention", "Authentication is disabled").screenshot("overview");
    assertEquals(0, browser.count("#attention .warning:not(:has(a))"));
    browser.press("Settings").sees("Changed settings");
  }

  @Test
  void showsTheMenuOnAPhoneOnlyOnRequest(@TempDir Path profile) throws Exception {
    try (var phone = new Browser(profile, broker.httpPort())) {
      phone.open("/ui/").emulatePhone("menu-closed");
      assertEquals(
          false, phone.script("return document.querySelector('aside nav').checkVisibility()"));
      phone.press("Menu").emulatePhone("menu-open");
      phone.press("Quotas").seesIn("h1", "Quotas").assertNoErrors();
    }
  }

  @Test
  void aGroupConfigIsChangedAndReset() {
    create("tuned", 1);
    commit("tuned", "tuned", 0);

    browser.open("/ui/groups/lag?group=tuned").press("Configs").sees("only to members with");
    browser.pressIn("consumer.session", "Edit").fill("value", "2 h").press("Change config");
    browser.seesIn("dialog .alert", "must be 100 to 1800000").fill("value", "1m 30s");
    browser.press("Change config").seesIn("tbody", "consumer.session.timeout.ms 1m 30s group");
    browser.pressIn("consumer.session", "Edit").fill("value", "").press("Change config");
    browser.seesIn("tbody", "consumer.session.timeout.ms 45s default");
  }

  @Test
  @Slow
  void aRunningGroupShowsItsMembersAndIsResetOnlyByForce() {
    create("live", 1);
    append("live", 0, 3);
    var settings =
        Map.<String, Object>of(
            "bootstrap.servers", "127.0.0.1:" + broker.port(),
            "group.id", "running",
            "group.protocol", "consumer",
            "client.id", "<img src=x>",
            "enable.auto.commit", false,
            "auto.offset.reset", "earliest");
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("live"));
      browser.await("records", () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
      consumer.commitSync();

      browser
          .open("/ui/groups")
          .press("running")
          .press("Members")
          .sees("<img src=x> live 127.0.0.1 live:0");
      browser.press("Rebalances").sees("Moved partitions");
      browser
          .press("Reset offsets")
          .press("Preview")
          .sees("1 running member", "--to-earliest --force");
      // A commit after the preview must not make the reset fail.
      consumer.commitSync(Map.of(new TopicPartition("live", 0), new OffsetAndMetadata(2)));
      browser.toggle("force").press("Reset offsets").sees("Reset 1 partition.");
      assertEquals(List.of(0L), committed("running"));

      browser.await("a member", () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
      browser.open("/ui/groups/lag?group=running").pressIn("live", "Skip record");
      browser.sees("The group is running.", "--force").toggle("force").press("Skip record");
      browser.sees("Skipped offset 0");
      List<Long> read = new ArrayList<>();
      browser.await(
          "the records after it",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.offset()));
            return read.contains(2L);
          });
      assertEquals(List.of(1L, 2L), read);

      browser
          .press("Connections")
          .pressIn("<img src=x>", "Close")
          .sees("minikafka connections close");
      browser.press("Close connection").sees("Closed connection");
    }
  }

  @Test
  void anOpenTransactionIsAborted() {
    create("payments", 1);
    var settings =
        Map.<String, Object>of(
            "bootstrap.servers",
            "127.0.0.1:" + broker.port(),
            "client.id",
            "payer",
            "transaction.timeout.ms",
            600_000,
            "transactional.id",
            HOSTILE);
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      var _ = producer.send(new ProducerRecord<>("payments", "1"));
      producer.flush();

      browser.open("/ui/transactions").press(HOSTILE).sees("ongoing", "payments 0");
      browser.press("Abort").sees("minikafka transaction abort").press("Abort transaction");
      browser.sees("Aborted the transaction of " + HOSTILE).seesIn("tbody", "abort");
    }
  }

  @Test
  void corruptionIsFoundByVerifyAndRepaired() throws IOException {
    String id = create("rotten", 1);
    for (int batch = 0; batch < 3; batch++) {
      append("rotten", 0, 5);
    }
    browser
        .open("/ui/verify")
        .fill("topic", "rotten")
        .keys(Keys.ENTER)
        .sees("in 1 partition and found no problems");

    Path segment = dir.resolve("data", id, "0", "%020d.log".formatted(0));
    try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(file.length() / 2);
      file.writeLong(-1);
    }
    browser.keys(Keys.ENTER).sees("found 1 problem", "rotten partition 0: offsets 5 to 9");
    browser
        .open("/ui/")
        .sees("Topic rotten has 1 corrupt range")
        .press("Repair")
        .sees("Known corruption");
    browser
        .pressIn("rotten", "Repair")
        .press("Review")
        .sees("minikafka log repair --skip 5 rotten 0");
    browser.press("Repair").sees("Repaired. Removed up to 5 records (offsets 5 to 9).");
    browser.press("Close").sees("No known corruption");
  }

  @Test
  @Slow
  void aBackupIsDownloaded() throws Exception {
    browser.open("/ui/backup").press("Download backup");
    var downloads = dir.resolve("downloads").toFile();
    browser.await(
        "the file",
        () ->
            downloads.exists() && downloads.list((_, name) -> name.endsWith(".backup")).length > 0);
    Path file = downloads.listFiles((_, name) -> name.endsWith(".backup"))[0].toPath();

    Path output = dir.resolve("verify.out");
    Process verify =
        new ProcessBuilder(System.getProperty("it.launcher"), "backup", "verify", file.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    assertEquals(0, verify.waitFor(), Files.readString(output));
  }

  /** Last, because the charts need two samples. */
  @Test
  @Order(Integer.MAX_VALUE)
  void theOverviewAndAGroupDrawTheirHistoryAndRefresh() {
    create("charted", 1);
    append("charted", 0, 9);
    browser.open("/ui/").await("three charts", () -> browser.count("canvas") == 3);
    commit("slow", "charted", 2);
    browser.seesIn("#lagging-groups-table", "slow 7");
    assertEquals(3, browser.count("canvas"));

    browser.open(Url.of("groups/lag").with("group", "slow")).sees("Lag in offsets", "Lag 7");
    assertTrue(
        browser.text("#tiles").matches(".*Unread deleted in \\d+d.*"), browser.text("#tiles"));
  }

  private static String create(String topic, int partitions) {
    var request =
        TopicServiceCreateRequest.newBuilder()
            .setName(topic)
            .setPartitionCount(partitions)
            .putSettings("retention.ms", "7d");
    return TopicServiceGrpc.newBlockingStub(admin).create(request.build()).getTopic().getId();
  }

  private static void append(String topic, int partition, int count) {
    var request = LogServiceAppendRequest.newBuilder().setTopic(topic).setPartition(partition);
    for (int i = 0; i < count; i++) {
      request.addRecords(
          AppendRecord.newBuilder()
              .setKey(ByteString.copyFromUtf8("key" + i))
              .setValue(ByteString.copyFromUtf8("x".repeat(200))));
    }
    var _ = LogServiceGrpc.newBlockingStub(admin).append(request.build());
  }

  /** Writes each value in a transaction of its own, and aborts that of "aborted". */
  private static void writeTransactions(String topic, String... values) {
    var settings =
        Map.<String, Object>of(
            "bootstrap.servers", "127.0.0.1:" + broker.port(), "transactional.id", topic);
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      for (String value : values) {
        producer.beginTransaction();
        var _ = producer.send(new ProducerRecord<>(topic, value));
        producer.flush();
        if (value.equals("aborted")) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }
  }

  private static void commit(String group, String topic, long offset, Integer... partitions) {
    var groups = GroupServiceGrpc.newBlockingStub(admin);
    var plan =
        GroupServicePlanOffsetResetRequest.newBuilder()
            .setGroup(group)
            .addPartitions(
                TopicPartitions.newBuilder().setTopic(topic).addAllPartitions(List.of(partitions)))
            .setOffset(offset);
    String token = groups.planOffsetReset(plan.build()).getToken();
    var _ =
        groups.applyOffsetReset(
            GroupServiceApplyOffsetResetRequest.newBuilder().setToken(token).build());
  }

  private static List<Long> committed(String group) {
    return GroupServiceGrpc.newBlockingStub(admin)
        .describe(GroupServiceDescribeRequest.newBuilder().setGroup(group).build())
        .getPartitionsList()
        .stream()
        .filter(PartitionLag::hasCommittedOffset)
        .map(PartitionLag::getCommittedOffset)
        .toList();
  }
}
