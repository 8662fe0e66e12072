package io.minikafka.broker.deadletter;

import io.minikafka.PartitionId;
import io.minikafka.TopicIds;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.partition.AppendTimeLookup;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/** Decides how each dead letter of a page can return to its group. Blocks; one thread at a time. */
final class RedrivePlan {
  /**
   * A letter whose record is appended to the partition that it came from.
   *
   * @param renamed where the record is now, if the letter has no copy
   */
  record Copy(Letter letter, Optional<Target> renamed, Target to) {}

  /** The records that are still in their topics. */
  final Map<PartitionId, List<OffsetRange>> originals = new LinkedHashMap<>();

  final List<Copy> copies = new ArrayList<>();

  /** The offsets of the letters that have no original, including those in {@link #copies}. */
  final List<Long> missing = new ArrayList<>();

  private record Lookup(long letterOffset, PartitionId source) {}

  /** Whether a partition has the original of a letter. */
  private final Map<Lookup, Result<Boolean>> lookups = new HashMap<>();

  private final Locator locator;
  private final Access access;
  private final Set<PartitionId> consumed;
  private final Predicate<Letter> mayAppend;

  /**
   * @param consumed the partitions in which the group has an offset
   */
  RedrivePlan(
      Locator locator, Access access, Set<PartitionId> consumed, Predicate<Letter> mayAppend) {
    this.locator = locator;
    this.access = access;
    this.consumed = consumed;
    this.mayAppend = mayAppend;
  }

  /** Returns why the whole page is refused. */
  Optional<Refusal> addPage(List<Letter> page) {
    for (Letter letter : page) {
      Optional<Refusal> refusal = add(letter, page);
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    return Optional.empty();
  }

  private Optional<Refusal> add(Letter letter, List<Letter> page) {
    Origin origin = letter.origin();
    Optional<Refusal> denied = access.check(Operation.READ, ResourceType.TOPIC, origin.topic());
    if (denied.isPresent()) {
      return denied;
    }
    if (!(locator.locate(origin.topic(), origin.partition())
            instanceof Result.Done<Target>(Target source))
        || source.topic().isInternal()
        || !consumed.contains(source.partition().id())) {
      missing.add(letter.offset());
      return Optional.empty();
    }
    if (!source.partition().snapshot().readable()) {
      return Optional.of(Refusal.of(BrokerError.PARTITION_OFFLINE, source.text() + " is offline"));
    }
    Result<Boolean> found = hasOriginal(letter, source, page);
    if (found instanceof Result.Refused<?>(Refusal why)
        && why.error() != BrokerError.OFFSET_OUT_OF_RANGE) {
      return Optional.of(why);
    }
    if (found.equals(Result.done(true))) {
      append(
          originals.computeIfAbsent(source.partition().id(), _ -> new ArrayList<>()),
          origin.offset());
      return Optional.empty();
    }
    missing.add(letter.offset());
    // In a compacted topic, the copy would replace the newer value of its key.
    if (!mayAppend.test(letter) || source.topic().settings().store().cleanup().compacts()) {
      return Optional.empty();
    }
    Optional<Target> renamed = letter.hasCopy() ? Optional.empty() : findRenamed(letter, page);
    if (!letter.hasCopy() && renamed.isEmpty()) {
      return Optional.empty();
    }
    copies.add(new Copy(letter, renamed, source));
    return access.check(Operation.WRITE, ResourceType.TOPIC, origin.topic());
  }

  private static void append(List<OffsetRange> ranges, long offset) {
    boolean extendsLast = !ranges.isEmpty() && ranges.getLast().end() == offset;
    ranges.add(new OffsetRange(extendsLast ? ranges.removeLast().first() : offset, offset + 1));
  }

  /** Looks in the topics that restores have made of the letter's topic. */
  private Optional<Target> findRenamed(Letter letter, List<Letter> page) {
    for (UUID id :
        letter.recordId().stream().map(RecordId::topic).flatMap(TopicIds::forRestoreOf).toList()) {
      if (locator.locate(id, letter.origin().partition())
              instanceof Result.Done<Target>(Target target)
          && access.allows(Operation.READ, ResourceType.TOPIC, target.topic().name())
          && hasOriginal(letter, target, page).equals(Result.done(true))) {
        return Optional.of(target);
      }
    }
    return Optional.empty();
  }

  /** One pass over the source checks all letters of the page that came from the same partition. */
  private Result<Boolean> hasOriginal(Letter letter, Target source, List<Letter> page) {
    var lookup = new Lookup(letter.offset(), source.partition().id());
    if (!lookups.containsKey(lookup)) {
      List<Letter> siblings =
          page.stream()
              .filter(other -> other.origin().topic().equals(letter.origin().topic()))
              .filter(other -> other.origin().partition() == letter.origin().partition())
              .sorted(Comparator.comparingLong(other -> other.origin().offset()))
              .toList();
      RawRecord.readEach(
          source,
          siblings.stream().map(sibling -> sibling.origin().offset()).toList(),
          (index, record) -> {
            Letter sibling = siblings.get(index);
            lookups.put(
                new Lookup(sibling.offset(), lookup.source),
                record.map(stored -> isOriginal(sibling, source, stored)));
            return true;
          });
    }
    return Objects.requireNonNull(lookups.get(lookup));
  }

  /** A recreated, restored or truncated topic has another record at the same offset. */
  private static boolean isOriginal(Letter letter, Target source, RawRecord record) {
    UUID topic = source.topic().id();
    boolean sameTopic =
        letter.recordId().filter(id -> id.topic().equals(TopicIds.original(topic))).isPresent();
    OptionalLong timestamp =
        letter.recordId().map(RecordId::timestamp).orElse(OptionalLong.empty());
    // An imported letter is not signed, and its topic has another ID here.
    if ((letter.signed() && !sameTopic)
        || timestamp.orElse(record.timestamp()) != record.timestamp()) {
      return false;
    }
    if (letter.hasCopy()) {
      return letter.checksum().equals(Letter.checksumOf(record));
    }
    if (timestamp.isPresent()) {
      return true;
    }
    // The records of a restored topic are also older than the letters of the topic that it
    // replaced.
    return (sameTopic || !TopicIds.isRestored(topic)) && isOlder(letter, source, record);
  }

  private static boolean isOlder(Letter letter, Target source, RawRecord record) {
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
