package io.minikafka.broker.records.keys;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.records.scan.Skipped;
import io.minikafka.codec.Bytes;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.serde.ClientHash;
import io.minikafka.topic.Topic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Decides which hash places a topic's keys. Clients have different defaults and do not tell the
 * broker, so it samples both ends of the log. The newest keys alone would show the last writer, and
 * a tombstone would then miss the keys of an earlier one.
 */
public final class TopicKeys {
  /** The hash with which the broker's own writers begin a topic, as Kafka's Java client does. */
  public static final ClientHash DEFAULT = ClientHash.MURMUR2;

  private static final int PARTITIONS = 8;
  private static final int RECENT_OFFSETS = 32;

  /** In all partitions together. With more, a later writer would outvote the first. */
  private static final int OLDEST_KEYS = 24;

  /** Limits for one end of one partition, whose records may be large or have few keys. */
  private static final int MAX_READS = 4;

  private static final int MAX_RECORDS = 256;

  /** A hash can fit fewer keys by chance, so they do not contradict the oldest on their own. */
  private static final int MIN_NEWEST_KEYS = 8;

  /** A hash that fits so many keys has certainly placed them. */
  private static final int CERTAIN_KEYS = 20;

  /** Limits the search for a tombstone's key to about 16 MiB. */
  private static final int MAX_SEARCH_READS = 256;

  private final Topic topic;
  private final KeySample oldest;
  private final KeySample recent;
  private final List<Skipped> skipped = new ArrayList<>();

  private TopicKeys(Topic topic) {
    this.topic = topic;
    this.oldest = new KeySample(topic.partitions().size());
    this.recent = new KeySample(topic.partitions().size());
  }

  /**
   * Reads local segments, unless the topic has only one partition. Blocks.
   *
   * @param mayDownload whether to read the newest records from the bucket if no key is local
   */
  public static TopicKeys sample(Topic topic, boolean mayDownload) {
    var keys = new TopicKeys(topic);
    if (topic.partitions().size() > 1) {
      keys.read(TopicKeys::localStart, true);
      if (mayDownload && keys.isEmpty()) {
        keys.read(log -> log.snapshot().start(), false);
      }
    }
    return keys;
  }

  private static long localStart(Partition log) {
    return Math.max(log.snapshot().start(), log.maintenance().remoteEnd());
  }

  private void read(ToLongFunction<Partition> startOf, boolean bothEnds) {
    List<Partition> logs =
        topic.partitions().stream()
            .filter(log -> log.highWatermark() > startOf.applyAsLong(log))
            .limit(PARTITIONS)
            .toList();
    for (Partition log : logs) {
      long start = startOf.applyAsLong(log);
      read(log, Math.max(start, log.highWatermark() - RECENT_OFFSETS), recent, RECENT_OFFSETS);
      read(log, start, oldest, bothEnds ? Math.ceilDiv(OLDEST_KEYS, logs.size()) : 0);
    }
  }

  private void read(Partition log, long from, KeySample into, int maxKeys) {
    var target = new Target(topic, log);
    long end = log.highWatermark();
    int full = into.size() + maxKeys;
    int[] records = {0};
    RawRecord.Visitor visitor =
        (_, record) -> {
          ByteBuffer key = record.key();
          if (key != null) {
            into.add(Bytes.of(key).toArray(), target.number());
          }
          return into.size() < full && ++records[0] < MAX_RECORDS;
        };
    for (int reads = 0; reads < MAX_READS && from < end && into.size() < full; reads++) {
      from = RawRecord.scan(target, from, end, visitor, skipped::add);
    }
  }

  private boolean isEmpty() {
    return oldest.size() + recent.size() == 0;
  }

  /** The keys at the end of the log. In a short log, they include the oldest. */
  public KeySample recent() {
    return recent;
  }

