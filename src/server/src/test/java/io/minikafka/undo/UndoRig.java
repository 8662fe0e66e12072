package io.minikafka.undo;

import static io.minikafka.app.EngineBench.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.broker.topics.TopicHistory.Outcome;
import io.minikafka.broker.topics.TopicHistory.Request;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.remote.RemoteManifest;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.suite.TestTools;
import io.minikafka.topic.TopicEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A broker with a bucket whose only recovery points are its first and those before a deletion. */
@Timeout(180)
abstract class UndoRig {
  static final TopicPartition T0 = new TopicPartition("t", 0);
  static final Request UNDELETE = new Request("t", OptionalLong.empty(), "t", false, false, false);
  static final Request ACCEPTING_LOSS =
      new Request("t", OptionalLong.empty(), "t", false, true, false);
  static final Duration POLL = Duration.ofMillis(20);

  @TempDir Path root;
  final MemoryBucket bucket = new MemoryBucket();
  final Deque<AutoCloseable> clients = new ArrayDeque<>();
  final AtomicInteger rounds = new AtomicInteger();
  volatile MemoryBucket.Hook hook = (_, _) -> MemoryBucket.Fault.NONE;
  EmbeddedBroker broker;
  Admin admin;
  KafkaProducer<byte[], byte[]> producer;

  @BeforeEach
  void start() throws Exception {
    broker =
        EmbeddedBroker.start(
            root.resolve("data"),
            () ->
                bucket
                    .newClient()
                    .hook((operation, key) -> {
                      rounds.addAndGet(
                          operation.name().equals("PUT") && key.startsWith("owner/") ? 1 : 0);
                      return hook.before(operation, key);
                    }),
            "bucket.recovery-point-interval-ms",
            "600000");
    awaitOwner();
    admin = broker.admin();
    producer = broker.producer("linger.ms", "0");
  }

  @AfterEach
  void stop() throws Exception {
    bucketIs(MemoryBucket.Fault.NONE);
    while (!clients.isEmpty()) {
      clients.pop().close();
    }
    producer.close(Duration.ZERO);
    admin.close(Duration.ZERO);
    broker.close();
  }

  /** Starts a librdkafka program, or skips the test. */
  Process python(String program) throws Exception {
    String interpreter = System.getProperty("interop.python", "/usr/bin/python3");
    TestTools.require(
        Path.of(interpreter).toFile().canExecute()
            && new ProcessBuilder(interpreter, "-c", "import confluent_kafka").start().waitFor()
                == 0,
        "python3-confluent-kafka");
    Process python =
        new ProcessBuilder(
                interpreter, "-Bu", "src/system-tests/programs/" + program, broker.address())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    clients.push(python::destroyForcibly);
    return python;
  }

  void awaitOwner() throws Exception {
    broker.awaitGauge("minikafka.bucket.owner", 1);
  }

  void bucketIs(MemoryBucket.Fault fault) {
    hook = (_, _) -> fault;
  }

  TopicAdministration topics() {
    return broker.controls().topics();
  }

  TopicEntry entry(String topic) throws IOException {
    return RefusedException.orThrow(topics().describe(topic)).entry();
  }

  List<TopicHistory.Point> points(String topic) throws IOException {
    return RefusedException.orThrow(
        topics().history().compose(history -> history.points(topic)).join());
  }

  /** For the newest point of topic t. */
  Request as(String target, boolean replace) throws IOException {
    return new Request(
        "t", OptionalLong.of(points("t").getFirst().timeMs()), target, replace, false, false);
  }

  Feed<TopicHistory.Progress> begin(Request request) throws IOException {
    return RefusedException.orThrow(topics().restore(Caller.BROKER, request));
  }

  static Outcome finish(Feed<TopicHistory.Progress> feed) throws IOException {
    Optional<Outcome> outcome = Optional.empty();
    while (outcome.isEmpty()) {
      outcome = RefusedException.orThrow(feed.next().join()).orElseThrow().outcome();
    }
    return outcome.get();
  }

