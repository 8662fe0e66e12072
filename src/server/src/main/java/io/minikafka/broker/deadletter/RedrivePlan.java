package io.minikafka.broker.deadletter;

import io.minikafka.PartitionId;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.RawRecord;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.partition.AppendTimeLookup;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.Access;
import io.minikafka.security.Operation;
import io.minikafka.security.ResourceType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Decides how each dead letter of a page can return to its group. Blocks; one thread at a time. */
final class RedrivePlan {
  /** A letter whose copy is appended to the partition that it came from. */
  record Copy(Letter letter, Target to) {}

  /** The records that are still in their topics. */
  final Map<PartitionId, List<Long>> originals = new LinkedHashMap<>();

  final List<Copy> copies = new ArrayList<>();

  /** The offsets of the letters that have no original, including those in {@link #copies}. */
  final List<Long> missing = new ArrayList<>();

  private final Locator locator;
  private final Access access;
  private final Set<PartitionId> consumed;
  private final boolean appendMissing;

  /**
   * @param consumed the partitions in which the group has an offset
   */
  RedrivePlan(Locator locator, Access access, Set<PartitionId> consumed, boolean appendMissing) {
    this.locator = locator;
    this.access = access;
    this.consumed = consumed;
    this.appendMissing = appendMissing;
  }

  /** Returns why the whole page is refused. */
  Optional<Refusal> add(Letter letter) {
    Origin origin = letter.origin();
    Optional<Refusal> denied = access.check(Operation.READ, ResourceType.TOPIC, origin.topic());
    if (denied.isPresent()) {
      return denied;
    }
    if (!(locator.locate(origin.topic(), origin.partition())
            instanceof Result.Done<Target>(Target source))
        || !consumed.contains(source.partition().id())) {
      missing.add(letter.offset());
      return Optional.empty();
    }
    if (!source.partition().snapshot().readable()) {
      return Optional.of(Refusal.of(BrokerError.PARTITION_OFFLINE, source.text() + " is offline"));
    }
    Result<Boolean> found =
        RawRecord.read(source, origin.offset(), record -> isOriginal(letter, source, record));
    if (found instanceof Result.Refused<?>(Refusal why)
        && why.error() != BrokerError.OFFSET_OUT_OF_RANGE) {
      return Optional.of(why);
    }
    if (found.equals(Result.done(true))) {
      originals
          .computeIfAbsent(source.partition().id(), _ -> new ArrayList<>())
          .add(origin.offset());
      return Optional.empty();
    }
    missing.add(letter.offset());
    // In a compacted topic, the copy would replace the newer value of its key.
    if (!appendMissing
        || !letter.hasCopy()
        || source.topic().settings().store().cleanup().compacts()) {
      return Optional.empty();
    }
    copies.add(new Copy(letter, source));
    return access.check(Operation.WRITE, ResourceType.TOPIC, origin.topic());
  }

  /** A recreated or truncated topic has another record at the same offset. */
  private static boolean isOriginal(Letter letter, Target source, RawRecord record) {
    if (letter.hasCopy()) {
      return letter.checksum().equals(Letter.checksumOf(record));
    }
    try {
      // An import keeps only the timestamp, and a producer's clock can be ahead.
      return record.timestamp() <= letter.timestamp()
          || (source.partition().appendTime(letter.origin().offset())
                  instanceof AppendTimeLookup.Found found
              && found.appendTime() <= letter.timestamp());
    } catch (IOException _) {
      // Nothing is lost: the letter stays listed, and it has no copy to append.
      return false;
    }
  }

  /**
   * What is done once the originals are available: all that is deleted or scanned, unless missing.
   */
  List<OffsetRange> done(long logStart, LetterRange scanned) {
    List<OffsetRange> done = new ArrayList<>(List.of(new OffsetRange(0, logStart)));
    long from = scanned.from();
    for (long offset : missing) {
      done.add(new OffsetRange(from, offset));
      from = offset + 1;
    }
    done.add(new OffsetRange(from, scanned.to()));
    return done;
  }
}
