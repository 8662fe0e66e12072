package io.minikafka.bench.floor;

import io.minikafka.bench.load.LoadThreads;
import io.minikafka.bench.load.Throughput;
import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.FloorKey;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.model.Usage;
import io.minikafka.bench.model.Work;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * Measures this machine's baselines, and keeps the results so that a run's points can share them.
 * Not thread-safe.
 */
public final class Floors {
  private static final long SOURCE_FILE_BYTES = 256 << 20;

  private final Path directory;
  private final Effort effort;
  private final Map<FloorKey, FloorResult> known = new HashMap<>();

  /**
   * @param directory a directory on the file system that the broker writes to. Each baseline
   *     deletes its file there when it ends
   */
  public Floors(Path directory, Effort effort) {
    this.directory = directory;
    this.effort = effort;
  }

  public Optional<FloorResult> known(FloorKey key) {
    return Optional.ofNullable(known.get(key));
  }

  /** Measures one baseline and returns its row. */
  public Row.Builder measure(FloorKey key) throws IOException, InterruptedException {
    FloorLoad load =
        key.kind() == FloorKey.Kind.FSYNC
            ? new FsyncFloor(key, file())
            : new SocketFloor(
                key, file(), Math.min(SOURCE_FILE_BYTES, effort.perRep().wireBytes()));
    try (LoadThreads threads = new LoadThreads(List.of(load))) {
      threads.warmUp(effort.warmUp(1));
      load.latencies.clear();
      Throughput reps =
          new Throughput().measure(threads, Usage::unknown, effort.perRep(), effort.reps());
      Row.Builder row = reps.fill(new Point.Floor(key).row());
      load.latencies.fill(row, Column.ACK_P50_US);
      OptionalDouble p50Us = row.build().number(Column.ACK_P50_US);
      OptionalDouble p99Us = row.build().number(Column.ACK_P99_US);
      known.put(key, new FloorResult(key, reps.spread(Work::wireMbPerSecond).max(), p50Us, p99Us));
      return row;
    }
  }

  private FileChannel file() throws IOException {
    Files.createDirectories(directory);
    Path path = Files.createTempFile(directory, "bench-floor-", ".tmp");
    return FileChannel.open(
        path,
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }
}
