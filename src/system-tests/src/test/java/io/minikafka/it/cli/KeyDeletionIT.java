package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.console.Visitor;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.SharedRig;
import io.minikafka.suite.Poll;
import io.minikafka.suite.TestTools;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A tombstone goes to the partition that has its key, whichever of our writers sent them. */
@Timeout(180)
class KeyDeletionIT {
  @RegisterExtension static final SharedRig SHARED = new SharedRig();

  private static final List<Writer> DELETERS = List.of(Writer.PRODUCE, Writer.CONSOLE, Writer.HTTP);
  private static final String FORM = "/ui/topics/t/records/produce";

  @TempDir Path dir;
  private CommandLineRig rig;
  private Visitor http;

  enum Writer {
    PRODUCE,
    CONSOLE,
    HTTP,
    SCHEDULE,
    JAVA,
    KCAT
  }

  @BeforeEach
  void createTopics() throws Exception {
    rig = SHARED.get();
    http = new Visitor(HttpClient.newBuilder(), "http://127.0.0.1:" + rig.broker().httpPort());
    rig.ok("topic", "create", "t", "--partitions", "6");
    rig.ok("topic", "create", "later", "--config", "schedule.target.topic=t");
  }

  @AfterEach
  void deleteTheScheduleBeforeItsTarget() throws Exception {
    http.close();
    rig.ok("topic", "delete", "later", "--yes");
  }

  @ParameterizedTest
  @EnumSource(names = "KCAT", mode = EnumSource.Mode.EXCLUDE)
  void everyKeyIsDeletedWhoeverBeganTheTopic(Writer first) throws Exception {
    write(first, keys("first", 30));
    for (Writer writer : List.of(Writer.PRODUCE, Writer.CONSOLE, Writer.HTTP, Writer.SCHEDULE)) {
      write(writer, keys(writer.name(), 4));
    }
    for (Writer deleter : DELETERS) {
      for (String prefix : List.of("first", "PRODUCE", "CONSOLE", "HTTP", "SCHEDULE")) {
        assertEquals(4, delete(deleter, keys(prefix, 4)), deleter + " deletes " + prefix);
      }
    }
    assertEquals(List.of(), keysInSeveralPartitions());
  }

  @ParameterizedTest
  @CsvSource({"5, 0", "30, 0", "30, 4", "30, 60", "400, 0", "400, 400"})
  void whereKcatBeganADeletionReachesItsKeyOrIsRefused(int ofKcat, int ofHttp) throws Exception {
    write(Writer.KCAT, keys("kcat", ofKcat));
    write(Writer.HTTP, keys("http", ofHttp));
    List<String> some = keys("kcat", ofKcat).subList(ofKcat / 2, ofKcat / 2 + 3);
    List<String> latest = keys("http", ofHttp).stream().skip(Math.max(0, ofHttp - 4)).toList();
    for (Writer deleter : DELETERS.reversed()) {
      int deleted = delete(deleter, some);
      assertTrue(deleted == 3 || deleter == Writer.HTTP || ofHttp > 0, deleter::name);
      int own = delete(deleter, latest);
      assertTrue(deleter != Writer.HTTP || own == latest.size(), "HTTP deletes its keys");
    }
    assertEquals(List.of(), keysInSeveralPartitions());
  }

  @Test
  void differentHashesAreRefusedUntilTheUserChooses() throws Exception {
    Path old =
        Files.write(dir.resolve("old"), keys("old", 20).stream().map(k -> k + ":v").toList());
    ok("produce t --key-separator : --partitioner fnv1a --file " + old);
    write(Writer.JAVA, keys("java", 200));
    ok("topic create source");
    ok("log append source --key old1 --value v");
    String produce = "produce t --key-separator : --file " + old;

    for (String command :
        List.of(produce, "log append t --key old0 --null-value", "search source --resend-to t")) {
      Launcher.Result refused = rig.run(command.split(" "));
      assertEquals(1, refused.exitCode(), command);
      assertTrue(refused.err().matches("(?s).*fnv1a.*murmur2.*--partitioner.*"), refused::err);
      ok(command + " --partitioner fnv1a");
      // Otherwise the newest keys would soon agree with the oldest.
      write(Writer.JAVA, keys("java", 200));
    }
    String resend = "/ui/topics/source/records/resend?partition=0&offset=0";
    for (HttpResponse<String> refused :
        List.of(http.post(FORM, "key", "old2"), http.post(resend, "to-topic", "t"))) {
      assertTrue(refused.body().contains("choose a partitioner"), refused::body);
    }
    assertTrue(http.get(FORM).body().contains("name=\"partitioner\""));
    http.change(FORM, "key", "old2", "value-as", "null", "partitioner", "fnv1a");
    http.change(resend, "to-topic", "t", "partitioner", "fnv1a");

    ok("log append t --value keyless");
    ok("log append t 3 --key placed --value v");
    write(Writer.HTTP, keys("http", 4));
    assertEquals(4, delete(Writer.HTTP, keys("http", 4)));
    assertEquals(4, delete(Writer.HTTP, keys("java", 200).subList(196, 200)));
    assertEquals(List.of(), keysInSeveralPartitions());
  }

