package io.minikafka.app;

import io.minikafka.directory.FormatVersion;
import io.minikafka.directory.MetaStore;
import io.minikafka.log.LogDirectory;
import io.minikafka.topic.CatalogFormat;
import java.io.IOException;
import java.lang.System.Logger.Level;

/** Gives new data the latest format. Existing data gets it when the upgrade is finalized. */
final class StartupFormat {
  private static final System.Logger LOG = System.getLogger(StartupFormat.class.getName());

  private StartupFormat() {}

  /** Call before the topics start, which stores the first catalog. */
  static void raise(LogDirectory logs) {
    MetaStore meta = logs.meta();
    if (meta.formatVersion() == FormatVersion.LATEST) {
      return;
    }
    try {
      if (isNew(logs)) {
        meta.raiseToLatestFormat();
      }
    } catch (IOException e) {
      // A full disk or an older broker in the cluster must not keep this one from serving.
      LOG.log(
          Level.WARNING,
          "The data keeps format version {0}: {1}",
          meta.formatVersion(),
          e.getMessage());
    }
  }

  private static boolean isNew(LogDirectory logs) {
    try {
      return logs.meta().read(CatalogFormat.NAME).isEmpty() && logs.topicsFound().isEmpty();
    } catch (IOException e) {
      // Recovery reports a corrupt catalog.
      return false;
    }
  }
}
