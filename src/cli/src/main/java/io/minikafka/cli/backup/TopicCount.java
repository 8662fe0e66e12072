package io.minikafka.cli.backup;

import io.minikafka.Counted;
import io.minikafka.Names;
import io.minikafka.log.file.LocalMeta;
import io.minikafka.topic.CatalogFormat;
import io.minikafka.topic.SavedCatalog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Counts an archive's internal topics apart from the user's. The manifest has only their sum, so
 * this class keeps the topic catalog while the archive is read. One thread.
 */
final class TopicCount {
  private static final String CATALOG = "meta/" + CatalogFormat.NAME;

  /** A larger catalog is not kept, because a command can have a heap of 16 MiB. */
  private static final int MAX_CATALOG_BYTES = 1 << 20;

  private final ByteArrayOutputStream catalog = new ByteArrayOutputStream();
  private boolean inCatalog;

  void onFile(String path) {
    inCatalog = path.equals(CATALOG);
    if (inCatalog) {
      catalog.reset();
    }
  }

  void onData(ByteBuffer data) {
    inCatalog &= catalog.size() + data.remaining() <= MAX_CATALOG_BYTES;
    if (inCatalog) {
      byte[] bytes = new byte[data.remaining()];
      data.get(data.position(), bytes);
      catalog.writeBytes(bytes);
    }
  }

  /** Returns "1 topic and 1 internal" for a total of 2. */
  String describe(int total) {
    long internal = internal();
    return Counted.of(total - internal, "topic")
        + (internal == 0 ? "" : " and %d internal".formatted(internal));
  }

  private long internal() {
    try {
      var stored = LocalMeta.decode(Path.of(CATALOG), ByteBuffer.wrap(catalog.toByteArray()));
      return SavedCatalog.decode(stored.value()).topics().keySet().stream()
          .filter(Names::isInternal)
          .count();
    } catch (IOException _) {
      // The catalog is too large or from a later release. The total is still correct.
      return 0;
    }
  }
}
