package io.minikafka.cluster.disk;

import io.minikafka.cluster.format.Archive;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A file, whatever its names. Its bytes are in the cache, in an archive or in both.
 *
 * <p>Fields change only under the lock of the {@link FileTree}. Whoever changes the bytes or their
 * location also holds this object's monitor, from before the cache changes until the tree has.
 */
final class FileNode implements Namespace.Node {
  final long id;

  /** The latest name, for cache files and messages. Shared with its directory, to save memory. */
  volatile String name = "";

  volatile long length;
  volatile @Nullable CacheFile cached;
  volatile @Nullable Archive archive;

  /** Counts writes and truncations. */
  volatile long changes;

  /** The log position after its last change. */
  volatile long logPosition;

  /** Of the bytes as they were written; null if unknown. Only appends keep the same object. */
  volatile @Nullable CRC32C checksum = new CRC32C();

  int links;

  /** Open handles, which keep the bytes and a descriptor. */
  volatile int handles;

  /** Copies in progress, which keep only the bytes. */
  int copies;

  FileNode(long id) {
    this.id = id;
  }
}
