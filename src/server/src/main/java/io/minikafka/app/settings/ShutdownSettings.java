package io.minikafka.app.settings;

import static io.minikafka.app.settings.Range.DAY_MS;

import io.smallrye.config.WithDefault;

/** Shutdown timeouts, {@code minikafka.shutdown.*}. */
public interface ShutdownSettings {
  /** Time to keep serving after readiness fails, so that load balancers can react. */
  @Local
  @WithDefault("0")
  @Range(min = 0, max = DAY_MS)
  long delayMs();

  /** Time allowed for in-flight requests. */
  @Local
  @WithDefault("10000")
  @Range(min = 0, max = DAY_MS)
  long drainTimeoutMs();

  /**
   * Time allowed for the final fsync and checkpoint. If it expires, the next start runs recovery.
   * With a bucket, the last recovery point is retried for as long again.
   */
  @Local
  @WithDefault("20000")
  @Range(min = 0, max = DAY_MS)
  long flushTimeoutMs();
}
