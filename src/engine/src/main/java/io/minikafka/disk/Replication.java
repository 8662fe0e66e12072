package io.minikafka.disk;

import io.minikafka.StoredCopies;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * What the log needs to know about a {@link Disk} that other brokers can take over. Such a disk has
 * no page cache that outlives the process, so an append counts only once it is fsynced. In return,
 * everything found at startup is durable, and changes become durable in the order they were made.
 */
public interface Replication {
  /** Fsyncs every change made so far, to all files and directories, at the cost of one fsync. */
  void forceAll() throws IOException;

  /**
   * Waits until an fsync can begin, calls {@code prepare}, and if that returns true, fsyncs every
   * change. Appends that arrive during the wait can thus still join it. One caller at a time.
   *
   * @param prepare must not wait for this disk
   */
  void forceRound(BooleanSupplier prepare) throws IOException;

  /** Whether an fsync may wait for its turn, so that each one in a row adds a long delay. */
  boolean limitsFsyncRate();

  /** The bytes of all changes since the cluster was created. Never blocks. */
  long logPosition();

  /**
   * With more unflushed bytes than this, producers must pause. It varies with the storage's speed,
   * and is negative while they are too far ahead of a snapshot. Never blocks.
   */
  long maxUnflushedBytes();

  /** Whether changes queue for a link so slow that other uploads should wait. Never blocks. */
  boolean isLinkCongested();

  /** Whether writing so many bytes now might have to wait for the storage nodes. Never blocks. */
  boolean writeMayBlock(int bytes);

  /** This broker's own disk, for files that an operator must be able to read and remove. */
  Disk localDisk();

  /** The limit for all active segments together, which a takeover has to scan. */
  long maxActiveBytes();

  /** The number of files at which produced records are refused. */
  long maxFiles();

  /** Why produced records must be refused although there is free space, if they must. */
  Optional<String> limitError();

  /**
   * Call before acting on a bad checksum in a file. If only this broker's copy is corrupt, this
   * ends the process and throws, and the next leader serves the intact bytes. Reads the whole file.
   */
  void verifyLocalCopy(Path file) throws IOException;

  /**
   * Replaces every ledger that holds bytes of deleted files. The ledgers are deleted after the
   * usual delay, also by a later leader.
   */
  CompletableFuture<Void> eraseDeleted();

  /**
   * Names the place where a file is archived; empty if it is not. The bytes there never change, and
   * every broker of the cluster uses the same name. Never blocks.
   */
  Optional<String> archiveOf(Path file) throws IOException;

  /** The copies on the storage nodes. */
  Optional<StoredCopies> storedCopies();

  /** Whether this broker has left its cluster. Every file then fails for that one reason. */
  boolean hasEnded();

  /**
   * Until the result is closed, a read that fails for lack of storage nodes ends the process.
   * Recovery would otherwise take it for a broken file, and go on without a partition or its
   * producer state.
   */
  Recovery beginRecovery();

  /** See {@link #beginRecovery}. */
  interface Recovery extends AutoCloseable {
    @Override
    void close();
  }
}
