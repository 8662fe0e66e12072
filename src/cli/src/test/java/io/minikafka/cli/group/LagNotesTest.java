package io.minikafka.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.admin.v1.Partition;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.admin.v1.Topic;
import io.minikafka.admin.v1.TopicUsage;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LagNotesTest {
  private final FakeTopics topics = new FakeTopics();
  private final LagNotes notes = new LagNotes(topics);

  @Test
  void recordsAppendedAfterTheLagWasReadAreNotTakenForExcludedOnes() {
    IntStream.range(0, 100).forEach(i -> addTopic("busy" + i, 105, 0, 0));

    assertEquals(List.of(), printed());
  }

  @Test
  void aGroupWithFewTopicsDoesNotListAllTopics() {
    addTopic("orders", 100, 0, 1);

    assertEquals(List.of("the lag of g excludes 2 partitions with no commit"), printed());
    assertEquals(0, topics.listings);
  }

  @Test
  void manyTopicsAreListedOnceInsteadOfDescribed() {
    IntStream.range(0, 100).forEach(i -> addTopic("idle" + i, 100, 0, 0));
    assertEquals(List.of(), printed());
    assertEquals(1, topics.listings);
    assertEquals(LagNotes.FEW_TOPICS, topics.descriptions);
  }

  @Test
  void excludedPartitionsAreCountedInAllOfManyTopics() {
    IntStream.range(0, 100).forEach(i -> addTopic("unread" + i, 100, 1));

    assertEquals(List.of("the lag of g excludes 100 partitions with no commit"), printed());
  }

  /** The group has a commit only in partition 0, which ended at 100 when its lag was read. */
  private void addTopic(String name, long... ends) {
    topics.ends.put(name, ends);
    notes.add("g", List.of(PartitionLag.newBuilder().setTopic(name).setHighWatermark(100).build()));
  }

  private List<String> printed() {
    var text = new StringWriter();
    notes.print(new PrintWriter(text));
    return text.toString().lines().toList();
  }

  private static final class FakeTopics implements LagNotes.Topics {
    final Map<String, long[]> ends = new HashMap<>();
    int listings;
    int descriptions;

    @Override
    public Map<String, Topic> list() {
      listings++;
      Map<String, Topic> all = new HashMap<>();
      for (var topic : ends.entrySet()) {
        long records = LongStream.of(topic.getValue()).sum();
        all.put(
            topic.getKey(),
            Topic.newBuilder()
                .setName(topic.getKey())
                .setPartitionCount(topic.getValue().length)
                .setUsage(TopicUsage.newBuilder().setRecordCount(records))
                .build());
      }
      return all;
    }

    @Override
    public List<Partition> partitions(String topic) {
      descriptions++;
      long[] offsets = ends.getOrDefault(topic, new long[0]);
      return IntStream.range(0, offsets.length)
          .mapToObj(
              i -> Partition.newBuilder().setPartition(i).setHighWatermark(offsets[i]).build())
          .toList();
    }
  }
}
