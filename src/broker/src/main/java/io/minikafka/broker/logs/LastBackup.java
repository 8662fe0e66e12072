package io.minikafka.broker.logs;

import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codecs;
import io.minikafka.directory.MetaStore;
import java.io.IOException;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.Optional;

/**
 * The stored time at which a client last read a whole backup archive. Both methods block.
 *
 * <p>The metadata value is an {@code i64}, in Unix milliseconds.
 */
public final class LastBackup {
  private static final System.Logger LOG = System.getLogger(LastBackup.class.getName());
  private static final String NAME = "last-backup";

  private LastBackup() {}

  public static Optional<Instant> load(MetaStore meta) throws IOException {
    return meta.read(NAME)
        .map(stored ->
            Instant.ofEpochMilli(
                Codecs.I64.readAll(stored.value().order(ByteOrder.LITTLE_ENDIAN))));
  }

  /** A failure is only logged, because a backup of a full disk must succeed. */
  public static void save(MetaStore meta, Instant time) {
    try {
      long version = meta.read(NAME).map(MetaStore.Versioned::version).orElse(0L);
      meta.replace(NAME, BufferSink.encode(Codecs.I64, time.toEpochMilli()), version);
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.WARNING, "Cannot store the time of the backup: {0}", e.getMessage());
    }
  }
}
