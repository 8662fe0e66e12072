package io.minikafka.client;

import io.minikafka.Timers;
import io.minikafka.protocol.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The consumer's fetch loop. It keeps one long poll in flight for all partitions.
 *
 * <p>A response enters the {@link FetchBuffer} only after the application has received all buffered
 * records, apart from those of paused partitions. Only then is the next fetch sent. At most three
 * responses are therefore in memory: one with the application, one buffered and one in flight.
 *
 * <p>Used only by the polling thread. Network threads only wake that thread, through {@link
 * PollSignal}.
 */
final class Fetcher {
  /**
   * No fetch is sent while this many abandoned fetches still wait at the broker. A seek, for
   * example, abandons the fetch in flight.
   */
  private static final int MAX_ABANDONED = 4;

  /** The delay before retrying a partition that the broker is not serving. */
  private static final long UNKNOWN_PAUSE_NANOS = 200_000_000;

  private final ConsumerSettings settings;
  private final Timers timers;
  private final Link link;
  private final OffsetLookup lookup;
  private final PollSignal pollSignal;

  private Set<AssignedPartition> assigned = Set.of();
  private final FetchSet fetchSet;
  private final FetchBuffer fetchBuffer = new FetchBuffer();
  private final List<CompletableFuture<?>> abandoned = new ArrayList<>();
  private @Nullable InFlight fetch;
  private @Nullable Asked<OffsetLookup.Findings> question;
  private @Nullable CompletableFuture<Session> connecting;
  private boolean failing;
  private long failingSinceNanos;

  Fetcher(
      ConsumerSettings settings,
      Timers timers,
      Link link,
      OffsetLookup lookup,
      PollSignal pollSignal) {
    this.settings = settings;
    this.timers = timers;
    this.link = link;
    this.lookup = lookup;
    this.pollSignal = pollSignal;
    this.fetchSet = new FetchSet(settings);
  }

  /** A lookup in flight, and the partitions that it covers. */
  private record Asked<T>(
      CompletableFuture<T> answer, Connection connection, List<AssignedPartition> partitions) {}

  private record InFlight(CompletableFuture<FetchSet.Response> answer, Connection connection) {}

  void assign(List<AssignedPartition> partitions, boolean added) {
    assigned = new LinkedHashSet<>(partitions);
    fetchSet.assign(partitions);
    fetchBuffer.retain(assigned);
    if (added) {
      abandonFetch();
    }
  }

  /**
   * Abandons the fetch in flight if it omits the resumed partition, whose records would otherwise
   * wait for that long poll to end.
   */
  void resumed(AssignedPartition state) {
    if (fetch != null && !fetch.answer().isDone() && !fetchSet.wasFetched(state)) {
      abandonFetch();
    }
  }

  /** Adds the next records to {@code out}, or none if the wait expires. */
  void poll(Gate gate, long maxWaitNanos, List<ConsumerRecord> out) {
    long deadlineNanos = timers.nanoTime() + maxWaitNanos;
    while (true) {
      pollSignal.throwIfWoken();
      if (gate.update()) {
        drain(out);
        if (!out.isEmpty() && gate.isOpen()) {
          return;
        }
        if (!out.isEmpty()) {
          // The consumer has just lost its assignment, so drop the records. Their partitions'
          // positions have already advanced, but are no longer used.
          out.clear();
          continue;
        }
        fetchBuffer.throwFailure();
        boolean moved = acceptAnswer();
        moved |= askIfNeeded();
        if (moved) {
          continue;
        }
      }
      long leftNanos = deadlineNanos - timers.nanoTime();
      if (leftNanos <= 0) {
        return;
      }
      pollSignal.await(leftNanos);
    }
  }

  private void drain(List<ConsumerRecord> out) {
    boolean good = false;
    try {
      good = fetchBuffer.drainTo(out, settings.maxPollRecords());
    } finally {
      if (!good) {
        abandonFetch();
      }
    }
  }

