package io.minikafka.directory;

import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import java.util.Optional;

/**
 * The format versions of a data directory, which docs/internals/storage-format.md lists. A build
 * reads every version up to its {@link #LATEST}, and writes none below {@link #BASELINE}.
 *
 * <p>The version is stored in both checkpoints and in each {@code MKM1} file in {@code meta/}, so
 * losing some of them does not lose it. A raise rewrites them in that order and ends with {@code
 * meta/format}, which has an empty value. Startup completes an interrupted raise. If the disk is
 * too full for that, the broker serves reads, and writes the new version before any other change.
 *
 * <p>The topic catalog also has its own version: 6, or the highest that one of its configs needs.
 * {@code SettingKey} gives the version of each config.
 */
public final class FormatVersion {
  /** The version of a directory that has stored none. */
  public static final int INITIAL = 1;

  /** A start raises older data to this version, so its features need no check. */
  public static final int BASELINE = 6;

  /** Schedules. An older broker would reject their topic config. */
  public static final int SCHEDULES = 7;

  /** Pages, stored locks and used topics of queues. An older broker would reject their records. */
  public static final int QUEUES = 8;

  /**
   * The topic configs of a queue, and recurring jobs. An older broker would reject those configs,
   * and would run a recurring job only once.
   */
  public static final int QUEUE_TOPICS = 9;

  public static final int LATEST = QUEUE_TOPICS;

  private FormatVersion() {}

  /**
   * Refuses a feature whose stored data would close the way back to an earlier release.
   *
   * @param feature the subject of the error message, such as "a recurring job"
   * @param current the version that the data has now
   */
  public static Optional<Refusal> check(String feature, int needed, int current) {
    return current >= needed
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                BrokerError.NOT_POSSIBLE,
                "%s needs data format %d, which releases before %s cannot open; run 'minikafka upgrade finalize' first"
                    .formatted(feature, needed, firstRelease(needed))));
  }

  /** The oldest release that reads a version that this build writes. */
  public static String firstRelease(int version) {
    return switch (version) {
      case BASELINE -> "0.6.0";
      case SCHEDULES -> "0.11.0";
      case QUEUES -> "0.13.0";
      case QUEUE_TOPICS -> "1.0.0";
      default -> throw new IllegalArgumentException("no release for format " + version);
    };
  }
}
