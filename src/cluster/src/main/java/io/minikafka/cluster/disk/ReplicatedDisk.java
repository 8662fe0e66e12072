package io.minikafka.cluster.disk;

import io.minikafka.StoredCopies;
import io.minikafka.cluster.disk.Namespace.Directory;
import io.minikafka.cluster.format.Operation;
import io.minikafka.cluster.log.ProducerLimit;
import io.minikafka.cluster.log.SharedLog;
import io.minikafka.disk.AlreadyLockedException;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.Replication;
import io.minikafka.disk.Utf8Paths;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The leader's data directory. Every change is applied locally and queued in the shared log, and an
 * fsync waits for the log. The next leader sees a prefix of the changes, which is one of the states
 * that a power failure can leave on a local disk, so the engine's recovery needs nothing new.
 */
public final class ReplicatedDisk implements Disk, Replication {
  private final Path mount;
  private final FileStore store;
  private final FileTree tree;
  private final SharedLog log;
  private final ProducerLimit producers;
  private final StorageSpace space;
  private final StoredCopies copies;
  private final Supplier<CompletableFuture<Void>> erasure;
  private final long maxActiveBytes;
  private final long maxFiles;
  private final Set<String> locks = ConcurrentHashMap.newKeySet();

  /**
   * Starts logging the changes to {@code store}.
   *
   * @param mount the path under which the files appear
   */
  public ReplicatedDisk(
      Path mount,
      FileStore store,
      SharedLog log,
      ProducerLimit producers,
      StorageSpace space,
      StoredCopies copies,
      Supplier<CompletableFuture<Void>> erasure,
      long maxActiveBytes,
      long maxFiles) {
    this.mount = mount.toAbsolutePath().normalize();
    this.store = store;
    this.tree = store.tree();
    this.log = log;
    this.producers = producers;
    this.space = space;
    this.copies = copies;
    this.erasure = erasure;
    this.maxActiveBytes = maxActiveBytes;
    this.maxFiles = maxFiles;
    tree.lead(log);
  }

  @Override
  public DiskFile open(Path path, Mode mode) throws IOException {
    String name = relative(path);
    if (mode == Mode.CREATE) {
      log.awaitSpace();
    }
    FileNode file;
    synchronized (tree) {
      if (mode == Mode.CREATE) {
        tree.changeNames(new Operation.CreateFile(tree.nextId(), name));
      }
      file = file(path, name);
      tree.opened(file);
    }
    DiskFile handle = new ReplicatedFile(path, file, mode != Mode.READ, store, log, producers);
    try {
      // Takes the descriptor now, where the engine expects to run out of them.
      CacheFile cached = file.cached;
      if (cached != null && store.pin(cached) != null) {
        cached.unpin();
      }
      return handle;
    } catch (IOException e) {
      handle.close();
      if (mode == Mode.CREATE) {
        delete(path);
      }
      throw e;
    }
  }

  @Override
  public DiskFile openUncached(Path file) throws IOException {
    return open(file, Mode.READ);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    String name = relative(directory);
    synchronized (tree) {
      if (tree.find(name) instanceof Directory found) {
        return List.copyOf(found.names);
      }
    }
    throw new NoSuchFileException(directory.toString());
  }

  @Override
  public boolean isDirectory(Path path) throws IOException {
    return isMountOrAbove(path) || tree.find(relative(path)) instanceof Directory;
  }

  @Override
  public boolean isRegularFile(Path path) throws IOException {
    return !isMountOrAbove(path) && tree.find(relative(path)) instanceof FileNode;
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return isMountOrAbove(path) || tree.find(relative(path)) != null;
  }

  @Override
  public long size(Path path) throws IOException {
    String name = relative(path);
    synchronized (tree) {
      return file(path, name).length;
    }
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    if (isDirectory(directory)) {
      // Another thread may have just created it, and callers rely on the name being durable.
      Disk.forceNames(this, directory);
      return;
    }
    Path at = mount;
    for (String name : relative(directory).split("/", -1)) {
      at = at.resolve(name);
      createDirectory(at);
    }
    Disk.forceNames(this, directory);
  }

  @Override
  public void createDirectory(Path directory) throws IOException {
    String name = relative(directory);
    change(() -> {
      if (!(tree.find(name) instanceof Directory)) {
        tree.changeNames(new Operation.CreateDirectory(name));
      }
    });
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    Operation rename = new Operation.Rename(relative(from), relative(to));
    change(() -> tree.changeNames(rename));
  }

  @Override
  public void delete(Path path) throws IOException {
    String name = relative(path);
    change(() -> {
      if (tree.find(name) != null) {
        tree.changeNames(new Operation.Delete(name));
      }
    });
  }