  @Test
  void addedPartitionsRefuseNothing() throws Exception {
    write(Writer.JAVA, keys("old", 100));
    ok("topic alter t --partitions 7 --yes");
    for (Writer deleter : DELETERS) {
      assertEquals(4, delete(deleter, keys("old", 4)), deleter::name);
    }
    write(Writer.JAVA, keys("new", 400));
    assertFalse(
        ok("produce t --key k --file " + Files.writeString(dir.resolve("v"), "v"))
            .contains("warning"));
    for (Writer deleter : DELETERS) {
      assertEquals(4, delete(deleter, keys("new", 4)), deleter::name);
    }
    assertTrue(keysInSeveralPartitions().stream().allMatch(key -> key.startsWith("old")));
  }

  private static List<String> keys(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  private void write(Writer writer, List<String> keys) throws Exception {
    Path lines = Files.write(dir.resolve("lines"), keys.stream().map(key -> key + ":v").toList());
    String broker = "127.0.0.1:" + rig.broker().port();
    switch (writer) {
      case PRODUCE -> ok("produce t --key-separator : --file " + lines);
      case CONSOLE -> keys.forEach(key -> http.change(FORM, "key", key, "value", "v"));
      case HTTP ->
          keys.forEach(
              key -> assertEquals(200, http.post("/v1/topics/t/records?key=" + key).statusCode()));
      case SCHEDULE -> {
        int expected = placed().size() + keys.size();
        ok("produce later --key-separator : --file " + lines);
        Poll.await(() -> placed().size() == expected);
      }
      case JAVA -> {
        Map<String, Object> config = Map.of("bootstrap.servers", broker);
        try (var java =
            new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
          for (String key : keys) {
            var _ = java.send(new ProducerRecord<>("t", key, "v"));
          }
        }
      }
      case KCAT -> {
        TestTools.require("kcat");
        assertEquals(0, rig.shell("kcat -P -t t -K: -b " + broker + " < " + lines).exitCode());
      }
    }
  }

  /** Returns how many of the tombstones were accepted. */
  private int delete(Writer deleter, List<String> keys) throws Exception {
    if (deleter == Writer.PRODUCE) {
      Path lines = Files.write(dir.resolve("lines"), keys.stream().map(key -> key + ":-").toList());
      Launcher.Result result =
          rig.run(("produce t --key-separator : --null-value - --file " + lines).split(" "));
      assertTrue(result.exitCode() == 0 || result.err().contains("--partitioner"), result::err);
      return result.exitCode() == 0 ? keys.size() : 0;
    }
    int accepted = 0;
    for (String key : keys) {
      HttpResponse<String> response =
          deleter == Writer.CONSOLE
              ? http.post(FORM, "key", key, "value-as", "null")
              : http.post("/v1/topics/t/records?null=true&key=" + key);
      if (response.statusCode() == (deleter == Writer.CONSOLE ? 303 : 200)) {
        accepted++;
      } else if (deleter == Writer.CONSOLE) {
        assertTrue(response.body().contains("choose a partitioner"), response::body);
      } else {
        assertEquals(409, response.statusCode(), response::body);
      }
    }
    return accepted;
  }

  /** Returns the standard error. */
  private String ok(String command) throws Exception {
    Launcher.Result result = rig.run(command.split(" "));
    assertEquals(0, result.exitCode(), result::err);
    return result.err();
  }

  private List<String> placed() throws Exception {
    return rig.ok("consume", "t", "--format", "%k %p\\n").lines().toList();
  }

  private List<String> keysInSeveralPartitions() throws Exception {
    List<String> keys = placed().stream().distinct().map(line -> line.split(" ", 2)[0]).toList();
    return keys.stream().filter(key -> keys.indexOf(key) != keys.lastIndexOf(key)).toList();
  }
}
