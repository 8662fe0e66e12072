package io.minikafka.broker.logs;

import io.minikafka.Counted;
import io.minikafka.StoredCopies;
import io.minikafka.Timers;
import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.broker.api.FairLimit;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.api.Paging;
import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.append.Destination;
import io.minikafka.broker.append.RecordAppender;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.fetch.ParkedFetches;
import io.minikafka.broker.records.scan.TailItem;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.directory.Backup;
import io.minikafka.partition.Durability;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.admin.Repair;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.partition.admin.SegmentDescription;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Refusal.FieldError;
import io.minikafka.result.Result;
import io.minikafka.topic.TopicPrecondition;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Everything an operator can ask about the logs of partitions, one method each.
 *
 * <p><b>Threads.</b> Any, event loops too: what touches the disk is done on the worker. Cancelling
 * an answer withdraws what has not begun.
 *
 * <p><b>Errors</b> are values; they name the field and the bound.
 */
public final class LogAdministration {

  /** Verifications at once: each has a window of 1 to 17 MiB, and reads as fast as it may. */
  static final int MAX_VERIFICATIONS = 2;

  /** Tails at once. */
  static final int MAX_TAILS = 20;

  private static final int MAX_APPENDED_RECORDS = 100;

  private static final System.Logger LOG = System.getLogger(LogAdministration.class.getName());

  private final Locator targets;
  private final Executor worker;

  /** Runs what may wait for the bucket. */
  private final Executor reader;

  private final Topics topics;
  private final Runnable onBackup;
  private final Optional<StoredCopies> copies;
  private final Dependencies dependencies;
  private final LogRepairs repairs;
  private final Semaphore verifications = new Semaphore(MAX_VERIFICATIONS);
  private final FairLimit tails = new FairLimit("tails", "", () -> MAX_TAILS);
  private final Semaphore backups = new Semaphore(1);

  /**
   * What is needed from the surroundings.
   *
   * @param wallClock for timestamps of records that come without
   * @param verifyBytesPerSecond of one verification; 0 for no bound
   */
  public record Dependencies(
      Executor worker,
      Timers timers,
      InstantSource wallClock,
      long verifyBytesPerSecond,
      ParkedFetches parkedFetches,
      Coordinator coordinator,
      Audit audit) {}

  /** For a single broker. */
  public LogAdministration(Topics topics, Dependencies dependencies) {
    this(topics, Optional.empty(), () -> {}, dependencies);
  }

  /**
   * @param copies present in a cluster
   * @param onBackup runs when a client has read a whole archive; may block
   */
  public LogAdministration(
      Topics topics, Optional<StoredCopies> copies, Runnable onBackup, Dependencies dependencies) {
    this.onBackup = onBackup;
    this.copies = copies;
    this.topics = topics;
    this.targets = new Locator(topics);
    this.dependencies = dependencies;
    this.worker = dependencies.worker;
    this.reader = topics.coldReader().orElse(worker);
    this.repairs =
        new LogRepairs(topics, dependencies.parkedFetches, dependencies.coordinator, reader);
  }

  /**
   * Reads all bytes of some partitions and compares every checksum.
   *
   * @param topic empty for all
   * @param partition empty for all of the topic
   */
  public Result<Feed<VerifyReport>> verify(String topic, OptionalInt partition) {
    return acquire(
            targets.select(topic, partition), verifications, MAX_VERIFICATIONS + " verifications")
        .map(all ->
            new VerifyFeed(
                all,
                copies,
                dependencies.verifyBytesPerSecond,
                reader,
                dependencies.timers,
                verifications::release));
  }

  /**
   * Records to be looked at.
   *
   * @param tail its numbers in their bounds
   */
  public Result<Feed<TailItem>> tail(Caller caller, String topic, int partition, Tail tail) {
    return targets
        .locate(topic, partition)
        .flatMap(target ->
            tails.admit(
                caller,
                1,
                release ->
                    new TailFeed(
                        target,
                        tail,
                        reader,
                        dependencies.timers,
                        () -> topics.partition(target.partition().id()).isPresent(),
                        release)))
        .map(feed ->
            feed.after(
                dependencies.audit.access(
                    caller,
                    AuditAction.RECORDS_TAIL,
                    topic,
                    event -> event.detail("partition", partition))));
  }

