package io.minikafka.cluster.snapshot;

import io.minikafka.cluster.disk.FileCopy;
import io.minikafka.cluster.format.Archive;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.log.SharedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Copies files that no longer change to archive ledgers, so that the cache can evict them and
 * snapshots need not copy them. A ledger is closed before the log refers to it, so a crash leaves
 * at worst an unreferenced ledger.
 */
final class Archiver {
  /** Small files share a ledger of about this size, because each ledger costs ZooKeeper writes. */
  static final long LEDGER_BYTES = 16 << 20;

  private final Ledgers ledgers;
  private final SharedLog log;
  private final LedgerOutput.Progress progress;

  Archiver(Ledgers ledgers, SharedLog log, LedgerOutput.Progress progress) {
    this.ledgers = ledgers;
    this.log = log;
    this.progress = progress;
  }

  /** Archives the files if they add up to {@code minBytes}, and closes them in any case. */
  void archive(List<FileCopy> files, long minBytes) throws IOException {
    try {
      long remaining = files.stream().mapToLong(FileCopy::length).sum();
      int from = 0;
      while (from < files.size() && remaining >= minBytes) {
        int to = from;
        long bytes = 0;
        // A large file is followed by its small index, which will be deleted with it.
        while (to < files.size()
            && (bytes < LEDGER_BYTES || files.get(to).length() < files.get(to - 1).length() / 16)) {
          bytes += files.get(to++).length();
        }
        writeLedger(files.subList(from, to).stream().filter(file -> !file.isDeleted()).toList());
        remaining -= bytes;
        from = to;
      }
    } finally {
      files.forEach(FileCopy::close);
    }
  }

  private void writeLedger(List<FileCopy> files) throws IOException {
    if (files.isEmpty()) {
      return;
    }
    long ledgerBytes = files.stream().mapToLong(FileCopy::length).sum();
    long ledger;
    try (LedgerOutput out = new LedgerOutput(ledgers, progress)) {
      ByteBuffer entry = ByteBuffer.allocate(Archive.ENTRY_BYTES);
      for (FileCopy file : files) {
        file.readInto((_, bytes) -> pack(bytes, entry, out));
      }
      if (entry.position() > 0) {
        flush(entry, out);
      }
      ledger = out.finish();
    }
    long position = 0;
    for (FileCopy file : files) {
      log.awaitSpace();
      file.setArchive(new Archive(ledger, position, ledgerBytes));
      file.close();
      position += file.length();
    }
    // Standbys can evict these files only once they see this.
    log.awaitConfirmed(log.end());
  }

  private static void pack(ByteBuffer bytes, ByteBuffer entry, LedgerOutput out)
      throws IOException {
    for (int at = 0; at < bytes.limit(); ) {
      int part = Math.min(bytes.limit() - at, entry.remaining());
      entry.put(bytes.slice(at, part));
      at += part;
      if (!entry.hasRemaining()) {
        flush(entry, out);
      }
    }
  }

  private static void flush(ByteBuffer entry, LedgerOutput out) throws IOException {
    byte[] bytes = new byte[entry.position()];
    entry.get(0, bytes).clear();
    out.append(bytes);
  }
}
