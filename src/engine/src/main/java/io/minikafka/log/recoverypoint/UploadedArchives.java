package io.minikafka.log.recoverypoint;

import io.minikafka.directory.MetaStore;
import io.minikafka.log.backup.DirectorySnapshot;
import io.minikafka.log.recoverypoint.store.RecoveryPoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The pairs of a cluster's archived file and a list of extents that are known to have the same
 * bytes. Without them, each new leader would download all archives to compare their checksums.
 *
 * <p>Neither archives nor packs change, so a pair never becomes wrong, and a lost one costs only
 * that download. The stored value is their hashes as ascending {@code i64}.
 */
final class UploadedArchives {
  private static final System.Logger LOG = System.getLogger(UploadedArchives.class.getName());

  private long[] stored = {};
  private long version;
  private LongStream.Builder kept = LongStream.builder();

  /** FNV-1a. */
  static long hash(String archive, RecoveryPoint.File file) {
    StringBuilder text = new StringBuilder(archive).append(' ').append(file.path());
    for (RecoveryPoint.Extent extent : file.extents()) {
      text.append(' ').append(extent.pack().id()).append(':').append(extent.position());
    }
    return text.chars()
        .asLongStream()
        .reduce(0xcbf29ce484222325L, (hash, next) -> (hash ^ next) * 0x100000001b3L);
  }

  /** Call before each snapshot. */
  void load(MetaStore meta) {
    kept = LongStream.builder();
    try {
      Optional<MetaStore.Versioned> value =
          version == 0 ? meta.read(DirectorySnapshot.UPLOADED_ARCHIVES) : Optional.empty();
      if (value.isPresent()) {
        ByteBuffer bytes = value.get().value().slice().order(ByteOrder.LITTLE_ENDIAN);
        stored = new long[bytes.remaining() / Long.BYTES];
        bytes.asLongBuffer().get(stored);
        version = value.get().version();
      }
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot read the list of uploaded archives", e);
    }
  }

  boolean contains(long pair) {
    return Arrays.binarySearch(stored, pair) >= 0;
  }

  void keep(long pair) {
    kept.add(pair);
  }

  /** Stores the pairs that the snapshot has kept, if any is new. */
  void save(MetaStore meta) {
    long[] pairs = kept.build().sorted().toArray();
    if (Arrays.stream(pairs).allMatch(this::contains)) {
      return;
    }
    ByteBuffer bytes =
        ByteBuffer.allocate(pairs.length * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    bytes.asLongBuffer().put(pairs);
    try {
      var _ = meta.replace(DirectorySnapshot.UPLOADED_ARCHIVES, bytes, version);
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot store the list of uploaded archives", e);
    }
    // The next snapshot reads what was stored.
    version = 0;
  }
}
