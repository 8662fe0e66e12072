package io.minikafka.cluster.ledger;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/**
 * The ledgers of one cluster. A ledger is a replicated sequence of entries, numbered from 0, with
 * one writer. Once it is closed or fenced, all readers see the same entries for ever.
 *
 * <p>Implementations are thread-safe. A plain {@link IOException} means that the storage is
 * unavailable and that the call may be retried. Reads return or fail within a limited time. Writes
 * may instead wait until an outage ends.
 */
public interface Ledgers {
  /** No entry is larger than this. */
  int MAX_ENTRY_BYTES = 512 << 10;

  /**
   * Creates an empty ledger. Its ID is not negative and is never reused; IDs need not increase. A
   * failed call may leave an empty ledger, which {@link #list} then reports.
   */
  LedgerWriter create() throws IOException;

  /**
   * Opens a ledger without disturbing its writer.
   *
   * @throws NoSuchLedgerException if it does not exist
   */
  LedgerReader open(long id) throws IOException;

  /**
   * Closes a ledger so that its writer can add nothing more, and opens it for reading. The closed
   * ledger holds every entry that was or ever will be confirmed to the writer, and possibly the
   * entries that directly follow them. Fencing a closed ledger only opens it.
   *
   * @throws NoSuchLedgerException if it does not exist
   */
  LedgerReader fence(long id) throws IOException;

  /**
   * The IDs of this cluster's ledgers, open or closed. The caller deletes those that it does not
   * need, so the result must never include a ledger of another cluster or application.
   */
  Set<Long> list() throws IOException;

  /** Deletes a ledger, open or closed. It is not an error if it does not exist. */
  void delete(long id) throws IOException;

  default StorageProfile profile() {
    return StorageProfile.UNBATCHED;
  }

  /**
   * How many bytes may be queued on a slow link without delaying other writes for long. Never
   * blocks.
   */
  default long backlogBytes() {
    return Long.MAX_VALUE;
  }

  /**
   * How long a slow link may need for its next confirmation when {@code bytes} are queued. Never
   * blocks.
   */
  default long transferNanos(long bytes) {
    return 0;
  }

  /** The scrub's stored findings and progress for these ledgers. */
  ScrubStore scrubStore();

  /**
   * The space on the storage nodes. This is called about once a second, and the result may be a few
   * seconds old.
   */
  Space space() throws IOException;

  /** The last result of {@link #space} on this connection, if it keeps one. Never blocks. */
  default Optional<Space> latestSpace() {
    return Optional.empty();
  }

  /**
   * Storage space in bytes of entries. Each entry counts once, however many copies it has.
   *
   * @param freeBytes what can be appended while the loss of any one node can still be repaired
   * @param totalBytes what {@code freeBytes} would be if the nodes were empty
   * @param reserveBytes what may be appended in order to free space, even if {@code freeBytes} is 0
   */
  record Space(long freeBytes, long totalBytes, long reserveBytes) {
    /** The space of storage that has no measurable capacity, such as a bucket. */
    public static final Space UNLIMITED = new Space(Long.MAX_VALUE, Long.MAX_VALUE, 0);
  }
}
