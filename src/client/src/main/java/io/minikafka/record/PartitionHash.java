package io.minikafka.record;

import io.minikafka.PartitionId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * What a marker says about the partition it belongs to: the first 8 bytes of SHA-256(topic id ‖ u32
 * partition), so that a block which strayed in from another file is recognised.
 */
public final class PartitionHash {
  /** Cloned for each use: to look for one among the providers takes longer than the hash. */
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
