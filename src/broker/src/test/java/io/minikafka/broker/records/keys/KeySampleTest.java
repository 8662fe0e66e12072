package io.minikafka.broker.records.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.serde.ClientHash;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KeySampleTest {
  private static byte[] key(int number) {
    return ("k" + number).getBytes(UTF_8);
  }

  private static void add(KeySample sample, int partitions, ClientHash hash, int keys) {
    for (int i = 0; i < keys; i++) {
      sample.add(key(i), hash.partition(key(i), partitions));
    }
  }

  @ParameterizedTest
  @EnumSource
  void findsTheHashOfMostKeys(ClientHash hash) {
    var sample = new KeySample(7);
    add(sample, 7, hash, 30);
    add(sample, 7, ClientHash.MURMUR2, 10);
    assertEquals(List.of(hash), sample.fitting());
  }

  @Test
  void aMajorityByChanceIsNotAFit() {
    var random = new Random(1);
    for (int topic = 0; topic < 100; topic++) {
      var sample = new KeySample(2);
      for (int i = 0; i < 64; i++) {
        sample.add(key(i), random.nextInt(2));
      }
      assertEquals(List.of(), sample.fitting());
    }
  }

  @Test
  void severalHashesCanFit() {
    var sample = new KeySample(2);
    add(sample, 2, ClientHash.FNV1A, 30);
    assertEquals(List.of(ClientHash.FNV1A, ClientHash.SARAMA), sample.fitting());
  }
}
