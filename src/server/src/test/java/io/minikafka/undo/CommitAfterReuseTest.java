package io.minikafka.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.suite.Interop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commits without a group generation, after offsets were reused. */
class CommitAfterReuseTest extends ReusedOffsetsRig {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStaleCommitDoesNotReplaceTheRestoredOffset(boolean withEpoch) throws Exception {
    List<String> old = produce("t", "old", 7);
    var consumer = addJava("g", "enable.auto.commit", "false");
    commit("g", 3);
    delete("t");
    consumer.assign(List.of(T0));
    consumer.seek(T0, 0);
    readAll(produce("t", "between", 6));
    if (!withEpoch) {
      consumer.seek(T0, 6);
    }

    restore(UNDELETE);

    assertThrows(CommitFailedException.class, consumer::commitSync);
    assertEquals(Map.of("t-0", 3L), committed(admin, "g"));
    // An operator can still set offsets, and the consumer can commit once it has read the records.
    commit("other", 8);
    readAll(old);
    consumer.commitSync();
    assertEquals(Map.of("t-0", 10L), committed(admin, "g"));
  }

  @Test
  void aStaleCommitIsRefusedBesideAValidReaderWithTheSameClientId() throws Exception {
    cutAndGrow();
    try (var valid = new KafkaWire(broker.port());
        var stale = new KafkaWire(broker.port())) {
      assertEquals(Errors.NONE, DataRequests.error(valid.call(TOPIC.fetch(3), 11)));
      assertEquals(Errors.OFFSET_OUT_OF_RANGE, DataRequests.error(stale.call(TOPIC.fetch(7), 11)));
      assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("stale", 7));
      assertEquals(Errors.NONE, commitOnNewConnection("valid", 13));
    }
  }

  /** librdkafka 2.0 resets and fetches in the background, and commits what was last polled. */
  @Test
  void aResetDoesNotMakeABusyConsumersCommitValid() throws Exception {
    cutAndGrow();
    try (var wire = new KafkaWire(broker.port())) {
      assertEquals(Errors.OFFSET_OUT_OF_RANGE, DataRequests.error(wire.call(TOPIC.fetch(7), 11)));
      assertEquals(Errors.NONE, DataRequests.error(wire.call(TOPIC.fetch(3), 11)));
      assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("g", 7));
      assertEquals(Errors.NONE, commitOnNewConnection("ahead", 8));
      broker.restart();
    }
    try (var wire = new KafkaWire(broker.port())) {
      wire.call(TOPIC.fetch(13), 11);
      assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("g", 7));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT", "REPLACE"})
  void aPausedConsumersCommitIsRefusedBesideAValidReader(Event event) throws Exception {
    produce("other", "", 1);
    delete("other");
    TopicHistory.Request replace = as("t", true);
    produce("t", "lost", 4);
    produce("quiet", "", 20);
    try (var paused = new KafkaWire(broker.port());
        var valid = new KafkaWire(broker.port());
        var unrelated = new KafkaWire(broker.port())) {
      paused.call(TOPIC.fetch(0), 11);
      unrelated.call(new DataRequests("quiet", Uuid.ZERO_UUID).fetch(0), 11);
      if (event == Event.CUT) {
        cut();
      } else {
        restore(replace);
      }
      produce("t", "new", 4);
      assertEquals(7, DataRequests.listed(valid.call(TOPIC.listOffsets(-1), 3)).offset());
      produce("t", "later", 6);
      assertEquals(Errors.NONE, DataRequests.error(valid.call(TOPIC.fetch(3), 11)));

      assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("paused", 7));
      assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("paused", 4));
      assertEquals(Errors.NONE, commitOnNewConnection("valid", 8));
      assertEquals(Errors.NONE, commitOn(valid, "valid", 7), "sarama uses one connection");
    }
  }

  @Test
  void aStaleCommitBeforeTheFirstFetchAfterARestartIsRefused() throws Exception {
    var consumer = addJava("admin-audit", "enable.auto.commit", "false");
    consumer.assign(List.of(T0));
    readAll(kept);
    cutAndGrow();
    broker.restart();
    assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("g", 7));
    assertEquals(Errors.NONE, commitOnNewConnection("g", 3));
    assertThrows(
        CommitFailedException.class,
        () -> consumer.commitSync(Map.of(T0, new OffsetAndMetadata(7))));
    commit("g", 8);
    assertEquals(Map.of("t-0", 8L), committed(admin, "g"));
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "CLEAN"})
  void aTransactionCommitsOnlyAfterItsConsumerHasRewound(Stop stop) throws Exception {
    var consumer = addJava("g", "enable.auto.commit", "false");
    consumer.assign(List.of(T0));
    addUnvalidating();
    readAll(produce("t", "lost", 4));
    cut();
    List<String> added = produce("t", "new", 10);
    restartAfter(stop);
    // The first one stays connected, like a member that has lost the partition.
    assertEquals(concat(kept, added), addUnvalidating().poll());
    readers.remove("unvalidating");
    // A lag monitor on the same host does not rewind the consumer.
    callOnNewConnection(offsetFetch("g"), 5);
    var offsets = Map.of(T0, new OffsetAndMetadata(7));
    try (var producer = broker.producer("transactional.id", "app")) {
      producer.initTransactions();
      producer.beginTransaction();
      assertThrows(
          CommitFailedException.class,
          () -> producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata()));
      producer.abortTransaction();

      consumer.seek(T0, consumer.committed(Set.of(T0)).get(T0));
      readAll(added);
      producer.beginTransaction();
      producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
      producer.commitTransaction();
    }
    assertEquals(7, consumer.committed(Set.of(T0)).get(T0).offset());
  }

  @Test
  void aTransactionMayRewindWithoutALookupAndOutliveItsConsumer() throws Exception {
    cutAndGrow();
    broker.restart();
    var group = addJava("g", "enable.auto.commit", "false").groupMetadata();
    var offsets = Map.of(T0, new OffsetAndMetadata(13));
    try (var producer = broker.producer("transactional.id", "app")) {
      producer.initTransactions();
      try (var reader = new KafkaWire(broker.port())) {
        reader.call(TOPIC.fetch(3), 11);
        producer.beginTransaction();
        assertThrows(
            CommitFailedException.class, () -> producer.sendOffsetsToTransaction(offsets, group));
        producer.abortTransaction();
        reader.call(TOPIC.fetch(3), 11);
      }
      producer.beginTransaction();
      producer.sendOffsetsToTransaction(offsets, group);
      producer.commitTransaction();
    }
    try (var next = broker.consumer("group.id", "g")) {
      assertEquals(offsets, next.committed(Set.of(T0)));
    }
  }

  @Test
  void aTransactionNeedsNoReaderInATopicThatIsNewerThanTheRestore() throws Exception {
    broker.createTopic("empty", 1);
    produce("other", "", 1);
    delete("other");
    bucketIs(MemoryBucket.Fault.UNAVAILABLE);
    restoreBroker();
    produce("new", "", 1);
    var group = addJava("g", "enable.auto.commit", "false").groupMetadata();
    var first = new OffsetAndMetadata(1);
    try (var producer = broker.producer("transactional.id", "app")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.sendOffsetsToTransaction(Map.of(new TopicPartition("new", 0), first), group);
      assertThrows(
          CommitFailedException.class,
          () ->
              producer.sendOffsetsToTransaction(
                  Map.of(new TopicPartition("empty", 0), first), group));
      producer.abortTransaction();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "KILL"})
  void toolsWithAnyClientIdSetOffsets(Stop stop) throws Exception {
    try (var ops =
        Admin.create(Map.of("bootstrap.servers", broker.address(), "client.id", "ops"))) {
      ops.listTopics().names().get();
      cutAndGrow();
      restartAfter(stop);
      ops.alterConsumerGroupOffsets("g", Map.of(T0, new OffsetAndMetadata(7))).all().get();
    }
    assertEquals(Map.of("t-0", 7L), committed(admin, "g"));
    try (var tool = broker.consumer("group.id", "g", "enable.auto.commit", "false")) {
      tool.partitionsFor("t");
      tool.assign(List.of(T0));
      tool.seek(T0, 9);
      tool.commitSync();
    }
    assertEquals(Map.of("t-0", 9L), committed(admin, "g"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"admin-service", "app"})
  void neitherANameNorALookupExcusesAStaleCommit(String clientId) throws Exception {
    var consumer = addJava("g", "client.id", clientId, "enable.auto.commit", "false");
    consumer.assign(List.of(T0));
    readAll(produce("t", "lost", 4));
    cut();
    produce("t", "new", 4);
    restartAfter(Stop.KILL);
    assertEquals(Map.of(T0, 7L), consumer.endOffsets(List.of(T0)));
    assertEquals(0, consumer.committed(Set.of(T0)).get(T0).offset());

    for (var epoch : List.of(Optional.of(0), Optional.<Integer>empty())) {
      var offsets = Map.of(T0, new OffsetAndMetadata(7, epoch, ""));
      assertThrows(CommitFailedException.class, () -> consumer.commitSync(offsets));
    }
  }

  /** Both send the same commit with the same client ID; only their correlation IDs differ. */
  @Interop
  @Test
  void aNewLibrdkafkaClientCommitsAndOneThatReconnectsDoesNot() throws Exception {
    String python = System.getProperty("interop.python", "/usr/bin/python3");
    assumeTrue(succeeds(python, "-c", "import confluent_kafka"), "needs confluent_kafka");
    produce("t", "lost", 4);
    Process program =
        new ProcessBuilder(
                python, "src/system-tests/programs/commit_after_reuse.py", broker.address())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    clients.push(program::destroyForcibly);
    assertEquals("paused", nextLine(program));
    cut();
    produce("t", "new", 10);
    restartAfter(Stop.KILL);

    program.outputWriter().append('\n').flush();
    assertEquals("accepted refused", nextLine(program));
    assertEquals(Map.of("t-0", 3L), committed(admin, "stale"));
  }

  private static String nextLine(Process program) {
    return assertTimeoutPreemptively(
        Duration.ofSeconds(45), () -> program.inputReader().readLine());
  }

  @Test
  void anEpochBetweenTwoEventsIsValidUpToTheSecond() throws Exception {
    List<String> added = cutAndGrow();
    undeleteOrLosePower(Event.POWER_LOSS);
    var consumer = addJava("g", "enable.auto.commit", "false");
    consumer.assign(List.of(T0));
    readAll(added);
    consumer.commitSync();
    assertEquals(Map.of("t-0", 13L), committed(admin, "g"));
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "CLEAN"})
  void aGroupThatHasResumedCommitsBesideAFormerReader(Stop stop) throws Exception {
    produce("t", "lost", 4);
    commit("resumed", 2);
    try (var former = new KafkaWire(broker.port());
        var next = new KafkaWire(broker.port())) {
      former.call(TOPIC.fetch(0), 11);
      cut();
      produce("t", "new", 10);
      callOnNewConnection(offsetFetch("resumed"), 5);
      assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("resumed", 5));
      next.call(TOPIC.fetch(2), 11);
      restartAfter(stop);
      assertEquals(Errors.NONE, commitOnNewConnection("resumed", 5));
      assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("other", 5));
    }
  }

  @Test
  void aPausedConsumerIsStillStaleAfterItReconnects() throws Exception {
    produce("t", "lost", 4);
    try (var paused = new KafkaWire(broker.port())) {
      paused.call(TOPIC.fetch(0), 11);
      cut();
      produce("t", "new", 10);
      broker.restart();
    }
    try (var valid = new KafkaWire(broker.port())) {
      valid.call(TOPIC.fetch(3), 11);
      assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("paused", 7));
      assertEquals(Errors.NONE, commitOnNewConnection("valid", 8));
      broker.restart();
    }
    assertEquals(Errors.NONE, commitOnNewConnection("valid", 9));
  }

  /** librdkafka 2.1 and later return to the first reused offset without a refused fetch. */
  @Test
  void aValidationInTheBackgroundDoesNotMakeACommitValid() throws Exception {
    produce("t", "lost", 4);
    commit("g", 3);
    try (var wire = new KafkaWire(broker.port())) {
      wire.call(
          new ApiVersionsRequestData()
              .setClientSoftwareName("librdkafka")
              .setClientSoftwareVersion("2.1"),
          3);
      wire.call(TOPIC.fetch(0), 11);
      cut();
      produce("t", "new", 10);
      callOnNewConnection(offsetFetch("g"), 5);
      wire.call(TOPIC.fetch(3), 11);
      assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("g", 7));
      wire.call(TOPIC.fetch(3), 11);
      assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("g", 7), "after a lag check");
      assertEquals(Errors.NONE, commitOnNewConnection("g", 8));
    }
  }

  @ParameterizedTest
  @CsvSource({"producer,true", "producer,false", "consumer,true", "consumer,false"})
  void aNewClientWithTheSameIdDoesNotExcuseAYoungConsumer(String other, boolean offsetIsKnown)
      throws Exception {
    produce("t", "lost", 4);
    var young = addJava("g", "client.id", "app", "enable.auto.commit", "false");
    young.assign(List.of(T0));
    young.seek(T0, 0);
    assertEquals(7, young.poll(Duration.ofSeconds(45)).count());
    if (!offsetIsKnown) {
      broker.restart();
    }
    cutAndGrow();
    broker.restart();
    if (other.equals("producer")) {
      try (var producer = broker.producer("client.id", "app")) {
        producer.partitionsFor("t");
      }
    } else {
      try (var monitor = broker.consumer("client.id", "app", "group.id", "g")) {
        monitor.committed(Set.of(T0));
      }
    }
    assertThrows(
        CommitFailedException.class, () -> young.commitSync(Map.of(T0, new OffsetAndMetadata(7))));
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "KILL"})
  void anotherReadersRewindDoesNotExcuseATransaction(Stop stop) throws Exception {
    var paused = addJava("g", "enable.auto.commit", "false");
    paused.assign(List.of(T0));
    readAll(produce("t", "lost", 4));
    cutAndGrow();
    restartAfter(stop);
    var offsets = Map.of(T0, new OffsetAndMetadata(7));
    try (var producer = broker.producer("transactional.id", "app");
        var other = new KafkaWire(broker.port())) {
      producer.initTransactions();
      for (int attempt = 0; attempt < 2; attempt++) {
        other.call(TOPIC.fetch(3), 11);
        producer.beginTransaction();
        assertThrows(
            CommitFailedException.class,
            () -> producer.sendOffsetsToTransaction(offsets, paused.groupMetadata()));
        producer.abortTransaction();
      }
    }
  }
}
