package io.minikafka.broker.data;

/**
 * A connection's refused fetch of one partition, until its next valid fetch.
 *
 * @param from where its consumer must continue
 * @param admitted a commit or a result of a time lookup, at which it may continue instead; or -1
 * @param sawRealEnd its client was told the real log end, and may have reset to that
 */
record Refusal(long from, long atNanos, long admitted, boolean sawRealEnd) {
  Refusal(long from, long atNanos) {
    this(from, atNanos, -1, /* sawRealEnd= */ false);
  }

  Refusal lowerTo(long offset) {
    return new Refusal(Math.min(from, offset), atNanos, admitted, sawRealEnd);
  }

  Refusal admit(long offset) {
    return new Refusal(from, atNanos, offset, sawRealEnd);
  }

  Refusal afterRealEnd() {
    return new Refusal(from, atNanos, admitted, /* sawRealEnd= */ true);
  }
}
