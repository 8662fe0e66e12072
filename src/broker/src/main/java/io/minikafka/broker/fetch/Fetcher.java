package io.minikafka.broker.fetch;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.broker.api.BufferPool;
import io.minikafka.broker.api.BufferSource;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.Requester;
import io.minikafka.broker.fetch.PreparedFetch.Part;
import io.minikafka.bucket.BucketException;
import io.minikafka.codec.Blob;
import io.minikafka.codec.Bytes;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.kafkabatch.BatchExpansion;
import io.minikafka.kafkabatch.OutputBuffer;
import io.minikafka.kafkabatch.ScratchMemory;
import io.minikafka.partition.CommittedRead;
import io.minikafka.partition.DownloadPendingException;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.ReadResult;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CorruptEntryException;
import io.minikafka.result.BrokerError;
import io.minikafka.security.acl.Access;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the partitions of one fetch, for every protocol. Used by one thread at a time.
 *
 * <p>Native fetches rotate the partition that they read first, so that a busy partition cannot
 * starve the rest. Kafka fetches usually read in request order; see {@link Api}. A response's first
 * log entry (a record or Kafka batch) may exceed the byte limit, so that a large record cannot
 * block a reader.
 *
 * <p>A partition returns no records while they await a download from the bucket. The long poll
 * continues even if the download fails, so the other partitions are served as usual and clients do
 * not spin during an outage.
 *
 * <p>A Kafka fetch may begin with records that another instance has read for it; see {@link
 * AdoptingFetch}.
 */
public final class Fetcher implements FetchPlan<List<PartitionData>> {
  /** A fetch of more partitions than this is read on a worker thread. */
  private static final int MANY_PARTITIONS = 256;

  /**
   * A fetch that converts more bytes than this to another record format runs on a worker. The value
   * is Kafka's default fetch size per partition.
   */
  private static final int MANY_BYTES = 1 << 20;

  /** Memory counts as plentiful while the buffer pool's limit per response exceeds this size. */
  private static final int AMPLE_BYTES = 256 << 10;

  /**
   * A read within this many offsets of the partition's end is assumed to be small, whatever its
   * byte limit is.
   */
  private static final int TAIL_OFFSETS = 256;

  private static final System.Logger LOG = System.getLogger(Fetcher.class.getName());

  /**
   * The limits of a fetch. Its {@code int} fields are unsigned.
   *
   * @param overheadBytes the size of the response without records
   * @param expandKafkaBatches whether to convert Kafka batches to native records before encoding
   */
  public record Limits(
      int maxWaitMs,
      int minBytes,
      int maxBytes,
      long overheadBytes,
      Api api,
      boolean expandKafkaBatches,
      Isolation isolation) {
    long waitNanos(DataPlane data) {
      long waitMs = Math.min(Integer.toUnsignedLong(maxWaitMs), data.limits().maxFetchWaitMs());
      return minBytes == 0 ? 0 : TimeUnit.MILLISECONDS.toNanos(waitMs);
    }
  }

  /**
   * The type of request, which decides the record format and how partitions share the byte limit.
   */
  public enum Api {
    /** Each fetch starts at a different partition. */
    NATIVE,
    /**
     * Like {@code NATIVE}, but every partition, not only the first, returns its first entry whole
     * even if that entry exceeds the byte limit.
     */
    NATIVE_V0,
    /** Like {@code NATIVE}, for one record of a share group; see {@link UnpackedRecords}. */
    ONE_RECORD,
    /**
     * Reads partitions in request order, as Kafka specifies. If the broker allows fewer bytes than
     * requested, the starting partition rotates instead.
     */
    KAFKA_FETCH,
    /** Like {@code KAFKA_FETCH}, at offsets that the coordinator has chosen. */
    KAFKA_SHARE_FETCH;

    private boolean isKafka() {
      return this == KAFKA_FETCH || this == KAFKA_SHARE_FETCH;
    }
  }

