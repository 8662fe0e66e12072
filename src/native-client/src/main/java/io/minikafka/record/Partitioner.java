package io.minikafka.record;

/** Maps a key to a partition. All producers of a topic must use the same one. */
public enum Partitioner {
  /** The default of minikafka's clients. */
  FNV1A,
  /** The default of Kafka's Java client. */
  MURMUR2;

  /** Returns the key's partition, from 0 to {@code partitions - 1}. */
  public int partition(byte[] key, int partitions) {
    return switch (this) {
      case FNV1A -> KeyHash.partition(key, partitions);
      case MURMUR2 -> (murmur2(key) & Integer.MAX_VALUE) % partitions;
    };
  }

  /** 32-bit MurmurHash2 with Kafka's seed. */
  private static int murmur2(byte[] key) {
    int multiplier = 0x5bd1e995;
    int hash = 0x9747b28c ^ key.length;
    int word = 0;
    for (int i = 0; i < key.length; i++) {
      word |= (key[i] & 0xff) << (8 * (i % 4));
      if (i % 4 == 3) {
        word *= multiplier;
        hash = (hash * multiplier) ^ ((word ^ (word >>> 24)) * multiplier);
        word = 0;
      }
    }
    if (key.length % 4 != 0) {
      hash = (hash ^ word) * multiplier;
    }
    hash = (hash ^ (hash >>> 13)) * multiplier;
    return hash ^ (hash >>> 15);
  }
}
