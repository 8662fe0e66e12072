package io.minikafka.cli.importer;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;

import io.minikafka.cli.importer.Cluster.Extent;
import io.minikafka.cli.importer.TopicConfig.Cleanup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Compares one partition on both sides, and throws at the first difference. Only compaction may
 * have removed a record from the target, by replacing it. The target is read uncommitted, so any
 * other writer shows.
 *
 * @param skipsExpired whether the target may also have deleted records and tombstones by their age
 */
record Comparison(
    Cluster source,
    Cluster target,
    TopicPartition partition,
    Extent onSource,
    Extent onTarget,
    Cleanup cleanup,
    boolean skipsExpired) {
  /** Limits the memory for keys whose latest record has not been found on the target yet. */
  private static final int MAX_KEYS = 200_000;

  private static final long NONE = -1;

  /**
   * Checks that the target holds a prefix of the source. Its last batch is enough: each import
   * makes this check, and then appends only at the log end that it checked.
   */
  void checkResumable() throws IOException {
    RecordBatch last = lastBatch();
    if (last != null && (last.hasProducerId() || last.baseSequence() < 0)) {
      throw differs("holds other records on the target, up to offset", last.lastOffset());
    }
    if (last != null && last.baseSequence() != source.topic(partition.topic()).origin()) {
      throw new IOException(
          partition + " was imported from another cluster, or the source topic was created again");
    }
    if (onTarget.end() > onSource.stable()) {
      throw differs(
          "ends at offset %d on the target; the source is truncated or different, and ends at"
              .formatted(onTarget.end()),
          onSource.stable());
    }
    // Expired records do not prevent copying the newer ones.
    new Comparison(source, target, partition, onSource, onTarget, cleanup, true)
        .compareFrom(last == null ? 0 : Math.max(last.baseOffset(), onTarget.start()), _ -> {});
  }

  /** Checks that the source has nothing that the target has already deleted. */
  void checkStart() throws IOException {
    if (onTarget.start() > onSource.start()) {
      // Under compaction, any later record may replace a deleted one.
      compare(0, cleanup.compacts() ? onTarget.end() : onTarget.start(), _ -> {});
    }
  }

  /** Steps back from the end, which may be a gap of any length, and then bisects. */
  private @Nullable RecordBatch lastBatch() throws IOException {
    RecordBatch last = null;
    long low = onTarget.start();
    long high = onTarget.end();
    while (low < high) {
      long probe = Math.max(high - (onTarget.end() - high) - 1, low + (high - low) / 2);
      try (var reader = new PartitionReader(target, partition, READ_UNCOMMITTED, probe, high)) {
        RecordBatch found = reader.nextBatch();
        if (found == null) {
          high = probe;
        } else {
          last = found;
          low = found.nextOffset();
        }
      }
    }
    return last;
  }

  /**
   * @param onEqual is given the size of each record that both sides have
   */
  void compareFrom(long offset, IntConsumer onEqual) throws IOException {
    compare(offset, onTarget.end(), onEqual);
  }

  private void compare(long offset, long end, IntConsumer onEqual) throws IOException {
    long to = Math.min(onSource.stable(), end);
    long unchecked = compareOnce(Math.max(offset, onSource.start()), to, onEqual);
    while (unchecked != NONE) {
      unchecked = compareOnce(unchecked, to, _ -> {});
    }
  }

  /** Returns the first missing offset whose key did not fit into memory, or {@link #NONE}. */
  private long compareOnce(long from, long to, IntConsumer onEqual) throws IOException {
    Map<Long, Long> missingKeys = new HashMap<>();
    long unchecked = NONE;
    try (var originals = new PartitionReader(source, partition, READ_COMMITTED, from, to);
        var copies =
            new PartitionReader(
                target, partition, READ_UNCOMMITTED, Math.max(from, onTarget.start()), to)) {
      Record original = originals.next();
      Record copy = copies.next();
      while (original != null || copy != null) {
        if (copy != null && (original == null || copy.offset() < original.offset())) {
          if (!cleanup.compacts()) {
            throw differs("has a record only on the target at offset", copy.offset());
          }
          copy = copies.next();
        } else if (original != null) {
          if (!missingKeys.isEmpty() && original.hasKey()) {
            missingKeys.remove(hash(original.key()));
          }
          if (copy == null || copy.offset() > original.offset()) {
            if (needsReplacement(original) && unchecked == NONE) {
              if (missingKeys.size() < MAX_KEYS) {
                missingKeys.put(hash(original.key()), original.offset());
              } else {
                unchecked = original.offset();
              }
            }
          } else if (equal(original, copy)
              && originals.isLogAppendTime() == copies.isLogAppendTime()) {
            onEqual.accept(original.sizeInBytes());
            copy = copies.next();
          } else {
            throw differs("has different records at offset", original.offset());
          }
          original = originals.next();
        }
      }
    }
    // If the target goes further, a record that was not compared may have replaced these.
    if (!missingKeys.isEmpty() && currentTargetEnd() == to) {
      throw missing(Collections.min(missingKeys.values()));
    }
    return unchecked;
  }

  /** Throws if nothing can explain that the target lacks the record. */
  private boolean needsReplacement(Record missing) throws IOException {
    if (skipsExpired && hasExpired(missing)) {
      return false;
    }
    if (!cleanup.compacts() || !missing.hasKey()) {
      throw missing(missing.offset());
    }
    return true;
  }

  private boolean hasExpired(Record missing) {
    return (cleanup.compacts() && missing.hasKey() && !missing.hasValue())
        || (missing.offset() < onTarget.start()
            && cleanup.retentionMs() >= 0
            && missing.timestamp() <= System.currentTimeMillis() - cleanup.retentionMs());
  }

  /** Keys with equal hashes would hide each other's loss, so {@code hashCode} is too weak. */
  private static long hash(ByteBuffer key) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(key);
      return ByteBuffer.wrap(digest.digest()).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private long currentTargetEnd() throws IOException {
    return target.extents(List.of(partition)).getOrDefault(partition, onTarget).end();
  }

  private static boolean equal(Record a, Record b) {
    return a.timestamp() == b.timestamp()
        && Objects.equals(a.key(), b.key())
        && Objects.equals(a.value(), b.value())
        && Arrays.equals(a.headers(), b.headers());
  }

  private IOException missing(long offset) {
    boolean mayHaveExpired =
        cleanup.compacts() || (offset < onTarget.start() && cleanup.retentionMs() >= 0);
    return new IOException(
        "%s has a record only on the source at offset %d; delete the topic on the target and import it again%s"
            .formatted(
                partition,
                offset,
                mayHaveExpired && !skipsExpired
                    ? ", or pass --skip expired if nothing needs records and tombstones that are past their retention"
                    : ""));
  }

  private IOException differs(String what, long offset) {
    return new IOException("%s %s %d".formatted(partition, what, offset));
  }
}