  /**
   * Returns the hash that fits both ends. An end that fits none, as after added partitions, defers
   * to the other. Refused if the ends show different hashes, or if no key can be read.
   */
  public Result<ClientHash> hash() {
    Optional<Skipped> unreadable =
        skipped.stream().filter(range -> range.reason() == Skipped.Reason.UNREADABLE).findFirst();
    if (isEmpty() && unreadable.isPresent()) {
      Refusal why = unreadable.get().storageFailure();
      return Result.refused(
          why.error(), "cannot tell how the topic's keys are partitioned: " + why.message());
    }
    KeySample newest = recent.without(oldest);
    List<ClientHash> first = oldest.fitting();
    List<ClientHash> last = (newest.size() < MIN_NEWEST_KEYS ? recent : newest).fitting();
    List<ClientHash> both =
        first.isEmpty()
            ? last
            : first.stream().filter(h -> last.isEmpty() || last.contains(h)).toList();
    return both.isEmpty() && !first.isEmpty()
        ? Result.refused(
            BrokerError.NOT_POSSIBLE,
            "the oldest keys of topic '%s' were placed with %s, but the newest with %s"
                .formatted(topic.name(), preferred(first).label(), preferred(last).label()))
        : Result.done(preferred(both));
  }

  private static ClientHash preferred(List<ClientHash> fitting) {
    if (fitting.isEmpty() || fitting.contains(DEFAULT)) {
      return DEFAULT;
    }
    return fitting.contains(ClientHash.FNV1A) ? ClientHash.FNV1A : fitting.getFirst();
  }

  /** Places keys with the topic's {@link #hash}. */
  public KeyPlacement following() {
    return placing(hash(), "choose a partitioner (--partitioner on the command line)");
  }

  /**
   * Places keys with {@link #DEFAULT}, for a front end in which the client has no choice. If the
   * sample is against that for a tombstone, its key must be found in its partition. The placement
   * refuses the first tombstone whose key is not. Blocks.
   */
  public KeyPlacement keepingDefault(List<byte[]> tombstones) {
    byte[] missed =
        tombstones.stream()
            .filter(key -> checkTombstone(key, DEFAULT) instanceof Result.Refused)
            .filter(key -> !isInDefaultPartition(key))
            .findFirst()
            .orElse(null);
    KeyPlacement checked =
        placing(
            Result.done(DEFAULT),
            "delete it with 'minikafka log append --null-value' and its writer's --partitioner");
    return (now, key, isTombstone) ->
        checked.partition(now, key, isTombstone && Arrays.equals(key, missed));
  }

  /** Searches the local records from the end, in windows that double. */
  private boolean isInDefaultPartition(byte[] key) {
    Partition log = topic.partitions().get(DEFAULT.partition(key, topic.partitions().size()));
    var target = new Target(topic, log);
    ByteBuffer wanted = ByteBuffer.wrap(key);
    boolean[] found = {false};
    RawRecord.Visitor visitor = (_, record) -> !(found[0] |= wanted.equals(record.key()));
    long start = localStart(log);
    long end = log.highWatermark();
    int reads = 0;
    for (long window = RECENT_OFFSETS; end > start; end -= window, window *= 2) {
      for (long at = Math.max(start, end - window); at < end; ) {
        at = RawRecord.scan(target, at, end, visitor, _ -> {});
        if (found[0] || ++reads == MAX_SEARCH_READS) {
          return found[0];
        }
      }
    }
    return false;
  }

  private KeyPlacement placing(Result<ClientHash> chosen, String advice) {
    return (now, key, isTombstone) ->
        switch (isTombstone ? chosen.flatMap(hash -> checkTombstone(key, hash)) : chosen) {
          case Result.Done<ClientHash>(var hash) ->
              Result.done(hash.partition(key, now.partitions().size()));
          case Result.Refused<ClientHash>(var why) ->
              Result.refused(why.error(), why.message() + "; " + advice);
        };
  }

  /** The key's own partition decides if it was sampled, and otherwise an end with many keys. */
  private Result<ClientHash> checkTombstone(byte[] key, ClientHash hash) {
    for (KeySample end : List.of(oldest, recent)) {
      for (ClientHash other : List.of(preferred(end.fitting()), DEFAULT)) {
        boolean isCertain =
            end.fitting().contains(other)
                && !end.fitting().contains(hash)
                && end.size() - end.misses(other) >= CERTAIN_KEYS;
        int count = topic.partitions().size();
        boolean differs = other.partition(key, count) != hash.partition(key, count);
        if (differs && (isCertain || has(key, other)) && !has(key, hash)) {
          return Result.refused(
              BrokerError.NOT_POSSIBLE,
              "the tombstone may miss its key, because topic '%s' has keys that were placed with %s instead of %s"
                  .formatted(topic.name(), other.label(), hash.label()));
        }
      }
    }
    return Result.done(hash);
  }

  private boolean has(byte[] key, ClientHash hash) {
    return oldest.has(key, hash) || recent.has(key, hash);
  }
}
