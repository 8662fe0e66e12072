package io.minikafka.cli.consume;

import io.minikafka.TopicPartition;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers where the last 1 MiB of output begins in each partition. A reader that exits may have
 * left that much unprocessed, in the pipe and in its own buffer.
 *
 * <p>It keeps one offset for each partition and block of output, so its size does not depend on the
 * number of records, and the tail is up to one block longer. One thread.
 */
final class OutputTail {
  static final int BYTES = 1 << 20;
  static final int BLOCK_BYTES = 32 << 10;

  private record Block(long number, Map<TopicPartition, Long> firstOffsets) {}

  private final ArrayDeque<Block> blocks = new ArrayDeque<>();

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
  }

  void forget(TopicPartition partition) {
    blocks.forEach(block -> block.firstOffsets.remove(partition));
  }

  /** The first offset of each partition that has records in the tail. */
  Map<TopicPartition, Long> firstOffsets() {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    blocks.forEach(block -> block.firstOffsets.forEach(offsets::putIfAbsent));
    return offsets;
  }
}
