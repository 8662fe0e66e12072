package io.minikafka.log.recoverypoint;

import io.minikafka.log.backup.IncrementalSnapshot;
import io.minikafka.log.recoverypoint.store.ExtentChecksum;
import io.minikafka.log.recoverypoint.store.Pack;
import io.minikafka.log.recoverypoint.store.RecoveryPoint;
import io.minikafka.log.recoverypoint.store.RecoveryPoint.Extent;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the bucket holds of each local file, so that a recovery point uploads only the rest. It
 * includes the files that a failed attempt completed.
 */
final class UploadedFiles implements IncrementalSnapshot.Baseline {
  /** Limits the requests of a restore. */
  private static final int MAX_SMALL_PACKS = 32;

  private final Map<String, Entry> entries = new HashMap<>();
  private final Set<Pack> retired = new HashSet<>();
  private final UploadedArchives archives = new UploadedArchives();

  /**
   * @param version null if only the checksums can tell whether the local file is still this one
   */
  record Entry(RecoveryPoint.File file, @Nullable Object version) {}

  Optional<Entry> get(String path) {
    return Optional.ofNullable(entries.get(path));
  }

  void put(RecoveryPoint.File file, @Nullable Object version) {
    entries.put(file.path(), new Entry(file, version));
  }

  /** The files are sorted by path. */
  void retain(List<RecoveryPoint.File> files) {
    Comparator<RecoveryPoint.File> byPath = Comparator.comparing(RecoveryPoint.File::path);
    entries.values().removeIf(entry -> Collections.binarySearch(files, entry.file, byPath) < 0);
  }

  /** Forgets the files that have bytes in these packs. */
  void forget(Predicate<UUID> packs) {
    entries
        .values()
        .removeIf(
            entry -> entry.file.extents().stream().anyMatch(one -> packs.test(one.pack().id())));
  }

  /**
   * Chooses the packs whose extents the next point uploads again. Otherwise one idle file could
   * keep a whole pack from being deleted.
   */
  void retireSparsePacks() {
    Map<Pack, Integer> usedBytes = new HashMap<>();
    for (Entry entry : entries.values()) {
      entry.file.extents().forEach(one -> usedBytes.merge(one.pack(), one.length(), Integer::sum));
    }
    retired.clear();
    Set<Pack> small = new HashSet<>();
    usedBytes.forEach((pack, used) -> {
      if (used < pack.bytes() / 4) {
        retired.add(pack);
      } else if (used < Pack.MAX_BYTES / 4) {
        small.add(pack);
      }
    });
    if (small.size() > MAX_SMALL_PACKS) {
      retired.addAll(small);
    }
  }

  boolean isRetired(Extent extent) {
    return retired.contains(extent.pack());
  }

  @Override
  public Optional<String> storedPath(String path) {
    return get(path).map(entry -> entry.file.path());
  }

  @Override
  public boolean canKeep(String path, Object version) {
    return get(path).filter(entry -> version.equals(entry.version)).isPresent();
  }

  UploadedArchives archives() {
    return archives;
  }

  @Override
  public void onArchived(String path, long bytes, Object version, String archive) {
    Entry entry = entries.get(path);
    if (entry != null && entry.file.bytes() == bytes) {
      long pair = UploadedArchives.hash(archive, entry.file);
      if (version.equals(entry.version) || archives.contains(pair)) {
        archives.keep(pair);
        put(entry.file, version);
      }
    }
  }

  @Override
  public boolean hasVersion(String path, long bytes, Object version) {
    return reusable(path, bytes).filter(entry -> version.equals(entry.version)).isPresent();
  }

  @Override
  public boolean hasContent(String path, ByteBuffer content) {
    Optional<List<Extent>> extents =
        reusable(path, content.remaining()).map(entry -> entry.file.extents());
    int position = content.position();
    for (Extent extent : extents.orElse(List.of())) {
      if (new ExtentChecksum().update(content.slice(position, extent.length())).value()
          != extent.checksum()) {
        return false;
      }
      position += extent.length();
    }
    return extents.isPresent();
  }

  private Optional<Entry> reusable(String path, long bytes) {
    return get(path)
        .filter(entry -> entry.file.bytes() == bytes)
        .filter(entry -> entry.file.extents().stream().noneMatch(this::isRetired));
  }
}
