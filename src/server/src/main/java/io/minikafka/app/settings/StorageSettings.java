package io.minikafka.app.settings;

import static io.minikafka.app.settings.Range.DAY_MS;
import static io.minikafka.app.settings.Range.GIB;
import static io.minikafka.app.settings.Range.KIB;
import static io.minikafka.app.settings.Range.MIB;

import io.minikafka.directory.ResumeOffsets;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;

/** Flushing, caching and maintenance of the data directory, {@code minikafka.storage.*}. */
public interface StorageSettings {
  /**
   * Bytes awaiting fsync at which the broker stops reading from producers. Flush policy {@code
   * none} is exempt.
   */
  @Local
  @WithDefault("268435456")
  @Range(min = MIB)
  long unflushedBytes();

  /**
   * Size limit of the [shared journal](../internals/design.md#shared-journal), capped at a
   * sixteenth of the volume. A smaller one needs more background fsyncs. 0 disables it.
   */
  @Local
  @WithDefault("268435456")
  @Range(min = 0)
  long journalBytes();

  /**
   * Flush threads. Each fsyncs the journal or one log at a time. On a [larger
   * broker](../internals/memory.md#larger-brokers) the default is two per core, up to 32.
   */
  @Local
  @WithDefault("4")
  @Range(min = 1, max = 64)
  int forcers();

  /**
   * Time after which written data is fsynced under any flush policy. The journal starts a trim at
   * the latest after ten times as long.
   */
  @Local
  @WithDefault("30000")
  @Range(min = 10, max = DAY_MS)
  long dirtyForceIntervalMs();

  /** Interval between checks for segments to roll, delete or compact. */
  @Local
  @WithDefault("30000")
  @Range(min = 10, max = DAY_MS)
  @KafkaProperty("log.retention.check.interval.ms")
  long retentionCheckIntervalMs();

  /**
   * Idle time after which a partition forgets an idempotent producer. The producer can continue,
   * but retries of its earlier batches are no longer recognized.
   */
  @Local
  @WithDefault("86400000")
  @Range(min = 10, max = 30 * DAY_MS)
  @KafkaProperty("producer.id.expiration.ms")
  long producerIdExpirationMs();

  /**
   * Delay before an idle partition is checkpointed; ten times as long for writes in the journal.
   * Lower values shorten recovery.
   */
  @Local
  @WithDefault("1000")
  @Range(min = 10, max = DAY_MS)
  long checkpointIntervalMs();

  /** Sealed segments kept open for reading. */
  @Local
  @WithDefault("512")
  @Range(min = 8, max = 1_000_000)
  int openSealedSegments();

  /**
   * Size limit of {@code quarantine/}. Beyond it, torn tails are truncated without a copy and
   * repairs are rejected.
   */
  @Local
  @WithDefault("1073741824")
  @Range(min = 0, max = 1L << 50)
  long quarantineBytes();

  /**
   * Free space below which produce requests fail with DISK_FULL, so that commits, admin calls and
   * restarts keep working. -1 reserves an eighth of the volume, up to 256 MiB; 0 reserves nothing.
   */
  @Local
  @WithDefault("-1")
  @Range(min = 0, or = -1)
  long reservedDiskBytes();

  /**
   * Size limit of compaction's key map, at 32 bytes per key. Logs with more keys need several
   * passes. Capped by memory.
   */
  @Local
  @WithDefault("67108864")
  @Range(min = KIB, max = 16 * GIB)
  long compactionMemoryBytes();

  /** I/O rate limit of compaction. 0 is unlimited. */
  @Local
  @WithDefault("0")
  @Range(min = 64 * KIB, or = 0)
  long compactionBytesPerSecond();

  /**
   * Pause between passes of the [background scrub](../operate/monitoring.md#background-scrub). 0
   * disables it.
   */
  @Local
  @WithDefault("604800000")
  @Range(min = 300_000, or = 0)
  long scrubIntervalMs();

  /** Read rate limit of the background scrub. */
  @Local
  @WithDefault("4194304")
  @Range(min = 64 * KIB)
  long scrubBytesPerSecond();

  /** Read rate limit of each {@code log verify}; two may run at once. 0 is unlimited. */
  @Local
  @WithDefault("67108864")
  @Range(min = 64 * KIB, or = 0)
  long verifyBytesPerSecond();

  /**
   * Heap for indexes, half for active and half for sealed segments (at least 1 KiB per written
   * partition). At the limit, indexes become sparser. Capped by memory.
   */
  @Local
  @WithDefault("67108864")
  @Range(min = MIB)
  long indexCacheBytes();

  /**
   * Recently used bytes assumed to be in the page cache and read on event loops; workers read the
   * rest. Too high a value can block event loops. 0 uses half of the non-heap memory.
   */
  @Local
  @WithDefault("0")
  @Range(min = MIB, or = 0)
  long hotBytes();

  /**
   * Threads for other blocking I/O, such as cold reads and deletion. On a [larger
   * broker](../internals/memory.md#larger-brokers) the default is two per core, if that is more.
   */
  @Local
  @WithDefault("16")
  @Range(min = 1, max = 1024)
  int workers();

  /**
   * How many offsets each partition leaves unused [after a restore or power
   * failure](reused-offsets.md). With 0, offsets stay consecutive after every kind of loss, and
   * some consumers can skip records.
   */
  @Local
  @WithDefault("" + ResumeOffsets.DEFAULT_GAP)
  @Range(min = 0, max = Integer.MAX_VALUE)
  int offsetGap();

  /** Partitions recovered in parallel at startup. */
  @Local
  @WithDefault("4")
  @Range(min = 1, max = 1024)
  int parallelRecoveries();

  /**
   * Starts without topics if the catalog is missing, and moves their directories to {@code
   * set-aside/}. Use it for one start only.
   */
  @Local
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean acceptMissingCatalog();
}
