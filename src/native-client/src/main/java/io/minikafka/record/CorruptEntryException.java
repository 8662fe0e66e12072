package io.minikafka.record;

/** Thrown when bytes are not a valid entry. The message names the expected offset. */
public final class CorruptEntryException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private final long offset;

  public CorruptEntryException(long offset, String what) {
    super("corrupt entry at offset %d: %s".formatted(offset, what));
    this.offset = offset;
  }

  /** Returns the offset at which reading failed. The entries read below it were valid. */
  public long offset() {
    return offset;
  }
}