  /**
   * Records with which a response begins, as if their partitions were read first.
   *
   * @param parts by the index of their position, in ascending order
   * @param full whether they leave no space for other partitions
   */
  record HeadStart(Map<Integer, Part> parts, boolean full) {
    static final HeadStart NONE = new HeadStart(Map.of(), false);
  }

  /**
   * How one partition's entries get into the response.
   *
   * @param verbatim the entries are copied unchanged, without the encoder
   * @param sparse some offsets in the entries' range may have no record
   * @param spills the pool has no space for their copy, which goes to a temporary file
   * @param needsWorker the copy is too slow for the event loop that has read them
   */
  private record CopyPlan(boolean verbatim, boolean sparse, boolean spills, boolean needsWorker) {}

  private final DataPlane data;
  private final Fetches fetches;
  private final Requester session;
  private final List<Position> positions;
  private final FetchEncoder encoder;
  private final boolean converts;
  private final boolean firstEntryOfEach;
  private final Limits limits;
  private final int rotation;
  private final int budget;
  private final long minBytes;
  private boolean omitsRecords;

  /** Set if this fetcher reads ahead, for a request that has not arrived. */
  private @Nullable PreparedFetch preparing;

  // State of the current read.
  private boolean onWorker;
  private boolean needsWorker;
  private boolean complete;
  private boolean full;
  private int left;
  private long records;
  private long bytes;

  /** The part of {@link #bytes} that was read ahead, and so costs this thread no time. */
  private long headStartBytes;

  /** See {@link Fetches#plan}. */
  Fetcher(
      Fetches fetches,
      List<Position> positions,
      Limits limits,
      FetchEncoder encoder,
      int rotation,
      long totalMaxBytes) {
    this.fetches = fetches;
    this.session = fetches.session;
    this.data = session.data();
    this.positions = positions;
    this.encoder = encoder;
    this.converts = encoder.converts();
    this.firstEntryOfEach = limits.api == Api.NATIVE_V0;
    this.limits = limits;
    this.rotation = rotation;
    long asked = Math.min(Integer.toUnsignedLong(limits.maxBytes), data.limits().maxFetchBytes());
    long quota = session.fetchThrottle().rate(session.caller().principal());
    if (quota > 0) {
      // Allow half a second of quota, so that the throttle delay stays far below request timeouts.
      asked = Math.min(asked, Math.ceilDiv(quota, 2));
    }
    this.budget = (int) Math.clamp(data.limits().maxFrameBytes() - limits.overheadBytes, 0, asked);
    // Never wait for more than the response can hold.
    long most = Math.max(1, Math.min(totalMaxBytes, budget));
    this.minBytes = Math.min(Integer.toUnsignedLong(limits.minBytes), most);
  }

  @Override
  public List<Partition> watched() {
    List<Partition> watched = new ArrayList<>(positions.size());
    for (Position at : positions) {
      if (at.partition != null) {
        watched.add(at.partition);
      }
    }
    return watched;
  }

  @Override
  public boolean mayBlock() {
    return mayBlock(_ -> true);
  }

  /** Like {@link #mayBlock()}, for a read of only some positions. */
  boolean mayBlock(Predicate<Position> isRead) {
    boolean slow = positions.size() > MANY_PARTITIONS;
    long copied = 0;
    for (int i = 0; i < positions.size() && !slow; i++) {
      Position at = positions.get(i);
      if (at.partition != null
          && at.offset < limits.isolation.end(at.partition)
          && isRead.test(at)) {
        boolean tailing = limits.isolation.end(at.partition) - at.offset <= TAIL_OFFSETS;
        copied += converts && !tailing ? at.maxBytes(budget) : 0;
        slow =
            copied > MANY_BYTES
                || expands(at.partition)
                || at.partition.readMayBlock(at.offset, at.maxBytes(budget));
      }
    }
    return slow;
  }

  @Override
  public void omitRecords() {
    omitsRecords = true;
  }

  @Override
  public boolean isForWorker() {
    return needsWorker;
  }

