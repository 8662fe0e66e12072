package io.minikafka.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.minikafka.admin.v1.AclServiceCreateRequest;
import io.minikafka.admin.v1.AclServiceGrpc;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.LogServiceAppendRequest;
import io.minikafka.admin.v1.LogServiceGrpc;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.ScheduleServiceGrpc;
import io.minikafka.admin.v1.ScheduleServiceListJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceListRequest;
import io.minikafka.admin.v1.ScheduleServiceSendJobsRequest;
import io.minikafka.admin.v1.SchemaServiceGrpc;
import io.minikafka.admin.v1.SchemaServiceRegisterRequest;
import io.minikafka.admin.v1.TopicServiceCreateRequest;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.UserServiceCreateRequest;
import io.minikafka.admin.v1.UserServiceGrpc;
import io.minikafka.bucket.Garage;
import io.minikafka.bucket.S3Server;
import io.minikafka.cli.output.Formats;
import io.minikafka.it.fixture.BrokerProcess;
import java.io.RandomAccessFile;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The console shows and changes waiting jobs, and none of its actions runs or strands one. */
@Timeout(180)
class SchedulesIT {
  private static final String TARGET = "schedule.target.topic";
  private static final String JOBS = "#job-results table";
  private static final String LOGIN =
      "Basic " + Base64.getEncoder().encodeToString("admin:p".getBytes(UTF_8));

  @SuppressWarnings("TimeInStaticInitializer") // The class shares one broker and its jobs.
  private static final Instant NOW = Instant.now().truncatedTo(ChronoUnit.SECONDS);

  private static final Instant DUE = NOW.plus(Duration.ofDays(30)).plusMillis(250);

  @TempDir static Path dir;
  private static Garage garage;
  private static BrokerProcess broker;
  private static ManagedChannel admin;
  private static Browser browser;

  /**
   * @param value null for a cancellation
   */
  private record Job(String key, @Nullable String value, Instant due) {}

