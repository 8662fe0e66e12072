package io.minikafka.undo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.LogTruncatedException;
import io.minikafka.client.ResetPolicy;
import io.minikafka.client.ServerAddress;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.log.file.LogFiles;
import io.minikafka.partition.admin.RepairAction;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.function.Executable;

/**
 * Causes each event that reuses offsets. The log keeps 3 records, loses at least 4 that the
 * consumers have read, and grows past their positions before they poll again.
 */
abstract class ReusedOffsetsRig extends UndoRig {
  static final DataRequests TOPIC = new DataRequests("t", Uuid.ZERO_UUID);

  final Map<String, Callable<List<String>>> readers = new LinkedHashMap<>();
  final Map<String, List<String>> seen = new TreeMap<>();
  private final List<Process> programs = new ArrayList<>();
  Path data;
  private Path segment;
  private long keptBytes;
  List<String> kept;
  Executable beforeReading = () -> {};

  enum Event {
    POWER_LOSS,
    /** The volume loses its unflushed writes, but the machine keeps running. */
    DETACHED_VOLUME,
    CUT,
    RESTORE,
    UNDELETE,
    REPLACE
  }

  enum Stop {
    NONE,
    CLEAN,
    KILL
  }

  @BeforeEach
  void writeTheKeptRecords() throws Exception {
    data = root.resolve("data");
    UUID id = broker.createTopic("t", 1, "flush.policy", "none");
    kept = produce("t", "kept", 3);
    segment = LogFiles.log(data.resolve(id + "/0"), 0);
    keptBytes = Files.size(segment);
  }

  void undeleteOrLosePower(Event event) throws Exception {
    if (event == Event.UNDELETE) {
      delete("t");
      restore(UNDELETE);
    } else {
      kill();
      Files.deleteIfExists(data.resolve("meta/boot-id"));
      broker.restart();
    }
  }

  List<String> cutAndGrow() throws Exception {
    produce("t", "lost", 4);
    cut();
    return produce("t", "new", 10);
  }

  static OffsetFetchRequestData offsetFetch(String group) {
    var topic = new OffsetFetchRequestTopic().setName("t").setPartitionIndexes(List.of(0));
    return new OffsetFetchRequestData().setGroupId(group).setTopics(List.of(topic));
  }

  void callOnNewConnection(ApiMessage request, int version) throws IOException {
    try (var wire = new KafkaWire(broker.port())) {
      wire.call(request, version);
    }
  }

  void restartAfter(Stop stop) throws Exception {
    if (stop == Stop.KILL) {
      kill();
    }
    if (stop != Stop.NONE) {
      broker.restart();
    }
  }

  Errors commitOnNewConnection(String group, long offset) throws IOException {
    try (var wire = new KafkaWire(broker.port())) {
      return commitOn(wire, group, offset);
    }
  }

