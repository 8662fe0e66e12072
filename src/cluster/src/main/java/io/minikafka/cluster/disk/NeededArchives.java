package io.minikafka.cluster.disk;

import java.util.Set;

/**
 * The archive ledgers that another broker would need. The latest snapshot may list more: replay
 * does not read an archive unless the log changes its file. Any thread.
 */
public final class NeededArchives {
  private final FileTree tree;

  public NeededArchives(FileStore store) {
    this.tree = store.tree();
  }

  /** As of the end of the log, which may not be confirmed yet. */
  public Set<Long> ledgers() {
    return tree.neededArchives();
  }

  /** Call with the archives of a snapshot once it has replaced the earlier log. */
  public void snapshotPublished(Set<Long> archiveLedgers) {
    tree.snapshotPublished(archiveLedgers);
  }
}
