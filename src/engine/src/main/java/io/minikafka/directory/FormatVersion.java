package io.minikafka.directory;

/**
 * The format versions of a data directory, which docs/internals/storage-format.md lists. A build
 * reads every version up to its {@link #LATEST}, and writes none below {@link #BASELINE}.
 */
public final class FormatVersion {
  /** The version of a directory that has stored none. */
  public static final int INITIAL = 1;

  /** A start raises older data to this version, so its features need no check. */
  public static final int BASELINE = 6;

  /** Schedules. An older broker would reject their topic config. */
  public static final int SCHEDULES = 7;

  public static final int LATEST = SCHEDULES;

  private FormatVersion() {}

  /** The oldest release that reads a version that this build writes. */
  public static String firstRelease(int version) {
    return switch (version) {
      case BASELINE -> "0.6.0";
      case SCHEDULES -> "0.11.0";
      default -> throw new IllegalArgumentException("no release for format " + version);
    };
  }
}