  Outcome restore(Request request) throws IOException {
    return finish(begin(request));
  }

  void assertRefused(Request request, BrokerError error, String text) {
    Refusal refusal =
        RefusedException.refusal(assertThrows(RefusedException.class, () -> restore(request)));
    assertEquals(error, refusal.error(), refusal.message());
    assertTrue(refusal.message().contains(text), refusal.message());
  }

  void delete(String topic) throws Exception {
    admin.deleteTopics(List.of(topic)).all().get();
  }

  static ProducerRecord<byte[], byte[]> record(String topic, String value) {
    return new ProducerRecord<>(topic, 0, null, value.getBytes(UTF_8));
  }

  List<String> produce(String topic, String prefix, int count) throws Exception {
    List<String> values = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    for (String value : values) {
      producer.send(record(topic, value)).get();
    }
    return values;
  }

  /** Waits until the bucket has some of the new records. The topic needs small segments. */
  List<String> produceRemote(String topic, String prefix) throws Exception {
    List<String> values = produce(topic, prefix, 20);
    try (var consumer = broker.consumer()) {
      var partition = new TopicPartition(topic, 0);
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      Path directory = root.resolve("data/" + entry(topic).id() + "/0");
      await(() -> RemoteManifest.load(new LocalDisk(), directory).end() >= end - 5);
    }
    return values;
  }

  List<String> read(String topic) throws Exception {
    return read(broker, topic);
  }

  static List<String> read(EmbeddedBroker from, String topic) throws Exception {
    var partition = new TopicPartition(topic, 0);
    List<String> values = new ArrayList<>();
    try (var consumer =
        from.consumer(
            "auto.offset.reset",
            "earliest",
            "isolation.level",
            "read_committed",
            "fetch.max.wait.ms",
            "20",
            "allow.auto.create.topics",
            "false")) {
      consumer.assign(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      await(() -> {
        consumer.poll(POLL).forEach(one -> values.add(new String(one.value(), UTF_8)));
        return consumer.position(partition) >= end;
      });
    }
    return values;
  }

  void commit(String group, long offset) throws Exception {
    admin.alterConsumerGroupOffsets(group, Map.of(T0, new OffsetAndMetadata(offset))).all().get();
  }

  /** By partition, such as t-0. */
  static Map<String, Long> committed(Admin from, String group) throws Exception {
    Map<String, Long> offsets = new HashMap<>();
    from.listConsumerGroupOffsets(group)
        .partitionsToOffsetAndMetadata()
        .get()
        .forEach((partition, commit) -> offsets.put(partition.toString(), commit.offset()));
    return offsets;
  }

  /** A broker refuses a bucket with a later recovery point, so each crash keeps its own. */
  record Crash(MemoryBucket bucket, Path data) {}

  Crash copyState() {
    return new Crash(bucket.copy(), copyData());
  }

  /** Repeats the copy until no other thread has changed a file meanwhile. */
  Path copyData() {
    Path data = root.resolve("data");
    for (int attempt = 0; ; attempt++) {
      try {
        Path copy = Files.createTempDirectory(root, "crash").resolve("data");
        Map<Path, Long> before = changeTimes(data);
        for (Path path : before.keySet()) {
          Files.copy(path, copy.resolve(data.relativize(path)));
        }
        if (before.equals(changeTimes(data))) {
          return copy;
        }
      } catch (IOException | UncheckedIOException e) {
        assertTrue(attempt < 100, e::toString);
      }
    }
  }

  private static Map<Path, Long> changeTimes(Path data) throws IOException {
    Map<Path, Long> times = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(data)) {
      paths
          .filter(path -> !path.endsWith("lock"))
          .forEach(path -> times.put(path, path.toFile().lastModified()));
    }
    return times;
  }

  /** Includes the offsets log. */
  static long topicDirectories(Path data) throws IOException {
    return new LocalDisk()
        .list(data).stream()
            .filter(name -> LogFiles.topicId(name).isPresent() || name.equals("set-aside"))
            .count();
  }

  static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
