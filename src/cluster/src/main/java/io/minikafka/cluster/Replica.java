package io.minikafka.cluster;

import io.minikafka.Timers;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.ledger.RootStore;
import io.minikafka.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * One broker's copy of a cluster's data directory. It starts as a standby, may take over once, and
 * is then closed. A deposed leader starts again with a new replica.
 *
 * <p>Fencing keeps writes safe even if any broker calls {@link #takeOver} at any time. The election
 * only keeps brokers from deposing each other, and the read lease is the caller's job.
 *
 * <p>{@link #catchUp}, {@link #takeOver} and {@link #close} block, run one at a time and must not
 * be interrupted. After an {@link IOException} the first two may be repeated, unless {@link
 * Dependencies#fatal} was called.
 */
public interface Replica extends Closeable {
  /**
   * What a replica needs from the application.
   *
   * @param localDisk holds the cache
   * @param background archives, takes snapshots and deletes ledgers. It runs one task at a time,
   *     which may block for minutes, so it needs a thread of its own.
   * @param fatal told once, on any thread, why the process must end: the leader was fenced, an
   *     append or the cache failed, or the log cannot be replayed. It must not block.
   */
  record Dependencies(
      Ledgers ledgers,
      RootStore rootStore,
      Disk localDisk,
      InstantSource wallClock,
      Timers timers,
      Executor background,
      Consumer<String> fatal) {}

  /**
   * Replays a part of what the leader has written, after loading the snapshot on the first call.
   * Call it again at once if it returns false, and otherwise after about 50 ms.
   *
   * @return whether it reached the end of the log; also true for a cluster that has never had a
   *     leader
   */
  boolean catchUp() throws IOException;

  /** The first bytes of a file as far as it has been replayed; none if there is no such file. */
  ByteBuffer peek(String name, int maxBytes) throws IOException;

  /** The directories that have an entry with this name, as far as the log has been replayed. */
  List<String> directoriesWith(String name);

  /**
   * Fences the previous leader, replays the rest of its log and starts a new ledger. Creates the
   * cluster's root record if there is none.
   *
   * @return the disk for the engine, which serves the paths below {@link ReplicaSettings#dataDir}.
   *     The log recognizes it and fsyncs every append, so the engine needs no other settings.
   */
  Disk takeOver() throws IOException;

  /**
   * Blocks until the leader's cache fits its limit and its volume. It may archive active segments,
   * so it is for a restore, between two files, and not for an engine.
   */
  void shrinkCache() throws IOException;

  /** Lifts any limit on the rate of fsyncs, which would delay the engine's stop. Never blocks. */
  void beginHandover();

  /** While every standby lags, a leader with large windows slows its producers. Never blocks. */
  void setStandbysLag(boolean lag);

  /** What the cache can still take; unlimited while its volume is far from full. Any thread. */
  long cacheSpaceBytes() throws IOException;

  /** Any thread; never blocks. */
  ReplicaStatus status();

  /**
   * Hands over: a leader waits for its writes and closes its ledger, so that the next one has
   * nothing to recover. Stop the engine first, and leave the election afterwards. Idempotent.
   */
  @Override
  void close() throws IOException;
}
