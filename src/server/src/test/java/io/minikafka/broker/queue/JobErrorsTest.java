package io.minikafka.broker.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.queue.JobErrors.Position;
import io.minikafka.broker.topics.LogStart;
import io.minikafka.caller.Caller;
import io.minikafka.result.Result;
import io.minikafka.security.TestAcls;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.suite.Extended;
import io.minikafka.topic.Topic;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
@Timeout(60)
@Extended
class JobErrorsTest {
  private final Path directory;
  private final EmbeddedBroker broker;
  private final PartitionId partition;

  JobErrorsTest(@TempDir Path directory) {
    this.directory = directory;
    broker = EmbeddedBroker.start(directory.resolve("data"));
    partition = new PartitionId(broker.createTopic("t", 1), 0);
    try (var producer = broker.producer()) {
      for (int i = 0; i < 3; i++) {
        var _ = producer.send(new ProducerRecord<>("t", new byte[1]));
      }
    }
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void newestTextOfEachJobSurvivesARestart() {
    errors().record("g", partition, 0, 1, "first");
    errors().record("g", partition, 1, 1, "old");
    for (int i = 0; i < 5_000; i++) {
      errors().record("g", partition, 1, 2, "try " + i);
    }
    errors().record("g", partition, 1, 3, " \n");
    // Both groups use the same partition.
    errors().record("o", partition, 2, 1, "of another group");
    assertEquals(Map.of(0L, "1 first", 1L, "2 try 4999"), texts(errors()));
    broker.restart();
    assertEquals(Map.of(0L, "1 first", 1L, "2 try 4999"), texts(errors()));
  }

  @Test
  void textIsTruncatedAtACharacterBoundary() {
    errors().record("g", partition, 0, 1, "x" + "😀".repeat(300));
    errors().record("g", partition, 1, 1, "<b>\u0000\ud83d");
    assertEquals(Map.of(0L, "1 x" + "😀".repeat(255), 1L, "1 <b>\u0000?"), texts(errors()));
  }

  @Test
  void textIsShownOnlyWhileItsRecordExists() throws Exception {
    LongStream.range(0, 4).forEach(offset -> errors().record("g", partition, offset, 1, "e"));
    deleteRecords("t", List.of(new LogStart(0, 2)));
    broker.moveClock(1_000);
    try (var producer = broker.producer()) {
      producer.send(new ProducerRecord<>("t", new byte[1])).get();
    }
    assertEquals(Map.of(2L, "1 e"), texts(errors()));
  }

  @Test
  void textsBeyondTheMemoryLimitAreLostWhileTheWriteStalls() {
    List<Runnable> stalled = new ArrayList<>();
    Executor worker = stalled::add;
    var errors = new JobErrors(broker.data().topics(), worker, InstantSource.system(), _ -> {});
    for (int i = 0; i < 1_000; i++) {
      errors.record("g", partition, 0, 1, "x".repeat(1_024));
    }
    errors.record("g", partition, 1, 1, "lost");
    stalled.removeFirst().run();
    assertEquals(List.of(0L), List.copyOf(texts(errors).keySet()));
  }

  /** Acknowledgements need that space. */
  @Test
  void textsLeaveTheReservedDiskSpaceFree() {
    broker.restartOnVolume(1 << 30, 100 << 20);
    errors().record("g", partition, 0, 1, "lost");
    assertEquals(Map.of(), texts(errors()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"strict", "permissive"})
  void noAclOpensTheTopic(String mode) throws Exception {
    Path password = Files.writeString(directory.resolve("password"), TestAcls.PASSWORD);
    broker.restart(
        "security.enabled",
        "true",
        "security.admin-password-file",
        password.toString(),
        "security.acl-mode",
        mode);
    var security = broker.controls().security();
    TestAcls.set(security, "allow alice all topic *", "allow alice all topic " + Topic.JOB_ERRORS);
    var alice = security.access(new Caller(1, "alice", "", "127.0.0.1"));
    var admin = security.access(new Caller(2, "admin", "", "127.0.0.1"));
    for (Operation operation : List.of(Operation.READ, Operation.WRITE, Operation.DELETE)) {
      assertTrue(alice.allows(operation, ResourceType.TOPIC, "t"));
      assertFalse(alice.allows(operation, ResourceType.TOPIC, Topic.JOB_ERRORS));
      assertTrue(admin.allows(operation, ResourceType.TOPIC, Topic.JOB_ERRORS));
    }
  }

  @Test
  void deletingTheTopicsRecordsErasesTheirBytes() throws Exception {
    errors().record("g", partition, 0, 1, "ada@example.com");
    assertEquals(1, texts(errors()).size());

    deleteRecords(
        Topic.JOB_ERRORS,
        IntStream.range(0, 8).mapToObj(i -> new LogStart(i, LogStart.HIGH_WATERMARK)).toList());

    assertEquals(Map.of(), texts(errors()));
    broker.restart();
    try (var files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertFalse(
            Files.readString(file, StandardCharsets.ISO_8859_1).contains("ada@"), file::toString);
      }
    }
  }

  private void deleteRecords(String topic, List<LogStart> starts) throws Exception {
    assertInstanceOf(
        Result.Done.class,
        broker.controls().topics().deleteRecords(Caller.BROKER, topic, starts, false).get());
  }

  private JobErrors errors() {
    return broker.sessions().jobErrors();
  }

  private Map<Long, String> texts(JobErrors errors) {
    Map<Long, String> texts = new TreeMap<>();
    errors
        .lookUp("g", LongStream.range(0, 4).mapToObj(at -> new Position(partition, at)).toList())
        .forEach((at, text) -> texts.put(at.offset(), text.attempt() + " " + text.text()));
    return texts;
  }
}
