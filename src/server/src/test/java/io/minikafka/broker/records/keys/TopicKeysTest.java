package io.minikafka.broker.records.keys;

import static io.minikafka.serde.ClientHash.CRC32;
import static io.minikafka.serde.ClientHash.FNV1A;
import static io.minikafka.serde.ClientHash.MURMUR2;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.result.Result;
import io.minikafka.serde.ClientHash;
import io.minikafka.topic.Topic;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicKeysTest {
  private static EmbeddedBroker broker;
  private static int topics;

  private Topic topic;

  @BeforeAll
  static void start(@TempDir Path directory) {
    broker = EmbeddedBroker.start(directory);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  /** A writer is a hash, or "random" for one that fits none. */
  @ParameterizedTest
  @CsvSource({
    "6, random,  0,   random,  0,   MURMUR2",
    "6, random,  300, random,  300, MURMUR2",
    "6, MURMUR2, 300, random,  300, MURMUR2",
    "6, CRC32,   3,   CRC32,   0,   CRC32",
    "6, CRC32,   300, random,  300, CRC32",
    "6, random,  300, SARAMA,  300, SARAMA",
    "2, SARAMA,  300, SARAMA,  300, FNV1A",
    "6, MURMUR2, 30,  CRC32,   1,   MURMUR2",
    "6, FNV1A,   20,  MURMUR2, 300, ",
    "6, MURMUR2, 300, CRC32,   300, ",
    "32, CRC32,  300, MURMUR2, 2000, "
  })
  void bothEndsDecide(
      int partitions, String first, int firstKeys, String last, int lastKeys, ClientHash expected) {
    create(partitions);
    write(keys("first", firstKeys), writer(first));
    write(keys("last", lastKeys), writer(last));

    if (expected == null) {
      assertInstanceOf(Result.Refused.class, sample().hash());
    } else {
      assertEquals(Result.done(expected), sample().hash());
    }
  }

  @Test
  void aFrequentKeyCountsOnce() {
    create(6);
    write(keys("k", 12), writer("CRC32"));
    write(IntStream.range(0, 100).mapToObj(_ -> "hot").toList(), writer("FNV1A"));

    assertEquals(Result.done(CRC32), sample().hash());
  }

  @ParameterizedTest
  @CsvSource({"CRC32, 19, true", "CRC32, 20, false", "MURMUR2, 300, true", "random, 300, true"})
  void twentyKeysOfAnotherHashRefuseTheTombstoneOfAnUnseenKey(
      String writer, int keys, boolean accepted) {
    create(6);
    write(keys("k", keys), writer(writer));

    assertEquals(accepted, acceptsWithMurmur2("unseen", true));
    assertTrue(acceptsWithMurmur2("unseen", false));
  }

  @Test
  void aSampledKeyDecidesAboutItsOwnTombstone() {
    create(6);
    write(keys("few", 8), writer("FNV1A"));
    for (String key : keys("few", 8)) {
      boolean reaches = FNV1A.partition(bytes(key), 6) == MURMUR2.partition(bytes(key), 6);
      assertEquals(reaches, acceptsWithMurmur2(key, true), key);
    }
    write(keys("many", 300), writer("FNV1A"));
    write(List.of("own"), writer("MURMUR2"));
    assertTrue(acceptsWithMurmur2("own", true));
  }

  @Test
  void aKeyBetweenTheSampledEndsIsDeletedIfItsPartitionHasIt() {
    create(6);
    write(keys("old", 300), writer("FNV1A"));
    write(keys("own", 10), writer("MURMUR2"));
    write(keys("later", 3000), writer("FNV1A"));

    for (String key : keys("own", 10)) {
      assertTrue(acceptsWithMurmur2(key, true), key);
    }
    for (String key : keys("later", 1020).subList(1000, 1020)) {
      boolean reaches = FNV1A.partition(bytes(key), 6) == MURMUR2.partition(bytes(key), 6);
      assertEquals(reaches, acceptsWithMurmur2(key, true), key);
    }
  }

  private boolean acceptsWithMurmur2(String key, boolean isTombstone) {
    Result<Integer> placed =
        sample().keepingDefault(List.of(bytes(key))).partition(topic, bytes(key), isTombstone);
    return placed.equals(Result.done(MURMUR2.partition(bytes(key), 6)));
  }

  private TopicKeys sample() {
    return TopicKeys.sample(topic, true);
  }

  private void create(int partitions) {
    String name = "t" + topics++;
    broker.createTopic(name, partitions);
    topic = broker.data().topics().topic(name).orElseThrow();
  }

  private ToIntFunction<byte[]> writer(String name) {
    int count = topic.partitions().size();
    var random = new Random(1);
    return name.equals("random")
        ? _ -> random.nextInt(count)
        : key -> ClientHash.valueOf(name).partition(key, count);
  }

  private void write(List<String> keys, ToIntFunction<byte[]> writer) {
    try (var producer = broker.producer()) {
      for (String text : keys) {
        byte[] key = bytes(text);
        var _ = producer.send(new ProducerRecord<>(topic.name(), writer.applyAsInt(key), key, key));
      }
    }
  }

  private static List<String> keys(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  private static byte[] bytes(String key) {
    return key.getBytes(UTF_8);
  }
}
