package io.minikafka.client;

import io.minikafka.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds and sends fetch requests, and tracks which partitions have changed since the last request.
 * With a fetch session only the changes are sent, so idle partitions cost nothing. Used by the
 * polling thread.
 */
final class FetchSet {
  /** A partition's state when it was last included in a request. */
  record Slot(AssignedPartition state, int generation, PartitionId id, FetchRequest.Part part) {}

  /** Which partitions a response covers, and whether the broker keeps a session after it. */
  record Response(boolean hasSession, List<PartitionId> ids, List<PartitionResponse> responses) {}

  /**
   * The size limit for refetching an offset that returned invalid data. This limit makes the broker
   * return a single log entry, which it verifies first.
   */
  private static final int CHECKED_BYTES = 1;

  private final ConsumerSettings settings;
  private final Map<AssignedPartition, Slot> slots = new HashMap<>();
  private final Map<PartitionId, Slot> byId = new HashMap<>();
  private final Set<AssignedPartition> pending = new LinkedHashSet<>();
  private List<AssignedPartition> assigned = List.of();
  private boolean reassigned;

  /** The partitions of the last fetch, in response order; null if that fetch sent only changes. */
  private @Nullable List<Slot> full;

  private @Nullable Connection connection;
  private int sequence;

  FetchSet(ConsumerSettings settings) {
    this.settings = settings;
  }

  void assign(List<AssignedPartition> partitions) {
    assigned.forEach(state -> state.reportChangesTo(null));
    assigned = partitions;
    assigned.forEach(state -> state.reportChangesTo(pending));
    pending.clear();
    pending.addAll(partitions);
    reassigned = true;
  }

  /** Partitions that have changed, or that wait for a lookup or a retry. */
  Collection<AssignedPartition> pending() {
    return pending;
  }

  boolean wasFetched(AssignedPartition state) {
    return slots.containsKey(state);
  }

  /** Makes the next fetch list all partitions, because a response was lost or ignored. */
  void restart() {
    sequence = 0;
  }

  /** Sends a fetch; returns null if no partition is readable. */
  @Nullable CompletableFuture<Response> send(
      Session session, Predicate<AssignedPartition> readable) {
    int current = reassigned || !session.connection().equals(connection) ? 0 : sequence;
    // Reset the fetch session for now. If no request is sent below, the broker misses these
    // changes, so the next fetch must list all partitions.
    restart();
    connection = session.connection();
    List<Slot> updated = new ArrayList<>();
    List<PartitionId> forgotten = new ArrayList<>();
    applyPending(readable, updated, forgotten);
    if (slots.isEmpty()) {
      return null;
    }
    full =
        current == 0 ? assigned.stream().map(slots::get).filter(Objects::nonNull).toList() : null;
    FetchRequest request =
        new FetchRequest(
            settings.fetchMaxWaitMs(),
            settings.fetchMinBytes(),
            settings.fetchMaxBytes(),
            (full == null ? updated : full).stream().map(Slot::part).toList());
    int timeoutMs = settings.fetchMaxWaitMs() + settings.client().requestTimeoutMs();

    CompletableFuture<Response> response =
        session.api().fetch(current, request, current == 0 ? List.of() : forgotten, timeoutMs);
    sequence = current % Integer.MAX_VALUE + 1;
    return response;
  }

  private void applyPending(
      Predicate<AssignedPartition> readable, List<Slot> updated, List<PartitionId> forgotten) {
    if (reassigned) {
      reassigned = false;
      slots.clear();
      byId.clear();
    }
    for (Iterator<AssignedPartition> rest = pending.iterator(); rest.hasNext(); ) {
      AssignedPartition state = rest.next();
      Slot now = readable.test(state) ? slot(state) : null;
      Slot before = now == null ? slots.remove(state) : slots.put(state, now);
      if (before != null && (now == null || !now.id.equals(before.id))) {
        byId.remove(before.id);
        forgotten.add(before.id);
      }
      if (now != null) {
        byId.put(now.id, now);
        updated.add(now);
      }
      if (now != null || (state.isPaused() && state.isKnown())) {
        rest.remove();
      }
    }
  }

  private Slot slot(AssignedPartition state) {
    PartitionId id = state.id();
    int maxBytes = state.isSuspect() ? CHECKED_BYTES : settings.partitionMaxBytes();
    return new Slot(
        state,
        state.generation(),
        id,
        new FetchRequest.Part(
            state.partition(), id.topicId(), state.fetchOffset(), state.lastEpoch(), maxBytes));
  }

  /** Takes the response to the last fetch, and returns the partition of each of its results. */
  List<Slot> received(Response response) {
    if (!response.hasSession) {
      restart();
    }
    if (full != null) {
      return full;
    }
    if (!byId.keySet().containsAll(response.ids)) {
      throw new ConnectionException("the fetch response lists the wrong partitions", null);
    }
    return response.ids.stream().map(byId::get).toList();
  }
}
