package io.minikafka.log.journal;

import io.minikafka.PartitionId;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.file.ConcurrentFsyncs;
import io.minikafka.log.file.JournalManifest;
import io.minikafka.log.file.JournalManifest.Fence;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.Reserve;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Copies the journal into the segments, fsyncs them and deletes it, before any log is recovered. A
 * crash at any point repeats the replay.
 *
 * <p>Bytes are written even if the segment seems to have them: after a failed fsync the page cache
 * can hold data that the disk does not. No file is created. A segment's name is durable before its
 * first entry, so a missing segment was deleted.
 *
 * <p>The file that the manifest names is replayed first. The manifest is deleted before both files.
 */
public final class JournalReplay {
  private static final int MAX_EXTRA_THREADS = 16;
  private static final int SEGMENTS_PER_THREAD = 32;

  private final Disk disk;
  private final Path data;
  private final Reserve reserve;
  private final Executor executor;
  private final Map<PartitionId, String> offline;
  private final Map<Segment, Optional<DiskFile>> open = new LinkedHashMap<>();
  private final Map<PartitionId, Long> durable = new HashMap<>();
  private final Map<PartitionId, String> failures = new ConcurrentHashMap<>();

  private record Segment(PartitionId id, long base) {}

  /**
   * The outcome of a replay.
   *
   * @param durable the offset up to which the journal shows each partition to have been durable
   * @param failures partitions that must stay offline; the journal is kept for them alone
   * @param corruption descriptions of the parts of the journal that are lost
   */
  public record Result(
      Map<PartitionId, Long> durable, Map<PartitionId, String> failures, List<String> corruption) {}

  /**
   * @param offline partitions whose files must not be written, with the reason
   */
  public JournalReplay(
      Disk disk, Path data, Reserve reserve, Executor executor, Map<PartitionId, String> offline) {
    this.offline = offline;
    this.disk = disk;
    this.data = data;
    this.reserve = reserve;
    this.executor = executor;
  }

  /** Call once. */
  public Result run() throws IOException {
    Optional<JournalManifest> manifest = JournalManifest.load(disk, data);
    List<String> corruption = List.of();
    if (manifest.isPresent()) {
      try {
        corruption = JournalReader.read(disk, data, manifest.get(), this::apply);
      } finally {
        syncAndClose();
      }
    }
    if (failures.isEmpty()) {
      Journal.delete(disk, data);
    } else {
      durable.keySet().removeAll(failures.keySet());
      List<Fence> done =
          durable.keySet().stream()
              .map(id -> new Fence(id, Long.MAX_VALUE, Long.MAX_VALUE))
              .toList();
      manifest.orElseThrow().withFences(done).save(disk, data, reserve);
    }
    return new Result(durable, failures, corruption);
  }

  private void apply(JournalEntry entry, ByteBuffer bytes) {
    if (failures.computeIfAbsent(entry.id(), offline::get) != null) {
      return;
    }
    try {
      Optional<DiskFile> file = file(new Segment(entry.id(), entry.segmentBase()));
      if (file.isPresent()) {
        reserve.runMakingRoom(() -> file.get().write(bytes.rewind(), entry.position()));
      }
      durable.put(entry.id(), entry.endOffset());
    } catch (IOException e) {
      failures.put(entry.id(), e.toString());
    }
  }

  private Optional<DiskFile> file(Segment segment) throws IOException {
    Optional<DiskFile> file = open.get(segment);
    if (file == null) {
      Path path = LogFiles.log(LogFiles.partition(data, segment.id), segment.base);
      try {
        file =
            disk.isRegularFile(path)
                ? Optional.of(disk.open(path, Disk.Mode.WRITE))
                : Optional.empty();
      } catch (OpenFileLimitException e) {
        syncAndClose();
        file = Optional.of(disk.open(path, Disk.Mode.WRITE));
      }
      open.put(segment, file);
    }
    return file;
  }

  private void syncAndClose() {
    open.values().removeIf(Optional::isEmpty);
    ConcurrentFsyncs.run(
        open.entrySet(),
        executor,
        Math.min(open.size() / SEGMENTS_PER_THREAD, MAX_EXTRA_THREADS),
        file -> syncAndClose(file.getKey().id, file.getValue().orElseThrow()));
    open.clear();
  }

  private void syncAndClose(PartitionId id, DiskFile file) {
    // Stays a failure if an unchecked exception ends another thread's task.
    String unfinished = "the fsync of %s did not finish".formatted(file);
    failures.putIfAbsent(id, unfinished);
    try (file) {
      file.force();
      failures.remove(id, unfinished);
    } catch (IOException e) {
      failures.put(id, e.toString());
    }
  }
}
