package io.minikafka.group.codec;

import static io.minikafka.codec.Codecs.U64;
import static io.minikafka.group.codec.GroupRecordCodec.check;

import io.minikafka.PartitionId;
import io.minikafka.codec.BufferSink;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.GroupRecord.FailedKey;
import io.minikafka.group.record.GroupRecord.FailedPage;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Stores the pages of failed records without a new data format.
 *
 * <p>Release 0.11.0 rejects an unknown key type. A page therefore has the key type and the layout
 * of a {@link GroupRecord.Redriven}, with a partition number that no topic has. That release never
 * reads such a record, but keeps it, restores it with its topic, and deletes it with its topic or
 * group.
 *
 * <pre>
 * u32 partition  bit 30 set, bits 16 to 29 the page, bits 0 to 15 the partition
 * value          u64 forgotten, optional deliveries whose release time is the time of the failure
 * </pre>
 *
 * <p>A count of 255 means that the attempts are unknown. An archived page has the same value under
 * a key type of its own, and needs format 8.
 */
final class FailedPageCodec {
  private static final int PAGE_FLAG = 1 << 30;
  private static final int PARTITION_BITS = 16;

  private FailedPageCodec() {}

  static PartitionId storedPartition(FailedKey key) {
    return new PartitionId(
        key.partition().topicId(),
        PAGE_FLAG | (key.page() << PARTITION_BITS) | key.partition().partition());
  }

  static boolean isPage(PartitionId stored) {
    return stored.partition() >= PAGE_FLAG;
  }

  static FailedKey key(String group, PartitionId stored) {
    int bits = stored.partition() - PAGE_FLAG;
    var partition = new PartitionId(stored.topicId(), bits & ((1 << PARTITION_BITS) - 1));
    return new FailedKey(group, partition, bits >> PARTITION_BITS);
  }

  static ByteBuffer value(FailedPage page) {
    BufferSink out = new BufferSink(64);
    U64.write(page.forgotten(), out);
    if (!page.ranges().isEmpty()) {
      DeliveriesCodec.write(page.ranges().stream().map(FailedPageCodec::toStored).toList(), out);
    }
    return out.toBuffer();
  }

  static FailedPage read(FailedKey key, ByteBuffer in) {
    long forgotten = U64.read(in);
    check(forgotten, forgotten >= 0, "forgotten");
    List<DeliveredRange> stored =
        in.hasRemaining() || key.isArchived() ? DeliveriesCodec.read(0, in) : List.of();
    return new FailedPage(
        key, stored.stream().map(FailedPageCodec::fromStored).toList(), forgotten);
  }

  private static DeliveredRange toStored(FailedRange range) {
    int count = range.attempts() == 0 ? DeliveredRange.FINISHED : range.attempts();
    return new DeliveredRange(range.first(), range.end(), count, range.reason(), range.atMs());
  }

  private static FailedRange fromStored(DeliveredRange range) {
    int attempts = range.count() == DeliveredRange.FINISHED ? 0 : range.count();
    return new FailedRange(
        range.first(), range.end(), range.failure(), range.releasedAtMs(), attempts);
  }
}
