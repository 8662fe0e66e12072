package io.minikafka.bench.model;

/**
 * Identifies one baseline of the machine.
 *
 * @param frameBytes the bytes that each operation transfers or writes
 * @param window the number of frames in flight; always 1 except for a sink
 */
public record FloorKey(Kind kind, int frameBytes, int window) {
  /** The operation that the baseline repeats. */
  public enum Kind {
    /** Sends a frame over loopback, and writes it to a file. */
    SINK,
    /** Sends a piece of a file over loopback, with sendfile. */
    SOURCE,
    /** Makes a round trip over loopback. */
    PING,
    /** Writes to a file and fsyncs it. */
    FSYNC
  }

  public static FloorKey sink(int frameBytes, int window) {
    return new FloorKey(Kind.SINK, frameBytes, window);
  }

  public static FloorKey source(int pieceBytes) {
    return new FloorKey(Kind.SOURCE, pieceBytes, 1);
  }

  public static FloorKey ping(int frameBytes) {
    return new FloorKey(Kind.PING, frameBytes, 1);
  }

  public static FloorKey fsync(int frameBytes) {
    return new FloorKey(Kind.FSYNC, frameBytes, 1);
  }

  public String inWords() {
    return switch (kind) {
      case SINK -> "sink of %d B, %d in flight".formatted(frameBytes, window);
      case SOURCE -> "source of %d B".formatted(frameBytes);
      case PING -> "ping of %d B".formatted(frameBytes);
      case FSYNC -> "write and fsync of %d B".formatted(frameBytes);
    };
  }
}
