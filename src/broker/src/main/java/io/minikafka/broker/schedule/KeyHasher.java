package io.minikafka.broker.schedule;

import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Reduces the keys of jobs, which can have any size, to 16 bytes. One thread at a time. */
public final class KeyHasher {
  private final MessageDigest sha256;
  private final ByteBuffer digest = ByteBuffer.allocate(32);

  /** The first 128 bits of a key's SHA-256, which compaction also treats as the key. */
  public record Key(long high, long low) {}

  public KeyHasher() {
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }

  public Key hash(ByteBuffer key) {
    sha256.update(key.duplicate());
    try {
      sha256.digest(digest.array(), 0, digest.capacity());
    } catch (DigestException e) {
      throw new AssertionError("the buffer has the digest's size", e);
    }
    return new Key(digest.getLong(0), digest.getLong(Long.BYTES));
  }
}
