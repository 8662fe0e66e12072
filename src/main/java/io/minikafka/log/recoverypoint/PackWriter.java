package io.minikafka.log.recoverypoint;

import io.minikafka.bucket.Bucket;
import io.minikafka.log.backup.IncrementalSnapshot;
import io.minikafka.log.backup.IncrementalSnapshot.File;
import io.minikafka.log.recoverypoint.RecoveryPoint.Extent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/** Fills packs with ranges of a snapshot's files, and uploads them without a copy. */
final class PackWriter implements AutoCloseable {
  private static final int PARALLEL_UPLOADS = 4;

  private final Prefix prefix;
  private final IncrementalSnapshot snapshot;
  private final Requests uploads;

  // The open pack.
  private Pack pack;
  private NavigableMap<Integer, Range> ranges = new TreeMap<>();
  private List<Requests.Task> waiting = new ArrayList<>();

  private record Range(File file, long position, int length) {}

  PackWriter(Prefix prefix, IncrementalSnapshot snapshot, Executor executor) {
    this.prefix = prefix;
    this.pack = new Pack(prefix.newIds().get(), 0);
    this.snapshot = snapshot;
    this.uploads = new Requests(executor, PARALLEL_UPLOADS);
  }

  /** The largest range that {@link #add} takes next; at least 1. */
  int freeBytes() throws IOException {
    if (pack.bytes() == Pack.MAX_BYTES) {
      upload();
    }
    return Pack.MAX_BYTES - pack.bytes();
  }

  Extent add(File file, long position, int length, long checksum) {
    int at = pack.grow(length);
    ranges.put(at, new Range(file, position, length));
    return new Extent(pack, at, length, checksum);
  }

  /** Runs a task on this thread once everything that was added so far is stored. */
  void whenStored(Requests.Task task) {
    waiting.add(task);
  }

  /** Later ranges go into another pack. */
  void endPack() throws IOException {
    upload();
  }

  /** Everything is stored when this returns. */
  void finish() throws IOException {
    upload();
    uploads.awaitAll();
  }

  private void upload() throws IOException {
    Pack full = pack;
    NavigableMap<Integer, Range> content = ranges;
    List<Requests.Task> tasks = waiting;
    pack = new Pack(prefix.newIds().get(), 0);
    ranges = new TreeMap<>();
    waiting = new ArrayList<>();
    uploads.submit(
        () -> {
          if (full.bytes() > 0) {
            Bucket.Source source = (target, position) -> read(content, target, (int) position);
            prefix.bucket().put(Prefix.recoveryKey(full.id()), source, 0, full.bytes());
          }
        },
        () -> {
          for (Requests.Task task : tasks) {
            task.run();
          }
        });
  }

  private int read(NavigableMap<Integer, Range> content, ByteBuffer target, int from)
      throws IOException {
    int position = from;
    while (target.hasRemaining()) {
      Map.Entry<Integer, Range> entry = Objects.requireNonNull(content.floorEntry(position));
      Range range = entry.getValue();
      int skipped = position - entry.getKey();
      int length = Math.min(target.remaining(), range.length - skipped);
      if (length <= 0) {
        break;
      }
      snapshot.read(range.file, target.slice(target.position(), length), range.position + skipped);
      target.position(target.position() + length);
      position += length;
    }
    return position - from;
  }

  @Override
  public void close() {
    uploads.close();
  }
}