  @BeforeAll
  static void start() throws Exception {
    garage = Garage.start(dir.resolve("garage"));
    broker =
        BrokerProcess.startBy(
            S3Server.env(garage.environment()),
            dir.resolve("data"),
            "--bucket=" + S3Server.url("console"),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file="
                + Files.writeString(dir.resolve("password"), "p"));
    var login = new Metadata();
    login.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), LOGIN);
    admin =
        ManagedChannelBuilder.forAddress("127.0.0.1", broker.httpPort())
            .usePlaintext()
            .intercept(MetadataUtils.newAttachHeadersInterceptor(login))
            .build();
    browser = new Browser(dir, broker.httpPort());
    logIn("admin");
  }

  @AfterAll
  static void stop() throws Exception {
    if (admin != null) {
      admin.shutdownNow();
    }
    try (var _ = garage;
        var _ = broker;
        var _ = browser) {
      // Closes those that have started, in reverse order.
    }
  }

  @AfterEach
  void deleteSchedules() {
    ScheduleServiceGrpc.newBlockingStub(admin)
        .list(ScheduleServiceListRequest.getDefaultInstance())
        .getSchedulesList()
        .forEach(schedule -> deleteTopic(schedule.getTopic()));
    browser.assertNoErrors();
  }

  @Test
  void oneJobIsFoundRunAndCancelled() throws Exception {
    createSchedule("remind", order(16, 7), order(17, 7), order(18, 8), order(19, 8));
    append("remind", new Job("order-17", null, NOW));

    browser.open("/ui/topics").pressIn("remind", "running").seesIn(JOBS, "order-16", "order-19");
    assertEquals(3, browser.count(JOBS + " tbody tr"));
    assertFalse(browser.text("main").contains("Add partitions"));
    screenshot("jobs");
    browser.fill("q", "order-17").press("Search").sees("Cancelled, and not delivered");
    screenshot("key");
    browser.fill("q", "order-99").press("Search").sees("it never existed");

    browser.press("Jobs").seesIn(JOBS, "order-16").pressIn("order-18", "Run now");
    browser.seesIn("dialog", "Run this job now?", "order-18");
    screenshot("run");
    browser.press("Run now").seesIn("#notice", "Made the job due now.");
    browser.await("its delivery", () -> keys("remind.out").equals(List.of("order-18")));

    browser.pressIn("order-19", "Cancel job").seesIn("dialog", "order-19");
    browser.press("Cancel job").seesIn("#notice", "Cancelled the job.");

    browser.pressIn("order-16", "Cancel job").seesIn("dialog", "order-16");
    append("remind", order(16, 9));
    browser.press("Cancel job").sees("Nothing was changed: the job was replaced.");
    assertEquals(List.of(order(16, 9)), waiting("remind"));
  }

  @Test
  void aConfirmationChangesOnlyTheJobsOfItsPreview() throws Exception {
    createSchedule("bulk");
    IntStream.range(0, 65).forEach(i -> append("bulk", order(2 * i, 0), order(2 * i + 1, 1)));
    browser.open("/ui/topics/bulk/jobs").press("Next").seesIn(JOBS, "order-50", "order-99");
    browser.press("Field filter, columns and formats").fill("filter", "value.customer = 1");
    browser.press("Search").seesIn("#problem", "filter");
    assertEquals("value.customer = 1", fieldValue("filter"));

    browser.fill("filter", "value.customer == 1").fill("columns", "value.customer").press("Search");
    browser.press("Cancel matches").seesIn("dialog", "Cancel 65 jobs of bulk?", "order-1 ");
    screenshot("cancel-matches");
    append("bulk", order(200, 1), order(3, 1));
    browser.press("Cancel jobs").seesIn("dialog", "Cancelled 64 jobs.", "1 of the 65");
    screenshot("cancelled-matches");
    List<Job> left = waiting("bulk");
    assertEquals(67, left.size());
    assertEquals(
        List.of(order(3, 1), order(200, 1)),
        left.stream().filter(job -> "{\"customer\":1}".equals(job.value)).toList());

    browser.press("Close").seesIn(JOBS, "order-200").press("Run matches");
    browser.seesIn("dialog", "Run 2 jobs of bulk now?").press("Run now").sees("2 jobs due now.");
    browser.await("their delivery", () -> keys("bulk.out").size() == 2);
  }

  @Test
  void aConfirmationLeavesALaterScheduleOfTheSameNameAlone() {
    createSchedule("again", order(1, 1));
    browser.open("/ui/topics/again/jobs/cancel-matches?q=order").sees("Cancel 1 job of again?");
    deleteTopic("again");
    createTopic("again", TARGET, "again.out");
    append("again", order(2, 1));
    browser.press("Cancel job").sees("was deleted and created again");
    assertEquals(List.of(order(2, 1)), waiting("again"));
  }

  @Test
  void aDialogOfOneJobLeavesALaterScheduleOfTheSameNameAlone() {
    createSchedule("single", order(1, 1));
    browser.open("/ui/topics/single/jobs").pressIn("order-1", "Cancel job").sees("this job?");
    var other = new Job("other", "v", order(1, 1).due);
    deleteTopic("single");
    createTopic("single", TARGET, "single.out");
    append("single", other);
    browser.press("Cancel job").sees("was deleted and created again");
    assertEquals(List.of(other), waiting("single"));
  }

  @Test
  void aConversionLeavesALaterTopicOfTheSameNameAlone() {
    createTopic("twice.out");
    createTopic("twice");
    browser.open("/ui/topics/twice/jobs/convert").fill("target", "twice.out").press("Review");
    browser.sees("cannot be undone");
    deleteTopic("twice");
    createTopic("twice");
    browser.press("Convert").seesIn(".alert.bad", "twice");
    browser.open("/ui/topics/twice/settings").sees("Convert to schedule");
  }

  @Test
  void aPauseWithOverdueJobsIsNamedUntilItEnds() throws Exception {
    createSchedule("held");
    browser.open("/ui/topics/held/jobs").sees("No waiting jobs").press("Pause");
    browser.seesIn("dialog", "Pause held?").press("Pause").seesIn("#notice", "Paused held.");
    append("held", new Job("late", "v", NOW));
    browser.open("/ui/").sees("Schedule 'held'", "paused").press("Jobs");
    browser.seesIn("#schedule .warning", "paused, and jobs are overdue");
    screenshot("paused");
    browser.press("Resume").seesIn("dialog", "delivered at once").press("Resume");
    browser.await("its delivery", () -> keys("held.out").equals(List.of("late")));
  }

  @Test
  void aScheduleIsCreatedAndItsMisspeltTargetIsNamed() throws Exception {
    createTopic("mails");
    browser.open("/ui/topics").press("Create topic").fill("name", "mails.later");
    browser.fill("target", "mials").fill("partitions", "2").press("Create topic");
    browser.seesIn("dialog", "must be 1");
    assertEquals("mials", fieldValue("target"));
    screenshot("create");
    browser.fill("partitions", "1").press("Create topic").seesIn("#notice.warning", "'mials'");
    browser.seesIn("#schedule .bad", "'mials' does not exist");
    browser.open("/ui/").sees("Schedule 'mails.later'", "'mials' does not exist");
    browser.open("/ui/topics").seesIn("#topics-table", "blocked");
    screenshot("topics");

    String configure = "/ui/topics/mails.later/configure?key=" + TARGET;
    browser.open(configure).fill("value", "mail").press("Review").sees("'mail' does not exist");
    browser.open(configure).fill("value", "").press("Review").press("Change setting");
    browser.sees("Log out", "now empty").press("Jobs").seesIn("#schedule", "has no target");
  }

  @Test
  void previewsSayWhatHappensToJobs() {
    createSchedule("doomed", order(1, 1));
    browser.open("/ui/topics/doomed/delete").sees("deleting it cancels");
    browser.open("/ui/topics/doomed/delete-records").press("Review").sees("cancels their jobs");
    browser.open("/ui/topics/doomed.out/delete").sees("jobs of schedule 'doomed' wait");
    browser.open("/ui/topics/doomed.out/configure?key=confluent.value.schema.validation");
    browser.fill("value", "true").press("Review").sees("jobs of schedule 'doomed' wait");
  }

  @Test
  void aRepairSaysThatItPausesTheSchedule() throws Exception {
    createTopic("torn.out");
    String id = createTopic("torn", TARGET, "torn.out");
    IntStream.range(0, 3).forEach(i -> append("torn", new Job("k" + i, "x".repeat(500), DUE)));
    Path segment = dir.resolve("data", id, "0", "%020d.log".formatted(0));
    try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(file.length() / 2);
      file.writeLong(-1);
    }
    browser.open("/ui/verify").fill("topic", "torn").keys(Keys.ENTER).sees("found 1 problem");
    browser.press("Repair").press("Review").seesIn("dialog", "it pauses the schedule");
    browser.press("Repair").seesIn("#repair-progress", "Repaired.", "it pauses the schedule");
  }

  @Test
  void aRestoreLeadsToTheJobsOfThePausedSchedule() throws Exception {
    createSchedule("lost", order(1, 1));
    deleteTopic("lost");
    browser.await(
        "a recovery point",
        () -> browser.open("/ui/topics/~points?topic=lost").text("tbody").contains("Restore"));
    browser.press("Restore").fill("name", "found").press("Review").sees("a paused schedule");
    browser.press("Restore topic").seesIn("#restore-progress", "a paused schedule");
    screenshot("restored");
    browser.press("Jobs").seesIn(JOBS, "order-1").seesIn("#schedule", "has no target");
  }

  @Test
  void aConversionNeedsItsConfirmation() throws Exception {
    createTopic("early.out");
    createTopic("early");
    append("early", new Job("stranded", "v", NOW));
    browser.open("/ui/topics/early/settings").press("Convert to schedule");
    browser.fill("target", "early.out").press("Review");
    browser.seesIn("dialog", "cannot be undone", "1 record will run as");
    screenshot("convert");
    assertEquals(List.of(), keys("early.out"));
    browser.press("Convert").seesIn("#notice", "early is now a schedule.");
    browser.await("its delivery", () -> keys("early.out").equals(List.of("stranded")));
  }

  @Test
  void aNewJobGetsADueTime() {
    createSchedule("added");
    browser.open("/ui/topics/added/jobs").press("Add job").fill("key", "k").fill("value", "text");
    browser.fill("due", "30d").press("Add job").seesIn("dialog", "'30d' is not a time");
    browser.fill("due", DUE.toString()).press("Add job").seesIn(JOBS, "text");
    assertEquals(List.of(new Job("k", "text", DUE)), waiting("added"));
  }

  @Test
  void anEditKeepsTheDueTimeAndRevivesNoJob() throws Exception {
    createSchedule("typed", new Job("k", "tpyo", DUE));
    browser.open("/ui/topics/typed/records/detail?partition=0&offset=0").press("Edit");
    // With this header, the next edit must still stay in the schedule.
    browser.fill("value", "typo").fill("headers", "kafka_dlt-original-topic=elsewhere");
    screenshot("edit");
    browser.press("Produce").seesIn("#notice", "Added the job to typed");
    assertEquals(List.of(new Job("k", "typo", DUE)), waiting("typed"));

    String edit = "/ui/topics/typed/records/produce?partition=0&offset=";
    browser.open(edit + 1).fill("due", DUE.plusSeconds(60).toString()).press("Produce");
    browser.seesIn("#notice", "Added the job to typed");
    assertEquals(List.of(new Job("k", "typo", DUE.plusSeconds(60))), waiting("typed"));

    append("typed", new Job("k", null, NOW));
    browser.open(edit + 2).seesIn("#hint-to-topic", "not a waiting job").fill("to-topic", "typed");
    browser.press("Produce").seesIn(".dialog .alert.bad", "not a waiting job");
    assertEquals(List.of(), waiting("typed"));
    assertEquals(List.of(), keys("typed.out"));
  }

  @Test
  void aRecurringJobIsShownEditedRunAndCancelled() throws Exception {
    createSchedule("digest");
    var request = ScheduleServiceSendJobsRequest.newBuilder().setTopic("digest");
    request.getRecurrenceBuilder().setCron("@yearly").setZone("Europe/Berlin");
    request
        .addJobsBuilder()
        .setKey(ByteString.copyFromUtf8("k"))
        .setValue(ByteString.copyFromUtf8("old"));
    ScheduleServiceGrpc.newBlockingStub(admin).sendJobs(request.build());
    Instant due = waiting("digest").getFirst().due;

    String edit = "/ui/topics/digest/records/produce?partition=0&offset=0";
    browser.open(edit).fill("headers", "minikafka.cron=61 * * * *").press("Produce");
    browser.seesIn(".dialog .alert.bad", "must be 0 to 59");
    browser.open(edit).fill("value", "new").press("Produce").seesIn("#notice", "Added the job");
    browser.open("/ui/topics/digest/jobs").seesIn(JOBS, "new", "@yearly (Europe/Berlin)");
    screenshot("recurring");

    browser.pressIn("@yearly", "Run now").seesIn("dialog", "This adds one run.");
    browser.press("Run now").seesIn("#notice", "Made the job due now.");
    browser.await("its delivery", () -> keys("digest.out").equals(List.of("k")));
    browser.await(
        "its next run", () -> waiting("digest").equals(List.of(new Job("k", "new", due))));

    browser.open("/ui/topics/digest/jobs").seesIn(JOBS, "@yearly").pressIn("@yearly", "Cancel job");
    browser.seesIn("dialog", "This ends all runs.").press("Cancel job").sees("Cancelled the job.");
    assertEquals(List.of(), waiting("digest"));
  }

  @Test
  void aRecordOfAnotherTopicGetsADueTimeOnlyInASchedule() {
    createSchedule("retry");
    createTopic("failed");
    append("failed", new Job("k", "v", NOW));
    String edit = "/ui/topics/failed/records/produce?partition=0&offset=0";
    browser.open(edit).sees("Partition");
    browser.await("a form without a due time", () -> !browser.text("main").contains("Due time"));
    browser.fill("to-topic", "retry" + Keys.TAB).fill("due", DUE.toString()).press("Produce");
    browser.seesIn("#notice", "Added the job to retry");
    assertEquals(List.of(new Job("k", "v", DUE)), waiting("retry"));
  }

  @Test
  void resendingKeepsDueTimesAndSkipsCancelledJobs() throws Exception {
    createSchedule("from", order(1, 1), order(2, 1), new Job("order-2", null, NOW));
    createSchedule("to");
    browser.open("/ui/topics/from/records").sees("cancelled and delivered").press("Resend all");
    browser.seesIn("dialog", "keeps its due time").fill("to-topic", "to").press("Review");
    browser
        .seesIn("dialog", "Resend 1 record to to?", "skips 2 records")
        .press("Resend")
        .sees("Resent 1 record");
    assertEquals(List.of(order(1, 1)), waiting("to"));

    String resend = "/ui/topics/from/records/resend?partition=0&offset=";
    browser.open(resend + 0).sees("Due time", "keeps its due time");
    screenshot("resend");
    browser.fill("to-topic", "from.out").press("Resend").sees("is the target of schedule");
    browser.fill("to-topic", "from").press("Resend").seesIn("#notice", "Added the job to from");
    browser.open(resend + 1).seesIn("#hint-to-topic", "not a waiting job").fill("to-topic", "from");
    screenshot("resend-replaced");
    browser.press("Resend").seesIn(".dialog .alert.bad", "not a waiting job");
    assertEquals(List.of(order(1, 1)), waiting("from"));
  }

  @Test
  void aUserIsOfferedOnlyWhatTheAclsAllow() {
    createSchedule("acl", order(1, 1));
    var user = UserServiceCreateRequest.newBuilder().setName("support").setPassword("p");
    var _ = UserServiceGrpc.newBlockingStub(admin).create(user.build());
    allow("READ", "acl");
    allow("WRITE", "acl");
    try {
      logIn("support");
      browser.open("/ui/topics/acl/jobs").seesIn(JOBS, "order-1");
      assertEquals(0, browser.count("main a[aria-haspopup]"));
      assertFalse(browser.text("main").contains("acl.out"), "the target is a config");
      allow("WRITE", "acl.out");
      browser.open("/ui/topics/acl/jobs").press("Cancel job").seesIn("dialog", "order-1");
      browser.press("Cancel job").sees("Cancelled the job.", "No waiting jobs");
      assertFalse(browser.text("main").contains("Pause"));
    } finally {
      logIn("admin");
    }
  }

  @Test
  void theListFollowsAddedCancelledAndDeliveredJobs() {
    createSchedule("live", order(1, 1), order(2, 1));
    browser.open("/ui/topics/live/jobs").seesIn(JOBS, "order-1", "order-2");
    append("live", new Job("order-2", null, NOW), order(3, 1));
    append("live", new Job("soon", "v", Instant.now().plusSeconds(3)));
    browser.seesIn(JOBS, "order-3");
    assertFalse(browser.text(JOBS).contains("order-2"));
    browser.await("the delivery", () -> browser.count(JOBS + " tbody tr") == 2);
    assertEquals(List.of("soon"), keys("live.out"));
  }

  @Test
  void aNewJobUsesTheSchemaOfTheTarget() {
    createSchedule("avro");
    register("avro.out-value");
    browser.open("/ui/topics/avro/jobs").press("Add job").fill("key", "k").fill("value", "\"hi\"");
    assertEquals("schema", fieldValue("value-as"));
    browser.choose("value-as", "").fill("due", "+1h" + Keys.ENTER);
    browser.seesIn("dialog", "the subject 'avro.out-value'").press("Back");
    browser.choose("value-as", "schema").press("Add job").seesIn("#notice", "Added the job");
    browser.seesIn(JOBS, "hi").press("k").sees("Avro");
  }

  @Test
  void aReplacementAndAnUnmeantRunAreReviewed() throws Exception {
    createSchedule("review", order(1, 1));
    addJob("review", "order-1", "+1h").seesIn("dialog", "replaces the waiting job with this key");
    screenshot("replace");
    assertEquals(List.of(order(1, 1)), waiting("review"));
    append("review", new Job("order-1", "newer", DUE));
    String shown = browser.text("dialog");
    browser.press("Send anyway").await("a new review", () -> !browser.text("dialog").equals(shown));
    assertEquals(List.of(new Job("order-1", "newer", DUE)), waiting("review"));
    browser.press("Send anyway").seesIn("#notice", "Added the job to review. It is due at 2");

    addJob("review", "late", NOW.minus(Duration.ofDays(300)).toString());
    browser.seesIn("dialog", "The job runs at once");
    createTopic("source");
    append("source", new Job("order-1", "v", NOW));
    for (String action : List.of("produce", "resend")) {
      browser.open("/ui/topics/source/records/" + action + "?partition=0&offset=0");
      browser.fill("to-topic", "review" + Keys.ENTER).sees("runs at once", "replaces the waiting");
    }
    assertEquals(List.of(), keys("review.out"));

    addJob("review", "meant", "").seesIn("#notice", "It is due now.");
    addJob("review", "meant too", "now").seesIn("#notice", "It is due now.");
  }

  @Test
  void refusalsSpeakOfJobs() throws Exception {
    createSchedule("rules");
    addJob("rules", "", "+1h").seesIn("dialog .alert", "A job needs a key");
    addJob("rules", "k", "+400d").seesIn("dialog .alert", "must be due within 366 days of now");
    screenshot("too-late");
    try (var http = new Visitor(HttpClient.newBuilder(), "http://127.0.0.1:" + broker.httpPort())) {
      http.sending("Authorization", LOGIN);
      String keyless = http.post("/v1/topics/rules/records?at=now").body();
      assertTrue(keyless.contains("needs a key"), keyless);
      String late = http.post("/v1/topics/rules/records?key=k&at=%2B400d").body();
      assertTrue(late.contains("within 366 days"), late);
    }
  }

  @Test
  void anEmptyKeyCanOnlyCancelAJob() {
    createSchedule("blank");
    browser.open("/ui/topics/blank/jobs").press("Add job").choose("key-as", "empty");
    browser.fill("due", "+1h" + Keys.ENTER).seesIn("dialog .alert.bad", "key is empty");
    browser.choose("value-as", "null").press("Add job").seesIn("#notice", "Cancelled the job");
  }

  @Test
  void aTimeThatDaylightSavingSkipsIsRefused() throws Exception {
    createSchedule("spring");
    addJob("spring", "k", "2027-03-28 02:30").seesIn("dialog", "is not a time", "does not exist");
    screenshot("skipped-time");
    browser.open("/ui/topics/spring/jobs").fill("due-from", "2027-03-28 03:30").press("Search");
    browser.await("the search", () -> browser.location().contains("03%3A30%2B02%3A00"));
  }

  @Test
  void aSearchFindsASimilarKey() throws Exception {
    createSchedule("near", new Job("cut", "v", DUE), order(1, 1), new Job("order-1", null, NOW));
    browser.open("/ui/topics/near/jobs?q=cut+").sees("similar key Key cut State Waiting");
    browser.open("/ui/topics/near/jobs?q=ORDER-1").sees("Key order-1 State Cancelled");
    screenshot("near");
  }

  @Test
  void aJobHasAPageWithItsState() throws Exception {
    createSchedule("shown", order(1, 1), order(2, 1), new Job("order-2", null, NOW));
    browser.open("/ui/topics/shown/jobs").press("order-1").seesIn("h1", "Job order-1");
    browser.seesIn("#tiles", "State Waiting", "Due 2");
    screenshot("job");
    browser.press("Edit").seesIn("dialog", "Edit the job");
    browser.open("/ui/topics/shown/records/detail?partition=0&offset=1").sees("State Cancelled");
    browser.open("/ui/topics/shown/records/detail?partition=0&offset=2").sees("offset 2");
  }

  @Test
  void runNowInAPausedScheduleOffersResume() throws Exception {
    createSchedule("still", order(1, 1));
    browser.open("/ui/topics/still/jobs/pause").press("Pause").sees("Paused still.");
    browser.press("Run now").seesIn("dialog .alert", "paused", "Resume");
    screenshot("run-paused");
    assertFalse(browser.text("dialog").contains("minikafka"));
    browser.press("Run now").seesIn("#notice", "paused");
    assertFalse(browser.text("main").contains("minikafka"));
    browser.pressAt("#schedule a").seesIn("dialog", "Resume still?").press("Resume");
    browser.await("its delivery", () -> keys("still.out").equals(List.of("order-1")));
  }

  @Test
  void previewsSayThatWorkersLoseTheSchemasOfASchedule() {
    createSchedule("coded");
    register("coded-value");
    String warning = "can then no longer fetch the schemas";
    browser.open("/ui/topics/coded/delete").sees(warning);
    browser.open("/ui/topics/coded/configure?key=" + TARGET).fill("value", "other");
    browser.press("Review").sees(warning);
    browser.open("/ui/topics/coded/configure?key=segment.bytes").press("Review").sees("Afterwards");
    assertFalse(browser.text("main").contains(warning));
  }

  @Test
  void recordsWithoutKeysAreOfferedNoConversion() {
    createTopic("keyless");
    browser.open("/ui/topics/keyless/settings").sees("Convert to schedule");
    browser.open("/ui/topics/keyless/records/produce").press("Produce").sees("Appended");
    browser.open("/ui/topics/keyless/settings").sees("segment.bytes");
    assertFalse(browser.text("main").contains("Convert"));
  }

  @Test
  void aConversionNeedsATarget() {
    createTopic("aimless");
    browser.open("/ui/topics/aimless/jobs/convert").fill("target", " ").press("Review");
    browser.sees("Enter the target topic.");
  }

  private static Browser addJob(String schedule, String key, String due) {
    browser.open("/ui/topics/" + schedule + "/jobs").press("Add job");
    return browser.fill("key", key).fill("value", "v").fill("due", due + Keys.ENTER);
  }

  private static void register(String subject) {
    var register = SchemaServiceRegisterRequest.newBuilder().setSubject(subject);
    register.getSchemaBuilder().setText("\"string\"");
    var _ = SchemaServiceGrpc.newBlockingStub(admin).register(register.build());
  }

  private static void logIn(String user) {
    browser.open("/ui/").deleteCookies();
    browser.open("/ui/").fill("user", user).fill("password", "p").press("Log in").sees("Log out");
  }

  private static void screenshot(String name) throws Exception {

    browser.screenshotWithPhone(name);
  }

  private static Object fieldValue(String name) {
    return browser.script("return document.getElementById(arguments[0]).value", "field-" + name);
  }

  private static Job order(int number, int customer) {
    return new Job(
        "order-" + number, "{\"customer\":%d}".formatted(customer), DUE.plusSeconds(number));
  }

  /** Its target is {@code NAME.out}. */
  private static void createSchedule(String name, Job... jobs) {
    createTopic(name + ".out");
    createTopic(name, TARGET, name + ".out");
    if (jobs.length > 0) {
      append(name, jobs);
    }
  }

  /** Returns the topic's ID. */
  private static String createTopic(String name, String... config) {
    var request = TopicServiceCreateRequest.newBuilder().setName(name).setPartitionCount(1);
    if (config.length > 0) {
      request.putSettings(config[0], config[1]);
    }
    return TopicServiceGrpc.newBlockingStub(admin).create(request.build()).getTopic().getId();
  }

  private static void deleteTopic(String name) {
    var _ =
        TopicServiceGrpc.newBlockingStub(admin)
            .delete(TopicServiceDeleteRequest.newBuilder().setName(name).build());
  }

  private static void append(String topic, Job... jobs) {
    var request = LogServiceAppendRequest.newBuilder().setTopic(topic).setPartition(0);
    for (Job job : jobs) {
      var record = request.addRecordsBuilder().setKey(ByteString.copyFromUtf8(job.key));
      record.setTimestamp(Formats.toProto(job.due));
      if (job.value != null) {
        record.setValue(ByteString.copyFromUtf8(job.value));
      }
    }
    var _ = LogServiceGrpc.newBlockingStub(admin).append(request.build());
  }

  private static List<Job> waiting(String schedule) {
    List<FoundRecord> found = new ArrayList<>();
    ScheduleServiceGrpc.newBlockingStub(admin)
        .listJobs(ScheduleServiceListJobsRequest.newBuilder().setTopic(schedule).build())
        .forEachRemaining(page -> found.addAll(page.getJobsList()));
    return found.stream()
        .map(job ->
            new Job(
                job.getKey().getText(),
                job.getValue().getText(),
                Instant.ofEpochMilli(job.getTimestampMs())))
        .toList();
  }

  private static List<String> keys(String topic) {
    List<FoundRecord> found = new ArrayList<>();
    RecordServiceGrpc.newBlockingStub(admin)
        .search(RecordServiceSearchRequest.newBuilder().setTopic(topic).build())
        .forEachRemaining(page -> found.addAll(page.getRecordsList()));
    return found.stream().map(record -> record.getKey().getText()).toList();
  }

  private static void allow(String operation, String topic) {
    var create = AclServiceCreateRequest.newBuilder();
    create
        .addAclsBuilder()
        .setPrincipal("User:support")
        .setOperation(operation)
        .setResourceType("TOPIC")
        .setResourceName(topic);
    var _ = AclServiceGrpc.newBlockingStub(admin).create(create.build());
  }
}
