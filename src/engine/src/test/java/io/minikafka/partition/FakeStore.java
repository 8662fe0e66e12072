package io.minikafka.partition;

import io.minikafka.Pressure;
import io.minikafka.codec.Blob;
import io.minikafka.codec.Bytes;
import io.minikafka.partition.admin.DamagedRange;
import io.minikafka.partition.admin.Repair;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.partition.admin.RepairResult;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory store whose durability and failures the test controls. It checks the caller's side
 * of the contract: one appender at a time, consecutive offsets, and no writes after {@link #close}.
 * Any thread.
 */
public class FakeStore implements PartitionStore {
  /** An appended batch with a copy of its bytes, which a test may corrupt. */
  public record Batch(StampedBatch batch, ByteBuffer bytes) {}

  /** Throws the failure of an operation. */
  @FunctionalInterface
  public interface Fault {
    void inject() throws IOException;
  }

  private record IndexEntry(long offset, int span, long timestamp, long position, int bytes) {}

  // What the store was asked to do.
  public final List<Batch> batches = Collections.synchronizedList(new ArrayList<>());
  public final List<Integer> batchesPerAppend = Collections.synchronizedList(new ArrayList<>());
  public final List<StoreSettings> configured = Collections.synchronizedList(new ArrayList<>());
  public final AtomicInteger flushes = new AtomicInteger();
  public final AtomicInteger reads = new AtomicInteger();
  public final AtomicInteger lookups = new AtomicInteger();
  volatile boolean closed;

  // Set by tests.
  public volatile boolean forceOnFlush;
  public volatile IntPredicate mayBlock = _ -> false;
  public volatile boolean cold;
  public volatile boolean kafkaBatches;
  public volatile Pressure pressure = Pressure.NONE;
  volatile Runnable duringAppend = () -> {};
  public volatile Optional<Fault> appendFault = Optional.empty();
  public volatile Fault beforeFileAccess = () -> {};
  public volatile Optional<IOException> readFailure = Optional.empty();
  public volatile Optional<RuntimeException> readBug = Optional.empty();
  public volatile Optional<IOException> closeFailure = Optional.empty();
  public volatile Optional<ReadResult> readResult = Optional.empty();
  public volatile Optional<TimeLookup> lookupResult = Optional.empty();

  private final FakeMaintenance maintenance = new FakeMaintenance();
  private final AtomicBoolean appending = new AtomicBoolean();
  private volatile Snapshot snapshot;
  private volatile @Nullable Listener listener;

  // Guarded by this.
  private final List<IndexEntry> index = new ArrayList<>();
  private long size;

  public FakeStore() {
    this(new Snapshot(1, 0, 0, 0, Long.MIN_VALUE, "", true));
  }

  public FakeStore(Snapshot opened) {
    snapshot = opened;
  }

  @Override
  public Snapshot snapshot() {
    return snapshot;
  }

  @Override
  public boolean appendMayBlock(int bytes) {
    return mayBlock.test(bytes);
  }

  @Override
  public void prepareFirstAppend(CheckedBatch batch, Runnable done) {
    done.run();
  }

  @Override
  public boolean idempotentAppendMayBlock() {
    return false;
  }

  @Override
  public long resumeOffset() {
    return 0;
  }

  @Override
  public boolean requiresFsync() {
    return false;
  }

  @Override
  public boolean hasKafkaBatches() {
    return kafkaBatches;
  }

  @Override
  public Optional<ProducerStates> producers() {
    return Optional.empty();
  }

  @Override
  public TransactionIndex transactions() {
    return new NoTransactions();
  }

  @Override
  public void append(List<StampedBatch> appended) throws IOException {
    if (!appending.compareAndSet(false, true)) {
      throw new AssertionError("two appenders at once");
    }
    try {
      duringAppend.run();
      if (closed) {
        throw new StoreOfflineException("closed");
      }
      if (appendFault.isPresent()) {
        appendFault.get().inject();
      }
      write(appended);
      batchesPerAppend.add(appended.size());
    } finally {
      appending.set(false);
    }
  }

  /** Appends entries unchecked, for example a gap, and makes them durable. */
  public void appendRaw(ByteBuffer entries, long nextOffset) throws IOException {
    Snapshot now = snapshot;
    int span = (int) (nextOffset - now.end());
    write(
        List.of(
            new StampedBatch(
                entries,
                entries.position(),
                entries.remaining(),
                now.end(),
                span,
                0,
                now.lastAppendTime())));
    force();
  }

  private synchronized void write(List<StampedBatch> appended) throws IOException {
    Snapshot was = snapshot;
    long end = was.end();
    long time = was.lastAppendTime();
    for (StampedBatch batch : appended) {
      if (batch.baseOffset() != end || batch.appendTime() < time) {
        throw new AssertionError("%s does not follow offset %d".formatted(batch, end));
      }
      end = batch.nextOffset();
      time = batch.appendTime();
      ByteBuffer in =
          batch.buffer().slice(batch.markerAt(), batch.bytes()).order(ByteOrder.LITTLE_ENDIAN);
      writeBytes(batch, in.duplicate(), size);
      for (int at = 0; at < in.limit(); at += Entry.bytes(in, at)) {
        index.add(
            new IndexEntry(
                Entry.offset(in, at),
                Entry.span(in, at),
                Entry.timestamp(in, at),
                size + at,
                Entry.bytes(in, at)));
      }
      size += batch.bytes();
    }
    snapshot =
        new Snapshot(was.epoch(), was.start(), was.durable(), end, time, was.offline(), true);
  }

  /** Override together with {@link #readBytes} to keep the bytes elsewhere. */
  void writeBytes(StampedBatch batch, ByteBuffer bytes, long position) throws IOException {
    ByteBuffer copy = ByteBuffer.allocate(bytes.remaining()).order(ByteOrder.LITTLE_ENDIAN);
    batches.add(new Batch(batch, copy.put(bytes).flip()));
  }

  Blob readBytes(long position, int length) throws IOException {
    ByteBuffer out = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    long skip = position;
    for (Batch batch : batches) {
      int from = (int) Math.min(skip, batch.bytes.limit());
      skip -= from;
      out.put(batch.bytes.slice(from, Math.min(batch.bytes.limit() - from, out.remaining())));
    }
    return Bytes.of(out.flip());
  }

  @Override
  public void flush(int appends) {
    flushes.incrementAndGet();
    if (forceOnFlush) {
      force();
    }
  }

  /** Completes an fsync of everything appended. */
  public void force() {
    forceTo(snapshot.end());
  }

  void forceTo(long offset) {
    forceSilently(offset);
    notifyDurable();
  }

  /** Publishes a durable offset without calling the listener yet. */
  synchronized void forceSilently(long offset) {
    publish(snapshot.start(), Math.max(snapshot.durable(), offset));
  }

  void notifyDurable() {
    if (listener != null) {
      listener.onDurable(snapshot.durable());
    }
  }

  /** Unlike {@link #trimTo}, this can lower the log start, and it does not call the listener. */
  public synchronized void setLogStart(long offset) {
    publish(offset, snapshot.durable());
  }

  private synchronized void publish(long start, long durable) {
    Snapshot was = snapshot;
    snapshot =
        new Snapshot(
            was.epoch(), start, durable, was.end(), was.lastAppendTime(), was.offline(), true);
  }

  public void goOffline(String reason) {
    synchronized (this) {
      snapshot = snapshot.withOffline(reason);
    }
    appendFault =
        Optional.of(() -> {
          throw new StoreOfflineException(reason);
        });
    if (listener != null) {
      listener.onOffline(reason);
    }
  }

  @Override
  public ReadResult read(long offset, int maxBytes, boolean atLeastOne, long limitOffset)
      throws IOException {
    reads.incrementAndGet();
    failRead();
    if (readResult.isPresent()) {
      return readResult.get();
    }
    long start = snapshot.start();
    return offset < start || offset > limitOffset
        ? new ReadResult.OutOfRange(start, limitOffset)
        : slice(offset, maxBytes, atLeastOne, limitOffset);
  }

  private void failRead() throws IOException {
    beforeFileAccess.inject();
    if (readFailure.isPresent()) {
      throw readFailure.get();
    }
    if (readBug.isPresent()) {
      throw readBug.get();
    }
  }

  private synchronized ReadResult slice(
      long offset, int maxBytes, boolean atLeastOne, long limitOffset) throws IOException {
    int first = 0;
    while (first < index.size()
        && (index.get(first).span == 0
            || index.get(first).offset + index.get(first).span <= offset)) {
      first++;
    }
    if (first > 0 && index.get(first - 1).span == 0) {
      first--;
    }
    long from = first < index.size() ? index.get(first).position : size;
    int length = 0;
    long next = offset;
    for (IndexEntry entry : index.subList(first, index.size())) {
      long through = entry.position + entry.bytes - from;
      if (entry.offset >= limitOffset || (through > maxBytes && !(atLeastOne && length == 0))) {
        break;
      }
      if (entry.span > 0) {
        length = (int) through;
        next = entry.offset + entry.span;
      }
    }
    return new ReadResult.Entries(length == 0 ? Bytes.EMPTY : readBytes(from, length), next);
  }

  @Override
  public int revision() {
    return snapshot().epoch();
  }

  @Override
  public boolean readMayBlock(long offset, int maxBytes) {
    return cold;
  }

  @Override
  public Optional<ReadResult> readHere(
      long offset, int maxBytes, boolean atLeastOne, long limitOffset) throws IOException {
    return Optional.of(read(offset, maxBytes, atLeastOne, limitOffset));
  }

  @Override
  public synchronized TimeLookup offsetForTime(long timestamp, long limitOffset)
      throws IOException {
    lookups.incrementAndGet();
    failRead();
    return lookupResult
        .or(() -> records(limitOffset).filter(r -> r.timestamp() >= timestamp).findFirst())
        .orElse(TimeLookup.NONE);
  }

  @Override
  public synchronized TimeLookup latestTimestamp(long limitOffset) {
    return records(limitOffset)
        .max(Comparator.comparingLong(TimeLookup::timestamp))
        .orElse(TimeLookup.NONE);
  }

  private Stream<TimeLookup> records(long limitOffset) {
    return index.stream()
        .filter(entry -> entry.span > 0 && entry.offset < limitOffset)
        .map(entry -> new TimeLookup(entry.offset, entry.timestamp));
  }

  @Override
  public AppendTimeLookup appendTime(long offset, long limitOffset) {
    return new AppendTimeLookup.Unknown();
  }

  @Override
  public void prepareTrim(long offset) throws IOException {
    beforeFileAccess.inject();
  }

  @Override
  public void trimTo(long offset) {
    synchronized (this) {
      publish(Math.max(snapshot.start(), offset), snapshot.durable());
    }
    if (listener != null) {
      listener.onStart(snapshot.start());
    }
  }

  /** Treats any offset as corrupt. {@code CUT} truncates there; {@code SKIP} changes nothing. */
  @Override
  public RepairResult repair(RepairAction action, long offset, boolean validateOnly) {
    long end = action == RepairAction.CUT ? offset : snapshot.end();
    if (action == RepairAction.CUT && !validateOnly) {
      truncate(end);
    }
    if (listener != null && !validateOnly) {
      listener.onRepaired(end);
    }
    DamagedRange range = new DamagedRange(offset, offset + 1, 0, 0, 0, "corrupt", 0);
    return new RepairResult.Done(
        new Repair(action, range, offset, offset + 1, end, 0, List.of(), List.of(), List.of()));
  }

  private synchronized void truncate(long end) {
    while (!index.isEmpty() && index.getLast().offset >= end) {
      size = index.removeLast().position;
    }
    batches.removeIf(stored -> stored.batch.nextOffset() > end);
    Snapshot was = snapshot;
    snapshot =
        new Snapshot(
            was.epoch() + 1,
            was.start(),
            Math.min(was.durable(), end),
            end,
            was.lastAppendTime(),
            "",
            true);
  }

  @Override
  public FakeMaintenance maintenance() {
    return maintenance;
  }

  @Override
  public Pressure pressure() {
    return pressure;
  }

  @Override
  public void configure(StoreSettings settings) {
    if (closed) {
      throw new IllegalStateException("closed");
    }
    configured.add(settings);
  }

  @Override
  public void listen(Listener listener) {
    this.listener = listener;
  }

  @Override
  public void close() throws IOException {
    if (closed) {
      throw new IllegalStateException("closed twice");
    }
    closed = true;
    if (closeFailure.isPresent()) {
      throw closeFailure.get();
    }
    force();
  }
}
