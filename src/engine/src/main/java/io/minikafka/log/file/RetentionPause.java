package io.minikafka.log.file;

import io.minikafka.directory.MetaStore;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Stops retention after a restore of an earlier time, so that a wrong clock or limit cannot delete
 * the records again. The metadata value has one byte while paused, and none after. Thread-safe.
 */
public final class RetentionPause {
  public static final String NAME = "retention-paused";

  private final MetaStore meta;
  private volatile boolean paused;

  public RetentionPause(MetaStore meta) throws IOException {
    this.meta = meta;
    this.paused = meta.read(NAME).filter(stored -> stored.value().hasRemaining()).isPresent();
  }

  public boolean isPaused() {
    return paused;
  }

  /** Durable on return, also on a full disk. Returns whether anything changed. */
  public synchronized boolean set(boolean pause) throws IOException {
    if (pause == paused) {
      return false;
    }
    long version = meta.read(NAME).map(MetaStore.Versioned::version).orElse(0L);
    meta.replaceFromReserve(NAME, ByteBuffer.allocate(pause ? 1 : 0), version);
    paused = pause;
    return true;
  }
}
