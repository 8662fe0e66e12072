package io.minikafka.log.recoverypoint;

import io.minikafka.bucket.BucketException;
import io.minikafka.log.backup.IncrementalSnapshot;
import io.minikafka.log.backup.IncrementalSnapshot.File;
import io.minikafka.log.recoverypoint.RecoveryPoint.Extent;
import io.minikafka.partition.Backup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Turns a snapshot into a recovery point, and uploads the bytes that the bucket lacks. A file keeps
 * the extents at its start that are unchanged.
 */
final class SnapshotUpload {
  private static final int BLOCK_BYTES = 64 << 10;

  /** An extent below this size is uploaded again with the next one that is at least as large. */
  private static final int SMALL_EXTENT_BYTES = 256 << 10;

  /** In a file with more extents, that holds for every size. */
  private static final int MANY_EXTENTS = 16;

  private final IncrementalSnapshot snapshot;
  private final UploadedFiles uploaded;
  private final PackWriter packs;
  private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);

  SnapshotUpload(IncrementalSnapshot snapshot, UploadedFiles uploaded, PackWriter packs) {
    this.snapshot = snapshot;
    this.uploaded = uploaded;
    this.packs = packs;
  }

  /** All packs of the result are stored when this returns. */
  RecoveryPoint run() throws IOException {
    List<RecoveryPoint.File> files = new ArrayList<>();
    List<Backup.Problem> problems = new ArrayList<>(snapshot.problems());
    for (List<File> group : groupByLifetime()) {
      upload(group, files, problems);
      packs.endPack();
    }
    packs.finish();
    files.sort(Comparator.comparing(RecoveryPoint.File::path));
    uploaded.retain(files.stream().map(RecoveryPoint.File::path).collect(Collectors.toSet()));
    return new RecoveryPoint(snapshot.manifest(), problems, files);
  }

  /** The history keeps a pack as long as any file in it, so short-lived segments get their own. */
  private Collection<List<File>> groupByLifetime() {
    Map<UUID, Integer> lifetimes = new HashMap<>();
    snapshot
        .logs()
        .forEach(
            log -> lifetimes.put(log.id().topicId(), HistoryRules.lifetimeClass(log.retention())));
    return snapshot.files().stream()
        .collect(
            Collectors.groupingBy(
                file ->
                    PointIndex.segmentOwner(file.path())
                        .map(id -> lifetimes.get(id.topicId()))
                        .orElse(0)))
        .values();
  }

  private void upload(
      List<File> group, List<RecoveryPoint.File> files, List<Backup.Problem> problems)
      throws IOException {
    for (File file : group) {
      Optional<RecoveryPoint.File> old = uploaded.get(file.path()).map(UploadedFiles.Entry::file);
      try {
        files.add(file.isUnchanged() ? old.orElseThrow() : upload(file));
      } catch (IOException e) {
        // A failing disk must not replace a good point, but an offline partition cannot stop all.
        Backup.Problem offline = file.offline();
        if (offline == null || e instanceof BucketException) {
          throw e;
        }
        String message = "%s cannot be read: %s".formatted(file.path(), e.getMessage());
        problems.add(new Backup.Problem(offline.topic(), offline.partition(), message));
        old.ifPresent(files::add);
      }
    }
  }

  private RecoveryPoint.File upload(File file) throws IOException {
    List<Extent> extents = new ArrayList<>();
    long position = 0;
    for (Extent kept : withoutSmallTail(unchangedStart(file), file.bytes())) {
      if (uploaded.isRetired(kept)) {
        add(file, position, position + kept.length(), extents);
      } else {
        extents.add(kept);
      }
      position += kept.length();
    }
    add(file, position, file.bytes(), extents);
    var stored = new RecoveryPoint.File(file.path(), List.copyOf(extents));
    packs.whenStored(
        () -> {
          uploaded.put(stored, file.version());
          snapshot.release(file);
        });
    return stored;
  }

  private List<Extent> unchangedStart(File file) throws IOException {
    List<Extent> kept = new ArrayList<>();
    Optional<UploadedFiles.Entry> old = uploaded.get(file.path());
    if (old.isEmpty()) {
      return kept;
    }
    boolean appendedOnly = file.version() != null && file.version().equals(old.get().version());
    long position = 0;
    for (Extent extent : old.get().file().extents()) {
      if (position + extent.length() > file.bytes()
          || (!appendedOnly && checksum(file, position, extent.length()) != extent.checksum())) {
        break;
      }
      kept.add(extent);
      position += extent.length();
    }
    return kept;
  }

  /** Merges like a binary counter, so that slow appends leave few extents at a small cost. */
  private static List<Extent> withoutSmallTail(List<Extent> kept, long fileBytes) {
    long newBytes = fileBytes - kept.stream().mapToLong(Extent::length).sum();
    while (!kept.isEmpty()
        && newBytes < Pack.MAX_BYTES
        && kept.getLast().length() <= newBytes
        && (kept.getLast().length() < SMALL_EXTENT_BYTES || kept.size() > MANY_EXTENTS)) {
      newBytes += kept.removeLast().length();
    }
    return kept;
  }

  private void add(File file, long from, long to, List<Extent> extents) throws IOException {
    for (long position = from; position < to; position += extents.getLast().length()) {
      int length = (int) Math.min(to - position, packs.freeBytes());
      extents.add(packs.add(file, position, length, checksum(file, position, length)));
    }
  }

  private long checksum(File file, long position, int length) throws IOException {
    ExtentChecksum checksum = new ExtentChecksum();
    for (int done = 0; done < length; done += block.limit()) {
      snapshot.read(
          file, block.clear().limit(Math.min(BLOCK_BYTES, length - done)), position + done);
      checksum.update(block.flip());
    }
    return checksum.value();
  }
}
