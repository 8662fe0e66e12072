package io.minikafka.disk;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The file system operations that minikafka uses. The real disk and the simulated one, which loses
 * data that was not fsynced and tears writes, both follow this contract.
 *
 * <p><b>Durability.</b> File content is durable after {@link DiskFile#force}. A created, renamed or
 * deleted name is durable only after {@link #forceDirectory} on its directory. The order of calls
 * guarantees nothing else.
 *
 * <p><b>Errors.</b> {@link DiskFullException} when no space or quota is left, {@link
 * OpenFileLimitException} when the process has no file descriptors left, and otherwise {@link
 * IOException}. Never retry a failed fsync: the kernel may report success for pages that it has
 * dropped.
 *
 * <p>Thread-safe; calls may block.
 */
public interface Disk {
  enum Mode {
    /** Read-only. The file must exist and be a regular file, since opening a pipe can block. */
    READ,
    /** Reads and writes; the file must exist. */
    WRITE,
    /** Reads and writes; the file must not exist yet. */
    CREATE
  }

  DiskFile open(Path file, Mode mode) throws IOException;

  /** Opens for reading, and bypasses the page cache if the file system allows it. */
  DiskFile openUncached(Path file) throws IOException;

  /**
   * Names in a directory, sorted.
   *
   * @throws java.nio.file.NoSuchFileException if there is no such directory
   */
  List<String> list(Path directory) throws IOException;

  /** Like {@link #list}, but also reaches names that the locale's charset cannot represent. */
  default List<Path> entries(Path directory) throws IOException {
    return list(directory).stream().map(name -> Utf8Paths.resolve(directory, name)).toList();
  }

  boolean isDirectory(Path path) throws IOException;

  /**
   * Whether the path is a regular file or a link to one. Opening anything else, such as a pipe, may
   * block forever.
   */
  boolean isRegularFile(Path path) throws IOException;

  boolean exists(Path path) throws IOException;

  /** The file's size in bytes. */
  long size(Path file) throws IOException;

  /**
   * Creates a directory and any missing parents, and fsyncs each parent that gained an entry.
   *
   * @throws FsyncFailedException if an fsync failed; it must not be retried
   */
  void createDirectories(Path directory) throws IOException;

  /**
   * Like {@link #createDirectories}, below a root that must exist. Creating a deleted data
   * directory again would hide the loss of its data.
   *
   * @throws NoSuchFileException if the root is missing
   */
  static void createDirectoriesIn(Disk disk, Path root, Path directory) throws IOException {
    if (!disk.isDirectory(root)) {
      throw new NoSuchFileException(root.toString());
    }
    disk.createDirectories(directory);
  }

  /** Creates one directory unless it exists. Its name is durable once the parent is fsynced. */
  void createDirectory(Path directory) throws IOException;

  /**
   * Removes the rights of other local users from a data directory, as far as this disk can.
   *
   * @param isOwn whether an entry's name belongs to the caller; other entries keep their rights
   */
  default void restrictAccess(Path directory, Predicate<String> isOwn) throws IOException {}

  /** Renames within one file system, atomically; an existing target file is replaced. */
  void rename(Path from, Path to) throws IOException;

  /** Deletes a file or an empty directory. Does nothing if the path does not exist. */
  void delete(Path path) throws IOException;

  /** Deletes a file, or a directory with all that it contains. */
  static void deleteTree(Disk disk, Path path) throws IOException {
    if (disk.isDirectory(path)) {
      for (Path entry : disk.entries(path)) {
        deleteTree(disk, entry);
      }
    }
    disk.delete(path);
  }

  /** Creates a hard link to a file. */
  void link(Path file, Path link) throws IOException;

  /**
   * Starts writing the dirty pages among a file's first bytes, if this disk can. It does not wait
   * for them, makes nothing durable and reports no failure; a later fsync still does all three.
   */
  default void startWriteBack(Path file, long bytes) {}

  void forceDirectory(Path directory) throws IOException;

  /**
   * Like {@link #forceDirectory}, for directory entries that later writes depend on. A failed fsync
   * is reported so that callers neither retry it nor mistake it for a full disk.
   *
   * @throws FsyncFailedException if the fsync failed
   * @throws OpenFileLimitException if no fsync was attempted; the call may be retried
   * @throws AccessDeniedException if no fsync was attempted
   */
  static void forceNames(Disk disk, Path directory) throws IOException {
    try {
      disk.forceDirectory(directory);
    } catch (OpenFileLimitException | AccessDeniedException e) {
      throw e;
    } catch (IOException e) {
      throw new FsyncFailedException(
          "fsync of %s failed: %s".formatted(directory, e.getMessage()), e);
    }
  }

  /** Bytes that this process could still write below {@code directory}. */
  long usableBytes(Path directory) throws IOException;

  /** Size of the volume that holds {@code directory}. */
  long totalBytes(Path directory) throws IOException;

  /**
   * Takes an exclusive lock on a file, creating the file if necessary. Two processes, or two
   * brokers in one process, cannot both hold it. The lock is released when the process exits.
   *
   * @throws AlreadyLockedException if the lock is already held
   * @throws IOException also if the path exists and is not a regular file
   */
  DiskLock lock(Path file) throws IOException;

  /** Present if the disk belongs to a cluster. */
  Optional<Replication> replication();

  /**
   * Whether to omit an fsync that only keeps later changes on this disk from surviving earlier
   * ones. A replicated disk keeps that order anyway, and one that limits its fsyncs would make each
   * partition wait for its own.
   */
  default boolean omitsOrderingFsyncs() {
    return replication().filter(Replication::limitsFsyncRate).isPresent();
  }

  /** Held from {@link #lock} until closed. */
  interface DiskLock extends AutoCloseable {
    /** Whether the lock is still held although its file has been deleted or moved. May block. */
    default boolean isDeleted() {
      return false;
    }

    @Override
    void close() throws IOException;
  }
}
