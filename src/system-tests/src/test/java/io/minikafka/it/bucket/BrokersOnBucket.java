package io.minikafka.it.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;

/** Brokers and commands as processes on one prefix, and the records that they acknowledged. */
abstract class BrokersOnBucket {
  /** A flag of this form goes into the environment. */
  private static final String VARIABLE = "[A-Z_]+=.*";

  static final String RESTORE = "-Dminikafka.bucket.restore=true";
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @TempDir Path root;
  @AutoClose ConditionalBucket bucket;
  String launcher = Launcher.path().toString();
  private final List<Broker> brokers = new ArrayList<>();
  final List<String> acknowledged = new ArrayList<>();

  abstract String url();

  /** The variables that lead a process to the bucket. */
  abstract Map<String, String> environment();

  @AfterEach
  void stopAll() throws Exception {
    for (Broker broker : brokers) {
      broker.kill();
      System.out.println("== " + broker.log.getFileName() + "\n" + Files.readString(broker.log));
    }
  }

  static Broker leaderOf(List<Broker> candidates) throws Exception {
    await(() ->
        candidates.getFirst().hasPrinted(" serves: ")
            || candidates.getLast().hasPrinted(" serves: "));
    return candidates.getFirst().hasPrinted(" serves: ")
        ? candidates.getFirst()
        : candidates.getLast();
  }

  List<String> keys(String prefix) throws IOException {
    return bucket.list(prefix, false, null).objects().stream().map(Bucket.Item::key).toList();
  }

  List<String> command(String... words) {
    List<String> command = S3Server.env(environment());
    Arrays.stream(words).filter(word -> word.matches(VARIABLE)).forEach(command::add);
    command.add(launcher);
    Arrays.stream(words).filter(word -> !word.matches(VARIABLE)).forEach(command::add);
    return command;
  }

  String run(int exitCode, String... words) throws Exception {
    Launcher.Result result = Launcher.runCommand(Map.of(), command(words));
    System.out.println(result);
    assertEquals(exitCode, result.exitCode(), result::toString);
    return result.out() + result.err();
  }

  static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }

  static void await(Callable<Boolean> condition) throws Exception {
    new Poll(120, 200).until(() -> "a condition", condition);
  }

  final class Broker {
    private final int port = FreePorts.next();
    final int httpPort = FreePorts.next();
    private final Path log;
    private final Process process;

    Broker(String directory, String mode, String... flags) throws IOException {
      List<String> words =
          new ArrayList<>(
              List.of(
                  "serve",
                  mode.contains("=") ? mode : mode + "=" + url(),
                  "--data-dir=" + root.resolve(directory),
                  "--host=127.0.0.1",
                  "--port=" + port,
                  "--http-port=" + httpPort,
                  "-Dminikafka.storage.retention-check-interval-ms=500"));
      words.addAll(List.of(flags));
      log = root.resolve(brokers.size() + "-" + Path.of(directory).getFileName() + ".out");
      process =
          new ProcessBuilder(command(words.toArray(String[]::new)))
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      brokers.add(this);
    }

    String admin() {
      return "--admin=127.0.0.1:" + httpPort;
    }

    boolean hasPrinted(String text) throws IOException {
      boolean alive = process.isAlive();
      String output = Files.readString(log);
      assertTrue(alive || output.contains(text), output);
      return output.contains(text);
    }

    Broker prints(String text) throws Exception {
      await(() -> hasPrinted(text));
      return this;
    }

    Broker serves() throws Exception {
      return prints(" serves: ");
    }

    void refuses(String reason) throws Exception {
      await(() -> !process.isAlive() || output().matches("(?s).* (serves|stands by): .*"));
      assertFalse(output().matches("(?s).* (serves|stands by): .*"), output());
      exits(reason);
    }

    void exits(String reason) throws Exception {
      assertEquals(1, exitCode());
      assertContains(reason, output());
    }

    String output() throws IOException {
      return Files.readString(log);
    }

    int exitCode() throws Exception {
      await(() -> !process.isAlive());
      return process.exitValue();
    }

    void stop() throws Exception {
      process.destroy();
      assertEquals(143, exitCode());
    }

    void kill() throws Exception {
      process.destroyForcibly();
      exitCode();
    }

    void signal(String name) throws Exception {
      assertEquals(0, new ProcessBuilder("kill", "-" + name, "" + process.pid()).start().waitFor());
    }

    int health(String probe) throws Exception {
      return get("/q/health/" + probe).statusCode();
    }

    HttpResponse<String> get(String path) throws Exception {
      try (HttpClient http = HttpClient.newHttpClient()) {
        URI uri = URI.create("http://127.0.0.1:" + httpPort + path);
        return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
      }
    }

    Map<String, Object> config() {
      return Map.of("bootstrap.servers", "127.0.0.1:" + port);
    }

    Broker produce(int count) throws Exception {
      if (acknowledged.isEmpty()) {
        try (Admin admin = Admin.create(config())) {
          admin
              .createTopics(
                  List.of(
                      new NewTopic(ORDERS.topic(), 1, (short) 1)
                          .configs(Map.of("local.retention.ms", "1"))))
              .all()
              .get();
        }
      }
      try (var producer =
          new KafkaProducer<>(config(), new StringSerializer(), new StringSerializer())) {
        for (int i = 0; i < count; i++) {
          String key = port + "-" + acknowledged.size();
          producer.send(new ProducerRecord<>(ORDERS.topic(), 0, key, "x".repeat(1_000))).get();
          acknowledged.add(key);
        }
      }
      return this;
    }

    Broker hasAllRecords() throws Exception {
      try (var consumer =
          new KafkaConsumer<>(config(), new StringDeserializer(), new StringDeserializer())) {
        consumer.assign(List.of(ORDERS));
        consumer.seek(ORDERS, 0);
        long end = consumer.endOffsets(List.of(ORDERS)).get(ORDERS);
        List<String> read = new ArrayList<>();
        await(() -> {
          consumer.poll(Duration.ofMillis(500)).forEach(record -> read.add(record.key()));
          return consumer.position(ORDERS) >= end;
        });
        assertEquals(acknowledged, read);
      }
      return this;
    }
  }
}
