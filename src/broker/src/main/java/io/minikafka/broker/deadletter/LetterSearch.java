package io.minikafka.broker.deadletter;

import io.minikafka.PartitionId;
import io.minikafka.broker.queue.JobErrors.Position;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.result.Result;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Finds the dead letters of given jobs. Any thread; blocks.
 *
 * <p>A group stores only the positions of its letters, and a letter names its job. The first search
 * after a start therefore reads all letters. It notes between which offsets the jobs of each page
 * lie. Jobs fail roughly in order, so a later search reads few pages.
 */
final class LetterSearch {
  /** For all groups: about 500 KB, and at least a million letters. Further ones are always read. */
  private static final int MAX_BLOCKS = 2_000;

  /** Partitions with the same remainder share their lowest and highest offset in a block. */
  private static final int SLOTS = 8;

  /** The log epoch rises with a truncation, after which other letters take the same offsets. */
  private record Key(String group, PartitionId letters, int epoch) {}

  /** Describes the letters from its key in the map to before {@code end}. */
  private static final class Block {
    final long end;
    final long[] lowest = new long[SLOTS];
    final long[] highest = new long[SLOTS];

    Block(long end, List<Letter> letters) {
      this.end = end;
      Arrays.fill(lowest, Long.MAX_VALUE);
      for (Letter letter : letters) {
        int slot = Math.floorMod(letter.origin().partition(), SLOTS);
        lowest[slot] = Math.min(lowest[slot], letter.origin().offset());
        highest[slot] = Math.max(highest[slot], letter.origin().offset());
      }
    }

    boolean mayHave(Position job) {
      int slot = job.partition().partition() % SLOTS;
      return job.offset() >= lowest[slot] && job.offset() <= highest[slot];
    }
  }

  private final Map<Key, NavigableMap<Long, Block>> known = new ConcurrentHashMap<>();
  private final AtomicLong lettersRead = new AtomicLong();

  /** Forgets the letters of all other groups. */
  void retain(Set<String> groups) {
    known.keySet().removeIf(key -> !groups.contains(key.group));
  }

  long lettersRead() {
    return lettersRead.get();
  }

  /**
   * Visits the partition's letters of the wanted jobs, and some others. It stops at unreadable
   * ones.
   */
  void search(
      String group,
      GroupState state,
      FailedPartition in,
      Set<Position> wanted,
      Consumer<Letter> visitor) {
    OffsetRange span = in.failures().span();
    NavigableMap<Long, Block> blocks = blocksOf(group, in);
    blocks.headMap(span.first()).values().removeIf(block -> block.end <= span.first());
    for (long from = span.first(); from < span.end(); ) {
      Map.Entry<Long, Block> below = blocks.floorEntry(from);
      Block block = below == null || below.getValue().end <= from ? null : below.getValue();
      long to = block == null ? span.end() : block.end;
      if (block == null || wanted.stream().anyMatch(block::mayHave)) {
        var range = List.of(in.range(from, to));
        if (!(LetterPage.read(group, in.target().topic(), range, state.redriven(), PageUse.INDEX)
            instanceof Result.Done<LetterPage>(LetterPage page))) {
          return;
        }
        lettersRead.addAndGet(page.letters().size());
        page.letters().forEach(visitor);
        to = page.remaining().isEmpty() ? to : page.remaining().getFirst().from();
        // The last page is not noted, because it is short and still grows.
        if (block == null && to < span.end() && hasSpace()) {
          blocks.put(from, new Block(to, page.letters()));
        }
      }
      from = to;
    }
  }

  private NavigableMap<Long, Block> blocksOf(String group, FailedPartition in) {
    var key = new Key(group, in.failures().partition(), in.target().partition().snapshot().epoch());
    return known.computeIfAbsent(key, _ -> new ConcurrentSkipListMap<>());
  }

  private boolean hasSpace() {
    return known.values().stream().mapToInt(Map::size).sum() < MAX_BLOCKS;
  }
}
