package io.minikafka.cli.consume;

import io.minikafka.TopicPartition;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Remembers where the last 1 MiB of output begins in each partition. A reader that exits may have
 * left that much unprocessed, in the pipe and in its own buffer.
 *
 * <p>It keeps one offset for each partition and block of output, so its size does not depend on the
 * number of records, and the tail is up to one block longer. Only the records that are still in the
 * pipe are known one by one. One thread.
 */
final class OutputTail {
  static final int BYTES = 1 << 20;
  static final int BLOCK_BYTES = 32 << 10;

  private record Block(long number, Map<TopicPartition, Long> firstOffsets) {}

  private record Unread(TopicPartition partition, long offset, long endBytes) {}

  private final ArrayDeque<Block> blocks = new ArrayDeque<>();
  private final ArrayDeque<Unread> unread = new ArrayDeque<>();

  /**
   * @param endBytes the size of the output up to the end of this record
   */
  void add(TopicPartition partition, long offset, long endBytes) {
    long number = endBytes / BLOCK_BYTES;
    if (blocks.isEmpty() || blocks.getLast().number < number) {
      blocks.add(new Block(number, new HashMap<>()));
      blocks.removeIf(block -> block.number < number - BYTES / BLOCK_BYTES);
    }
    blocks.getLast().firstOffsets.putIfAbsent(partition, offset);
    // Records without output take no space in the pipe, which would then not limit their number.
    if (unread.isEmpty() || unread.getLast().endBytes < endBytes) {
      unread.add(new Unread(partition, offset, endBytes));
    }
  }

  /** Notes that the reader has taken this many bytes of the whole output. */
  void markRead(long bytes) {
    while (!unread.isEmpty() && unread.getFirst().endBytes <= bytes) {
      unread.remove();
    }
  }

  /** The first offset of each partition that the reader has not taken whole. */
  Map<TopicPartition, Long> firstUnread() {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    unread.forEach(record -> offsets.putIfAbsent(record.partition, record.offset));
    return offsets;
  }

  long unreadCount(Set<TopicPartition> partitions) {
    return unread.stream().filter(record -> partitions.contains(record.partition)).count();
  }

  void forget(TopicPartition partition) {
    blocks.forEach(block -> block.firstOffsets.remove(partition));
    unread.removeIf(record -> record.partition.equals(partition));
  }

  /** The first offset of each partition that has records in the tail. */
  Map<TopicPartition, Long> firstOffsets() {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    blocks.forEach(block -> block.firstOffsets.forEach(offsets::putIfAbsent));
    return offsets;
  }
}
