package io.minikafka.interop.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.suite.Interop;
import java.util.List;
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
    // Streams does not leave its group on close. Removing it saves the 45-second session timeout.
    if (!assignmentSizes("wordcount").isEmpty()) {
      admin
          .removeMembersFromConsumerGroup("wordcount", new RemoveMembersFromConsumerGroupOptions())
          .all()
          .get();
    }
    writeValues("lines", 0, "a d");
    start(wordCount.with(dir.resolve("empty-state").toString()));

    // Lost state would restart the counts at 1; reprocessed input would repeat them.
    awaitEquals(
        List.of("a=1", "a=2", "a=3", "b=1", "b=2", "d=1", "d=2"), () -> sortedValues("counts"));
  }
}
