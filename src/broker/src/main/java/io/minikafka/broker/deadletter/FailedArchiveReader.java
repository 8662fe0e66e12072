package io.minikafka.broker.deadletter;

import io.minikafka.broker.data.Locator;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.coordinator.GroupProtocols;
import io.minikafka.coordinator.GroupTopics;
import io.minikafka.group.FailedArchive;
import io.minikafka.group.FailedArchive.Summary;
import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.group.record.GroupRecord.FailedPage;
import io.minikafka.group.record.GroupRecord.Tombstone;
import io.minikafka.group.share.PartitionFailures.Archived;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Reads pages of a {@link FailedArchive} with one scan of the offsets log. Blocks. */
record FailedArchiveReader(Locator locator) {
  /** The most ranges of the pages that one request should hold in memory. */
  static final int MAX_RANGES = 4 * FailedArchive.PAGE_RANGES;

  Result<Map<Archived, FailedPage>> read(Collection<Archived> pages) {
    Map<Archived, FailedPage> found = new HashMap<>();
    return forEach(pages, found::put).map(_ -> found);
  }

  /** Holds one page at a time. It is refused if a page has changed since its summary was taken. */
  Result<Boolean> forEach(Collection<Archived> pages, BiConsumer<Archived, FailedPage> receiver) {
    if (pages.isEmpty()) {
      return Result.done(true);
    }
    Map<ByteBuffer, Archived> missing = new HashMap<>();
    pages.forEach(
        page -> missing.put(GroupRecordCodec.key(new Tombstone(page.summary().key())), page));
    BiConsumer<Long, RawRecord> match =
        (_, record) -> {
          ByteBuffer key = record.key();
          Archived wanted = missing.get(key);
          if (key != null
              && wanted != null
              && GroupRecordCodec.read(GroupProtocols.ALL, key, Optional.ofNullable(record.value()))
                  instanceof FailedPage page
              && Summary.of(page).equals(wanted.summary())) {
            missing.remove(key);
            receiver.accept(wanted, page);
          }
        };
    return locator
        .locate(GroupTopics.OFFSETS_LOG.topic(), 0)
        .flatMap(log -> {
          var partition = log.partition();
          RawRecord.scanAll(log, partition.snapshot().start(), partition.highWatermark(), match);
          return missing.isEmpty()
              ? Result.done(true)
              : Result.refused(
                  BrokerError.STATE_MOVED,
                  "older failed records have changed, or %s is unreadable; try again"
                      .formatted(log.topic().name()));
        });
  }
}