  /** Streams an archive of all logs and metadata. */
  public Result<Feed<Backup.Chunk>> backup(Caller caller) {
    return backups.tryAcquire()
        ? Result.done(
            new BackupFeed(
                    caller,
                    topics.backup(),
                    reader,
                    dependencies.timers,
                    backups::release,
                    onBackup)
                .after(dependencies.audit.access(caller, AuditAction.BACKUP_CREATE, "", _ -> {})))
        : Result.refused(
            BrokerError.LIMIT_REACHED, "another backup is running; retry when it ends");
  }

  private static <T> Result<T> acquire(Result<T> found, Semaphore permits, String limit) {
    return found instanceof Result.Refused || permits.tryAcquire()
        ? found
        : Result.refused(
            BrokerError.LIMIT_REACHED,
            limit + " are running, which is the limit; retry when one ends");
  }

  /**
   * Gives up damage around an offset.
   *
   * @return what was done, or would be
   */
  public CompletableFuture<Result<Repair>> repair(
      Caller caller,
      String topic,
      int partition,
      RepairAction action,
      long offset,
      boolean validateOnly) {
    return repair(caller, topic, TopicPrecondition.NONE, partition, action, offset, validateOnly);
  }

  public CompletableFuture<Result<Repair>> repair(
      Caller caller,
      String topic,
      TopicPrecondition expected,
      int partition,
      RepairAction action,
      long offset,
      boolean validateOnly) {
    return dependencies.audit.change(
        caller,
        AuditAction.TOPIC_REPAIR,
        topic,
        validateOnly,
        change ->
            switch (targets.locate(topic, partition)) {
              case Result.Refused<Target>(Refusal refusal) -> Result.refusedFuture(refusal);
              case Result.Done<Target>(Target target) -> {
                CompletableFuture<Result<Repair>> answer =
                    expected
                        .checkId(target.topic().entry())
                        .map(Result::<Repair>refusedFuture)
                        .orElseGet(() -> repairs.repair(target, action, offset, validateOnly));
                yield validateOnly
                    ? answer
                    : answer
                        .whenComplete((result, _) -> reportRepair(caller, target, result, change))
                        .copy();
              }
            });
  }

  private static void reportRepair(
      Caller caller, Target target, Result<Repair> result, Audit.Change change) {
    if (result instanceof Result.Done<Repair>(Repair repair)) {
      change.applied(event ->
          event
              .detail("partition", target.number())
              .detail("repair", repair.action() == RepairAction.CUT ? "truncate" : "skip")
              .detail("firstOffset", repair.lostFrom())
              .detail("lastOffset", repair.lostTo() - 1));
      log(
          caller,
          "partition %s was repaired (%s offsets %d to %d, copies %s)"
              .formatted(
                  target.text(),
                  repair.action() == RepairAction.CUT ? "truncated" : "skipped",
                  repair.lostFrom(),
                  repair.lostTo() - 1,
                  repair.copies()));
    }
  }

  /**
   * Segments of a partition, oldest first.
   *
   * @param pageSize see {@link Paging#size}
   * @param from none whose base offset is below it
   */
  public CompletableFuture<Result<SegmentPage>> segments(
      String topic, int partition, int pageSize, long from) {
    return Paging.size(pageSize)
        .compose(size ->
            targets
                .locate(topic, partition)
                .compose(at -> CompletableFuture.supplyAsync(() -> page(at, size, from), worker)));
  }

  private static Result<SegmentPage> page(Target target, int size, long from) {
    try {
      List<SegmentDescription> found = target.partition().maintenance().segments(from, size + 1);
      return Result.done(
          found.size() <= size
              ? new SegmentPage(found, OptionalLong.empty())
              : new SegmentPage(
                  found.subList(0, size), OptionalLong.of(found.get(size).baseOffset())));
    } catch (IOException e) {
      return Result.refused(
          target
              .partition()
              .storageFailure(
                  "Cannot list the segments of %s: %s".formatted(target.text(), e.getMessage())));
    }
  }

