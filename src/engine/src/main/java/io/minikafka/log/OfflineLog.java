package io.minikafka.log;

import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.kafkabatch.Compression;
import io.minikafka.kafkabatch.KafkaRecords;
import io.minikafka.log.file.DamageRange;
import io.minikafka.log.file.JournalManifest;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.file.PartitionListing;
import io.minikafka.log.file.UnrecognizedFiles;
import io.minikafka.log.journal.JournalReader;
import io.minikafka.log.recovery.LocalizedFiles;
import io.minikafka.log.recovery.SwapRecovery;
import io.minikafka.log.remote.RemoteManifest;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.segment.EntryCursor;
import io.minikafka.log.segment.LogRules;
import io.minikafka.log.segment.Padding;
import io.minikafka.log.segment.ScanItem;
import io.minikafka.log.segment.SegmentScan;
import io.minikafka.log.segment.Window;
import io.minikafka.record.BatchMarker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets tools read and verify a partition's files without a broker, and without changing them. It
 * interprets the files as recovery would, including those of an interrupted compaction or repair.
 * Results for the newest segment are unreliable while a broker writes to it.
 *
 * <p>Stateless and thread-safe.
 */
public final class OfflineLog {
  private OfflineLog() {}

  /** One item of a log. Items are visited in offset order. */
  public sealed interface Step {
    long segmentBase();

    int position();

    int bytes();

    /** A valid batch. Only a Kafka batch has a {@code compression}. */
    record Batch(
        long segmentBase,
        int position,
        int bytes,
        BatchMarker marker,
        Optional<Compression> compression)
        implements Step {}

    /**
     * Offsets without records.
     *
     * @param lost true if a repair discarded these offsets, false if compaction removed their
     *     records
     */
    record Gap(long segmentBase, int position, int bytes, long offset, int span, boolean lost)
        implements Step {}

    /** A segment in the bucket. It is not read. */
    record Remote(long segmentBase, int bytes, long nextOffset, String keyPrefix) implements Step {
      @Override
      public int position() {
        return 0;
      }
    }

    /**
     * Corrupt or missing bytes.
     *
     * @param to the next valid offset; {@code from} if nothing valid follows
     * @param bytes 0 if the bytes are missing
     */
    record Bad(long segmentBase, int position, int bytes, long from, long to, String what)
        implements Step {}
  }

  /** A partition and the data directory that holds it. */
  public record Location(Path data, PartitionId id) {}

  /** The partitions in a data, topic or partition directory, given as an absolute path. */
  public static List<Location> find(Disk disk, Path directory) throws IOException {
    Path parent = directory.resolveSibling("");
    String name = String.valueOf(directory.getFileName());
    Optional<UUID> topic = LogFiles.topicId(String.valueOf(parent.getFileName()));
    if (topic.isPresent() && LogFiles.isPartition(name)) {
      return List.of(
          new Location(
              parent.resolveSibling(""), new PartitionId(topic.get(), Integer.parseInt(name))));
    }
    List<Location> found = new ArrayList<>();
    for (String child : disk.list(directory)) {
      boolean holdsLogs = LogFiles.topicId(LogFiles.isPartition(child) ? name : child).isPresent();
      if (holdsLogs && disk.isDirectory(directory.resolve(child))) {
        found.addAll(find(disk, directory.resolve(child)));
      }
    }
    return List.copyOf(found);
  }

  /**
   * Returns a description of each corrupt part of the journal, or an empty Optional if there is no
   * journal.
   */
  public static Optional<List<String>> checkJournal(Disk disk, Path data) {
    try {
      Optional<JournalManifest> manifest = JournalManifest.load(disk, data);
      return manifest.isEmpty()
          ? Optional.empty()
          : Optional.of(JournalReader.read(disk, data, manifest.get(), (_, _) -> {}));
    } catch (IOException e) {
      return Optional.of(List.of("cannot read the journal: " + e.getMessage()));
    }
  }

