package io.minikafka.audit;

import static io.minikafka.audit.AuditAction.AUTH_DENIAL;
import static io.minikafka.audit.AuditAction.RECORDS_SEARCH;
import static io.minikafka.audit.AuditAction.TOPIC_DELETE;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.HandTimers;
import io.minikafka.caller.Caller;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The trail on a log in memory, whose writes run only when the test says so. */
class AuditTrailTest implements EventLog {
  private static final Caller ALICE = new Caller(1, "alice", "app", "10.0.0.1");
  private static final Result<String> DONE = Result.done("");

  private static final int ALLOWANCE_BYTES = 2 << 20;

  private final HandTimers timers = new HandTimers();
  private final Deque<Runnable> writes = new ArrayDeque<>();
  private final List<Stored> stored = new ArrayList<>();
  private final AuditTrail trail =
      new AuditTrail(
          this,
          ALLOWANCE_BYTES,
          new AuditTrail.Dependencies(
              () -> Instant.EPOCH.plusNanos(timers.nanoTime()), timers, writes::add));
  private Optional<Refusal> failure = Optional.empty();
  private Optional<String> offline = Optional.empty();
  private int applied;

  private record Stored(Category category, AuditEvent event, int bytes) {}

  @Override
  public Optional<Refusal> append(Category category, List<Entry> entries) {
    try {
      for (Entry entry : failure.isEmpty() ? entries : List.<Entry>of()) {
        stored.add(new Stored(category, EventJson.read(entry.json()), entry.json().length));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return failure;
  }

  @Override
  public Optional<String> whyOffline(Category category) {
    return offline;
  }

  @Test
  void aChangeIsAcknowledgedOnlyAfterItsEventIsDurable() {
    var response = delete("orders");
    assertFalse(response.isDone());
    write();
    assertEquals(DONE, response.resultNow());
    assertEquals(
        List.of(
            new AuditEvent(
                Instant.EPOCH,
                "alice",
                "10.0.0.1",
                "app",
                "topic.delete",
                "orders",
                "ok",
                1,
                List.of("orders"),
                Map.of("partitions", "3"),
                Map.of(),
                Map.of())),
        events(Category.CHANGES));
  }

  @Test
  void aClientThatDisconnectsDoesNotAvoidItsEvent() {
    var deletion = new CompletableFuture<Result<String>>();
    trail
        .<String>change(ALICE, TOPIC_DELETE, "orders", false, () -> deletion, (_, _) -> {})
        .cancel(false);
    deletion.complete(DONE);
    write();
    assertEquals(1, events(Category.CHANGES).size());
  }

  @Test
  void repeatedFailuresAreOneSummaryAndHarmlessChangesLeaveNothing() {
    for (int i = 0; i < 1000; i++) {
      var _ = trail.change(ALICE, TOPIC_DELETE, "a", false, _ -> completedFuture(DONE));
      var _ =
          trail.change(
              ALICE,
              TOPIC_DELETE,
              "b",
              true,
              _ -> Result.refusedFuture(BrokerError.UNKNOWN_TOPIC, "x"));
      var _ =
          trail.change(
              ALICE,
              TOPIC_DELETE,
              "c",
              false,
              _ -> Result.refusedFuture(BrokerError.UNKNOWN_TOPIC, "x"));
    }
    timers.advanceMs(60_000);
    write();
    assertEquals(1, stored.size());
    AuditEvent summary = events(Category.ROUTINE).getFirst();
    assertEquals(
        "c unknown-topic 1000",
        summary.resource() + " " + summary.result() + " " + summary.count());
  }

  @Test
  void aFloodOfDenialsIsCountedInFewEventsAndHidesNoOtherUser() {
    for (int i = 0; i < 10_000; i++) {
      trail.count(ALICE, AUTH_DENIAL, "topic" + i, "", BrokerError.FORBIDDEN);
    }
    for (int i = 0; i < 10_000; i++) {
      trail.count(new Caller(2, "user" + i, "", "h"), AUTH_DENIAL, "x", "", BrokerError.FORBIDDEN);
    }
    timers.advanceMs(60_000);
    write();
    List<AuditEvent> events = events(Category.DENIALS);
    assertEquals(Summaries.MAX_TOTAL + 1, stored.size());
    assertEquals(20_000, events.stream().mapToLong(AuditEvent::count).sum());
    assertEquals(
        Summaries.MAX_PER_USER + 1,
        events.stream().filter(one -> one.user().equals("alice")).count());
  }

  @Test
  void repeatableClientActionsCannotDisplaceADeletion() {
    var _ = delete("orders");
    for (AuditAction action :
        List.of(
            AuditAction.GROUP_RESET,
            AuditAction.GROUP_UNDO_RESET,
            AuditAction.GROUP_REDRIVE,
            AuditAction.TRANSACTION_ABORT,
            AuditAction.SCHEMA_REGISTER)) {
      var _ =
          trail.<String>change(
              ALICE, action, "own", false, () -> completedFuture(DONE), (_, _) -> {});
    }
    write();
    assertEquals(6, stored.size());
    assertEquals(
        List.of("topic.delete"),
        events(Category.CHANGES).stream().map(AuditEvent::action).toList());
  }

  @Test
  void onAFullDiskDeletionsWorkAndTheGapIsRecordedAfterwards() {
    failure = Optional.of(Refusal.of(BrokerError.DISK_FULL, "full"));
    for (int i = 0; i < 5000; i++) {
      var response = delete("topic" + i);
      write();
      assertEquals(DONE, response.resultNow());
    }
    failure = Optional.empty();
    timers.advanceMs(5_000);
    write();
    AuditEvent gap =
        events(Category.CHANGES).stream()
            .filter(one -> one.is(AuditAction.AUDIT_GAP))
            .findAny()
            .orElseThrow();
    assertEquals("topic0", stored.getFirst().event.resource());
    assertEquals(
        Map.of(
            "reason",
            "disk-full",
            "from",
            "1970-01-01T00:00:00Z",
            "lost",
            "" + (5001 - stored.size())),
        gap.details());
    assertTrue(stored.stream().mapToInt(Stored::bytes).sum() <= EventQueue.MAX_BYTES);
  }

  @Test
  void afterAnotherFailureTheChangeIsNotAcknowledgedAndAnOfflineTrailAllowsOnlyRepairs() {
    failure = Optional.of(Refusal.of(BrokerError.STORAGE_FAILED, "I/O error"));
    var response = delete("orders");
    write();
    assertRefused(BrokerError.STORAGE_FAILED, "the change was applied", response);

    offline = Optional.of("I/O error");
    assertRefused(BrokerError.STORAGE_FAILED, "nothing was changed", delete("payments"));
    assertEquals(1, applied);
    assertEquals(
        DONE,
        trail
            .change(ALICE, AuditAction.TOPIC_REPAIR, "t", false, _ -> completedFuture(DONE))
            .resultNow());
    var search = trail.access(ALICE, RECORDS_SEARCH, "orders", _ -> {});
    write();
    assertTrue(search.isDone());
  }

  @Test
  void ifTheTrailExceedsTheOpenFileLimitOnlyDeletionsAreAppliedAndNoneIsAcknowledged() {
    failure = Optional.of(Refusal.of(BrokerError.LIMIT_REACHED, "ulimit -n"));
    var _ = trail.add(new EventDraft(Caller.BROKER, AuditAction.AUDIT_START, ""));
    write();
    assertRefused(
        BrokerError.LIMIT_REACHED,
        "nothing was changed",
        trail.change(ALICE, AuditAction.GROUP_RESET, "g", false, _ -> completedFuture(DONE)));
    var tooSmall = delete("small");
    write();
    assertRefused(BrokerError.STORAGE_FAILED, "the change was applied", tooSmall);

    failure = Optional.empty();
    var enough = delete("large");
    write();
    assertEquals(DONE, enough.resultNow());
    assertEquals(
        List.of("", "small", "large", ""),
        events(Category.CHANGES).stream().map(AuditEvent::resource).toList());
  }

  @Test
  void changesBeyondAUsersAllowanceAreKeptApartUntilTheNextDay() {
    String name = "x".repeat(1000);
    for (int i = 0; i < 2000; i++) {
      var response = delete(name);
      write();
      assertEquals(DONE, response.resultNow());
    }
    List<AuditEvent> kept = events(Category.CHANGES);
    assertTrue(kept.size() < ALLOWANCE_BYTES / 2000);
    assertEquals("audit.overflow", kept.getLast().action());
    assertEquals(2001, kept.size() + events(Category.ROUTINE).size());

    var bob = new Caller(2, "bob", "", "");
    var _ = trail.change(bob, TOPIC_DELETE, "b", false, () -> completedFuture(DONE), (_, _) -> {});
    timers.advanceMs(86_400_000);
    var _ = delete("a");
    write();
    assertEquals(
        List.of("b", "a"),
        events(Category.CHANGES).stream().skip(kept.size()).map(AuditEvent::resource).toList());
  }

  @Test
  void aStalledDiskLimitsThePendingEventsOfEachKind() {
    List<CompletableFuture<Void>> searches = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      searches.add(trail.access(ALICE, RECORDS_SEARCH, "orders", _ -> {}));
    }
    assertFalse(searches.getFirst().isDone());
    timers.advanceMs(5_000);
    assertTrue(searches.stream().allMatch(CompletableFuture::isDone));
    for (int i = 0; i < 10_000; i++) {
      var _ = delete("orders");
    }
    assertRefused(BrokerError.THROTTLED, "retry", delete("orders"));
    write();
    assertEquals(applied, events(Category.CHANGES).size());
    assertTrue(stored.stream().mapToInt(Stored::bytes).sum() < 2 * EventQueue.MAX_BYTES + 1000);
    List<AuditEvent> access = events(Category.ACCESS);
    assertEquals("" + (10_001 - access.size()), access.getLast().details().get("lost"));
  }

  @Test
  void hostileTextStaysTextAndAnEventStaysSmall() {
    String text = "\"}\n{\"user\":\"admin\0\ud83d\ude00\ud800<b>";
    String huge = text.repeat(1000);
    var _ =
        trail.access(
            new Caller(1, text, huge, huge),
            RECORDS_SEARCH,
            huge,
            event -> {
              for (int i = 0; i < 1000; i++) {
                event
                    .topic(i + text)
                    .before(i + text, huge)
                    .after(i + text, text)
                    .detail(i + text, text);
              }
            });
    write();
    Stored only = stored.getFirst();
    String wellFormed = text.replace("\ud800", "?");
    assertEquals(wellFormed, only.event.user());
    assertEquals(wellFormed, only.event.after().get("0" + wellFormed));
    assertTrue(only.event.resource().endsWith("…"));
    assertTrue(Integer.parseInt(only.event.details().get("omitted")) > 3000);
    assertTrue(only.bytes < 18 << 10, "" + only.bytes);
  }

  @Test
  void aStopWithAChangeInFlightDoesNotClaimThatTheTrailIsComplete() {
    var _ =
        trail.change(
            ALICE, TOPIC_DELETE, "orders", false, _ -> new CompletableFuture<Result<String>>());
    var stopped = trail.stop();
    write();
    assertTrue(stopped.isDone());
    assertEquals(List.of(), stored);
    assertRefused(BrokerError.SHUTTING_DOWN, "stopping", delete("orders"));
  }

  @Test
  void theReferenceListsEveryAction() throws IOException {
    String page = Files.readString(Path.of("docs/reference/audit.md"));
    for (AuditAction action : AuditAction.values()) {
      assertTrue(page.contains("`" + action.text() + "`"), action.text());
    }
  }

  private CompletableFuture<Result<String>> delete(String topic) {
    return trail.change(
        ALICE,
        TOPIC_DELETE,
        topic,
        false,
        change -> {
          applied++;
          change.applied(event -> event.before("partitions", 3));
          return completedFuture(DONE);
        });
  }

  private void write() {
    while (!writes.isEmpty()) {
      writes.remove().run();
    }
  }

  private List<AuditEvent> events(Category category) {
    return stored.stream().filter(one -> one.category == category).map(Stored::event).toList();
  }

  private static void assertRefused(
      BrokerError error, String text, CompletableFuture<Result<String>> response) {
    Refusal why = ((Result.Refused<String>) response.resultNow()).refusal();
    assertEquals(error, why.error());
    assertTrue(why.message().contains(text), why.message());
  }
}
