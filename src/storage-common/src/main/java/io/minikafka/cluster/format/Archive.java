package io.minikafka.cluster.format;

/**
 * Where a file's bytes lie in an archive ledger, which holds one or more files back to back.
 *
 * <p>The ledger has no header. Deleted bytes stay in it until they exceed half of it, and a
 * snapshot has moved the rest.
 *
 * @param position of the file's first byte
 * @param ledgerBytes the size of the whole ledger
 */
public record Archive(long ledger, long position, long ledgerBytes) {
  /** The size of every entry but the last, so that a position needs no index. */
  public static final int ENTRY_BYTES = 64 << 10;
}
