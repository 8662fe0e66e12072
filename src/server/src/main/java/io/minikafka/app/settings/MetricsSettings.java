package io.minikafka.app.settings;

import io.smallrye.config.WithDefault;

/** Limits on the number of metric series, {@code minikafka.metrics.*}. */
public interface MetricsSettings {
  /** Topics with their own traffic series (four each). Capped by memory. */
  @Local
  @WithDefault("500")
  @Range(min = 0, max = 1_000_000)
  int maxTopics();

  /** Partitions with their own series (six each). Capped by memory. */
  @Local
  @WithDefault("1000")
  @Range(min = 0, max = 1_000_000)
  int maxPartitions();

  /**
   * Group-partition pairs with lag series; also limits the groups with their own series. Capped by
   * memory. Only 0 affects the lag summaries, and turns them off.
   */
  @Local
  @WithDefault("1000")
  @Range(min = 0, max = 1_000_000)
  int maxGroupPartitions();
}