  @Override
  public boolean worthReading() {
    long available = 0;
    for (Position at : positions) {
      if (at.partition != null && at.awaitsBucket) {
        if (at.partition.downloads() != at.seenDownloads) {
          return true;
        }
      } else if (at.partition != null && limits.isolation.end(at.partition) != at.seenEnd) {
        at.seenEnd = limits.isolation.end(at.partition);
        at.availableBytes = measure(at, at.partition);
      }
      available += at.availableBytes;
    }
    return available >= minBytes;
  }

  /**
   * Returns the bytes available. If only a real read can tell, returns {@code minBytes}, which
   * triggers that read.
   */
  private long measure(Position at, Partition partition) {
    if (at.offset >= at.seenEnd) {
      return 0;
    }
    int maxBytes = at.maxBytes(budget);
    try {
      if (minBytes > 1
          && !partition.readMayBlock(at.offset, maxBytes)
          && partition.readHere(at.offset, maxBytes, true).orElse(null)
              instanceof ReadResult.Entries(Blob blob, long nextOffset)) {
        blob.release();
        return nextOffset >= at.seenEnd ? blob.length() : minBytes;
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot size a parked fetch; the next read reports the error", e);
    }
    return minBytes;
  }

  @Override
  public Attempt<List<PartitionData>> read(boolean onWorker) {
    return read(onWorker, HeadStart.NONE);
  }

  Attempt<List<PartitionData>> read(boolean onWorker, HeadStart start) {
    this.onWorker = onWorker;
    return readUpTo(onWorker || converts ? room() : budget, start);
  }

  private Attempt<List<PartitionData>> readUpTo(int maxBytes, HeadStart start) {
    left = maxBytes;
    needsWorker = false;
    complete = false;
    records = 0;
    bytes = 0;
    long first = limits.api.isKafka() && left >= limits.maxBytes ? 0 : rotation;
    full = omitsRecords;
    boolean awaitsBucket = false;
    // While the fetch was parked, the ACLs or the connection's token may have changed.
    Access access = session.access();
    PartitionData[] results = new PartitionData[positions.size()];
    try {
      begin(start, results);
      for (int i = 0; i < results.length; i++) {
        int index = (int) ((first + i) % results.length);
        Position at = positions.get(index);
        if (results[index] == null) {
          full |= preparing != null && preparing.hasEnough(bytes);
          results[index] = count(at, readPartition(at, access));
          awaitsBucket |= at.awaitsBucket;
        }
      }
    } catch (RuntimeException | Error e) {
      discard(Arrays.stream(results).filter(Objects::nonNull).toList());
      throw e;
    }
    if (needsWorker && headStartBytes > 0) {
      // A worker would read the head start again. The next response begins with the rest.
      needsWorker = false;
      complete = true;
    }
    awaitsBucket &= bytes == 0 && !complete;
    complete |= bytes >= minBytes && !awaitsBucket;
    return new Attempt<>(Arrays.asList(results), complete, awaitsBucket, records, bytes);
  }

  private PartitionData count(Position at, PartitionData result) {
    int length = result.records().length();
    at.availableBytes = length;
    bytes += length;
    left = Math.max(0, left - length);
    complete |= result.error() != BrokerError.NONE && !at.awaitsBucket;
    return result;
  }

  private void begin(HeadStart start, PartitionData[] results) {
    for (var entry : start.parts.entrySet()) {
      Position at = positions.get(entry.getKey());
      PartitionData read = entry.getValue().data();
      at.records = entry.getValue().records();
      Partition partition = Objects.requireNonNull(at.partition);
      results[entry.getKey()] = count(at, accept(at, partition, read.records(), read.to()));
    }
    headStartBytes = bytes;
    full |= start.full;
    complete |= start.full;
  }

  /** Returns the error that the request gets for a partition at any offset, or null. */
  private @Nullable PartitionData refusal(Position at, Access access) {
    Partition partition = at.partition;
    if (at.denied || (partition != null && access.denies(READ, TOPIC, at.topic))) {
      return new PartitionData(BrokerError.FORBIDDEN, 0, 0, 0, 0, 0, 0, Bytes.EMPTY);
    }
    if (partition == null || data.topics().partition(partition.id()).isEmpty()) {
      return new PartitionData(BrokerError.UNKNOWN_TOPIC, 0, 0, 0, 0, 0, 0, Bytes.EMPTY);
    }
    // Save these before the read, so that records arriving during it count as new.
    at.seenEnd = limits.isolation.end(partition);
    at.seenDownloads = partition.downloads();
    PartitionStore.Snapshot now = partition.snapshot();
    if (now.readable() && Integer.compareUnsigned(at.lastEpoch, now.epoch()) > 0) {
      return result(partition, BrokerError.LOG_TRUNCATED, now.epoch(), now.end(), Bytes.EMPTY);
    }
    LeaderEpochs epochs = data.epochs();
    if (epochs.fences(partition.id(), at.leaderEpoch)) {
      return failed(partition, BrokerError.LOG_TRUNCATED);
    }
    OptionalLong lost =
        limits.isolation == Isolation.NATIVE
            ? fetches.divergence.find(epochs, partition, at.offset, at.lastEpoch)
            : OptionalLong.empty();
    return lost.isEmpty()
        ? null
        : result(partition, BrokerError.LOG_TRUNCATED, at.lastEpoch, lost.getAsLong(), Bytes.EMPTY);
  }

  private PartitionData readPartition(Position at, Access access) {
    at.awaitsBucket = false;
    PartitionData refusal = refusal(at, access);
    if (refusal != null) {
      return refusal;
    }
    Partition partition = Objects.requireNonNull(at.partition);
    PartitionStore.Snapshot now = partition.snapshot();
    boolean paused = limits.api == Api.KAFKA_FETCH && partition.areFetchesPaused();
    // A client without a fetch session names all of its partitions, and most have nothing new.
    boolean atEnd = at.offset == now.end() && !now.isOffline();
    // Once the response is full, skip the index lookup and file read of each remaining partition.
    boolean deferred = full && now.readable() && at.offset >= now.start() && at.offset < at.seenEnd;
    if (paused || atEnd || deferred) {
      return noRecords(at, partition);
    }
    try (ScratchMemory scratch = ScratchMemory.open()) {
      if (at.offset < 0) {
        return failed(partition, BrokerError.OFFSET_OUT_OF_RANGE);
      }
      // On a worker, readFor keeps the read from waiting for a download from the bucket. A read on
      // an event loop never reaches the bucket.
      return onWorker
          ? partition.readFor(fetches.coldReader, () -> readRecords(at, partition, scratch))
          : readRecords(at, partition, scratch);
    } catch (DownloadPendingException e) {
      at.awaitsBucket = true;
      return noRecords(at, partition);
    } catch (BucketException e) {
      at.awaitsBucket = true;
      return failed(partition, BrokerError.BUCKET_UNAVAILABLE);
    } catch (IOException | UncheckedIOException | CorruptEntryException e) {
      return failed(partition, data.locator().onReadFailed(LOG, "Reading", partition, e));
    }
  }

  private PartitionData readRecords(Position at, Partition partition, ScratchMemory scratch)
      throws IOException {
    int maxBytes = at.maxBytes(left);
    boolean cold =
        onWorker
            && !encoder.converts(partition)
            && !expands(partition)
            && partition.readMayBlock(at.offset, maxBytes);
    while (left > 0 || !firstEntryOfEach) {
      CommittedRead read =
          limits.api == Api.ONE_RECORD && onWorker && expands(partition)
              ? readOneRecord(partition, at.offset, scratch)
              : readLog(partition, at.offset, maxBytes, maxBytes, scratch);
      switch (read.result()) {
        case ReadResult.Entries entries -> {
          if (preparing != null && entries.blob().length() > left) {
            // One batch exceeds the spare memory. The request itself must read it.
            entries.blob().release();
            preparing.drop();
            return noRecords(at, partition);
          }
          CopyPlan plan = planCopy(at, partition, entries, cold);
          if (plan.needsWorker) {
            entries.blob().release();
            needsWorker = true;
            return noRecords(at, partition);
          }
          if (plan.spills) {
            scratch.acquire();
          }
          Optional<PartitionData> response;
          try {
            response = copy(at, partition, entries, read.aborted(), plan);
          } catch (CorruptEntryException e) {
            return onCorruption(at, partition, e);
          }
          if (response.isPresent()) {
            return response.get();
          }
          at.offset = entries.nextOffset();
        }
        case ReadResult.Damaged(long from, long to) -> {
          return result(partition, BrokerError.DAMAGED_RANGE, from, to, Bytes.EMPTY);
        }
        case ReadResult.OutOfRange _ -> {
          return failed(partition, BrokerError.OFFSET_OUT_OF_RANGE);
        }
        case ReadResult.Offline _ -> {
          return failed(partition, BrokerError.STORAGE_FAILED);
        }
      }
    }
    return noRecords(at, partition);
  }

  /**
   * Lets the log record the corruption that an encoder has found, so that it is reported and can be
   * repaired. A read of one byte makes the log verify the entry, which may scan its segment.
   */
  private PartitionData onCorruption(Position at, Partition partition, CorruptEntryException found)
      throws IOException {
    if (!onWorker) {
      needsWorker = true;
      return noRecords(at, partition);
    }
    if (partition.read(found.offset(), 1, true) instanceof ReadResult.Entries entries) {
      entries.blob().release();
    }
    throw found;
  }

  /** Decides how the entries get into the response, and changes nothing. */
  private CopyPlan planCopy(
      Position at, Partition partition, ReadResult.Entries entries, boolean cold) {
    Blob stored = entries.blob();
    boolean converted = encoder.converts(partition) || stored instanceof ExpandedRecords;
    // If some offsets have no record, the entries are copied to memory to count their records.
    boolean sparse = FetchedRecords.isSparse(stored, entries.nextOffset() - at.offset);
    // Cold data (probably not in the page cache) is copied too, because sendfile would block the
    // event loop on the disk.
    boolean verbatim = cold || (sparse && !converted);
    boolean copies = converted || verbatim;
    boolean spills = copies && preparing == null && !data.pool().hasSpaceFor(stored.length());
    boolean slow = spills || (copies && bytes - headStartBytes + stored.length() > MANY_BYTES);
    return new CopyPlan(verbatim, sparse, spills, slow && !onWorker);
  }

  /**
   * Puts the entries into the response, or releases them.
   *
   * @return empty if the encoder omitted all of them, so that the read continues after them
   */
  private Optional<PartitionData> copy(
      Position at,
      Partition partition,
      ReadResult.Entries entries,
      Predicate<BatchMarker> aborted,
      CopyPlan plan)
      throws IOException {
    Blob stored = entries.blob();
    long next = entries.nextOffset();
    at.records = 0;
    if (stored.length() == 0) {
      return Optional.of(accept(at, partition, stored, next));
    }
    // Check before copying, so that this copy's memory does not make the pool look exhausted.
    boolean exhausted = plan.spills && data.pool().isExhausted();
    Blob encoded =
        plan.verbatim
            ? data.pool().copy(stored, ByteBuffer::limit)
            : encoder.encode(stored, partition, at.offset, aborted);
    if (encoded.length() == 0) {
      encoded.release();
      return Optional.empty();
    }
    at.records = countRecords(at, encoded, next, plan.sparse);
    Blob out = plan.spills ? spill(encoded, exhausted) : pooled(encoded);
    return Optional.of(
        out.length() == 0 ? noRecords(at, partition) : accept(at, partition, out, next));
  }

  private long countRecords(Position at, Blob encoded, long next, boolean sparse) {
    if (limits.api.isKafka()) {
      return FetchedRecords.inKafkaBatches(encoded, at.offset, at.wantedEnd);
    }
    long wanted = Math.max(0, Math.min(next, at.wantedEnd) - at.offset);
    return sparse ? FetchedRecords.inEntries(encoded, at.offset) : wanted;
  }

  /** Counts a partition's records toward the current read. */
  private PartitionData accept(Position at, Partition partition, Blob out, long next) {
    boolean hasMore = next < at.seenEnd;
    // Records that do not fit now will not fit later, so waiting cannot help.
    complete |= hasMore;
    full |= limits.api.isKafka() && out.length() > 0 && hasMore && at.maxBytes(left) == left;
    records += at.records;
    return result(partition, BrokerError.NONE, 0, next, out);
  }

  /**
   * Returns how many bytes this read may copy. Kafka consumers keep only one fetch in flight, so
   * they get twice the pool's usual limit per response while memory is plentiful.
   */
  int room() {
    long room = data.pool().room();
    return (int) Math.min(budget, limits.api.isKafka() && room > AMPLE_BYTES ? 2 * room : room);
  }

  /**
   * Moves copied records to a temporary file, so that a slow consumer holds no memory. If that
   * fails, keeps them in memory or, if memory is {@code exhausted}, drops them for a later read to
   * retry.
   */
  private Blob spill(Blob copy, boolean exhausted) throws IOException {
    Optional<Blob> file = data.pool().spill(FetchedRecords.content(copy));
    if (file.isEmpty() && !exhausted) {
      return pooled(copy);
    }
    copy.release();
    return file.orElse(Bytes.EMPTY);
  }

  private Blob pooled(Blob records) throws IOException {
    return records instanceof ExpandedRecords
        ? data.pool().copy(records, ByteBuffer::limit)
        : records;
  }

  private CommittedRead readOneRecord(Partition partition, long offset, ScratchMemory scratch)
      throws IOException {
    UnpackedRecords unpacked = fetches.shared.unpacked;
    var source = new UnpackedRecords.Source(partition, partition.revision(), limits.isolation);
    Optional<ReadResult> kept = unpacked.take(source, offset);
    if (kept.isPresent()) {
      return new CommittedRead(kept.get());
    }
    CommittedRead read = readLog(partition, offset, 1, UnpackedRecords.MAX_BYTES, scratch);
    return read.result() instanceof ReadResult.Entries(ExpandedRecords records, long end)
            && end > offset + 1
        ? new CommittedRead(unpacked.keepRest(data, source, offset, records, end))
        : read;
  }

  private CommittedRead readLog(
      Partition partition, long offset, int maxBytes, int maxExpandedBytes, ScratchMemory scratch)
      throws IOException {
    boolean firstWhole = firstEntryOfEach || bytes == 0;
    Optional<CommittedRead> read;
    if (limits.isolation != Isolation.READ_UNCOMMITTED) {
      read = partition.readCommitted(offset, maxBytes, firstWhole, onWorker);
    } else if (onWorker) {
      read = Optional.of(new CommittedRead(partition.read(offset, maxBytes, firstWhole)));
    } else {
      read = partition.readHere(offset, maxBytes, firstWhole).map(CommittedRead::new);
    }
    // Check for Kafka batches after the read, because the read may have found the log's first one.
    if (expands(partition)
        && read.isPresent()
        && read.get().result() instanceof ReadResult.Entries(Blob stored, long _)
        && stored.length() > 0) {
      if (onWorker) {
        scratch.require(stored.length());
        return new CommittedRead(
            expand(stored, offset, maxExpandedBytes, firstWhole, read.get().aborted()));
      }
      stored.release();
      read = Optional.empty();
    }
    needsWorker |= read.isEmpty() && !onWorker;
    return read.orElseGet(() -> new CommittedRead(new ReadResult.Entries(Bytes.EMPTY, offset)));
  }

  private boolean expands(Partition partition) {
    return partition.hasKafkaBatches()
        && (limits.expandKafkaBatches
            || (limits.isolation == Isolation.NATIVE && partition.transactionIndex().inUse()));
  }

  private ReadResult expand(
      Blob stored, long offset, int maxBytes, boolean firstWhole, Predicate<BatchMarker> aborted)
      throws IOException {
    BufferPool.Loan in = data.pool().copy(stored, ByteBuffer::limit);
    Blob expanded = Bytes.EMPTY;
    try {
      OutputBuffer out = new OutputBuffer(in.length());
      expanded = new ExpandedRecords(out);
      long next = BatchExpansion.expand(in.buffer(), offset, maxBytes, firstWhole, aborted, out);
      if (out.size() == 0) {
        return new ReadResult.Entries(Bytes.EMPTY, next);
      }
      ReadResult result = new ReadResult.Entries(expanded, next);
      expanded = Bytes.EMPTY; // The caller releases it.
      return result;
    } finally {
      expanded.release();
      in.release();
    }
  }

  private PartitionData noRecords(Position at, Partition partition) {
    return result(partition, BrokerError.NONE, 0, at.offset, Bytes.EMPTY);
  }

  private PartitionData failed(Partition partition, BrokerError error) {
    return result(partition, error, 0, 0, Bytes.EMPTY);
  }

  private PartitionData result(
      Partition partition, BrokerError error, long from, long to, Blob records) {
    PartitionStore.Snapshot now = partition.snapshot();
    long stable = partition.lastStableOffset();
    // The high watermark is read last, so that it is never below the reported log start or the
    // returned records.
    return new PartitionData(
        error,
        limits.isolation.highWatermark(partition),
        stable,
        now.start(),
        now.epoch(),
        from,
        to,
        records);
  }

  @Override
  public void onResponse(List<PartitionData> response) {
    for (int i = 0; i < response.size(); i++) {
      Position at = positions.get(i);
      PartitionData read = response.get(i);
      if (at.partition != null && read.records().length() > 0) {
        data.observer().onPartitionFetched(at.partition.id(), at.records, read.records().length());
      }
    }
  }

  /** Returns where a read would now find records, in request order. */
  List<Cursor> backlog() {
    Access access = session.access();
    List<Cursor> backlog = new ArrayList<>();
    for (Position at : positions) {
      if (at.partition != null
          && refusal(at, access) == null
          && !at.partition.areFetchesPaused()
          && at.offset >= at.partition.snapshot().start()
          && at.offset < at.seenEnd) {
        backlog.add(cursor(at, at.offset));
      }
    }
    return backlog;
  }

  Cursor cursor(Position at, long offset) {
    Partition partition = Objects.requireNonNull(at.partition);
    return new Cursor(
        partition,
        at.topic,
        offset,
        at.maxBytes,
        limits.isolation,
        partition.revision(),
        data.epochs().current(partition.id()));
  }

  /** Whether the client's own limit applies, so that the order of its partitions matters. */
  boolean readsInRequestOrder() {
    return room() >= limits.maxBytes;
  }

  /** Returns the most bytes of records that the request and its quota allow. */
  int budget() {
    return budget;
  }

  /** Returns a fetcher with the same limits, for {@link #readAhead}. */
  Fetcher continuedAt(List<Cursor> cursors, BufferSource buffers, Runnable onUncounted) {
    List<Position> next = cursors.stream().map(Position::new).toList();
    return new Fetcher(
        fetches, next, limits, encoder.forReadAhead(buffers, onUncounted), 0, budget);
  }

  /** Reads on a worker, for a request that has not arrived. */
  List<Part> readAhead(PreparedFetch target, int maxBytes) {
    preparing = target;
    onWorker = true;
    List<PartitionData> read = readUpTo(maxBytes, HeadStart.NONE).response();
    return IntStream.range(0, read.size())
        .mapToObj(i -> new Part(read.get(i), positions.get(i).records))
        .toList();
  }

  @Override
  public void discard(List<PartitionData> response) {
    response.forEach(partition -> partition.records().release());
  }
}
