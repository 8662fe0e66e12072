package io.minikafka.partition;

import io.minikafka.Pressure;
import io.minikafka.partition.admin.LogMaintenance;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.partition.admin.RepairResult;
import io.minikafka.record.CheckedBatch;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Stores the batches of one partition, addressed by offset.
 *
 * <p><b>Threads.</b> {@link #append} and {@link #appendMayBlock} are called by one thread at a
 * time, with a happens-before edge between callers; {@link Partition} ensures this. Any thread may
 * call the other methods, which do not wait for an append.
 *
 * <p><b>Failures.</b> An {@link IOException} from {@link #append} leaves the log's records
 * unchanged. If a partial write cannot be removed from the file, or an fsync fails, the store goes
 * offline: {@link Snapshot#offline} gives the reason, later appends fail with {@link
 * StoreOfflineException}, and {@link Listener#onOffline} is called once.
 *
 * <p>All methods except {@link #prepareTrim} are abstract, so that a wrapping store cannot forget
 * to delegate one, which could silently disable idempotence or transactions.
 */
public interface PartitionStore extends Closeable {

  /** The latest published state; one volatile read. */
  Snapshot snapshot();

  /**
   * The lowest offset that a produced record may get. It exceeds the log end only after data loss,
   * when offsets are skipped to avoid reusing them.
   */
  long resumeOffset();

  /**
   * Whether an append of this size could wait for more than a page-cache write, for example to
   * create a segment. If so, it must not run on an event loop.
   */
  boolean appendMayBlock(int bytes);

  /**
   * Whether appending a batch with a producer id may block even if {@link #appendMayBlock} is
   * false.
   */
  boolean idempotentAppendMayBlock();

  /**
   * Whether a process crash loses the appends that are not yet fsynced. If so, the partition uses
   * flush policy {@code commit}, and every acknowledgement waits for an fsync. The result never
   * changes.
   */
  boolean requiresFsync();

  /** Whether a Kafka batch was ever appended. Appending the first one may block. */
  boolean hasKafkaBatches();

  /** The producer state after all appended batches; empty if the store keeps none. */
  Optional<ProducerStates> producers();

  TransactionIndex transactions();

  /**
   * Starts creating the files that an empty store needs for this batch, sharing fsyncs with other
   * stores. Returns at once. Until {@code done} runs, the caller must not append to the store,
   * repair it or close it. The call is optional: {@link #append} creates what is missing, and
   * reports errors.
   *
   * @param done runs once, on any thread, also after a failure
   */
  void prepareFirstAppend(CheckedBatch batch, Runnable done);

  /**
   * Writes all of the batches or none. Their offsets continue {@code snapshot().end()} without a
   * gap. On return they are not yet durable, but survive a process crash unless {@link
   * #requiresFsync} is true.
   *
   * @param batches at least one; the store neither changes nor retains them
   * @throws StorageExhaustedException if the disk is full; nothing was written
   */
  void append(List<StampedBatch> batches) throws IOException;

  /**
   * Requests an fsync of everything written so far and returns at once. {@link Listener#onDurable}
   * reports completion.
   *
   * @param appends how many appends wait for the fsync; a hint for group commit
   */
  void flush(int appends);

  /**
   * Reads whole log entries, such as batch headers, records and gaps (ranges of offsets without
   * records). The read starts with the first record or gap that covers {@code offset} or a later
   * offset. A batch header directly before that entry is included. The result never ends with a
   * batch header and contains nothing at or above {@code limitOffset}.
   *
   * <p>If {@code maxBytes} is at most 1 and {@code atLeastOne} is true, the store verifies the
   * entry's checksums first.
   *
   * @param offset {@code start ≤ offset ≤ limitOffset}, else {@link ReadResult.OutOfRange}
   * @param atLeastOne whether to return the first entry even if it exceeds {@code maxBytes}
   * @param limitOffset a batch boundary, usually the high watermark
   */
  ReadResult read(long offset, int maxBytes, boolean atLeastOne, long limitOffset)
      throws IOException;

  /**
   * A counter that changes whenever a {@link #read} of existing offsets may return something else:
   * after compaction, truncation or repair, and when corruption is found. Appends and a rising log
   * start do not change it.
   */
  int revision();

  /** Whether this read may miss the page cache. If so, it must not run on an event loop. */
  boolean readMayBlock(long offset, int maxBytes);

  /**
   * {@link #read} for an event loop, after {@link #readMayBlock} returned false.
   *
   * @return empty if the data looks corrupt; call {@link #read} on a thread that may block
   */
  Optional<ReadResult> readHere(long offset, int maxBytes, boolean atLeastOne, long limitOffset)
      throws IOException;

  /** The first record below {@code limitOffset} with at least this timestamp. May block. */
  TimeLookup offsetForTime(long timestamp, long limitOffset) throws IOException;

  /** Among the records below {@code limitOffset}, the one with the largest timestamp. May block. */
  TimeLookup latestTimestamp(long limitOffset) throws IOException;

  /** The append time of the first record in {@code [offset, limitOffset)}. May block. */
  AppendTimeLookup appendTime(long offset, long limitOffset) throws IOException;

  /**
   * Durably raises the log start offset and deletes the records below it. May block.
   *
   * @param offset at most the durable offset; ignored if below the log start
   */
  void trimTo(long offset) throws IOException;

  /**
   * Prepares to raise the log start offset. The caller must then call {@link #trimTo}. Preparing
   * several stores before trimming any lets them share one checkpoint write. May block.
   */
  default void prepareTrim(long offset) throws IOException {}

  /**
   * Discards the corrupt range that contains an offset, after copying its bytes to the quarantine
   * directory. The repair is atomic, even across a crash. The call blocks, and {@link #trimTo}
   * waits for it. If the action truncates the log, no append may be in flight; {@link Partition}
   * ensures this.
   *
   * @param validateOnly only report what would be done
   * @throws IOException on an I/O failure; {@link #snapshot} shows the resulting state
   */
  RepairResult repair(RepairAction action, long offset, boolean validateOnly) throws IOException;

  LogMaintenance maintenance();

  /** The limit on unflushed bytes, which this store shares with others. */
  Pressure pressure();

  /** Applies new settings from the next append on. */
  void configure(StoreSettings settings);

  /** Sets the listener. Called once, before the first append. */
  void listen(Listener listener);

  /** Makes everything durable if possible, and closes the store. May block. */
  @Override
  void close() throws IOException;

  /**
   * One consistent state of a store: {@code start ≤ durable ≤ end}.
   *
   * @param epoch the log epoch; increases whenever the log is opened or truncated
   * @param start the log start offset
   * @param durable everything below it is on stable storage
   * @param end the log end offset: the next to be assigned
   * @param lastAppendTime the append time of the newest batch, in ms; {@code Long.MIN_VALUE} if the
   *     log is empty
   * @param offline why appends fail; empty if they do not
   * @param readable false if recovery failed; the epoch and offsets are then the last checkpoint's
   */
  record Snapshot(
      int epoch,
      long start,
      long durable,
      long end,
      long lastAppendTime,
      String offline,
      boolean readable) {

    public boolean isOffline() {
      return !offline.isEmpty();
    }

    Snapshot withOffline(String reason) {
      return new Snapshot(epoch, start, durable, end, lastAppendTime, reason, readable);
    }
  }

  /** Called on the thread that made the change, never under a lock of the store. */
  interface Listener {
    /** The durable offset increased. Calls from two flush threads can overlap. */
    void onDurable(long durable);

    /** The log start offset increased. */
    void onStart(long start);

    void onOffline(String reason);

    /**
     * A repair set the log end, possibly lower than before, and the log accepts appends again. The
     * snapshot already shows this.
     */
    void onRepaired(long end);
  }
}
