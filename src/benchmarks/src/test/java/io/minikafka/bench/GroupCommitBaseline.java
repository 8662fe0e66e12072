package io.minikafka.bench;

import static java.nio.file.StandardOpenOption.WRITE;

import io.minikafka.bench.Results.Figure;
import io.minikafka.bench.model.RecordValues;
import io.minikafka.bench.process.Writeback;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.Semaphore;

/**
 * The arrivals of {@link EverydayTraffic#services} without a broker or clients. They overwrite one
 * preallocated file, and all that arrive during an fsync share the next one.
 */
final class GroupCommitBaseline implements OpenLoop.Operations {
  /** A Kafka batch with one record of 200 bytes. */
  private static final int BATCH_BYTES = 270;

  private final ByteBuffer group = RecordValues.direct(64 << 10);
  private final Semaphore arrived = new Semaphore(0);
  private final FileChannel file;
  private int committed;

  private GroupCommitBaseline(FileChannel file) {
    this.file = file;
  }

  static Map<Figure, Double> measure(Path directory, int seconds) throws Exception {
    Path path = Files.createTempFile(directory, "bench-disk-", "");
    try (FileChannel file = FileChannel.open(path, WRITE)) {
      var baseline = new GroupCommitBaseline(file);
      baseline.commit(EverydayTraffic.RECORDS_PER_SECOND * seconds);
      file.position(0);
      Writeback.finish();
      DeviceWrites before = DeviceWrites.of(directory);
      int[] micros = OpenLoop.run(baseline, EverydayTraffic.RECORDS_PER_SECOND, seconds);
      Writeback.finish();
      DeviceWrites after = DeviceWrites.of(directory);
      Arrays.sort(micros);
      return Map.of(
          Figure.SERVICES_P50, micros[micros.length / 2] / 1e3,
          Figure.SERVICES_P99, micros[micros.length * 99 / 100] / 1e3,
          Figure.SERVICES_WRITES, (after.requests() - before.requests()) / seconds,
          Figure.SERVICES_DISK, (after.bytes() - before.bytes()) / 1e6 / seconds);
    } finally {
      Files.delete(path);
    }
  }

  private void commit(int batches) throws IOException {
    for (int left = batches * BATCH_BYTES; left > 0; ) {
      left -= file.write(group.clear().limit(Math.min(left, group.capacity())));
    }
    file.force(false);
  }

  @Override
  public void start() {
    arrived.release();
  }

  @Override
  public void awaitOldest() throws IOException, InterruptedException {
    if (committed == 0) {
      arrived.acquire();
      committed = 1 + arrived.drainPermits();
      commit(committed);
    }
    committed--;
  }
}