  /** Accepts a completed fetch if the buffer is drained. Returns whether it did. */
  private boolean acceptAnswer() {
    InFlight done = fetch;
    if (done == null || !done.answer().isDone() || !fetchBuffer.isEmpty()) {
      return false;
    }
    if (!assigned.isEmpty() && assigned.stream().allMatch(AssignedPartition::isPaused)) {
      // Keep what was fetched: applications pause everything for back-pressure and resume soon.
      return false;
    }
    fetchBuffer.dropPaused();
    fetch = null;
    if (done.answer().isCompletedExceptionally()) {
      fetchSet.restart();
      failedToAsk(Failures.of(done.answer().exceptionNow()), done.connection());
      return true;
    }
    FetchSet.Response response = done.answer().resultNow();
    List<FetchSet.Slot> slots;
    try {
      slots = fetchSet.received(response);
    } catch (ConnectionException e) {
      failedToAsk(e, done.connection());
      return true;
    }
    failing = false;
    for (int i = 0; i < slots.size(); i++) {
      AssignedPartition state = slots.get(i).state();
      PartitionResponse partitionResponse = response.responses().get(i);
      if (partitionResponse.error() == ErrorCode.NONE) {
        // Store the high watermark even if the records are dropped below, because a fetch session
        // reports each value only once.
        state.highWatermark(partitionResponse.highWatermark());
      }
      if (state.generation() == slots.get(i).generation()
          && !state.isPaused()
          && assigned.contains(state)) {
        accept(state, partitionResponse);
      }
    }
    // Send the next fetch before decoding this response.
    askIfNeeded();
    return true;
  }

  private void accept(AssignedPartition state, PartitionResponse partitionResponse) {
    switch (partitionResponse.error()) {
      case NONE -> acceptEntries(state, partitionResponse);
      case OFFSET_OUT_OF_RANGE -> outOfRange(state, partitionResponse);
      case DAMAGED_RANGE ->
          fail(
              state,
              new DamagedRangeException(
                  state.partition(), partitionResponse.from(), partitionResponse.to()));
      case LOG_TRUNCATED ->
          fail(
              state,
              new LogTruncatedException(
                  state.partition(),
                  state.fetchOffset(),
                  partitionResponse.from(),
                  partitionResponse.to()));
      case SHUTTING_DOWN -> holdBack(state);
      case UNKNOWN_TOPIC, NOT_LEADER -> {
        if (state.isGroupAssigned()) {
          holdBack(state);
        } else {
          state.markMetadataStale();
        }
      }
      default -> fail(state, ServerException.of(partitionResponse.error(), state.partition()));
    }
  }

  private void acceptEntries(AssignedPartition state, PartitionResponse partitionResponse) {
    if (partitionResponse.entries().length() == 0) {
      return;
    }
    ByteBuffer entries = partitionResponse.entries().buffer();
    ResponseOutline outline =
        ResponseOutline.of(entries, state.fetchOffset(), state.lastEpoch(), state.batchEnd());
    if (outline.problem().isPresent()) {
      CorruptDataException why =
          new CorruptDataException(
              state.partition(), state.fetchOffset(), outline.problem().get(), null);
      state.refetchChecked();
      fetchBuffer.addFailure(state, why);
      return;
    }
    state
        .topic()
        .ifPresent(
            topic -> fetchBuffer.add(new FetchedPart(state, topic, entries, settings.losses())));
    state.fetched(outline);
  }

  /** Retries the partition after a delay. If its topic was deleted, the group will revoke it. */
  private void holdBack(AssignedPartition state) {
    state.holdBack(timers.nanoTime() + UNKNOWN_PAUSE_NANOS);
    timers.after(UNKNOWN_PAUSE_NANOS, pollSignal::signal);
  }

  private void outOfRange(AssignedPartition state, PartitionResponse partitionResponse) {
    switch (settings.reset()) {
      case EARLIEST -> passOver(state, partitionResponse, partitionResponse.logStart());
      case LATEST -> passOver(state, partitionResponse, partitionResponse.highWatermark());
      case FAIL ->
          fail(
              state,
              new OffsetOutOfRangeException(
                  state.partition(),
                  state.isAtCommitted() ? "the committed offset" : "position",
                  state.fetchOffset(),
                  partitionResponse.logStart(),
                  partitionResponse.highWatermark()));
    }
  }

  private void passOver(AssignedPartition state, PartitionResponse partitionResponse, long to) {
    long from = state.position();
    state.seek(new StartPoint.At(to));
    if (from < partitionResponse.logStart()) {
      settings.losses().onRecordsLost(state.partition(), from, partitionResponse.logStart());
    }
  }

  private void fail(AssignedPartition state, MinikafkaException why) {
    state.refetch();
    fetchBuffer.addFailure(state, why);
  }

  /**
   * Connects, looks up offsets or fetches, as needed. Returns true if the loop can continue without
   * waiting.
   */
  private boolean askIfNeeded() {
    if (assigned.isEmpty()) {
      return false;
    }
    Session session = link.current().orElse(null);
    if (session == null) {
      return connect();
    }
    if (question == null) {
      askForUnknown(session);
    }
    if (question != null && question.partitions().getFirst().isOffline() && sendFetch(session)) {
      return true;
    }
    // Finish the offset lookup first. A fetch sent now would omit the partitions being looked up,
    // which would then have to wait until that long poll ends.
    return question == null ? sendFetch(session) : takeFindings();
  }

