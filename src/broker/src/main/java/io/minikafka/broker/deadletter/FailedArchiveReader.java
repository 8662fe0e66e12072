package io.minikafka.broker.deadletter;

import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.coordinator.GroupProtocols;
import io.minikafka.coordinator.GroupTopics;
import io.minikafka.group.FailedArchive;
import io.minikafka.group.FailedArchive.Summary;
import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.GroupRecord.FailedKey;
import io.minikafka.group.record.GroupRecord.FailedPage;
import io.minikafka.group.share.PartitionFailures.Archived;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads pages of a {@link FailedArchive} from the offsets log. Any thread; blocks.
 *
 * <p>It remembers the offset of each page that a scan has passed, so a page usually costs one read.
 * That offset is only a hint: a page that is not there is searched in the part of the log that is
 * new since the last scan, and then in the whole log.
 */
final class FailedArchiveReader {
  /** The most ranges of the pages that one request should hold in memory. */
  static final int MAX_RANGES = 4 * FailedArchive.PAGE_RANGES;

  private final Locator locator;
  private final Map<FailedKey, Long> offsets = new ConcurrentHashMap<>();
  private final AtomicLong recordsRead = new AtomicLong();

  /** Guarded by this. */
  private long scannedTo;

  FailedArchiveReader(Locator locator) {
    this.locator = locator;
  }

  /** Forgets the pages of all other groups. */
  void retain(Set<String> groups) {
    offsets.keySet().removeIf(key -> !groups.contains(key.group()));
  }

  long recordsRead() {
    return recordsRead.get();
  }

  Result<Map<Archived, FailedPage>> read(Collection<Archived> pages) {
    Result<Map<Archived, FailedPage>> all = Result.done(new HashMap<>());
    for (Archived wanted : pages) {
      all =
          all.flatMap(found ->
              read(wanted)
                  .map(page -> {
                    found.put(wanted, page);
                    return found;
                  }));
    }
    return all;
  }

  /** It is refused if the log no longer has the page as its summary describes it. */
  Result<FailedPage> read(Archived page) {
    return locator
        .locate(GroupTopics.OFFSETS_LOG.topic(), 0)
        .flatMap(log ->
            atKnownOffset(log, page.summary())
                .or(() -> search(log, page.summary()))
                .map(Result::done)
                .orElseGet(() ->
                    Result.refused(
                        BrokerError.STATE_MOVED,
                        "older failed records have changed, or %s is unreadable; try again"
                            .formatted(log.topic().name()))));
  }

  private Optional<FailedPage> atKnownOffset(Target log, Summary wanted) {
    Long offset = offsets.get(wanted.key());
    return offset == null ? Optional.empty() : scan(log, offset, offset + 1, wanted, (_, _) -> {});
  }

  private synchronized Optional<FailedPage> search(Target log, Summary wanted) {
    long start = log.partition().snapshot().start();
    long end = log.partition().highWatermark();
    long from = Math.max(start, scannedTo);
    scannedTo = end;
    return scan(log, from, end, wanted, this::remember)
        .or(() -> atKnownOffset(log, wanted))
        .or(() -> scan(log, start, end, wanted, this::remember));
  }

  /** A null offset stands for the page's tombstone. */
  private void remember(FailedKey key, @Nullable Long offset) {
    offsets.compute(key, (_, _) -> offset);
  }

  /** Reports the offsets of all archived pages, and decodes only the wanted one. */
  private Optional<FailedPage> scan(
      Target log,
      long from,
      long to,
      Summary wanted,
      BiConsumer<FailedKey, @Nullable Long> onPage) {
    List<FailedPage> found = new ArrayList<>();
    RawRecord.scanAll(
        log,
        from,
        to,
        (offset, record) -> {
          recordsRead.incrementAndGet();
          if (record.key() != null
              && decode(record, Optional.empty()).key() instanceof FailedKey key
              && key.isArchived()) {
            onPage.accept(key, record.value() == null ? null : offset);
            if (found.isEmpty()
                && key.equals(wanted.key())
                && decode(record, Optional.ofNullable(record.value())) instanceof FailedPage page
                && Summary.of(page).equals(wanted)) {
              found.add(page);
            }
          }
        });
    return found.stream().findFirst();
  }

  private static GroupRecord decode(RawRecord record, Optional<ByteBuffer> value) {
    return GroupRecordCodec.read(
        GroupProtocols.ALL, Objects.requireNonNull(record.key()).duplicate(), value);
  }
}
