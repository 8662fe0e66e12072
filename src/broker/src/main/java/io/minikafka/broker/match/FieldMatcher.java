package io.minikafka.broker.match;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;

/** Tests the bytes of a key, value or header. One thread at a time. */
public interface FieldMatcher {
  /**
   * @throws NoResultException if it takes too long
   */
  boolean matches(ByteBuffer in, int at, int length);

  /** Matches only this text. Threads may share it. */
  static FieldMatcher exactly(String text) {
    return new BytesMatcher(text.getBytes(UTF_8), true);
  }
}
