package io.minikafka.it.cluster;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Corrupts the files in which a bookie keeps its entries, as a failing disk would. */
public final class EntryLogs {
  private static final int FILE_HEADER_BYTES = 1024;

  /** The ledger, the entry, the last confirmed entry, the ledger's length and a CRC32C. */
  private static final int ENTRY_HEADER_BYTES = 4 * Long.BYTES + Integer.BYTES;

  private EntryLogs() {}

  /**
   * Changes one byte of data in about one of {@code oneIn} entries, live or deleted. The node must
   * be stopped or suspended.
   *
   * @return the number of changed entries
   */
  public static int corrupt(Node storage, int oneIn, Random random) throws IOException {
    List<Path> logs;
    try (Stream<Path> files = Files.list(storage.dataDir().resolve("ledgers/current"))) {
      logs = files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
    int changed = 0;
    for (Path log : logs) {
      try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
        changed += corrupt(file, oneIn, random);
      }
    }
    return changed;
  }

  private static int corrupt(RandomAccessFile log, int oneIn, Random random) throws IOException {
    int changed = 0;
    long length = log.length();
    for (long at = FILE_HEADER_BYTES; at + Integer.BYTES + ENTRY_HEADER_BYTES < length; ) {
      log.seek(at);
      int size = log.readInt();
      boolean isIndex = log.readLong() < 0;
      long end = at + Integer.BYTES + size;
      if (size <= 0 || isIndex || end > length) {
        break;
      }
      if (size > ENTRY_HEADER_BYTES && random.nextInt(oneIn) == 0) {
        long position = end - 1 - random.nextInt(size - ENTRY_HEADER_BYTES);
        log.seek(position);
        int value = log.read();
        log.seek(position);
        log.write(~value);
        changed++;
      }
      at = end;
    }
    return changed;
  }
}
