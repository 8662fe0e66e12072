package io.minikafka.codec;

/**
 * Thrown when a codec finds missing or trailing bytes, an impossible count or length, or an invalid
 * value such as malformed UTF-8. The message names the field, if any. The exception has no stack
 * trace, because bad input can cause it often.
 */
public final class MalformedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public MalformedException(String message) {
    super(message, null, false, false);
  }
}
