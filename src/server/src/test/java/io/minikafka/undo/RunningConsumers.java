package io.minikafka.undo;

import static io.minikafka.app.EngineBench.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.client.ClientSettings;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.LogTruncatedException;
import io.minikafka.client.RebalanceListener;
import io.minikafka.client.ResetPolicy;
import io.minikafka.client.ServerAddress;
import io.minikafka.suite.TestTools;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Consumers of partition t-0 that keep running through a loss. */
public final class RunningConsumers implements AutoCloseable {
  private static final TopicPartition T0 = UndoRig.T0;
  private static final Duration POLL = UndoRig.POLL;

  final Map<String, List<String>> seen = new TreeMap<>();
  private final Map<String, Callable<List<String>>> readers = new LinkedHashMap<>();
  private final List<Process> programs = new ArrayList<>();
  private final Deque<AutoCloseable> clients = new ArrayDeque<>();
  private final List<String> groupsWithMembers = new ArrayList<>();
  private final int port;
  private final String address;
  private final Admin admin;

  public RunningConsumers(int port) {
    this.port = port;
    this.address = "127.0.0.1:" + port;
    this.admin = Admin.create(Map.of("bootstrap.servers", address));
  }

  /** The consumers that need no gap, because they validate their position or are fenced. */
  public void addValidating() throws Exception {
    addJava("java-assigned").assign(List.of(T0));
    addJava("classic", "heartbeat.interval.ms", "100").subscribe(List.of("t"));
    addJava("consumer", "group.protocol", "consumer").subscribe(List.of("t"));
    addNative("native").assign(List.of(new io.minikafka.TopicPartition("t", 0)));
    addNative("native-member").subscribe(List.of("t"), "native", new RebalanceListener() {});
    groupsWithMembers.addAll(List.of("classic", "consumer"));
  }

  /** The consumers that know only an offset. */
  public void addWithoutEpochs() throws Exception {
    addUnvalidating();
    var member = addJava("deduplicating", "heartbeat.interval.ms", "100");
    member.subscribe(List.of("t"));
    var next = new AtomicLong();
    readers.put("deduplicating", () -> pollFrom(member, next));
    groupsWithMembers.add("deduplicating");

    // As Flink and Spark do. A seek removes the epoch from the position.
    var seeker = addJava("stored-offset", "auto.offset.reset", "none");
    seeker.assign(List.of(T0));
    var stored = new AtomicLong();
    readers.put(
        "stored-offset",
        () -> {
          seeker.seek(T0, stored.get());
          return pollFrom(seeker, stored);
        });
  }

  private static List<String> pollFrom(KafkaConsumer<byte[], byte[]> consumer, AtomicLong next) {
    List<String> values = new ArrayList<>();
    for (var record : consumer.poll(POLL)) {
      if (record.offset() >= next.get()) {
        values.add(new String(record.value(), UTF_8));
        next.set(record.offset() + 1);
      }
    }
    return values;
  }

  /** Adds librdkafka, kafka-python and KafkaJS, or skips the test. */
  public void addPrograms() throws Exception {
    String python = System.getProperty("interop.python", "/usr/bin/python3");
    TestTools.require(
        succeeds(python, "-c", "import confluent_kafka, kafka"),
        "confluent_kafka and kafka-python");
    TestTools.require(succeeds("node", "-e", "require('kafkajs')"), "kafkajs");
    commitStart("group");
    commitStart("kafkajs");
    addProgram(List.of("assigned", "twin", "group"), python, "restored_consumers.py");
    addProgram(List.of("kafka-python"), python, "kafka_python_assigned.py");
    addProgram(List.of("kafkajs"), "node", "node/kafkajs-member.js");
    groupsWithMembers.addAll(List.of("group", "kafkajs"));
  }

  private void commitStart(String group) throws Exception {
    admin.alterConsumerGroupOffsets(group, Map.of(T0, new OffsetAndMetadata(0))).all().get();
  }

  /** Lets every consumer fetch until the fenced members have joined again. */
  public void reconnect() throws Exception {
    signalPrograms("-CONT");
    await(() -> {
      for (String name : readers.keySet()) {
        poll(name);
      }
      // A group that is newer than the backup does not exist until it has joined again.
      return admin.listGroups().all().get().stream()
          .filter(group -> group.groupState().equals(Optional.of(GroupState.STABLE)))
          .map(GroupListing::groupId)
          .toList()
          .containsAll(groupsWithMembers);
    });
  }

  private List<String> poll(String name) throws Exception {
    List<String> values = seen.computeIfAbsent(name, _ -> new ArrayList<>());
    values.addAll(readers.get(name).call());
    return values;
  }

  @Override
  public void close() throws Exception {
    while (!clients.isEmpty()) {
      clients.pop().close();
    }
    admin.close(Duration.ZERO);
  }

  public void readAll(List<String> values) throws Exception {
    assertEquals(Set.of(), read(values, Duration.ofSeconds(45)), seen::toString);
  }

  /** Returns the readers that lack some of the values. */
  Set<String> read(List<String> values, Duration timeout) throws Exception {
    long deadline = System.nanoTime() + timeout.toNanos();
    Set<String> lacking = new TreeSet<>(readers.keySet());
    while (!lacking.isEmpty() && System.nanoTime() < deadline) {
      for (String name : List.copyOf(lacking)) {
        if (poll(name).containsAll(values)) {
          lacking.remove(name);
        }
      }
      Thread.sleep(5);
    }
    return lacking;
  }

  KafkaConsumer<byte[], byte[]> addJava(String group, String... configs) throws Exception {
    commitStart(group);
    Map<String, Object> config =
        new HashMap<>(
            Map.of("bootstrap.servers", address, "group.id", group, "fetch.max.wait.ms", "20"));
    for (int i = 0; i < configs.length; i += 2) {
      config.put(configs[i], configs[i + 1]);
    }
    var consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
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
    var consumer = new UnvalidatingConsumer(port);
    clients.push(consumer);
    readers.put("unvalidating", consumer::poll);
    return consumer;
  }

  Consumer addNative(String name) {
    return addNative(name, ResetPolicy.EARLIEST);
  }

  Consumer addNative(String name, ResetPolicy reset) {
    var address = new ServerAddress("127.0.0.1", port);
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
  private void addProgram(List<String> names, String interpreter, String script)
      throws IOException {
    var command =
        new ProcessBuilder(interpreter, "src/system-tests/programs/" + script, address, "1");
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
        .start(() ->
            program
                .inputReader()
                .lines()
                .map(line -> line.split(" ", 2))
                .forEach(words -> output.get(words[0]).add(words[1])));
  }

  public void signalPrograms(String signal) throws InterruptedException {
    for (Process program : programs) {
      assertTrue(succeeds("kill", signal, "" + program.pid()));
    }
  }

  private static boolean succeeds(String... command) throws InterruptedException {
    try {
      return new ProcessBuilder(command).start().waitFor() == 0;
    } catch (IOException notInstalled) {
      return false;
    }
  }
}
