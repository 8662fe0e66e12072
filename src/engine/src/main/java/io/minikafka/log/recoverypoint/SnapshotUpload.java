package io.minikafka.log.recoverypoint;

import io.minikafka.directory.Backup;
import io.minikafka.log.backup.IncrementalSnapshot;
import io.minikafka.log.backup.IncrementalSnapshot.File;
import io.minikafka.log.recoverypoint.store.PointIndex;
import io.minikafka.log.recoverypoint.store.RecoveryPoint;
import io.minikafka.log.segment.Window;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/** Turns a snapshot into a recovery point, and uploads the bytes that the bucket lacks. */
final class SnapshotUpload {
  private static final int BLOCK_BYTES = 64 << 10;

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
    // One new problem for each partition, because a lost directory has one in every file.
    Map<String, Backup.Problem> found = new LinkedHashMap<>();
    try (Window window = new Window()) {
      for (List<File> group : groupByLifetime()) {
        for (File file : group) {
          if (file.isUnchanged()) {
            files.add(uploaded.get(file.path()).orElseThrow().file());
            continue;
          }
          try (var upload = new FileUpload(snapshot, file, uploaded, packs, block, window)) {
            upload
                .run(one -> found.putIfAbsent(one.topic() + "-" + one.partition(), one))
                .ifPresent(files::add);
          }
        }
        packs.endPack();
      }
    }
    List<Backup.Problem> problems = new ArrayList<>(snapshot.problems());
    problems.addAll(found.values());
    packs.finish();
    files.sort(Comparator.comparing(RecoveryPoint.File::path));
    uploaded.retain(files);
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
            Collectors.groupingBy(file ->
                PointIndex.segmentOwner(file.path())
                    .map(id -> lifetimes.get(id.topicId()))
                    .orElse(0)))
        .values();
  }
}
