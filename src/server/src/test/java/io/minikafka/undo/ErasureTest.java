package io.minikafka.undo;

import static io.minikafka.app.EngineBench.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.BucketAdministration;
import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.caller.Caller;
import io.minikafka.disk.LocalDisk;
import io.minikafka.partition.admin.PointSummary;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Erasure removes every copy of deleted records, and never the last copy of live ones. */
@Extended
class ErasureTest extends UndoRig {
  @BeforeEach
  void shortenTheDelays() throws Exception {
    broker.restart("bucket.recovery-point-interval-ms", "100", "bucket.delete-delay-ms", "1000");
    awaitOwner();
  }

  @Test
  void rolledBackRecordsAreErasedAlthoughTheyShareASegmentWithLiveOnes() throws Exception {
    broker.createTopic("t", 1, "segment.bytes", "1024");
    List<String> kept = produceRemote("t", "kept");
    awaitPoints(1);
    var rollback = as("t", true);
    List<String> secrets = produceRemote("t", "secret");
    String replaced = restore(rollback).replacedAs();
    List<String> later = produceRemote("t", "later");

    erase();
    awaitPoints(12);
    assertEquals(concat(kept, secrets), read(replaced));

    // A restart searches for unused parts, while only the history needs these.
    delete(replaced);
    broker.restart();
    awaitPoints(12);
    restore(
        new TopicHistory.Request(replaced, OptionalLong.empty(), replaced, false, false, false));
    assertEquals(concat(kept, secrets), read(replaced));

    delete(replaced);
    eraseSecrets();
    assertEquals(concat(kept, later), read("t"));
  }

  @Test
  void aConfirmedErasureSparesATopicThatWasDeletedAfterItsPreview() throws Exception {
    var history = administration().history();
    List<String> values = produce("t", "a", 3);
    OptionalLong outdated = previewErasure();
    delete("t");
    var refused = history.erase(Caller.BROKER, outdated, false).join();
    assertTrue(refused.toString().contains("since the preview"), refused::toString);
    restore(UNDELETE);
    assertEquals(values, read("t"));

    OptionalLong current = previewErasure();
    produce("other", "b", 1);
    RefusedException.orThrow(history.erase(Caller.BROKER, current, false).join());
  }

  @Test
  void aConfirmedErasureSparesRecordsThatWereDeletedAfterItsPreview() throws Exception {
    var history = administration().history();
    produce("t", "a", 3);
    OptionalLong outdated = previewErasure();
    admin.deleteRecords(Map.of(T0, RecordsToDelete.beforeOffset(2))).all().get();
    var refused = history.erase(Caller.BROKER, outdated, false).join();
    assertTrue(refused.toString().contains("since the preview"), refused::toString);

    outdated = previewErasure();
    setRetention("60000");
    refused = history.erase(Caller.BROKER, outdated, false).join();
    assertTrue(refused.toString().contains("since the preview"), refused::toString);

    OptionalLong current = previewErasure();
    setRetention("120000");
    admin.deleteRecords(Map.of(T0, RecordsToDelete.beforeOffset(2))).all().get();
    RefusedException.orThrow(history.erase(Caller.BROKER, current, false).join());
  }

  private void setRetention(String ms) throws Exception {
    var change = new AlterConfigOp(new ConfigEntry("retention.ms", ms), AlterConfigOp.OpType.SET);
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
    admin.incrementalAlterConfigs(Map.of(topic, List.of(change))).all().get();
  }

  private OptionalLong previewErasure() throws IOException {
    var preview = administration().history().erase(Caller.BROKER, OptionalLong.empty(), true);
    return OptionalLong.of(RefusedException.orThrow(preview.join()).deletions());
  }

  @Slow
  @ParameterizedTest
  @ValueSource(strings = {"1024", "1000000"})
  void recordsBelowTheLogStartAreErasedFromARemoteOrActiveSegment(String segmentBytes)
      throws Exception {
    broker.createTopic("t", 1, "segment.bytes", segmentBytes);
    produce("t", "secret", 6);
    try (var transactional = broker.producer("transactional.id", "x", "linger.ms", "1000")) {
      transactional.initTransactions();
      transactional.beginTransaction();
      var _ = transactional.send(record("t", "secret in a batch"));
      var _ = transactional.send(record("t", "committed"));
      transactional.commitTransaction();
      transactional.beginTransaction();
      var _ = transactional.send(record("t", "aborted"));
      transactional.flush();
      transactional.abortTransaction();
    }
    List<String> kept = concat(List.of("committed"), produce("t", "kept", 20));
    admin.deleteRecords(Map.of(T0, RecordsToDelete.beforeOffset(7))).all().get();

    eraseSecrets();

    kept = concat(kept, produce("t", "later", 2));
    broker.restart();
    assertEquals(kept, read("t"));
  }

