package io.minikafka.app;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ClusterMode;
import io.minikafka.app.settings.GroupDefaults;
import io.minikafka.directory.FormatRaise;
import io.minikafka.directory.FormatVersion;
import io.minikafka.directory.MetaStore;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.log.LogDirectory;
import io.minikafka.topic.CatalogFormat;
import java.io.IOException;
import java.lang.System.Logger.Level;

/**
 * Raises the format at startup, if the data is new or a setting turns on a feature that needs it.
 */
final class StartupFormat {
  private static final System.Logger LOG = System.getLogger(StartupFormat.class.getName());

  private StartupFormat() {}

  /** Call before the topics start, which stores the first catalog. */
  static void raise(LogDirectory logs, BrokerSettings settings) {
    MetaStore meta = logs.meta();
    if (meta.formatVersion() == FormatVersion.LATEST) {
      return;
    }
    try {
      if (isNew(logs)) {
        meta.raiseFormat(FormatRaise.NEW_DATA);
      }
      if (ClusterMode.isOnBucket(settings)) {
        meta.raiseFormat(FormatRaise.BUCKET_CLUSTER);
      }
      if (GroupDefaults.of(settings).brokerDefaults().keySet().stream()
          .anyMatch(GroupConfigKey::needsFormat5)) {
        meta.raiseFormat(FormatRaise.DEAD_LETTERS);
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