  @Override
  public void link(Path file, Path link) throws IOException {
    String from = relative(file);
    String to = relative(link);
    change(() -> tree.link(file(file, from), to));
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    if (!exists(directory)) {
      throw new NoSuchFileException(directory.toString());
    }
    forceAll();
  }

  @Override
  public long usableBytes(Path directory) throws IOException {
    return space.usableBytes();
  }

  @Override
  public long totalBytes(Path directory) throws IOException {
    return space.totalBytes();
  }

  /** Fencing keeps other brokers out, so the lock is only in memory and has no file. */
  @Override
  public DiskLock lock(Path file) throws IOException {
    String name = relative(file);
    if (!locks.add(name)) {
      throw new AlreadyLockedException(file + " is locked by another broker in this process");
    }
    AtomicBoolean released = new AtomicBoolean();
    return () -> {
      if (!released.getAndSet(true)) {
        locks.remove(name);
      }
    };
  }

  @Override
  public Optional<Replication> replication() {
    return Optional.of(this);
  }

  @Override
  public void forceAll() throws IOException {
    log.awaitConfirmed(log.end());
  }

  @Override
  public void forceRound(BooleanSupplier prepare) throws IOException {
    log.confirmRound(prepare);
  }

  @Override
  public boolean limitsFsyncRate() {
    return log.isBatched();
  }

  @Override
  public long logPosition() {
    return log.end();
  }

  @Override
  public long maxUnflushedBytes() {
    return producers.bytes();
  }

  @Override
  public boolean isLinkCongested() {
    return producers.congestsSlowLink(log.end() - log.confirmed());
  }

  @Override
  public boolean writeMayBlock(int bytes) {
    return log.end() - log.confirmed() + bytes > log.maxQueuedBytes();
  }

  @Override
  public Disk localDisk() {
    return store.localDisk();
  }

  @Override
  public long maxActiveBytes() {
    return maxActiveBytes;
  }

  @Override
  public long maxFiles() {
    return maxFiles;
  }

  @Override
  public Optional<String> limitError() {
    long files = tree.usage().files();
    return files < maxFiles
        ? Optional.empty()
        : Optional.of(
            "the cluster has %d files, three for each segment, and this broker's memory allows %d; shorten retention, delete topics or give the brokers more memory. With many partitions, a higher minikafka.cluster.active-bytes makes new segments larger"
                .formatted(files, maxFiles));
  }

  @Override
  public void verifyLocalCopy(Path path) throws IOException {
    String name = relative(path);
    FileNode file;
    synchronized (tree) {
      if (!(tree.find(name) instanceof FileNode found)) {
        return;
      }
      file = found;
      tree.opened(file);
    }
    try {
      store.verify(file, 0);
    } finally {
      store.close(file);
    }
  }

  @Override
  public CompletableFuture<Void> eraseDeleted() {
    return erasure.get();
  }

  @Override
  public Optional<String> archiveOf(Path path) throws IOException {
    return tree.find(relative(path)) instanceof FileNode file
        ? Optional.ofNullable(file.archive).map(at -> at.ledger() + ":" + at.position())
        : Optional.empty();
  }

  @Override
  public Optional<StoredCopies> storedCopies() {
    return Optional.of(copies);
  }

  @Override
  public boolean hasEnded() {
    return store.hasEnded();
  }

  @Override
  public Recovery beginRecovery() {
    store.recoveries.incrementAndGet();
    return store.recoveries::decrementAndGet;
  }

  private interface Change {
    void apply() throws IOException;
  }

  private void change(Change change) throws IOException {
    log.awaitSpace();
    synchronized (tree) {
      change.apply();
    }
    log.send();
    tree.sweep();
  }

  private FileNode file(Path path, String name) throws IOException {
    return switch (tree.find(name)) {
      case FileNode file -> file;
      case Directory _ -> throw new IOException(path + " is not a regular file");
      case null -> throw new NoSuchFileException(path.toString());
    };
  }

  private boolean isMountOrAbove(Path path) {
    return mount.startsWith(path.toAbsolutePath().normalize());
  }

  private String relative(Path path) throws IOException {
    Path absolute = path.toAbsolutePath().normalize();
    if (!absolute.startsWith(mount)) {
      throw new IOException("%s is outside the cluster's data directory %s".formatted(path, mount));
    }
    String name = Utf8Paths.text(mount.relativize(absolute));
    if (name.getBytes(StandardCharsets.UTF_8).length > Operation.MAX_PATH_BYTES) {
      throw new IOException(path + ": the name is too long");
    }
    return name.replace(mount.getFileSystem().getSeparator(), "/");
  }
}
