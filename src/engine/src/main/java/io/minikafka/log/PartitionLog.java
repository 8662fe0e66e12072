package io.minikafka.log;

import io.minikafka.Pressure;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.kafkabatch.TransactionFlags;
import io.minikafka.log.compact.FirstSegmentRewrite;
import io.minikafka.log.compact.LogCleaner;
import io.minikafka.log.compact.LogCompactor;
import io.minikafka.log.file.CompactionHistory;
import io.minikafka.log.file.DamageRange;
import io.minikafka.log.file.StorageMode;
import io.minikafka.log.flush.FlushScheduler;
import io.minikafka.log.flush.LogFlusher;
import io.minikafka.log.flush.UnflushedBytes;
import io.minikafka.log.producer.ProducerRegistry;
import io.minikafka.log.read.LogReader;
import io.minikafka.log.read.LogTimes;
import io.minikafka.log.read.ProducerReplay;
import io.minikafka.log.read.SegmentListing;
import io.minikafka.log.read.TransactionReplay;
import io.minikafka.log.repair.LogRepair;
import io.minikafka.log.repair.LogScrub;
import io.minikafka.log.retention.RetainedLog;
import io.minikafka.log.segment.ActiveSegment;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.log.write.FirstSegmentRounds;
import io.minikafka.log.write.KafkaBatchFlag;
import io.minikafka.log.write.LogTrimmer;
import io.minikafka.log.write.LogWriter;
import io.minikafka.log.write.RemoteRetention;
import io.minikafka.partition.AppendTimeLookup;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.ProducerStates;
import io.minikafka.partition.ReadResult;
import io.minikafka.partition.Retention;
import io.minikafka.partition.StampedBatch;
import io.minikafka.partition.StorageExhaustedException;
import io.minikafka.partition.StoreSettings;
import io.minikafka.partition.TimeLookup;
import io.minikafka.partition.TransactionIndex;
import io.minikafka.partition.admin.DamagedRange;
import io.minikafka.partition.admin.DeletionOutlook;
import io.minikafka.partition.admin.LogCheck;
import io.minikafka.partition.admin.LogMaintenance;
import io.minikafka.partition.admin.LogStats;
import io.minikafka.partition.admin.ObsoleteRecords;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.partition.admin.RepairResult;
import io.minikafka.partition.admin.SegmentDescription;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CheckedBatch;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The log of one partition.
 *
 * <p>{@link LogDirectory} opens the log after recovery. A new log has no directory or files until
 * its first append. {@link #close} fsyncs the log if possible. Bytes that a reader still holds stay
 * readable after the close.
 *
 * <p>Three components advance the log's offsets independently: {@link LogWriter} the log end,
 * {@link LogFlusher} the durable offset, and {@link LogTrimmer} the log start. Readers use the last
 * published {@link LogState}. {@link PartitionStore} states the threading rules.
 *
 * <p>A failed append is rolled back. If the rollback must truncate bytes, it raises the log epoch,
 * a counter stored in batch headers. If that truncation fails, the log goes offline until a
 * restart; see {@link RestartCheck}. A failed fsync takes the whole data directory offline.
 */
public final class PartitionLog implements PartitionStore, LogMaintenance, RetainedLog {
  private final OpenLog log;
  private final KafkaBatchFlag kafkaBatches;
  private final LogWriter writer;
  private final LogFlusher flusher;
  private final LogReader reader;
  private final LogTimes times;
  private final LogTrimmer trimmer;
  private final RemoteRetention remoteRetention;
  private final LogCompactor compactor;
  private final LogCleaner cleaner;
  private final LogRepair repair;
  private final DeletedSegmentCheck deletedSegments;
  private final Runnable onClosed;
  private final StorageMode mode;

  /** Retention has been handed to the worker. */
  private final AtomicBoolean retaining = new AtomicBoolean();

  /**
   * @param onClosed runs once, when the log has closed. Files that are still being read close
   *     later.
   */
  PartitionLog(
      OpenLog log,
      LogCleaner cleaner,
      FirstSegmentRounds firstSegments,
      FlushScheduler flushes,
      UnflushedBytes unflushed,
      Runnable onClosed) {
    this.cleaner = cleaner;
    this.log = log;
    this.kafkaBatches = new KafkaBatchFlag(log);
    this.writer = new LogWriter(log, kafkaBatches, firstSegments);
    this.flusher = new LogFlusher(log, flushes, unflushed, this::onSealedFlushed);
    this.compactor = new LogCompactor(log);
    this.repair = new LogRepair(log, writer, flusher, compactor, this::onNewEnd);
    this.reader = new LogReader(log);
    this.times = new LogTimes(log);
    this.trimmer = new LogTrimmer(log);
    this.remoteRetention = new RemoteRetention(log, trimmer, times);
    this.deletedSegments = new DeletedSegmentCheck(log);
    this.onClosed = onClosed;
    this.mode = log.context().mode();
    log.transactions().load(kafkaBatches.isSet(), new TransactionReplay(log));
    log.segments().accountActiveIndexes();
  }

  private void onNewEnd() {
    log.dropMarksBeyondEnd();
    ProducerReplay.run(log);
    log.transactions().onNewEnd();
  }

  @Override
  public TransactionIndex transactions() {
    return log.transactions();
  }

  @Override
  public OpenLog openLog() {
    return log;
  }

  @Override
  public Snapshot snapshot() {
    return log.state().snapshot();
  }

  @Override
  public long resumeOffset() {
    return log.context().resumeOffsets().of(log.id());
  }

  @Override
  public boolean requiresFsync() {
    return mode.requiresFsync();
  }

  @Override
  public boolean hasKafkaBatches() {
    return kafkaBatches.isSet() || log.transactions().inUse();
  }

  @Override
  public Optional<ProducerStates> producers() {
    return Optional.of(log.producers());
  }

  @Override
  public boolean idempotentAppendMayBlock() {
    return !log.context().producers().hasSnapshot();
  }

  @Override
  public boolean appendMayBlock(int bytes) {
    return writer.mayBlock(bytes)
        || mode.writeMayBlock(bytes)
        || isActiveEvicted()
        || trimmer.isOverdue()
        || log.context().producers().mustSaveBeforeAppend(log.producers(), false);
  }

  @Override
  public void prepareFirstAppend(CheckedBatch batch, Runnable done) {
    writer.prepareFirstAppend(batch, done);
  }

  @Override
  public void append(List<StampedBatch> batches) throws IOException {

    long bytes = 0;
    // Control batches may use reserved disk space, because they end transactions, and an open
    // transaction holds back retention.
    boolean onlyControl = true;
    for (StampedBatch batch : batches) {
      bytes += batch.bytes();
      onlyControl &=
          TransactionFlags.isControl(TransactionFlags.of(batch.buffer(), batch.markerAt()));
    }
    if (trimmer.isOverdue()) {
      // Size retention lags, because appends can be faster than deletions. Make this append wait
      // for it.
      flusher.flushNow();
      retain();
    }
    StoreSettings settings = log.settings();
    if (!settings.internal() && !onlyControl && !log.state().isOffline()) {
      log.context().freeSpace().claim(bytes);
    }
    List<SealedSegment> sealed = write(batches);
    log.segments().accountActiveIndexes();
    flusher.written(bytes);
    for (SealedSegment segment : sealed) {
      log.context().observer().onRoll(log.id(), segment.nextOffset());
    }
    rolled(sealed);
    if (!sealed.isEmpty()
        && settings.flushPolicy() != FlushPolicy.COMMIT
        && (settings.removesRecords()
            || (settings.remoteStorage() && log.context().bucket().isPresent()))) {
      // Retention, compaction and offload work only on durable segments.
      flusher.request(1);
    }
    retainIfDue();
  }

  /** Appends and keeps the producer state in step. */
  private List<SealedSegment> write(List<StampedBatch> batches) throws IOException {
    ProducerRegistry registry = log.context().producers();
    boolean idempotent = false;
    for (StampedBatch batch : batches) {
      idempotent |= batch.buffer().getLong(batch.markerAt() + BatchMarker.PRODUCER_ID) >= 0;
    }
    try {
      if (!log.state().isOffline()) {
        registry.saveBeforeAppend(log.producers(), idempotent);
      }
    } catch (DiskFullException | OpenFileLimitException e) {
      throw new StorageExhaustedException(String.valueOf(e.getMessage()), e);
    }
    List<SealedSegment> sealed = writer.append(batches);
    for (StampedBatch batch : batches) {
      log.producers().apply(BatchMarker.read(batch.buffer(), batch.markerAt()));
    }
    registry.changed();
    return sealed;
  }

  private void onSealedFlushed() {
    if (mode.evictsSegments() && log.transactions().inUse()) {
      // Save the transaction state, so that the cluster's next leader need not replay sealed
      // segments, which its local cache may have evicted.
      log.context().schedule(0, log.transactions()::save);
    }
    compactSoon();
    retainIfDue();
    remoteRetention.startIfDue();
  }

  private void retainIfDue() {
    if (trimmer.isDue() && retaining.compareAndSet(false, true)) {
      log.context()
          .worker()
          .execute(() -> {
            retaining.set(false);
            retain();
          });
    }
  }

  /** Saves the indexes of newly sealed segments on the worker. */
  private void rolled(List<SealedSegment> sealed) {
    if (!sealed.isEmpty()) {
      log.context()
          .worker()
          .execute(() -> {
            for (SealedSegment segment : sealed) {
              segment.saveIndexes();
              log.segments().used(segment);
            }
          });
    }
  }

  private void retain() {
    try {
      if (trimmer.announce()) {
        log.context().checkpoints().writeDurably();
        trimmer.apply();
      }
    } catch (IOException e) {
      // The next roll or retention check tries again.
      log.reportUpkeepFailure("retention", e);
    }
  }

  @Override
  public void flush(int appends) {
    flusher.request(appends);
  }

  @Override
  public ReadResult read(long offset, int maxBytes, boolean atLeastOne, long limitOffset)
      throws IOException {
    return reader.read(offset, maxBytes, atLeastOne, limitOffset);
  }

  @Override
  public Optional<ReadResult> readHere(
      long offset, int maxBytes, boolean atLeastOne, long limitOffset) throws IOException {
    return reader.readHere(offset, maxBytes, atLeastOne, limitOffset);
  }

  @Override
  public int revision() {
    return log.revision();
  }

  @Override
  public boolean readMayBlock(long offset, int maxBytes) {
    return reader.mayBlock(offset, maxBytes) || isActiveEvicted();
  }

  /**
   * In a cluster, local files are only a cache, which can lack the active segment after a restore
   * or a truncation. The next append downloads the segment.
   */
  private boolean isActiveEvicted() {
    ActiveSegment active = log.state().content().active();
    return mode.evictsSegments() && active != null && !active.out().isLocal();
  }

  @Override
  public TimeLookup offsetForTime(long timestamp, long limitOffset) throws IOException {
    return times.firstAtOrAfter(timestamp, limitOffset);
  }

  @Override
  public TimeLookup latestTimestamp(long limitOffset) throws IOException {
    return times.latest(limitOffset);
  }

  @Override
  public AppendTimeLookup appendTime(long offset, long limitOffset) throws IOException {
    return times.appended(offset, limitOffset);
  }

  @Override
  public DeletionOutlook deletionOutlook(long offset) throws IOException {
    return trimmer.outlook(offset);
  }

  @Override
  public int epoch() {
    return log.state().epoch().number();
  }

  @Override
  public OptionalLong findFinished(long needed) {
    OptionalLong start = OptionalLong.empty();
    try {
      // This comes first, because a roll can fail on the full disk that the deletion would free.
      start = trimmer.findFinished(needed);
      if (trimmer.needsRollForFinished(needed)) {
        roll();
      }
    } catch (IOException e) {
      log.reportUpkeepFailure("retention", e);
    }
    return start;
  }

  @Override
  public boolean announceFinished(long needed, int epoch) {
    try {
      return trimmer.announceFinished(needed, epoch);
    } catch (IOException e) {
      log.reportUpkeepFailure("retention", e);
      return false;
    }
  }

  @Override
  public void deleteAnnounced() {
    try {
      trimmer.complete();
    } catch (IOException e) {
      // The next retention check completes it.
      log.reportUpkeepFailure("retention", e);
    }
  }

  @Override
  public void prepareTrim(long offset) throws IOException {
    log.checkpoint().onStartRequested(offset);
    trimmer.prepare(offset);
  }

  @Override
  public void trimTo(long offset) throws IOException {
    log.checkpoint().onStartRequested(offset);
    trimmer.trimTo(offset);
    try {
      if (writer.rollEmptied()) {
        trimmer.apply();
      }
    } catch (DiskFullException | OpenFileLimitException e) {
      // Readers no longer see the records. Their space is freed after the next roll.
      System.getLogger(PartitionLog.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "Cannot free the disk space of deleted records in {0} yet: {1}",
              log.id(),
              e.getMessage());
    }
  }

  @Override
  public Pressure pressure() {
    return flusher.pressure();
  }

  @Override
  public void configure(StoreSettings settings) {
    StoreSettings before = log.settings();
    if (Retention.of(settings).isLowerThan(Retention.of(before))) {
      log.checkpoint().onRetentionLowered();
    }
    log.configure(settings);
    LogState now = log.state();
    if (now.durable() < now.end() && !before.equals(settings)) {
      // Flush now, so that pending records do not wait for the old policy's timer.
      flusher.request(1);
    }
  }

  @Override
  public void listen(Listener listener) {
    log.listen(listener);
  }

  /**
   * Rolls the active segment if it is too old, and checks whether retention can delete anything.
   *
   * @return whether to write a checkpoint and then call {@link #applyTrim}
   */
  public boolean housekeep(long nowMs) throws IOException {
    List<SealedSegment> sealed = writer.rollAged(nowMs);
    if (!sealed.isEmpty()) {
      rolled(sealed);
      flusher.request(1);
    }
    log.state().content().sealed().forEach(segment -> segment.hotBlocks().releaseIfCold());
    boolean announced = trimmer.announce();
    if (!announced) {
      remoteRetention.startIfDue();
    }
    return announced;
  }

  @Override
  public CompactionHistory compactions() throws IOException {
    return compactor.history();
  }

  @Override
  public void roll() throws IOException {
    ActiveSegment active = log.state().content().active();
    Optional<SealedSegment> sealed = active == null ? Optional.empty() : writer.seal(active);
    if (sealed.isPresent()) {
      rolled(List.of(sealed.get()));
      flusher.request(1);
    }
  }

  /** Removes the bytes of the records below the log start. Blocks. */
  void eraseBelowStart(FirstSegmentRewrite rewrite) throws IOException {
    LogState state = log.state();
    if (state.viewCount() == 0 || state.start() <= state.content().firstBase()) {
      return;
    }
    ActiveSegment active = state.content().active();
    if (active != null && active.baseOffset() < state.start()) {
      roll();
    }
    flusher.flushNow();
    trimmer.apply();
    rewrite.run(compactor);
  }

  @Override
  public void compactObsolete(ObsoleteRecords records) {
    log.setObsolete(records);
  }

  /** Requests a compaction, which runs only if one is due. Never blocks. */
  void compactSoon() {
    if (log.settings().cleanup().compacts()) {
      cleaner.request(compactor);
    }
  }

  /** See {@link DeletedSegmentCheck#run}. */
  boolean checkWrittenSegments() {
    return deletedSegments.run();
  }

  void applyTrim() throws IOException {
    trimmer.apply();
    remoteRetention.startIfDue();
  }

  @Override
  public LogMaintenance maintenance() {
    return this;
  }

  @Override
  public Optional<LogStats> stats() {
    LogState now = log.state();
    LogState.Content content = now.content();
    long bytes = content.bytes() - remoteRetention.deletedBytes(now);
    return now.snapshot().readable()
        ? Optional.of(
            new LogStats(
                bytes, content.segments(), bytes - content.localBytes(), content.remoteEnd()))
        : Optional.empty();
  }

  @Override
  public List<DamagedRange> damage() {
    return log.state().damageInReach().stream().map(DamageRange::described).toList();
  }

  @Override
  public List<SegmentDescription> segments(long from, int limit) throws IOException {
    return SegmentListing.of(log, from, limit, compactor.history().cleanTo());
  }

  @Override
  public RepairResult repair(RepairAction action, long offset, boolean validateOnly)
      throws IOException {
    return repair.run(action, offset, validateOnly);
  }

  @Override
  public LogCheck scrub(long from) {
    return LogScrub.ofSealedSegments(log, from);
  }

  @Override
  public LogCheck check() {
    return new LogScrub(log);
  }

  @Override
  public void close() throws IOException {
    if (log.isClosed()) {
      return;
    }
    try {
      flusher.acknowledge(writer.closeWith(() -> flusher.flushAndClose(log::markClosed)));
    } catch (OpenFileLimitException e) {
      // No fsync has failed, so the other logs are safe. Being offline makes the next start recover
      // this log, unless its topic is deleted.
      log.goOffline("cannot fsync the closed log: " + e.getMessage());
      throw e;
    } catch (IOException e) {
      log.fsyncFailed(e);
      throw e;
    } finally {
      compactor.stop();
      // Waits for a trim, or an offload that is committing. A later trim or offload finds the log
      // closed.
      log.locks().changeSegments().close();
      log.transactions().close();
      log.damage().end();
      try {
        letGo();
      } finally {
        onClosed.run();
      }
    }
  }

  private void letGo() {
    LogState last = log.state();
    log.context().activeIndexes().remove(log.id());
    ActiveSegment active = last.content().active();
    if (active != null) {
      if (!last.isOffline()) {
        active.indexes().finishTimes();
        log.segments().indexFiles().save(active, active.indexes());
      }
      active.file().retire();
    }
    for (SealedSegment segment : last.content().sealed()) {
      if (segment.remote() == null) {
        if (!last.isOffline()) {
          segment.saveIndexes();
        }
        // Retiring also stops index writes. A late index file could make a topic deletion fail to
        // remove the directory.
        segment.retire();
      } else {
        segment.file().retire();
      }
      log.context().openSegments().forget(segment);
    }
  }
}
