package io.minikafka.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.LogServiceAppendRequest;
import io.minikafka.admin.v1.LogServiceGrpc;
import io.minikafka.admin.v1.QuotaServiceGrpc;
import io.minikafka.admin.v1.QuotaServiceSetRequest;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.suite.Poll;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;

/** Counts, notices and offers of the console and the command line agree with the broker's state. */
@Timeout(180)
class TrueStatementsIT extends SecuredConsole {
  private static final String AUDIT = "__minikafka_audit";

  @Test
  void aRestoreIsRefusedIfItsNameWasTakenAfterThePreview() throws Exception {
    createTopic("reborn");
    append("reborn", 3);
    deleteTopic("reborn");
    awaitRecoveryPoint("reborn", "deleted");
    browser.press("Restore").sees("Restore as").press("Review").sees("Would restore");
    createTopic("reborn");
    append("reborn", 1);

    browser.press("Restore topic").seesIn("dialog .alert.bad", "since the preview");
    browser.screenshotWithPhone("stale-restore");

    browser.press("Review again").sees("Restore as").press("Review");
    browser.sees("would become reborn-replaced").press("Restore topic").sees("Restored reborn");
  }

  @Test
  void aConfigIsShownExactly() throws Exception {
    browser.open("/ui/groups/configure?group=exact&key=share.retry.backoff.ms");
    browser.fill("value", "2900").press("Change config").sees("is now");
    shot("exact-config");
    assertEquals("share.retry.backoff.ms is now 2900ms.", browser.text("#notice p"));

    createTopic("exact");
    browser.open("/ui/topics/exact/configure?key=retention.ms").fill("value", "1d 1m");
    browser.press("Review").sees("Afterwards 1441m");
  }

  @Test
  void aQuotaIsShownExactly() throws Exception {
    setQuota("odd", 1_100_000);
    browser.open("/ui/quotas").seesIn("tbody", "odd");
    shot("exact-quota");
    assertContains("odd 1100000 B/s", browser.text("tbody"));
    assertContains("1100000 B/s", command(0, "quota list"));
  }

  @Test
  void allPagesOfASearchCountEachRecordOnce() throws Exception {
    createTopic("haystack");
    var request = LogServiceAppendRequest.newBuilder().setTopic("haystack").setPartition(0);
    for (int i = 0; i < 5_000; i++) {
      request.addRecordsBuilder().setValue(ByteString.copyFromUtf8(i % 49 == 1 ? "needle" : "hay"));
      if (request.getRecordsCount() == 100) {
        var _ = LogServiceGrpc.newBlockingStub(admin).append(request.build());
        request.clearRecords();
      }
    }
    browser.open("/ui/topics/haystack/records?q=needle").sees("50 matches").press("Load more");
    browser.sees("100 matches").press("Load more").sees("103 matches", "newest first");
    shot("search-totals");
    assertEquals("103 matches in 5,000 records, newest first", browser.text("#record-status"));
  }

  @Test
  void clearingTheOnlyRateDeletesTheQuota() throws Exception {
    setQuota("cleared", 1024);
    browser.open("/ui/quotas").pressIn("cleared", "Edit").fill("produce", "").press("Set quota");
    browser.sees("Deleted the quota of cleared.");
  }

  @Test
  void correctingTheUserMovesAQuota() throws Exception {
    setQuota("alcie", 1024);
    setQuota("taken", 2048);
    browser.open("/ui/quotas").pressIn("alcie", "Edit").fill("user", "taken").press("Set quota");
    browser.sees("Name a user who has no quota yet.");
    shot("quota-move");
    browser.fill("user", "alice").press("Set quota").sees("Moved the quota of alcie to alice.");
    browser.seesIn("tbody", "alice 1.0 KiB/s", "taken 2.0 KiB/s");
    assertFalse(browser.text("tbody").contains("alcie"));
  }

  @ParameterizedTest
  @CsvSource({
    "Edit, Set quota, 0, does not exist",
    "Delete, Delete quota, 0, does not exist",
    "Delete, Delete quota, 2048, since the preview"
  })
  void aQuotaThatIsGoneOrChangedIsReported(String action, String button, long rate, String error)
      throws Exception {
    setQuota("changing", 1024);
    browser.open("/ui/quotas").pressIn("changing", action).seesIn("dialog", button);
    setQuota("changing", rate);
    browser.press(button).seesIn("dialog .alert.bad", error);
    shot("quota-" + action + rate);
  }

  @Test
  void anOperatorWithoutRightsOnTopicsIsNotToldThatAllIsWell() throws Exception {
    createUser("operator");
    command(0, "acl create operator --cluster --operation alter");
    createTopic("hidden-deleted");
    append("hidden-deleted", 1);
    deleteTopic("hidden-deleted");
    corruptTheSecondBatch("hidden-corrupt");
    logInAgain("operator");
    try {
      browser
          .open("/ui/verify")
          .pressAt("[data-stream] .primary")
          .sees("hidden-corrupt partition 0");
      shot("verify-restricted");
      assertContains("No known corruption in the topics that you may see", browser.text("main"));
      browser.open("/ui/topics/~points").seesIn("tbody", "hidden-deleted");
      shot("deleted-restricted");
    } finally {
      logInAgain("admin");
      deleteTopic("hidden-corrupt");
    }
  }

