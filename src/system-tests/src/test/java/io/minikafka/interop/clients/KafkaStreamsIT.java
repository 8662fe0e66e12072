package io.minikafka.interop.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.recoverypoint.store.CrashedOwner;
import io.minikafka.suite.Interop;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.junit.jupiter.api.Test;

@Interop
class KafkaStreamsIT extends ClientFixture {
  @Test
  void restoresItsStateFromTheChangelogAfterABrokerRestart() throws Exception {
    Program wordCount =
        Program.compile("streams", "WordCount", dir.resolve("classes")).with(broker.address());
    broker.createTopic("lines", 2);
    broker.createTopic("counts", 1);
    writeValues("lines", 0, "a b a");
    writeValues("lines", 1, "b d");

    ChildProcess first = start(wordCount.with(dir.resolve("state").toString()));
    awaitEquals(List.of("a=1", "a=2", "b=1", "b=2", "d=1"), () -> sortedValues("counts"));
    first.stop();
    assertEquals(1, committed("wordcount").get("lines-0"));
    assertEquals("compact", topicConfig("wordcount-totals-changelog", "cleanup.policy"));
    assertEquals("-1", topicConfig("wordcount-words-repartition", "retention.ms"));

    broker.restart();
    removeMembers();
    writeValues("lines", 0, "a d");
    start(wordCount.with(dir.resolve("empty-state").toString()));

    // Lost state would restart the counts at 1; reprocessed input would repeat them.
    awaitEquals(
        List.of("a=1", "a=2", "a=3", "b=1", "b=2", "d=1", "d=2"), () -> sortedValues("counts"));
  }

  /**
   * The step of the procedure for a lost disk, and what happens without it. Streams may replay the
   * restored changelog over its old state, but that cannot reset a key that only lost records had.
   */
  @Test
  void countsLostRecordsTwiceAfterARestoreUnlessItsStateIsDeleted() throws Exception {
    Path data = dir.resolve("with-bucket");
    var bucket = new AtomicReference<>(new MemoryBucket());
    stopAll();
    broker = EmbeddedBroker.start(data, () -> bucket.get().newClient());
    admin = broker.admin();
    broker.createTopic("lines", 1);
    broker.createTopic("counts", 1);
    Path state = dir.resolve("state");
    Program wordCount =
        Program.compile("streams", "WordCount", dir.resolve("classes"))
            .with(broker.address(), state.toString());
    assertEquals("a=1", countOneMore(wordCount, "a"));
    broker.restart();
    MemoryBucket point = bucket.get().copy();
    assertEquals("b=1", countOneMore(wordCount, "b"));

    CrashedOwner.skipWait(point);
    for (String expected : List.of("b=2", "b=1")) {
      broker.stopWithoutRecoveryPoint();
      Disk.deleteTree(new LocalDisk(), data);
      bucket.set(point.copy());
      broker.restart("bucket.restore", "true");
      assertEquals(expected, countOneMore(wordCount, "b"));
      Disk.deleteTree(new LocalDisk(), state);
    }
  }

  private String countOneMore(Program wordCount, String word) throws Exception {
    int before = read("counts").size();
    writeValues("lines", 0, word);
    ChildProcess running = start(wordCount);
    awaitEquals(before + 1, () -> read("counts").size());
    running.stop();
    removeMembers();
    return sortedValues("counts").getLast();
  }

  private void removeMembers() throws Exception {
    // Streams does not leave its group on close. Removing it saves the 45-second session timeout.
    if (!assignmentSizes("wordcount").isEmpty()) {
      admin
          .removeMembersFromConsumerGroup("wordcount", new RemoveMembersFromConsumerGroupOptions())
          .all()
          .get();
    }
  }
}
