package io.minikafka.log.retention;

import static io.minikafka.codec.Field.field;

import io.minikafka.PartitionId;
import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.directory.MetaStore;
import io.minikafka.log.file.AppendMark;
import io.minikafka.log.file.Hold;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.state.LogContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the next process needs to continue the holds, and to notice a change.
 *
 * @param wallMs when it was written
 */
record HoldState(long wallMs, RetentionLimits limits, List<Hold> holds, List<AppendMark> marks) {
  static final String NAME = "retention-hold";

  /** The longest time between two writes. */
  static final long REFRESH_MS = 900_000;

  /** The same while a hold counts down. A restart prolongs a hold by at most this. */
  static final long SAVE_MS = 60_000;

  private static final System.Logger LOG = System.getLogger(HoldState.class.getName());

  private static final Codec<RetentionLimits> LIMITS =
      Messages.of(
          (ms, bytes, historyMs) -> new RetentionLimits(ms, bytes, historyMs, Optional.empty()),
          field("retentionMs", Codecs.I64, RetentionLimits::retentionMs),
          field("retentionBytes", Codecs.I64, RetentionLimits::retentionBytes),
          field("historyMs", Codecs.I64, RetentionLimits::historyMs));

  /** A cause is stored as its index here. */
  private static final List<Hold.Cause> CAUSES =
      List.of(
          Hold.Cause.CLOCK,
          Hold.Cause.RETENTION_MS,
          Hold.Cause.RETENTION_BYTES,
          Hold.Cause.HISTORY,
          Hold.Cause.DELETE_POLICY,
          Hold.Cause.COMPACT_POLICY,
          Hold.Cause.MIN_COMPACTION_LAG,
          Hold.Cause.DELETE_RETENTION);

  private static final Codec<Hold> HOLD =
      Messages.of(
          (cause, value, sinceMs, remainingMs) ->
              new Hold(cause(cause), value, sinceMs, remainingMs),
          field("cause", Codecs.U8, (Hold hold) -> CAUSES.indexOf(hold.cause())),
          field("value", Codecs.I64, Hold::value),
          field("sinceMs", Codecs.I64, Hold::sinceMs),
          field("remainingMs", Codecs.I64, Hold::remainingMs));

  private static final Codec<AppendMark> MARK =
      Messages.of(
          (topic, partition, offset, wallMs) ->
              new AppendMark(new PartitionId(topic, partition), offset, wallMs),
          field("topicId", Codecs.ID, (AppendMark mark) -> mark.partition().topicId()),
          field("partition", Codecs.U32, (AppendMark mark) -> mark.partition().partition()),
          field("offset", Codecs.I64, AppendMark::offset),
          field("wallMs", Codecs.I64, AppendMark::wallMs));

  /** The fields that release 0.11.0 reads. It rejects the causes that it does not know. */
  private static final Codec<HoldState> CODEC =
      Messages.of(
          HoldState::new,
          field("wallMs", Codecs.I64, HoldState::wallMs),
          field("limits", LIMITS, HoldState::limits),
          field("holds", Codecs.list(HOLD), (HoldState state) -> state.holdsOfCleanup(false)),
          field("marks", Codecs.list(MARK), HoldState::marks));

  private static final Codec<CleanupLimits> CLEANUP =
      Messages.of(
          CleanupLimits::new,
          field("deletes", Codecs.BOOL, CleanupLimits::deletes),
          field("compacts", Codecs.BOOL, CleanupLimits::compacts),
          field("minLagMs", Codecs.I64, CleanupLimits::minLagMs),
          field("deleteRetentionMs", Codecs.I64, CleanupLimits::deleteRetentionMs));

  private static final Codec<HoldState> WITH_CLEANUP =
      Messages.of(
          HoldState::withCleanup,
          field("state", CODEC, (HoldState state) -> state),
          field("cleanup", CLEANUP, (HoldState state) -> state.limits.cleanup().orElseThrow()),
          field(
              "cleanupHolds", Codecs.list(HOLD), (HoldState state) -> state.holdsOfCleanup(true)));

  private List<Hold> holdsOfCleanup(boolean isCleanup) {
    return holds.stream().filter(hold -> hold.cause().isCleanup() == isCleanup).toList();
  }

  private HoldState withCleanup(CleanupLimits cleanup, List<Hold> cleanupHolds) {
    return new HoldState(
        wallMs,
        new RetentionLimits(
            limits.retentionMs(),
            limits.retentionBytes(),
            limits.historyMs(),
            Optional.of(cleanup)),
        Stream.concat(holds.stream(), cleanupHolds.stream()).toList(),
        marks);
  }

  boolean hasCleanup() {
    return limits.cleanup().isPresent();
  }

  private static Hold.Cause cause(int code) {
    if (code >= CAUSES.size()) {
      throw new MalformedException("unknown cause " + code);
    }
    return CAUSES.get(code);
  }

  /** By this time, a running broker would have written a newer state. */
  long replacedByMs() {
    // A hold of the history stands at its full hour until the bucket responds.
    boolean countsDown = holds.stream().anyMatch(hold -> hold.cause() != Hold.Cause.HISTORY);
    return wallMs + 2 * (countsDown ? SAVE_MS : REFRESH_MS);
  }

  ByteBuffer encode() {
    return BufferSink.encode(hasCleanup() ? WITH_CLEANUP : CODEC, this);
  }

  /** A later release may add fields at the end. */
  static HoldState decode(ByteBuffer value) {
    ByteBuffer in = value.slice().order(ByteOrder.LITTLE_ENDIAN);
    HoldState state = CODEC.read(in);
    return in.hasRemaining() ? WITH_CLEANUP.read(in.rewind()) : state;
  }

  /**
   * Empty also if it is unreadable, because the holds for unknown settings then protect the data.
   */
  static Optional<HoldState> load(MetaStore meta) {
    try {
      return meta.read(NAME).map(stored -> decode(stored.value()));
    } catch (IOException | MalformedException e) {
      LOG.log(System.Logger.Level.WARNING, "Replacing {0}: {1}", meta.place(NAME), e.getMessage());
      return Optional.empty();
    }
  }

  void save(MetaStore meta, LogContext context) throws IOException {
    long version = 0;
    try {
      version = meta.read(NAME).map(MetaStore.Versioned::version).orElse(0L);
    } catch (IOException e) {
      if (!(e.getCause() instanceof MalformedException)) {
        throw e;
      }
      context.disk().delete(LogFiles.meta(context.data()).resolve(NAME));
    }
    meta.replace(NAME, encode(), version);
  }
}
