package io.minikafka.log.retention;

import io.minikafka.log.file.Hold;

/** The broker's settings that cause a hold when lowered. Each may be {@link Hold#UNLIMITED}. */
record RetentionLimits(long retentionMs, long retentionBytes, long historyMs) {
  long of(Hold.Cause cause) {
    return switch (cause) {
      case RETENTION_MS -> retentionMs;
      case RETENTION_BYTES -> retentionBytes;
      case HISTORY -> historyMs;
      case CLOCK -> 0;
    };
  }
}
