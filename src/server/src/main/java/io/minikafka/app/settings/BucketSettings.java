package io.minikafka.app.settings;

import static io.minikafka.app.settings.Range.DAY_MS;
import static io.minikafka.app.settings.Range.MIB;

import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.util.Optional;

/** Old segments and recovery points in a bucket, {@code minikafka.bucket.*}. */
public interface BucketSettings {
  /**
   * A bucket, as {@code s3://NAME/PREFIX}, {@code az://CONTAINER/PREFIX} or {@code
   * gs://NAME/PREFIX} ({@code --bucket}). The endpoint and keys come from the provider's variables.
   * {@code none} [removes the bucket](../operate/bucket.md#remove-the-bucket).
   */
  @Shared
  @WithDefault("")
  Optional<String> url();

  /**
   * Require a restore at startup if the data directory is empty, or if the prefix of a cluster on a
   * bucket has no cluster yet. A single broker with a deployment name restores its own prefix
   * without it. Not with storage nodes.
   */
  @Local
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean restore();

  /**
   * Start although the recovery point to restore lacks records, or the bucket does not confirm that
   * this broker's data is complete and current. Set it for one start only.
   */
  @Local
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean restoreAcceptLoss();

  /**
   * Stop serving clients while another data directory owns the prefix. Set it for a broker without
   * a persistent volume. Not for a cluster.
   */
  @Local
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean requireOwnership();

  /** Time between recovery points, and so about the writes that a lost disk loses. */
  @Local
  @WithDefault("60000")
  @Range(min = 100, max = 600_000)
  long recoveryPointIntervalMs();

  /**
   * How long earlier recovery points are kept, in the broker's running time. With 0, mistakes
   * cannot be undone.
   */
  @Shared
  @WithDefault("604800000")
  @Range(min = 0, max = 366 * DAY_MS)
  long historyMs();

  /** How long unused objects are kept. Allow at least twice the time that a restore takes. */
  @Local
  @WithDefault("3600000")
  @Range(min = 1_000, max = 30 * DAY_MS)
  long deleteDelayMs();

  /** Local disk space for downloaded data. The cache never exceeds a quarter of the volume. */
  @Local
  @WithDefault("4294967296")
  @Range(min = 32 * MIB)
  long cacheBytes();
}