  @Test
  void theJournalAndTheQuarantineKeepNoCopy() throws Exception {
    UUID gone = broker.createTopic("gone", 8);
    UUID live = broker.createTopic("t", 1);
    while (!filesWith("secret").toString().contains("journal.")) {
      for (int i = 0; i < 8; i++) {
        var _ = producer.send(new ProducerRecord<>("gone", i, null, "secret".getBytes(UTF_8)));
      }
      producer.flush();
    }
    Path quarantine = Files.createDirectory(root.resolve("data/quarantine"));
    Files.writeString(quarantine.resolve(gone + "-0-0-0-0.cut"), "secret");
    Path onlyCopy = Files.writeString(quarantine.resolve(live + "-0-0-0-0.cut"), "torn");
    List<String> kept = produce("t", "kept", 3);
    delete("gone");

    eraseSecrets();

    assertTrue(Files.exists(onlyCopy));
    assertTrue(erase().contains(quarantine.toString()));
    assertEquals(concat(kept, produce("t", "later", 3)), read("t"));
  }

  @Test
  void aLostPartStopsTheErasure() throws Exception {
    loseAPartThatAnEarlierPointHas();

    var refused = assertThrows(RefusedException.class, this::erase);

    assertTrue(refused.getMessage().contains("the only copy"), refused::getMessage);
    awaitPoints(12);
    assertNotEquals(List.of(), objectsWith("precious"));
  }

  @Test
  void aCorruptPartOfTheRightSizeStopsTheErasure() throws Exception {
    var part = loseAPartThatAnEarlierPointHas();
    byte[] corrupt = part.getValue().clone();
    corrupt[20] ^= 1;
    bucket.put(part.getKey(), corrupt);

    var refused = assertThrows(RefusedException.class, this::erase);

    assertTrue(refused.getMessage().contains("minikafka log verify"), refused::getMessage);
    assertTrue(listed().stream().anyMatch(point -> point.offsets() == 1));
  }

  @Test
  @Slow
  void onlyThePointsThatNeedALostPartAreNotSound() throws Exception {
    var part = loseAPartThatAnEarlierPointHas();
    administration().probe().join();
    produce("t", "later", 1);
    awaitPoints(3);
    assertTrue(listed().getLast().lacksObjects());
    assertTrue(listed().stream().anyMatch(point -> point.offsets() == 1 && !point.lacksObjects()));

    bucket.put(part.getKey(), part.getValue());
    administration().probe().join();
    await(() -> listed().stream().noneMatch(PointSummary::lacksObjects));
    erase();
  }

  private Map.Entry<String, byte[]> loseAPartThatAnEarlierPointHas() throws Exception {
    broker.createTopic("t", 1, "segment.bytes", "1024");
    produce("t", "precious", 1);
    awaitPoints(1);
    produceRemote("t", "a");
    produceRemote("t", "b");
    String key =
        objectsWith("precious").stream()
            .filter(one -> one.startsWith("data/"))
            .findAny()
            .orElseThrow();
    return Map.entry(key, bucket.objects().remove(key));
  }

  private BucketAdministration administration() {
    return broker.controls().bucket().orElseThrow();
  }

  private List<PointSummary> listed() throws IOException {
    return RefusedException.orThrow(administration().history().list("t").join());
  }

  /** The round in flight may have begun earlier, and a round is counted before it ends. */
  private void awaitPoints(int count) throws Exception {
    int target = rounds.get() + count + 2;
    await(() -> rounds.get() >= target);
  }

  private String erase() throws IOException {
    return RefusedException.orThrow(
            administration().history().erase(Caller.BROKER, OptionalLong.empty(), false).join())
        .toString();
  }

  private void eraseSecrets() throws Exception {
    erase();
    int limit = rounds.get() + 50;
    await(() -> objectsWith("secret").isEmpty() || rounds.get() > limit);
    assertEquals(List.of(), concat(objectsWith("secret"), filesWith("secret")));
  }

  private List<String> objectsWith(String text) {
    return bucket.objects().entrySet().stream()
        .filter(object -> new String(object.getValue(), ISO_8859_1).contains(text))
        .map(Map.Entry::getKey)
        .toList();
  }

  private List<String> filesWith(String text) throws IOException {
    List<String> found = new ArrayList<>();
    Deque<Path> paths = new ArrayDeque<>(List.of(root));
    while (!paths.isEmpty()) {
      Path path = paths.pop();
      try {
        if (Files.isDirectory(path)) {
          new LocalDisk().list(path).forEach(name -> paths.add(path.resolve(name)));
        } else if (Files.readString(path, ISO_8859_1).contains(text)) {
          found.add(root.relativize(path).toString());
        }
      } catch (NoSuchFileException e) {
        // The running broker has deleted it.
      }
    }
    return found;
  }
}
