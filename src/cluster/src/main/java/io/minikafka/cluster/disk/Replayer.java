package io.minikafka.cluster.disk;

import io.minikafka.cluster.format.Operation;
import io.minikafka.cluster.format.Operation.SetArchive;
import io.minikafka.cluster.format.Operation.Truncate;
import io.minikafka.cluster.format.Operation.Write;
import io.minikafka.cluster.ledger.NoSuchLedgerException;
import io.minikafka.cluster.log.LogFollower;
import io.minikafka.codec.MalformedException;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.OpenFileLimitException;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Applies the leader's operations to a standby's files. One thread at a time. */
public final class Replayer implements LogFollower.Target {
  /** The log takes turns among the busy partitions, so each needs its file open. */
  private static final int MAX_OPEN_FILES = 2_048;

  private final FileStore store;
  private final FileTree tree;

  /** Kept open because the next write is likely to be to one of them. */
  private final Set<FileNode> open = new LinkedHashSet<>();

  private int maxOpenFiles = MAX_OPEN_FILES;

  public Replayer(FileStore store) {
    this.store = store;
    this.tree = store.tree();
  }

  @Override
  public void apply(Operation operation) throws IOException {
    try {
      tryApply(operation);
    } catch (OpenFileLimitException e) {
      maxOpenFiles = Math.max(1, open.size() / 2);
      closeFiles();
      tryApply(operation);
    }
  }

  private void tryApply(Operation operation) throws IOException {
    try {
      switch (operation) {
        case Write write -> store.write(open(write.file()), write);
        case Truncate truncate -> store.truncate(open(truncate.file()), truncate);
        case SetArchive set -> {
          FileNode file = tree.file(set.file());
          tree.archived(file, set);
          if (file.cached != null) {
            store.evict();
          }
        }
        default -> changeNames(operation);
      }
    } catch (IllegalArgumentException e) {
      throw new MalformedException(String.valueOf(e.getMessage()));
    } catch (DiskFullException e) {
      throw store.cacheFailed(e);
    } catch (IOException e) {
      throw e.getCause() instanceof NoSuchLedgerException missing ? missing : e;
    } finally {
      tree.sweep();
    }
  }

  /** Call when replay pauses. */
  public void closeFiles() {
    open.forEach(store::close);
    open.clear();
  }

  /** Call after a series of operations, so that deleted files free their space. */
  public void closeDeletedFiles() {
    List<FileNode> deleted;
    synchronized (tree) {
      deleted = open.stream().filter(file -> file.links == 0).toList();
    }
    deleted.forEach(open::remove);
    deleted.forEach(store::close);
  }

  private void changeNames(Operation operation) {
    try {
      tree.changeNames(operation);
    } catch (IOException e) {
      throw new MalformedException("%s does not apply: %s".formatted(operation, e));
    }
  }

  private FileNode open(long id) {
    FileNode file = tree.file(id);
    if (!open.contains(file)) {
      if (open.size() >= maxOpenFiles) {
        closeFiles();
      }
      tree.opened(file);
      open.add(file);
    }
    return file;
  }
}