  static Errors commitOn(KafkaWire wire, String group, long offset) throws IOException {
    var partition = new OffsetCommitRequestPartition().setCommittedOffset(offset);
    var topic = new OffsetCommitRequestTopic().setName("t").setPartitions(List.of(partition));
    OffsetCommitResponseData response =
        wire.call(new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic)), 5);
    return Errors.forCode(response.topics().getFirst().partitions().getFirst().errorCode());
  }

  void runThrough(Event event) throws Exception {
    readAll(kept);
    if (event == Event.RESTORE || event == Event.REPLACE) {
      // Causes a recovery point.
      produce("other", "", 1);
      delete("other");
    } else if (event == Event.UNDELETE) {
      delete("t");
    }
    TopicHistory.Request replace = event == Event.REPLACE ? as("t", true) : UNDELETE;
    if (event == Event.RESTORE) {
      bucketIs(MemoryBucket.Fault.UNAVAILABLE);
    }
    readAll(event == Event.UNDELETE ? followTheSuccessor() : produce("t", "lost", 4));
    if (event == Event.DETACHED_VOLUME) {
      commit("any", 7);
    }
    signalPrograms("-STOP");
    switch (event) {
      case POWER_LOSS, DETACHED_VOLUME -> {
        kill();
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
          file.setLength(keptBytes);
        }
        if (event == Event.POWER_LOSS) {
          Files.deleteIfExists(data.resolve("meta/boot-id"));
        }
        broker.restart();
      }
      case CUT -> cut();
      case RESTORE -> restoreBroker();
      case UNDELETE, REPLACE -> restore(replace);
    }
    List<String> added = produce("t", "new", 30);
    assertDoesNotThrow(beforeReading);
    signalPrograms("-CONT");
    readAll(added);
  }

  void restoreBroker() throws Exception {
    broker.stopWithoutRecoveryPoint();
    Disk.deleteTree(new LocalDisk(), data);
    bucketIs(MemoryBucket.Fault.NONE);
    broker.restart("bucket.restore", "true");
  }

  /** A consumer that resets to the end of the re-created topic receives only later records. */
  private List<String> followTheSuccessor() throws Exception {
    produce("t", "between", 4);
    List<String> marker = List.of("marker0");
    do {
      produce("t", "marker", 1);
    } while (!read(marker, Duration.ofSeconds(1)).isEmpty());
    return marker;
  }

  /** Leaves the files as kill -9 would. */
  void kill() throws Exception {
    stopAndReplaceData(copyData());
  }

  void stopAndReplaceData(Path copy) throws IOException {
    broker.stopWithoutRecoveryPoint();
    Disk.deleteTree(new LocalDisk(), data);
    Files.move(copy, data);
  }

  void corruptFirstLostRecord() throws IOException {
    try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(keptBytes + 20);
      file.writeLong(0x5555_5555_5555_5555L);
    }
  }

  void cut() throws Exception {
    corruptFirstLostRecord();
    var logs = broker.controls().logs();
    var reports = RefusedException.orThrow(logs.verify("t", OptionalInt.empty()));
    while (RefusedException.orThrow(reports.next().join()).isPresent()) {
      // The check records the corrupt range.
    }
    RefusedException.orThrow(logs.repair(Caller.BROKER, "t", 0, RepairAction.CUT, 3, false).join());
  }

  void readAll(List<String> values) throws Exception {
    assertEquals(Set.of(), read(values, Duration.ofSeconds(45)), seen::toString);
  }

  /** Returns the readers that lack some of the values. */
  private Set<String> read(List<String> values, Duration timeout) throws Exception {
    long deadline = System.nanoTime() + timeout.toNanos();
    Set<String> lacking = new TreeSet<>(readers.keySet());
    while (!lacking.isEmpty() && System.nanoTime() < deadline) {
      for (String name : List.copyOf(lacking)) {
        seen.computeIfAbsent(name, _ -> new ArrayList<>()).addAll(readers.get(name).call());
        if (seen.get(name).containsAll(values)) {
          lacking.remove(name);
        }
      }
      Thread.sleep(5);
    }
    return lacking;
  }

  KafkaConsumer<byte[], byte[]> addJava(String group, String... configs) throws Exception {
    commit(group, 0);
    List<String> common = List.of("group.id", group, "fetch.max.wait.ms", "20");
    var consumer = broker.consumer(concat(common, List.of(configs)).toArray(String[]::new));
    clients.push(() -> consumer.close(CloseOptions.timeout(Duration.ZERO)));
    readers.put(
        group,
        () ->
            consumer.poll(POLL).records(T0).stream()
                .map(one -> new String(one.value(), UTF_8))
                .toList());
    return consumer;
  }

  UnvalidatingConsumer addUnvalidating() throws IOException {
    var consumer = new UnvalidatingConsumer(broker.port());
    clients.push(consumer);
    readers.put("unvalidating", consumer::poll);
    return consumer;
  }

  Consumer addNative(String name) {
    return addNative(name, ResetPolicy.EARLIEST);
  }

  Consumer addNative(String name, ResetPolicy reset) {
    var address = new ServerAddress("127.0.0.1", broker.port());
    Consumer consumer =
        Consumer.open(ConsumerSettings.builder(ClientSettings.of(address)).reset(reset).build());
    clients.push(consumer);
    readers.put(
        name,
        () -> {
          List<String> values = new ArrayList<>();
          try {
            consumer
                .poll(POLL)
                .forEach(
                    one -> values.add(UTF_8.decode(one.value().orElseThrow().buffer()).toString()));
          } catch (LogTruncatedException e) {
            values.add("truncated");
          }
          return values;
        });
    return consumer;
  }

  /** The program prints a consumer's name and a value on each line. */
  void addProgram(List<String> names, String interpreter, String script) throws IOException {
    var command =
        new ProcessBuilder(
            interpreter, "src/system-tests/programs/" + script, broker.address(), "1");
    command.environment().put("PYTHONUNBUFFERED", "1");
    Process program = command.redirectError(ProcessBuilder.Redirect.DISCARD).start();
    programs.add(program);
    clients.push(program::destroyForcibly);
    Map<String, Queue<String>> output = new HashMap<>();
    for (String name : names) {
      output.put(name, new ConcurrentLinkedQueue<>());
      readers.put(name, () -> Stream.ofNullable(output.get(name).poll()).toList());
    }
    Thread.ofPlatform()
        .daemon()
        .start(
            () ->
                program
                    .inputReader()
                    .lines()
                    .map(line -> line.split(" ", 2))
                    .forEach(words -> output.get(words[0]).add(words[1])));
  }

  void signalPrograms(String signal) throws InterruptedException {
    for (Process program : programs) {
      assertTrue(succeeds("kill", signal, "" + program.pid()));
    }
  }

  static boolean succeeds(String... command) throws InterruptedException {
    try {
      return new ProcessBuilder(command).start().waitFor() == 0;
    } catch (IOException notInstalled) {
      return false;
    }
  }
}
