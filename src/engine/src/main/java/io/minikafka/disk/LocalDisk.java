package io.minikafka.disk;

import io.minikafka.permissions.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The file system of this machine, through NIO. What it creates gives no rights to other users. Any
 * thread.
 */
public final class LocalDisk implements Disk {
  /** Lock files this process holds, whichever instance took them. */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  /**
   * Channels that are never closed: closing any channel of a file drops every lock this process has
   * on it.
   */
  private static final Queue<FileChannel> KEPT_OPEN = new ConcurrentLinkedQueue<>();

  /** Serializes creation, so a thread that finds a directory can rely on its being durable. */
  private static final Object CREATING = new Object();

  static {
    Errno.loadTranslations();
  }

  @Override
  public DiskFile openUncached(Path file) throws IOException {
    try {
      refuseAllButRegular(file);
      return new DirectFile(file);
    } catch (IOException | UnsupportedOperationException e) {
      // Either the file system lacks O_DIRECT, or this reports the same error.
      return open(file, Mode.READ);
    }
  }

  @Override
  public DiskFile open(Path file, Mode mode) throws IOException {
    Set<StandardOpenOption> options =
        switch (mode) {
          case READ -> Set.of(StandardOpenOption.READ);
          case WRITE -> Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE);
          case CREATE ->
              Set.of(
                  StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW);
        };
    try {
      if (mode == Mode.READ) {
        refuseAllButRegular(file);
      }
      return new LocalFile(
          file, FileChannel.open(file, options, PrivateFiles.forFile(file)), mode != Mode.READ);
    } catch (IOException e) {
      throw Errno.classify(file, e);
    }
  }

  /** Accepts a missing file. Opening a pipe would block forever. */
  private static void refuseAllButRegular(Path file) throws IOException {
    Optional<BasicFileAttributes> there = attributes(file);
    if (there.isPresent() && !there.get().isRegularFile()) {
      throw new IOException(file + " is not a regular file");
    }
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return list(directory, path -> path.getFileName().toString());
  }

  private static <T extends Comparable<T>> List<T> list(Path directory, Function<Path, T> mapper)
      throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(mapper).sorted().toList();
    } catch (NotDirectoryException e) {
      throw new NoSuchFileException(directory.toString(), null, "not a directory");
    } catch (UncheckedIOException e) {
      throw new IOException("cannot list " + directory, e);
    } catch (IOException e) {
      throw Errno.classify(directory, e);
    }
  }

  @Override
  public List<Path> entries(Path directory) throws IOException {
    return list(directory, Function.identity());
  }

  @Override
  public boolean isDirectory(Path path) throws IOException {
    return attributes(path).map(BasicFileAttributes::isDirectory).orElse(false);
  }

  @Override
  public boolean isRegularFile(Path path) throws IOException {
    return attributes(path).map(BasicFileAttributes::isRegularFile).orElse(false);
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return attributes(path).isPresent();
  }

  @Override
  public long size(Path file) throws IOException {
    return Files.size(file);
  }

  /** Empty only if the file certainly does not exist; an inaccessible file is an error. */
  private static Optional<BasicFileAttributes> attributes(Path path) throws IOException {
    try {
      return Optional.of(Files.readAttributes(path, BasicFileAttributes.class));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (FileSystemException e) {
      Path parent = path.getParent();
      if (parent != null && Files.isRegularFile(parent)) {
        return Optional.empty();
      }
      throw Errno.classify(path, e);
    }
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    synchronized (CREATING) {
      Deque<Path> missing = new ArrayDeque<>();
      for (@Nullable Path at = directory.toAbsolutePath();
          at != null && !isDirectory(at);
          at = at.getParent()) {
        missing.push(at);
      }
      for (Path at : missing) {
        try {
          if (at.equals(missing.getLast())) {
            Files.createDirectory(at, PrivateFiles.forDirectory(at));
          } else {
            // A data directory's parents may be needed by other users.
            Files.createDirectory(at);
          }
        } catch (IOException e) {
          throw Errno.classify(directory, e);
        }
        Path parent = at.getParent();
        if (parent != null) {
          Disk.forceNames(this, parent);
        }
      }
    }
  }

  @Override
  public void createDirectory(Path directory) throws IOException {
    try {
      Files.createDirectory(directory, PrivateFiles.forDirectory(directory));
    } catch (FileAlreadyExistsException e) {
      if (!isDirectory(directory)) {
        throw e;
      }
    } catch (IOException e) {
      throw Errno.classify(directory, e);
    }
  }

  @Override
  public void restrictAccess(Path directory, Predicate<String> isOwn) throws IOException {
    PrivateFiles.restrict(directory, isOwn, isOwn);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    try {
      Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw Errno.classify(from, e);
    }
  }

  @Override
  public void link(Path file, Path link) throws IOException {
    try {
      Files.createLink(link, Files.isSymbolicLink(file) ? file.toRealPath() : file);
    } catch (IOException e) {
      throw Errno.classify(file, e);
    }
  }

  @Override
  public void delete(Path path) throws IOException {
    try {
      Files.deleteIfExists(path);
    } catch (DirectoryNotEmptyException e) {
      throw new IOException(path + " is not empty", e);
    } catch (IOException e) {
      throw Errno.classify(path, e);
    }
  }

  @Override
  public void startWriteBack(Path file, long bytes) {
    SyncFileRange.startWriteBack(file, bytes);
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    } catch (IOException e) {
      throw Errno.classify(directory, e);
    }
  }

  @Override
  public long usableBytes(Path directory) throws IOException {
    // Appends call this. File makes one system call but reports a failure as 0; FileStore throws,
    // but parses the mount table first.
    long bytes = directory.toFile().getUsableSpace();
    return bytes > 0 ? bytes : Files.getFileStore(directory).getUsableSpace();
  }

  @Override
  public long totalBytes(Path directory) {
    return directory.toFile().getTotalSpace();
  }

  @Override
  public Optional<Replication> replication() {
    return Optional.empty();
  }

  @Override
  public DiskLock lock(Path file) throws IOException {
    Path key = file.toAbsolutePath().resolveSibling("").toRealPath().resolve(file.getFileName());
    // Check before opening the file: closing any channel on it would drop this process's lock.
    if (!HELD.add(key)) {
      throw new AlreadyLockedException(file + " is locked by another broker in this process");
    }
    try {
      refuseAllButRegular(file);
      FileChannel channel =
          FileChannel.open(
              file,
              Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
              PrivateFiles.forFile(file));
      FileLock lock = tryLock(channel, file);
      if (lock == null) {
        channel.close();
        throw new AlreadyLockedException(file + " is locked by another process");
      }
      AtomicBoolean released = new AtomicBoolean();
      return new DiskLock() {
        @Override
        public boolean isDeleted() {
          return Files.notExists(key) && !released.get();
        }

        @Override
        public void close() throws IOException {
          if (!released.getAndSet(true)) {
            try {
              channel.close();
            } finally {
              HELD.remove(key);
            }
          }
        }
      };
    } catch (IOException e) {
      HELD.remove(key);
      throw Errno.classify(file, e);
    }
  }

  private static @Nullable FileLock tryLock(FileChannel channel, Path file) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      KEPT_OPEN.add(channel);
      throw new AlreadyLockedException(file + " is locked by this process under another name");
    }
  }
}
