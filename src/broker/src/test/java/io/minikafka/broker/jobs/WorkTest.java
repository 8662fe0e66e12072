package io.minikafka.broker.jobs;

import static io.minikafka.group.share.Acknowledgement.Action.FINISH;
import static io.minikafka.group.share.Acknowledgement.Action.RELEASE;
import static io.minikafka.group.share.Acknowledgement.Action.RENEW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.Entries;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.jobs.JobsRig.Request;
import io.minikafka.broker.jobs.JobsRig.Taken;
import io.minikafka.broker.jobs.JobsRig.Worked;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.result.GroupDescription.MemberView;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.Worker;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class WorkTest {
  private static final int SESSION_MS = 45_000;

  private JobsRig rig;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    rig = new JobsRig(directory, 2);
  }

  @AfterEach
  void stop() throws Exception {
    rig.close();
  }

  @Test
  void waitingWorkersGetOneJobEach() {
    List<Request> waiting = List.of(rig.next(20_000), rig.next(20_000), rig.next(20_000));
    rig.send(1, "a", "b");
    rig.advanceMs(19_900);
    assertEquals("a", waiting.get(0).job().orElseThrow().value());
    assertEquals("b", waiting.get(1).job().orElseThrow().value());
    assertFalse(waiting.get(2).reply().isDone());
    rig.advanceMs(100);
    assertEquals(Optional.empty(), waiting.get(2).job());
  }

  @Test
  void waitMayExceedTheLimitOfAFetchAndTheSessionTimeout() {
    Request waiting = rig.next(60_000);
    long generation = rig.describe().orElseThrow().summary().generation();
    rig.advanceMs(59_000);
    rig.send(0, "late");
    rig.advanceMs(0);
    assertEquals("late", waiting.job().orElseThrow().value());
    assertEquals(generation, rig.describe().orElseThrow().summary().generation());
  }

  @Test
  void refusedDeletionSaysWhenAStoppedWorkerLeaves() {
    assertEquals(Optional.empty(), rig.take());

    var refused =
        (Result.Refused<?>) rig.ask(ticket -> new GroupEvent.DeleteGroup(ticket, "g", false));
    assertEquals(
        "group g has 1 member: http:ann:t (HTTP workers leave 45 s after their last request or lock)",
        refused.refusal().message());
  }

  @Test
  void memberStaysForOneSessionAfterItsLastWork() {
    rig.configure(GroupConfigKey.SHARE_RECORD_LOCK_DURATION_MS, 10 * SESSION_MS);
    rig.send(0, "slow");
    Receipt receipt = rig.take().orElseThrow().receipt();
    rig.advanceMs(5 * SESSION_MS / 2);
    assertEquals(List.of("http:ann:t"), members());
    assertEquals(Map.of(rig.partition(0), 1L), rig.describe().orElseThrow().inFlight());
    assertEquals(BrokerError.NONE, rig.settle(receipt, FINISH));
    rig.advanceMs(SESSION_MS - 100);
    assertEquals(BrokerError.GROUP_IN_USE, deleteGroup());
    rig.advanceMs(100);
    assertEquals(List.of(), members());
    assertEquals(BrokerError.NONE, deleteGroup());
    assertEquals(BrokerError.NOT_OWNER, rig.settle(receipt, FINISH));
    assertEquals(Optional.empty(), rig.describe());
  }

  @Test
  void requestsOfAKnownMemberWriteNothingWhileTheQueueIsEmpty() {
    rig.take();
    long end = offsetsLogEnd();
    rig.take();
    rig.next(100);
    rig.advanceMs(100);
    assertEquals(end, offsetsLogEnd());
  }

  @Test
  void settlingAndTakingShareOneWrite() {
    rig.send(0, "a", "b", "c", "d");
    List<Taken> first = worked(rig.work(2)).jobs();
    long end = offsetsLogEnd();

    Worked second = worked(rig.work(2, as(FINISH, first.get(1)), as(FINISH, first.get(0))));
    assertEquals(List.of("c#1", "d#1"), second.names());
    assertEquals(end + 1, offsetsLogEnd());
    assertEquals(
        new Worked(List.of(), List.of(first.get(0).receipt())),
        worked(rig.work(2, as(FINISH, first.get(0)), as(FINISH, second.jobs().get(0)))));
  }

  @Test
  void takesRetriesAroundTheJobsOfOthersFromAllPartitions() {
    rig.send(0, "a", "b", "c");
    List<Taken> held = worked(rig.work(3)).jobs();
    rig.send(0, "d");
    rig.send(1, "e");

    Worked next = worked(rig.work(9, as(RELEASE, held.get(0)), as(RELEASE, held.get(2))));
    assertEquals(List.of("a#2", "c#2", "d#1", "e#1"), next.names().stream().sorted().toList());
    assertEquals(BrokerError.NONE, rig.settle(held.get(1).receipt(), FINISH));
  }

  @Test
  void settlesReceiptsThatAreFarApart() {
    rig.send(0, Collections.nCopies(1_600, "job").toArray(String[]::new));
    List<Taken> held = new ArrayList<>();
    IntStream.range(0, 4).forEach(_ -> held.addAll(worked(rig.work(400)).jobs()));

    Settlement[] ends = {as(FINISH, held.getLast()), as(FINISH, held.getFirst())};
    assertEquals(List.of(), worked(rig.work(0, ends)).gone());
    assertEquals(Map.of(rig.partition(0), 1_598L), rig.describe().orElseThrow().inFlight());
  }

  @Test
  void refusedRenewalLeavesTheOtherReceiptsAppliedAndTakesNothing() {
    rig.configure(GroupConfigKey.SHARE_RENEW_ACKNOWLEDGE_ENABLE, false);
    rig.send(0, "a", "b", "c");
    List<Taken> held = worked(rig.work(2)).jobs();

    assertEquals(
        BrokerError.NOT_POSSIBLE,
        rig.work(1, as(Action.RENEW, held.get(0)), as(FINISH, held.get(1))).error());
    assertEquals(Map.of(rig.partition(0), 1L), rig.describe().orElseThrow().inFlight());
  }

  @Test
  void receiptsOfADeletedTopicAreGone() throws Exception {
    rig.send(0, "old");
    Taken old = rig.take().orElseThrow();
    rig.recreateTopic();

    assertEquals(List.of(old.receipt()), worked(rig.work(1, as(FINISH, old))).gone());
  }

  @Test
  void settlementThatTheCoordinatorDidNotApplyIsAnError() throws Exception {
    rig.send(0, "job");
    Taken job = rig.take().orElseThrow();
    rig.data.coordinator().stop().get();

    for (int max = 0; max < 2; max++) {
      assertEquals(BrokerError.SHUTTING_DOWN, rig.work(max, as(FINISH, job)).error());
    }
  }

  @Test
  void failedTakeLeavesTheReceiptsApplied() {
    rig.send(0, "done", "unreadable");
    Taken done = rig.take().orElseThrow();
    rig.broker.store(rig.topic, 0).readFailure = Optional.of(new IOException("a deliberate fault"));

    assertEquals(new Worked(List.of(), List.of()), worked(rig.work(1, as(FINISH, done))));
    rig.broker.store(rig.topic, 0).readFailure = Optional.empty();
    Worked again = worked(rig.work(1, as(FINISH, done)));
    assertEquals(List.of(done.receipt()), again.gone());
    assertEquals(List.of("unreadable#1"), again.names());
  }

  @Test
  void disconnectLeavesTheReceiptsAppliedAndReleasesTheNewJob() {
    rig.send(0, "done", "next");
    Taken done = rig.take().orElseThrow();

    Request request = rig.begin(0, as(FINISH, done));
    request.abandon().run();
    rig.advanceMs(0);

    assertInstanceOf(Reply.Abandoned.class, request.reply().resultNow());
    assertEquals(BrokerError.NOT_OWNER, rig.settle(done.receipt(), FINISH));
    assertEquals(List.of("next#1"), worked(rig.work(9)).names());
  }

  private static Settlement as(Action action, Taken job) {
    return new Settlement(job.receipt(), action, "", 0);
  }

  private static Worked worked(Reply<Worked> reply) {
    if (reply instanceof Reply.Answer<Worked>(Worked worked)) {
      return worked;
    }
    throw new AssertionError(reply);
  }

  @Test
  void disconnectUsesNoAttempt() {
    Request waiting = rig.next(20_000);
    waiting.abandon().run();
    rig.advanceMs(0);
    assertInstanceOf(Reply.Abandoned.class, waiting.reply().resultNow());
    rig.send(0, "job");
    for (int i = 0; i < 10; i++) {
      // The coordinator has locked the job, but the response has not left.
      rig.begin(20_000).abandon().run();
      rig.advanceMs(0);
    }
    assertEquals(1, rig.take().orElseThrow().attempt());
  }

  @Test
  void jobThatIsGivenBackKeepsItsAttempt() {
    rig.send(0, "job");
    Taken unsent = rig.take().orElseThrow();
    unsent.giveBack().run();
    assertEquals(1, rig.take().orElseThrow().attempt());
    assertEquals(BrokerError.NOT_OWNER, rig.settle(unsent.receipt(), FINISH));
  }

  @Test
  void disconnectAfterTheResponseKeepsTheLock() {
    rig.send(0, "job");
    Request request = rig.next(0);
    request.abandon().run();
    assertEquals(Optional.empty(), rig.take());
    assertEquals(BrokerError.NONE, rig.settle(request.job().orElseThrow().receipt(), FINISH));
  }

  @Test
  void backlogInOnePartitionDoesNotStarveAnother() {
    for (int i = 0; i < 64; i++) {
      rig.send(0, "first");
      rig.send(1, "second");
    }
    Set<String> values = new HashSet<>();
    for (int i = 0; i < 64; i++) {
      values.add(rig.take().orElseThrow().value());
    }
    assertEquals(Set.of("first", "second"), values);
  }

  @Test
  void failedPartitionIsReportedOnlyIfNoOtherHasAJob() {
    rig.take();
    rig.send(0, "unreadable");
    rig.broker.store(rig.topic, 0).readFailure = Optional.of(new IOException("a deliberate fault"));
    for (int i = 0; i < 20; i++) {
      rig.send(1, "readable");
      assertEquals("readable", rig.take().orElseThrow().value());
    }
    assertEquals(BrokerError.STORAGE_FAILED, rig.next(0).reply().resultNow().error());
    rig.broker.store(rig.topic, 0).readFailure = Optional.empty();
    assertEquals(1, rig.take().orElseThrow().attempt());
  }

  @Test
  void waitingWorkerNoticesAnAddedPartition() throws Exception {
    Request waiting = rig.next(20_000);
    rig.broker.topics.addPartitions("t", 3, false).get();
    rig.onTopicsChanged();
    Entries.append(
        rig.broker.topics.topic("t").orElseThrow().partitions().get(2), Entries.batch("job"));
    rig.advanceMs(0);
    assertEquals("job", waiting.job().orElseThrow().value());
  }

  @Test
  void waitingWorkerNoticesADeletedTopic() throws Exception {
    Request waiting = rig.next(20_000);
    rig.broker.delete("t");
    rig.onTopicsChanged();
    assertEquals(BrokerError.UNKNOWN_TOPIC, waiting.reply().resultNow().error());
  }

  @Test
  void unknownTopicCreatesNoGroup() throws Exception {
    rig.broker.delete("t");
    assertEquals(BrokerError.UNKNOWN_TOPIC, rig.next(0).reply().resultNow().error());
    assertEquals(Optional.empty(), rig.describe());
  }

  @Test
  void shutdownEndsTheWait() {
    Request waiting = rig.next(20_000);
    rig.sessions.stop();
    rig.advanceMs(0);
    assertEquals(BrokerError.SHUTTING_DOWN, waiting.reply().resultNow().error());
  }

  @Test
  void disabledRenewalKeepsTheLock() {
    rig.configure(GroupConfigKey.SHARE_RENEW_ACKNOWLEDGE_ENABLE, false);
    rig.send(0, "job");
    Receipt receipt = rig.take().orElseThrow().receipt();
    assertEquals(BrokerError.NOT_POSSIBLE, rig.settle(receipt, RENEW));
    assertEquals(BrokerError.NONE, rig.settle(receipt, FINISH));
    assertEquals(BrokerError.NOT_OWNER, rig.settle(receipt, RENEW));
  }

  @Test
  void kafkaClientWithTheSameMemberIdCannotAcknowledge() {
    rig.send(0, "job");
    Taken job = rig.take().orElseThrow();
    rig.askGroup(
        new ShareRequest.Fetch(
            new Worker("http:ann:t", 0),
            Map.of(rig.partition(0), List.of(new Acknowledgement(0, 1, FINISH))),
            ShareRequest.Demand.NONE,
            true));
    assertEquals(BrokerError.NONE, rig.settle(job.receipt(), FINISH));
  }

  @Test
  void malformedReceiptIsNotParsed() {
    rig.send(0, "job");
    String text = rig.take().orElseThrow().receipt().text();
    assertTrue(text.matches("[\\w-]+"), text);
    for (int length = 0; length < text.length(); length++) {
      assertEquals(Optional.empty(), Receipt.parse(text.substring(0, length)));
    }
    for (String bad : List.of(text + "AAAA", "not Base64", "_".repeat(text.length()))) {
      assertEquals(Optional.empty(), Receipt.parse(bad));
    }
  }

  private List<String> members() {
    return rig.describe().orElseThrow().members().stream().map(MemberView::member).toList();
  }

  private BrokerError deleteGroup() {
    return JobsRig.error(rig.ask(ticket -> new GroupEvent.DeleteGroup(ticket, "g", false)));
  }

  private long offsetsLogEnd() {
    return rig.broker
        .topics
        .topic("__consumer_offsets")
        .orElseThrow()
        .partitions()
        .getFirst()
        .highWatermark();
  }
}
