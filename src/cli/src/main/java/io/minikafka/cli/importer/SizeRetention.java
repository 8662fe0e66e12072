package io.minikafka.cli.importer;

import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;

import io.minikafka.cli.importer.Cluster.Extent;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Finds the {@code retention.bytes} with which the target keeps what it holds. The source's value
 * can be too small: batches are larger here, and Kafka keeps up to a segment of 1 GiB beyond it.
 */
final class SizeRetention {
  private static final long MIB = 1 << 20;

  /** What storage adds to a batch, and an upper bound for a gap in the offsets. */
  private static final int OVERHEAD_BYTES = 128;

  private final Cluster target;

  /** Empty if the user may not describe the cluster. */
  private final Map<TopicPartition, Long> sizes = new HashMap<>();

  private boolean described;

  /** The sizes are read once, at the first use. */
  SizeRetention(Cluster target) {
    this.target = target;
  }

  /** The source's limit if that is enough. A raised limit leaves a tenth for new records. */
  static long limit(long sourceLimit, long heldBytes) {
    return heldBytes <= sourceLimit
        ? sourceLimit
        : Math.ceilDiv(heldBytes + heldBytes / 10, MIB) * MIB;
  }

  /** The size of the topic's largest partition on the target. */
  long heldBytes(String topic) throws IOException {
    long largest = 0;
    for (TopicPartition partition : target.topic(topic).partitions()) {
      describe(partition);
      Long size = sizes.get(partition);
      largest = Math.max(largest, size == null ? measure(partition) : size);
    }
    return largest;
  }

  /** One broker leads all partitions of the target. */
  private void describe(TopicPartition any) throws IOException {
    if (described) {
      return;
    }
    try {
      var result = target.admin().describeLogDirs(List.of(target.leader(any).node().id()));
      for (var directories : target.get(result.allDescriptions()).values()) {
        for (var directory : directories.values()) {
          directory.replicaInfos().forEach((partition, log) -> sizes.put(partition, log.size()));
        }
      }
    } catch (IOException e) {
      if (!(e.getCause() instanceof ClusterAuthorizationException)) {
        throw e;
      }
    }
    described = true;
  }

  private long measure(TopicPartition partition) throws IOException {
    Extent log = Objects.requireNonNull(target.extents(List.of(partition)).get(partition));
    long bytes = OVERHEAD_BYTES;
    long next = log.start();
    try (var reader = new PartitionReader(target, partition, READ_UNCOMMITTED, next, log.end())) {
      for (RecordBatch batch = reader.nextBatch(); batch != null; batch = reader.nextBatch()) {
        bytes += batch.sizeInBytes() + (batch.baseOffset() > next ? 2L : 1L) * OVERHEAD_BYTES;
        next = batch.nextOffset();
      }
    }
    return bytes;
  }
}
