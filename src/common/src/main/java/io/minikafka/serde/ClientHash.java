package io.minikafka.serde;

import io.minikafka.record.KeyHash;
import io.minikafka.record.Partitioner;
import java.util.Locale;

/**
 * The clients' default hashes of a key, the most common first. {@link Partitioner} has only two,
 * because a new constant would break the switches of applications.
 */
public enum ClientHash {
  MURMUR2("Kafka's Java client"),
  CRC32("librdkafka and kcat"),
  FNV1A("minikafka's clients"),
  SARAMA("Sarama");

  public final String clients;

  ClientHash(String clients) {
    this.clients = clients;
  }

  /** The name on the command line and in the native protocol. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  public int partition(byte[] key, int count) {
    return switch (this) {
      case MURMUR2 -> Partitioner.MURMUR2.partition(key, count);
      case CRC32 -> {
        var crc = new java.util.zip.CRC32();
        crc.update(key);
        yield (int) (crc.getValue() % count);
      }
      case FNV1A -> Partitioner.FNV1A.partition(key, count);
      case SARAMA -> Math.abs(KeyHash.fnv1a(key) % count);
    };
  }
}