  private boolean connect() {
    CompletableFuture<Session> attempt = connecting;
    if (attempt == null) {
      connecting = link.session();
      connecting.whenComplete((session, thrown) -> pollSignal.signal());
      return connecting.isDone();
    }
    if (!attempt.isDone()) {
      return false;
    }
    connecting = null;
    if (attempt.isCompletedExceptionally()) {
      throw Failures.of(attempt.exceptionNow());
    }
    return true;
  }

  private boolean takeFindings() {
    Asked<OffsetLookup.Findings> asked = question;
    if (asked == null || !asked.answer().isDone()) {
      return false;
    }
    question = null;
    if (asked.answer().isCompletedExceptionally()) {
      MinikafkaException why = Failures.of(asked.answer().exceptionNow());
      if (Failures.isUnknownTopic(why)
          && asked.partitions().stream().anyMatch(AssignedPartition::isGroupAssigned)) {
        asked.partitions().forEach(this::holdBack);
        return false;
      }
      for (AssignedPartition state : asked.partitions()) {
        if (why instanceof ServerException refusal
            && refusal.isStorageFailureOf(state.partition())) {
          state.markOffline();
          fetchBuffer.addFailure(state, why);
          return true;
        }
      }
      failedToAsk(why, asked.connection());
    } else {
      failing = false;
      lookup.resolve(asked.partitions(), asked.answer().resultNow());
    }
    return true;
  }

  private void askForUnknown(Session session) {
    long nowNanos = timers.nanoTime();
    List<AssignedPartition> unknown = new ArrayList<>();
    for (AssignedPartition state : fetchSet.pending()) {
      if (!state.isKnown()
          && !state.isHeldBack(nowNanos)
          && !(state.isOffline() && state.isPaused())) {
        unknown.add(state);
      }
    }
    if (unknown.isEmpty()) {
      return;
    }
    // One offline partition fails a whole lookup, so the others go first.
    if (!unknown.stream().allMatch(AssignedPartition::isOffline)) {
      unknown.removeIf(AssignedPartition::isOffline);
    }
    CompletableFuture<OffsetLookup.Findings> answer = lookup.ask(unknown);
    question = new Asked<>(answer, session.connection(), unknown);
    answer.whenComplete((found, thrown) -> pollSignal.signal());
  }

  /**
   * Sends one fetch for all readable partitions, if possible. Returns true only if that fetch has
   * already completed.
   */
  private boolean sendFetch(Session session) {
    abandoned.removeIf(CompletableFuture::isDone);
    if (fetch != null || abandoned.size() >= MAX_ABANDONED) {
      return false;
    }
    long nowNanos = timers.nanoTime();
    CompletableFuture<FetchSet.Response> answer =
        fetchSet.send(
            session,
            state ->
                state.isKnown()
                    && !state.isPaused()
                    && !fetchBuffer.hasFailed(state)
                    && !state.isHeldBack(nowNanos));
    if (answer == null) {
      return false;
    }
    fetch = new InFlight(answer, session.connection());
    answer.whenComplete((answers, thrown) -> pollSignal.signal());
    return answer.isDone();
  }

  /** Stops waiting for the fetch in flight, after a seek for example. */
  void abandonFetch() {
    if (fetch != null) {
      abandoned.add(fetch.answer());
      fetchSet.restart();
      fetch = null;
    }
  }

  /**
   * Retries lost connections and transient errors for {@code outageMs}. Throws other errors at
   * once.
   */
  private void failedToAsk(MinikafkaException why, Connection connection) {
    if (why instanceof ConnectionException lost) {
      // After an invalid response, the connection cannot be trusted.
      connection.close(lost);
      if (failing && lost.getCause() instanceof OutOfMemoryError tooLarge) {
        // The response does not fit in the heap, and every retry would fetch it again.
        throw tooLarge;
      }
    } else if (why instanceof ServerException refusal && refusal.isTransient()) {
      assigned.forEach(this::holdBack);
    } else {
      throw why;
    }
    long nowNanos = timers.nanoTime();
    if (!failing) {
      failing = true;
      failingSinceNanos = nowNanos;
    } else if (nowNanos - failingSinceNanos >= settings.client().outageMs() * 1_000_000L) {
      failing = false;
      throw why;
    }
  }
}