  @Test
  void aSearchOfTheAuditTrailReportsWhatARepairHasRemoved() throws Exception {
    createTopic("before-the-hole");
    Instant since = Instant.ofEpochMilli(System.currentTimeMillis() + 1);
    Poll.await(() -> Instant.now().isAfter(since));
    createTopic("in-the-hole");
    createTopic("after-the-hole");
    var describe = TopicServiceDescribeRequest.newBuilder().setName(AUDIT).build();
    String id = TopicServiceGrpc.newBlockingStub(admin).describe(describe).getTopic().getId();
    Path segment = dir.resolve("data", id, "0", "%020d.log".formatted(0));
    try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(Files.readString(segment, ISO_8859_1).indexOf("in-the-hole"));
      file.write('!');
    }
    browser.open("/ui/verify").fill("topic", AUDIT).keys(Keys.ENTER).sees("found 1 problem");
    browser.press("Repair").press("Review").sees("This removes").press("Repair").sees("Repaired.");

    browser.open("/ui/audit?topic=in-the-hole").sees("No matching events");
    shot("audit-hole");
    assertContains("Events are missing", browser.text("main"));
    assertContains("a repair removed", command(1, "audit --topic in-the-hole --since " + since));
    command(0, "audit --since " + Instant.now());
  }

  @Test
  void aRepairOffersTheRecoveryPointThatHasTheRecords() throws Exception {
    String id = createTopic("saved");
    IntStream.range(0, 3).forEach(_ -> append("saved", 5));
    awaitRecoveryPoint("saved", " 15");
    corruptAndVerify("saved", id);
    try {
      browser.press("Repair").sees("Truncating also deletes");
      shot("repair-or-restore");
      assertContains("may still have these records", browser.text("dialog"));
      assertContains(
          "minikafka topic restore saved --at",
          command(0, "log repair saved 0 --skip 5 --dry-run"));

      browser.press("Restore").sees("Restore as").press("Review").sees("Would restore");
      browser.press("Restore topic").sees("Restored saved-old", "15 offsets");
    } finally {
      deleteTopic("saved");
    }
  }

  @Test
  void recordsThatWaitForTheirSegmentAreNotCountedAsExact() throws Exception {
    createTopic("shortened");
    append("shortened", 100);
    append("shortened", 50);
    browser.await(
        "expired records before a newer one",
        () -> {
          browser.open("/ui/topics/shortened/configure?key=retention.ms").fill("value", "2s");
          append("shortened", 1);
          String review = browser.press("Review").sees("can delete").text("main");
          return review.matches(".*can delete up to 1\\d\\d records now.*");
        });
    shot("shorter-retention");
  }

  @Test
  void escapeDoesNotHideARunningRestore() throws Exception {
    createTopic("slow");
    append("slow", 3);
    deleteTopic("slow");
    awaitRecoveryPoint("slow", "deleted");
    browser.press("Restore").sees("Restore as").press("Review").sees("Would restore");
    bucket.stall();
    try {
      browser.press("Restore topic").sees("cancels the restore");
      browser.keys(Keys.ESCAPE).keys(Keys.ESCAPE).keys(Keys.ESCAPE);
      shot("running-restore");
    } finally {
      bucket.resume();
    }
    browser.seesIn("dialog[open]", "Restored slow");
    browser.await("the end", () -> browser.count("form[aria-busy]") == 0).keys(Keys.ESCAPE);
    browser.await("a closed dialog", () -> browser.count("dialog[open]") == 0);
  }

  @Test
  void aGroupWithoutMembersLagsInAllPartitionsOfAWideTopic() throws Exception {
    command(0, "topic create wide --partitions 103");
    IntStream.range(0, 11).forEach(_ -> append("wide", 100));
    append("wide", 94);
    command(0, "group reset idle --topic wide:1 --to-offset 0 --yes");

    browser.open("/ui/groups/lag?group=idle").sees("Members");
    shot("wide-lag");
    assertContains("Lag ≤ 1,194", browser.text("#tiles"));
    browser.open("/ui/groups").seesIn("tbody", "≤ 1,194");
    assertContains("lag 1,194 offsets", command(0, "lag idle"));
  }

  @Test
  void aProtectedTopicDoesNotOfferItsDeletion() throws Exception {
    createTopic("guarded", "deletion.protection.enable", "true");
    browser.open("/ui/topics/guarded").sees("Add partitions");
    shot("protected-topic");
    assertFalse(browser.text("main > header").contains("Delete topic"));
    browser.seesIn("#badges", "protected");

    command(0, "topic alter guarded --reset deletion.protection.enable");
    browser.open("/ui/topics/guarded").sees("Delete topic");
  }

  private static void shot(String name) throws Exception {
    browser.screenshotWithPhone(name);
    browser.assertNoErrors();
  }

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }

  private static void setQuota(String user, long produceRate) {
    var set = QuotaServiceSetRequest.newBuilder().setUser(user);
    var _ =
        QuotaServiceGrpc.newBlockingStub(admin)
            .set(set.setProduceBytesPerSecond(produceRate).build());
  }

  private static void logInAgain(String user) {
    browser.deleteCookies();
    logIn(user);
  }
}
