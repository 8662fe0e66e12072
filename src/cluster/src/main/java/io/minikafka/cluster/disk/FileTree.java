package io.minikafka.cluster.disk;

import io.minikafka.cluster.disk.Namespace.Directory;
import io.minikafka.cluster.disk.Namespace.Node;
import io.minikafka.cluster.format.Archive;
import io.minikafka.cluster.format.Operation;
import io.minikafka.cluster.format.Operation.CreateDirectory;
import io.minikafka.cluster.format.Operation.CreateFile;
import io.minikafka.cluster.format.Operation.Delete;
import io.minikafka.cluster.format.Operation.Link;
import io.minikafka.cluster.format.Operation.Rename;
import io.minikafka.cluster.format.Operation.SetArchive;
import io.minikafka.cluster.format.Operation.Truncate;
import io.minikafka.cluster.format.Operation.Write;
import io.minikafka.cluster.log.SharedLog;
import io.minikafka.codec.MalformedException;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The names, lengths and locations of all files. The leader and its standbys change them through
 * the same methods. On the leader, a change enters the shared log under this object's monitor, so
 * the tree always matches the log's end.
 *
 * <p>Any thread. No I/O happens under the monitor: callers run {@link #sweep} after leaving it.
 */
final class FileTree {
  private final Function<FileNode, CacheFile> newCacheFile;
  private final Queue<CacheFile> discarded = new ConcurrentLinkedQueue<>();

  // Guarded by this.
  private final Namespace names = new Namespace();
  private final Set<FileNode> deletedInUse = new HashSet<>();

  /** Archive ledgers of files that were changed since. Replay reads them to repeat the change. */
  private final Set<Long> changedArchives = new HashSet<>();

  /** Files that are both cached and archived, oldest archive first. */
  private final SequencedSet<FileNode> evictable = new LinkedHashSet<>();

  /** The files that have a name. Only replay needs it, so the leader saves its memory. */
  private @Nullable Map<Long, FileNode> byId = new HashMap<>();

  private @Nullable SharedLog log;
  private long nextId;
  private long filesAndDirectories;
  private long storedBytes;
  private long cachedBytes;
  private long unarchivedBytes;
  private long deletedArchiveBytes;

  FileTree(Function<FileNode, CacheFile> newCacheFile) {
    this.newCacheFile = newCacheFile;
  }

  /** From now on every change is logged. */
  synchronized void lead(SharedLog target) {
    log = target;
    byId = null;
  }

  /** The caller holds the monitor while it uses the result. */
  Namespace names() {
    return names;
  }

  synchronized @Nullable Node find(String path) {
    return names.find(path);
  }

  /** Only on a standby. */
  synchronized FileNode file(long id) {
    FileNode file = Objects.requireNonNull(byId).get(id);
    if (file == null) {
      throw new MalformedException("there is no file with ID " + id);
    }
    return file;
  }

  synchronized long nextId() {
    return nextId;
  }

  synchronized FileUsage usage() {
    return new FileUsage(
        filesAndDirectories, storedBytes, cachedBytes, unarchivedBytes, deletedArchiveBytes);
  }

  /** Applies an operation on names. If it throws, nothing has changed. */
  synchronized void changeNames(Operation operation) throws IOException {
    switch (operation) {
      case CreateDirectory(String path) -> {
        names.add(path, new Directory());
        filesAndDirectories++;
      }
      case CreateFile(long id, String path) -> create(id, path);
      case Link(long id, String path) -> addName(file(id), path);
      case Rename(String from, String to) -> unlinked(names.rename(from, to));
      case Delete(String path) -> unlinked(names.remove(path));
      case Write _, Truncate _, SetArchive _ ->
          throw new IllegalArgumentException("not an operation on names: " + operation);
    }
    if (log != null) {
      log.add(operation);
    }
  }

  /** The leader's way to apply a {@link Link}. */
  synchronized void link(FileNode file, String path) throws IOException {
    addName(file, path);
    Objects.requireNonNull(log).add(new Link(file.id, path));
  }

  private void create(long id, String path) throws IOException {
    if (byId != null && byId.containsKey(id)) {
      throw new MalformedException("file ID %d is in use".formatted(id));
    }
    FileNode file = new FileNode(id);
    addName(file, path);
    file.cached = newCacheFile.apply(file);
    filesAndDirectories++;
    nextId = Math.max(nextId, id + 1);
    if (byId != null) {
      byId.put(id, file);
    }
  }

  private void addName(FileNode file, String path) throws IOException {
    names.add(path, file);
    file.links++;
  }

  private void unlinked(@Nullable Node node) {
    if (node instanceof Directory) {
      filesAndDirectories--;
    } else if (node instanceof FileNode file && --file.links == 0) {
      filesAndDirectories--;
      if (byId != null) {
        byId.remove(file.id);
      }
      deletedInUse.add(file);
      deletedArchiveBytes += file.archive == null ? 0 : file.length;
      dropIfUnused(file);
    }
  }

  /** Records a write that the cache has taken. */
  synchronized void written(FileNode file, Write write) {
    CRC32C checksum = file.checksum;
    if (checksum != null && write.position() == file.length) {
      checksum.update(write.bytes().duplicate());
    } else {
      file.checksum = null;
    }
    changed(file, Math.max(file.length, write.position() + write.bytes().remaining()), write);
  }

  /** Records a truncation that the cache has taken. */
  synchronized void truncated(FileNode file, Truncate truncate, @Nullable CRC32C checksum) {
    file.checksum = checksum;
    changed(file, truncate.length(), truncate);
  }

  private synchronized void changed(FileNode file, long length, Operation operation) {
    Archive archive = file.archive;
    if (archive != null) {
      changedArchives.add(archive.ledger());
    }
    file.changes = file.changes + 1;
    update(file, length, file.cached, null);
    log(file, operation);
  }

  /** Records an archive. In a snapshot, this also gives a new file its length. */
  synchronized void archived(FileNode file, SetArchive set) {
    if (set.length() == file.length) {
      update(file, file.length, file.cached, set.archive());
    } else if (file.length == 0) {
      file.checksum = null;
      update(file, set.length(), null, set.archive());
    } else {
      throw new MalformedException(
          "%s has %d bytes, but its archive has %d"
              .formatted(file.name, file.length, set.length()));
    }
    log(file, set);
  }

  /** A deleted file cannot be opened after a crash, so its changes are not logged. */
  private void log(FileNode file, Operation operation) {
    if (log != null && file.links > 0) {
      file.logPosition = log.add(operation);
    }
  }

  synchronized void downloaded(FileNode file, CacheFile copy) {
    update(file, file.length, copy, file.archive);
  }

  synchronized int evictableFiles() {
    return evictable.size();
  }

  synchronized @Nullable FileNode oldestEvictable() {
    return evictable.isEmpty() ? null : evictable.getFirst();
  }

  /** Drops a file from the cache if it is still archived, and returns the bytes freed. */
  synchronized long evict(FileNode file) {
    if (!evictable.contains(file)) {
      return 0;
    }
    update(file, file.length, null, file.archive);
    return file.length;
  }

  synchronized void opened(FileNode file) {
    file.handles = file.handles + 1;
  }

  synchronized void closed(FileNode file) {
    file.handles = file.handles - 1;
    dropIfUnused(file);
  }

  synchronized void copyEnded(FileNode file) {
    file.copies--;
    dropIfUnused(file);
  }

  /** The archive ledgers that deleted files still read from. */
  synchronized Set<Long> ledgersOfDeletedFiles() {
    Set<Long> ledgers = new HashSet<>();
    for (FileNode file : deletedInUse) {
      Archive archive = file.archive;
      if (archive != null) {
        ledgers.add(archive.ledger());
      }
    }
    return ledgers;
  }

  /** The archive ledgers that a broker reads if it replays the log to its end and serves. */
  synchronized Set<Long> neededArchives() {
    Set<Long> ledgers = new HashSet<>(changedArchives);
    names.forEachDirectory((_, directory) -> {
      for (Node node : directory.nodes) {
        if (node instanceof FileNode file && file.archive != null) {
          ledgers.add(file.archive.ledger());
        }
      }
    });
    return ledgers;
  }

  /** Replay now starts from a snapshot that lists only these archives. */
  synchronized void snapshotPublished(Set<Long> archiveLedgers) {
    changedArchives.retainAll(archiveLedgers);
  }

  /** Deletes the cache files that earlier calls have dropped. Call it without the monitor. */
  void sweep() {
    for (CacheFile file = discarded.poll(); file != null; file = discarded.poll()) {
      file.discard();
    }
  }

  private void dropIfUnused(FileNode file) {
    if (file.links == 0 && file.handles == 0 && file.copies == 0) {
      deletedInUse.remove(file);
      update(file, 0, null, null);
    }
  }

  /** The only place that changes a file's length or location, so that the totals follow. */
  private void update(
      FileNode file, long length, @Nullable CacheFile cached, @Nullable Archive archive) {
    CacheFile before = file.cached;
    if (before != null && cached == null) {
      discarded.add(before);
    }
    if (cached != null && archive != null) {
      evictable.add(file);
    } else if (file.archive != null) {
      evictable.remove(file);
    }
    count(file, -file.length);
    file.archive = archive;
    file.cached = cached;
    file.length = length;
    count(file, length);
  }

  private void count(FileNode file, long bytes) {
    storedBytes += bytes;
    cachedBytes += file.cached == null ? 0 : bytes;
    unarchivedBytes += file.archive == null ? bytes : 0;
  }
}
