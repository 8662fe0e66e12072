package io.minikafka.topic;

import static io.minikafka.topic.Fixtures.done;
import static io.minikafka.topic.Fixtures.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.partition.FakeStores;
import io.minikafka.partition.HandExecutor;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CatalogBatchTest {
  private final FakeStores stores = new FakeStores();
  private final HandExecutor worker = new HandExecutor();
  private final Topics topics = Fixtures.topics(stores, worker);

  @BeforeEach
  void start() {
    var _ = topics.start();
    worker.runAll();
    stores.meta.replacements = 0;
  }

  private CompletableFuture<Result<TopicEntry>> create(String name) {
    return topics.create(name, 1, List.of(), false);
  }

  @Test
  void clientsThatCreateTheSameTopicsShareOneWrite() {
    var results = Stream.of("a", "a", "b", "b", "c", "c").map(this::create).toList();
    worker.runAll();

    assertEquals(1, stores.meta.replacements);
    for (int i = 0; i < results.size(); i += 2) {
      done(results.get(i));
      assertEquals(BrokerError.TOPIC_EXISTS, refused(results.get(i + 1)).error());
    }
  }

  @Test
  void deletionsShareOneWriteAndTheRemovalOfTheirIdsAnother() {
    List<String> names = IntStream.range(0, 500).mapToObj(i -> "t" + i).toList();
    var _ = names.stream().map(this::create).toList();
    worker.runAll();
    stores.meta.replacements = 0;

    var results = names.stream().skip(1).map(name -> topics.delete(name, false)).toList();
    var unknown = topics.delete("absent", false);
    worker.runAll();

    assertEquals(2, stores.meta.replacements);
    assertEquals(names.subList(1, 500), results.stream().map(one -> done(one).name()).toList());
    assertEquals(BrokerError.UNKNOWN_TOPIC, refused(unknown).error());
    assertEquals(List.of("t0"), topics.topics().stream().map(Topic::name).toList());
  }

  @Test
  void theChangesOfOneTopicKeepTheirOrder() {
    var first = create("a");
    var deleted = topics.delete("a", false);
    var second = create("a");
    worker.runAll();

    assertEquals(done(first), done(deleted));
    assertEquals(done(second), topics.topic("a").orElseThrow().entry());
  }

  @Test
  void aSnapshotSeesExactlyTheEarlierChanges() {
    var _ = create("a");
    var snapshot = topics.betweenChanges(names -> List.copyOf(names.values()));
    var _ = create("b");
    worker.runAll();

    assertEquals(List.of("a"), done(snapshot));
  }

  @Test
  void theLimitCountsTopicsThatAreNotStoredYet() {
    stores.limit = 2;
    var results = Stream.of("a", "b", "c").map(this::create).toList();
    worker.runAll();

    assertEquals(BrokerError.LIMIT_REACHED, refused(results.getLast()).error());
    assertEquals(2, topics.topics().size());
  }

  @Test
  void theLimitOfSchedulesCountsThoseThatAreNotStoredYet() throws IOException {
    stores.meta().raiseToLatestFormat();
    topics.limitSchedules(2);
    var idle = createSchedule("idle", "");
    worker.runAll();
    done(idle);

    var first = createSchedule("a", "jobs");
    var second = topics.alter("idle", target("jobs"), false);
    var third = createSchedule("b", "jobs");
    var withoutTarget = createSchedule("c", "");
    worker.runAll();

    done(first);
    done(second);
    assertEquals(BrokerError.LIMIT_REACHED, refused(third).error());
    done(withoutTarget);
  }

  @Test
  void theTargetOfAScheduleThatIsNotStoredYetCannotBeConverted() throws IOException {
    stores.meta().raiseToLatestFormat();
    var jobs = create("jobs");
    worker.runAll();

    var schedule = createSchedule("later", "jobs");
    var converted =
        topics.alter(
            "jobs",
            TopicPrecondition.NONE,
            target("other"),
            Optional.of(done(jobs).id()),
            false,
            _ -> {});
    worker.runAll();

    done(schedule);
    assertTrue(refused(converted).message().contains("it is the target of a schedule"));
  }

  private CompletableFuture<Result<TopicEntry>> createSchedule(String name, String target) {
    return topics.create(name, 1, target(target), false);
  }

  private static List<SettingChange> target(String name) {
    return List.of(SettingChange.set("schedule.target.topic", name));
  }

  @Test
  void aWriteWithAnUnknownOutcomeFailsAllItsChanges() {
    stores.meta.fault = Optional.of(FakeStores.FakeMeta.Fault.AFTER);
    var results = Stream.of("a", "b").map(this::create).toList();
    worker.runAll();

    results.forEach(result -> assertEquals(BrokerError.STORAGE_FAILED, refused(result).error()));
    assertEquals(List.of(), topics.topics());
    assertEquals(Map.of(), stores.open);
  }
}
