package io.minikafka.log.recoverypoint.store;

import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketException;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.recoverypoint.store.RecoveryPoint.Extent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Downloads a recovery point and presents its files in order, as an archive does. It works in
 * batches: extents that are close in one pack share a request, and the next batch is downloaded
 * while one is written.
 */
public final class PointDownload {
  private static final int BATCH_BYTES = 8 << 20;
  private static final int PARALLEL_DOWNLOADS = 16;
  private static final int MAX_SKIPPED_BYTES = 64 << 10;
  private static final int BLOCK_BYTES = 256 << 10;

  private final Bucket bucket;
  private final Executor executor;
  private final ArchiveReader.Listener out;
  private final LossHandler losses;

  // The batch that is being planned.
  private final List<Range> ranges = new ArrayList<>();
  private final Map<Pack, Range> lastRanges = new HashMap<>();
  private List<Requests.Task> steps = new ArrayList<>();
  private long batchBytes;

  /** Is told of each extent that is missing or corrupt. Unless it throws, zeros take its place. */
  public interface LossHandler {
    void onLost(String path, Pack pack, IOException cause) throws IOException;
  }

  /** The bytes of one request. */
  private static final class Range {
    final Pack pack;
    final int from;
    int to;
    ByteBuffer content = ByteBuffer.allocate(0);
    @Nullable BucketException missing;

    Range(Pack pack, int from) {
      this.pack = pack;
      this.from = from;
      this.to = from;
    }
  }

  public PointDownload(Bucket bucket, Executor executor, ArchiveReader.Listener out) {
    this(
        bucket,
        executor,
        out,
        (_, _, cause) -> {
          throw cause;
        });
  }

  public PointDownload(
      Bucket bucket, Executor executor, ArchiveReader.Listener out, LossHandler losses) {
    this.bucket = bucket;
    this.executor = executor;
    this.out = out;
    this.losses = losses;
  }

  public void run(RecoveryPoint point) throws IOException {
    run(point, _ -> true);
  }

  /** Downloads only the files whose paths in the data directory match. */
  public void run(RecoveryPoint point, Predicate<String> paths) throws IOException {
    List<Requests.Task> downloaded = List.of();
    try (Requests downloads = new Requests(executor, PARALLEL_DOWNLOADS)) {
      for (RecoveryPoint.File file : point.files()) {
        if (!paths.test(file.path())) {
          continue;
        }
        steps.add(() -> out.onFile(file.path()));
        for (Extent extent : file.extents()) {
          plan(file, extent);
          if (batchBytes >= BATCH_BYTES) {
            downloaded = exchange(downloads, downloaded);
          }
        }
      }
      write(exchange(downloads, downloaded));
    }
  }

  private void plan(RecoveryPoint.File file, Extent extent) {
    Range last = lastRanges.get(extent.pack());
    boolean near =
        last != null
            && extent.position() >= last.to
            && extent.position() - last.to <= MAX_SKIPPED_BYTES;
    Range range = last != null && near ? last : new Range(extent.pack(), extent.position());
    if (!near) {
      ranges.add(range);
      lastRanges.put(range.pack, range);
    }
    int end = extent.position() + extent.length();
    batchBytes += end - range.to;
    range.to = end;
    steps.add(() -> emit(file, extent, range));
  }

  /** Downloads the planned batch while it writes the previous one, and returns its steps. */
  private List<Requests.Task> exchange(Requests downloads, List<Requests.Task> previous)
      throws IOException {
    Iterator<Range> rest = ranges.iterator();
    for (int i = 0; i < PARALLEL_DOWNLOADS && rest.hasNext(); i++) {
      submit(downloads, rest.next());
    }
    write(previous);
    while (rest.hasNext()) {
      submit(downloads, rest.next());
    }
    downloads.awaitAll();
    List<Requests.Task> planned = steps;
    steps = new ArrayList<>();
    ranges.clear();
    lastRanges.clear();
    batchBytes = 0;
    return planned;
  }

  private void submit(Requests downloads, Range range) throws IOException {
    downloads.submit(
        () -> {
          ByteBuffer content = ByteBuffer.allocate(range.to - range.from);
          String key = Prefix.recoveryKey(range.pack.id());
          try {
            bucket.get(key, range.from, content.capacity(), (bytes, _) -> content.put(bytes));
            range.content = content.flip();
          } catch (BucketException e) {
            if (!e.isMissing()) {
              throw e;
            }
            range.missing = e;
          }
        },
        () -> {});
  }

  private static void write(List<Requests.Task> steps) throws IOException {
    for (Requests.Task step : steps) {
      step.run();
    }
  }

  private void emit(RecoveryPoint.File file, Extent extent, Range range) throws IOException {
    int start = extent.position() - range.from;
    int end = start + extent.length();
    ByteBuffer content = range.content;
    if (end > range.content.limit()
        || new ExtentChecksum().update(range.content.slice(start, extent.length())).value()
            != extent.checksum()) {
      String message =
          "%s/%s is corrupt: checksum mismatch in its bytes of %s"
              .formatted(bucket, Prefix.recoveryKey(range.pack.id()), file.path());
      losses.onLost(
          file.path(),
          range.pack,
          range.missing == null ? new IOException(message) : range.missing);
      content = ByteBuffer.allocate(end);
    }
    for (int at = start; at < end; at += BLOCK_BYTES) {
      out.onData(content.slice(at, Math.min(BLOCK_BYTES, end - at)));
    }
  }
}
