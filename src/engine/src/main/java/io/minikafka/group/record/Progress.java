package io.minikafka.group.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;

/**
 * How far a group has come in one partition of a topic.
 *
 * @param group the {@link #idOf} its name, or {@link #MERGED}
 * @param unfinished the first offset that it has not finished
 * @param finishedEnd the offset after the last one that it has finished. Only a share group
 *     finishes records out of order, which puts this above {@code unfinished}.
 */
public record Progress(long group, int partition, long unfinished, long finishedEnd) {
  /** Stands for the furthest of several groups. */
  public static final long MERGED = 0;

  /** A name can have 32 KiB, so only its hash is stored. */
  public static long idOf(String group) {
    return UUID.nameUUIDFromBytes(group.getBytes(UTF_8)).getLeastSignificantBits();
  }

  public static Progress of(long group, int partition, CommittedOffset commit) {
    long finishedEnd = commit.offset();
    for (DeliveredRange range : commit.deliveries()) {
      finishedEnd = range.count() == DeliveredRange.FINISHED ? range.end() : finishedEnd;
    }
    return new Progress(group, partition, commit.offset(), finishedEnd);
  }

  public Progress merge(Progress other) {
    return new Progress(
        MERGED,
        partition,
        Math.max(unfinished, other.unfinished),
        Math.max(finishedEnd, other.finishedEnd));
  }

  public Progress truncatedTo(long end) {
    return new Progress(group, partition, Math.min(unfinished, end), Math.min(finishedEnd, end));
  }
}