  /**
   * Appends a few records, with one batch for each partition.
   *
   * @return one outcome for each record, in their order; refused if none of them was appended
   */
  public CompletableFuture<Result<List<AppendedRecord>>> append(
      Caller caller, Destination to, List<NewRecord> records, Durability wanted) {
    return dependencies.audit.change(
        caller,
        AuditAction.RECORDS_APPEND,
        to.topic(),
        to.validateOnly(),
        change ->
            RecordAppender.begin(targets, caller, to)
                .flatMap(appender -> addAll(appender, records))
                .compose(appender ->
                    appender
                        .append(wanted)
                        .thenApply(outcomes -> reportAppend(caller, to, outcomes, change))
                        .copy()));
  }

  private Result<RecordAppender> addAll(RecordAppender appender, List<NewRecord> records) {
    if (records.isEmpty() || records.size() > MAX_APPENDED_RECORDS) {
      return refusedRecords(
          BrokerError.INVALID_REQUEST,
          "record count is %d, must be 1 to %d".formatted(records.size(), MAX_APPENDED_RECORDS));
    }
    for (int i = 0; i < records.size(); i++) {
      Optional<Refusal> why = appender.add(records.get(i).raw(dependencies.wallClock.millis()));
      if (why.isPresent()) {
        String which = records.size() > 1 ? "records[%d]: ".formatted(i) : "";
        return refusedRecords(why.get().error(), which + why.get().message());
      }
    }
    return appender.isSplit()
        ? refusedRecords(
            BrokerError.MESSAGE_TOO_LARGE, "the records of one partition exceed max.message.bytes")
        : Result.done(appender);
  }

  private static <T> Result<T> refusedRecords(BrokerError error, String message) {
    return switch (error) {
      case MESSAGE_TOO_LARGE, INVALID_REQUEST, KEY_REQUIRED, SCHEMA_NOT_REGISTERED ->
          Result.refused(Refusal.ofFields(error, List.of(new FieldError("records", message))));
      default -> Result.refused(error, message);
    };
  }

  private static Result<List<AppendedRecord>> reportAppend(
      Caller caller, Destination to, List<AppendedRecord> outcomes, Audit.Change change) {
    long done = outcomes.stream().filter(AppendedRecord.Done.class::isInstance).count();
    if (done == 0) {
      return outcomes.getFirst().toResult().map(_ -> outcomes);
    }
    change.applied(event -> event.detail("records", done));
    log(caller, "%s appended to topic '%s'".formatted(Counted.of(done, "record"), to.topic()));
    return Result.done(outcomes);
  }

  /**
   * Makes what was appended durable.
   *
   * @param topic empty for all; then only partitions with something to be done are answered
   * @param partition empty for all of the topic
   * @return by topic and number, when it is done or can no longer be
   */
  public CompletableFuture<Result<List<FlushedPartition>>> flush(
      Caller caller, String topic, OptionalInt partition) {
    return targets
        .select(topic, partition)
        .compose(all -> {
          List<CompletableFuture<FlushedPartition>> flushed =
              all.stream()
                  .filter(one -> !topic.isEmpty() || isDirty(one.partition().snapshot()))
                  .map(LogAdministration::flush)
                  .toList();
          return CompletableFuture.allOf(flushed.toArray(CompletableFuture<?>[]::new))
              .thenApply(_ -> Result.done(flushed.stream().map(CompletableFuture::join).toList()));
        });
  }

  private static boolean isDirty(PartitionStore.Snapshot now) {
    return !now.readable() || now.durable() < now.end();
  }

  private static CompletableFuture<FlushedPartition> flush(Target target) {
    long end = target.partition().snapshot().end();
    return target
        .partition()
        .flush()
        .thenApply(ended -> {
          PartitionStore.Snapshot now = target.partition().snapshot();
          String error =
              now.readable() && now.durable() >= end
                  ? ""
                  : now.isOffline() ? now.offline() : "the partition was closed";
          return new FlushedPartition(target.topic().name(), target.number(), now.durable(), error);
        });
  }

  private static void log(Caller caller, String what) {
    String host = caller.host().isEmpty() ? "the broker" : caller.host();
    LOG.log(
        System.Logger.Level.INFO,
        () -> "%s, by %s at %s".formatted(what, caller.principal(), host));
  }
}
