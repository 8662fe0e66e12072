package io.minikafka.broker.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.broker.Entries;
import io.minikafka.broker.HandPeer;
import io.minikafka.broker.HeapPool;
import io.minikafka.broker.TestDataPlane;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.fetch.Fetcher;
import io.minikafka.broker.fetch.Isolation;
import io.minikafka.broker.fetch.OffsetLookup;
import io.minikafka.broker.fetch.PartitionData;
import io.minikafka.broker.fetch.Position;
import io.minikafka.broker.topics.LogStart;
import io.minikafka.caller.Caller;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A request finds a file missing. It blames the disk only if the topic still exists. */
@ParameterizedClass
@EnumSource(names = {"UNKNOWN_TOPIC", "STORAGE_FAILED"})
class DeletedTopicRequestsTest {
  @Parameter BrokerError expected;
  @TempDir Path directory;
  private final HandTimers timers = new HandTimers();
  private TestDataPlane broker;
  private Locator.Target target;

  @BeforeEach
  void start() throws Exception {
    var limits = new BrokerLimits(1 << 20, 1 << 20, 60_000, 10, 1_000);
    broker =
        new TestDataPlane(
            directory,
            FlushPolicy.NONE,
            limits,
            timers,
            Runnable::run,
            new HeapPool(),
            EngineObserver.NONE);
    Topic topic = broker.create("t", 1);
    target = new Locator.Target(topic, topic.partitions().getFirst());
    broker.store(topic, 0).forceOnFlush = true;
    Entries.append(target.partition(), Entries.batch("a", "b"));
    broker.store(topic, 0).beforeFileAccess = this::loseFile;
  }

  @AfterEach
  void stop() throws Exception {
    broker.close();
  }

  private void loseFile() throws IOException {
    if (expected == BrokerError.UNKNOWN_TOPIC) {
      var _ = broker.topics.delete("t", false);
    }
    throw new NoSuchFileException("segment");
  }

  @Test
  void deleteRecords() {
    assertRefused(
        broker
            .administration
            .deleteRecords(Caller.BROKER, "t", List.of(new LogStart(0, 1)), false)
            .join());
  }

  @Test
  void lookupByTime() {
    var query = new OffsetLookup.Query(Result.done(target), 0);
    assertEquals(expected, OffsetLookup.find(broker.data, query).error());
  }

  @Test
  void fetch() {
    var peer = new HandPeer();
    List<Reply<List<PartitionData>>> replies = new ArrayList<>();
    broker
        .open(TestDataPlane.caller(1), peer)
        .fetches()
        .fetch(
            List.of(new Position(Result.done(target), 0, 0, 1000)),
            new Fetcher.Limits(0, 1, 1000, 0, Fetcher.Api.NATIVE, false, Isolation.NATIVE),
            (entries, _, _, _) -> entries,
            replies::add);
    peer.run();
    var answer = (Reply.Answer<List<PartitionData>>) replies.getFirst();
    assertEquals(expected, answer.response().getFirst().error());
  }

  @Test
  void tailFromAnOffset() {
    assertTailRefused(new TailStart.At(0));
  }

  @Test
  void tailFromATime() {
    assertTailRefused(new TailStart.Since(0));
  }

  private void assertTailRefused(TailStart start) {
    var tail = new Tail(start, false, 10, 1000);
    var next = new TailFeed(target, tail, Runnable::run, timers, () -> true, () -> {}).next();
    timers.advanceMs(1000);
    assertRefused(next.join());
  }

  private void assertRefused(Result<?> result) {
    assertEquals(expected, assertInstanceOf(Result.Refused.class, result).refusal().error());
  }
}
