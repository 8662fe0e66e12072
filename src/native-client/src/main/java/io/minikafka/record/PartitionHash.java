package io.minikafka.record;

import io.minikafka.PartitionId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * A hash of the partition's identity, which every batch header stores. It lets the broker detect a
 * misplaced disk block from another partition. The hash is the first 8 bytes of SHA-256(topic ID,
 * u32 partition).
 */
public final class PartitionHash {
  /** Cloned for each use, because a provider lookup takes longer than hashing. */
  private static final MessageDigest SHA_256 = sha256();

  private PartitionHash() {}

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }

  public static long of(PartitionId id) {
    byte[] input =
        ByteBuffer.allocate(20)
            .putLong(id.topicId().getMostSignificantBits())
            .putLong(id.topicId().getLeastSignificantBits())
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(id.partition())
            .array();
    try {
      byte[] digest = ((MessageDigest) SHA_256.clone()).digest(input);
      return ByteBuffer.wrap(digest).order(ByteOrder.LITTLE_ENDIAN).getLong();
    } catch (CloneNotSupportedException e) {
      throw new AssertionError("the JDK's SHA-256 is cloneable", e);
    }
  }
}