  /**
   * Walks all segments, oldest first.
   *
   * @param data the data directory
   * @throws IOException if a file cannot be read or has a newer format
   */
  public static void walk(Disk disk, Path data, PartitionId id, Consumer<Step> visitor)
      throws IOException {
    Path directory = LogFiles.partition(data, id);
    LogRules rules = LogRules.of(id, 0, 0);
    RemoteManifest remote = RemoteManifest.load(disk, directory);
    for (RemoteSegment segment : remote.segments()) {
      String prefix = RemoteSegment.KEY_PREFIX + segment.id();
      visitor.accept(
          new Step.Remote(segment.baseOffset(), segment.bytes(), segment.nextOffset(), prefix));
    }
    try (Window window = new Window()) {
      LocalizedFiles localized = new LocalizedFiles(disk, data);
      NavigableMap<Long, Path> local =
          localized.existIn(id)
              ? localized.segments(id)
              : segments(disk, data, directory, window, rules);
      // An interrupted offload leaves local copies of remote segments. Recovery deletes them.
      local.headMap(remote.end()).clear();
      long end = remote.end();
      if (!remote.segments().isEmpty() && !local.isEmpty() && local.firstKey() > end) {
        visitor.accept(
            new Step.Bad(
                end,
                0,
                0,
                end,
                local.firstKey(),
                "records are missing after the last remote segment"));
      }
      walk(disk, local, window, rules, visitor);
    }
  }

  private static void walk(
      Disk disk,
      NavigableMap<Long, Path> segments,
      Window window,
      LogRules rules,
      Consumer<Step> visitor)
      throws IOException {
    int epoch = 0;
    for (Map.Entry<Long, Path> segment : segments.entrySet()) {
      long base = segment.getKey();
      Long next = segments.higherKey(base);
      long limit = next == null ? Long.MAX_VALUE : next;
      try (DiskFile file = disk.open(segment.getValue(), Disk.Mode.READ)) {
        window.open(file, Math.toIntExact(Math.min(file.size(), Integer.MAX_VALUE)));
        SegmentScan scan = new SegmentScan(window, rules, base, limit, epoch, Integer.MAX_VALUE);
        walk(scan, window, base, next == null ? file : null, visitor);
        epoch = scan.lastEpoch();
      }
    }
  }

  /** Returns the segment files by base offset. */
  private static NavigableMap<Long, Path> segments(
      Disk disk, Path data, Path directory, Window window, LogRules rules) throws IOException {
    PartitionListing listing = PartitionListing.of(disk, directory);
    NavigableMap<Long, Path> segments = new TreeMap<>();
    listing.baseOffsets().forEach(base -> segments.put(base, LogFiles.log(directory, base)));
    UnrecognizedFiles nobody = new UnrecognizedFiles(disk, data, EngineObserver.NONE);
    for (OffsetRange range :
        new SwapRecovery(disk, directory, window, rules, nobody).installableSwaps(listing)) {
      segments.subMap(range.from(), range.to()).clear();
      segments.put(range.from(), LogFiles.swap(directory, range));
    }
    return segments;
  }

  /**
   * @param active the file if this is the active segment, otherwise null. Only the active segment
   *     may end in zero padding
   */
  private static void walk(
      SegmentScan scan, Window window, long base, @Nullable DiskFile active, Consumer<Step> visitor)
      throws IOException {
    int reported = 0;
    while (!scan.isDone()) {
      if (active != null && Padding.startsAt(active, scan.position(), window.size())) {
        return;
      }
      ScanItem item = scan.step();
      if (item instanceof ScanItem.Batch batch) {
        visitor.accept(
            new Step.Batch(
                base, batch.position(), batch.bytes(), batch.marker(), compression(window, batch)));
      } else if (item instanceof ScanItem.Gap gap) {
        visitor.accept(
            new Step.Gap(base, gap.position(), gap.bytes(), gap.offset(), gap.span(), gap.lost()));
      } else if (scan.problems().size() > reported) {
        DamageRange bad = scan.problems().get(reported++);
        visitor.accept(
            new Step.Bad(base, bad.fromPosition(), bad.bytes(), bad.from(), bad.to(), bad.what()));
      }
    }
  }

  private static Optional<Compression> compression(Window window, ScanItem.Batch batch)
      throws IOException {
    EntryCursor first =
        new EntryCursor(
            window, batch.position() + BatchMarker.BYTES, batch.position() + batch.bytes());
    if (!first.nextVerified() || !first.isKafkaBatch()) {
      return Optional.empty();
    }
    try (KafkaRecords records = KafkaRecords.ofEntry(first.buffer(), first.index())) {
      return Optional.of(records.compression());
    }
  }
}
