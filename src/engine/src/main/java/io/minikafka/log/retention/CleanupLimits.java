package io.minikafka.log.retention;

import io.minikafka.partition.Cleanup;

/** The default cleanup configs that cause a hold when they change to keep fewer records. */
record CleanupLimits(boolean deletes, boolean compacts, long minLagMs, long deleteRetentionMs) {
  static CleanupLimits of(Cleanup cleanup) {
    return new CleanupLimits(
        cleanup.deletes(), cleanup.compacts(), cleanup.minLagMs(), cleanup.deleteRetentionMs());
  }
}
