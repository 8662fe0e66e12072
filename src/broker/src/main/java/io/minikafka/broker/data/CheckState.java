package io.minikafka.broker.data;

import io.minikafka.Timers;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.RecentLosses;
import io.minikafka.directory.RecentLosses.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * What {@link StalePositions} knows about the clients. It is loaded at a start, stored while the
 * check lasts, and freed when the check ends. Any thread.
 */
final class CheckState implements EpochStore.Listener {
  /** About 2 MiB. Beyond this, the oldest positions are forgotten. */
  private static final int MAX_KNOWN = 20_000;

  private final EpochStore store;
  private final Executor worker;
  private final Timers timers;
  final long startNanos;
  final Set<Position> known = BoundedMaps.set(MAX_KNOWN);
  final FetchConnections fetching = new FetchConnections();
  final StaleOffsets stale = new StaleOffsets();
  final NewJavaClients javaClients = new NewJavaClients();
  final PausedConsumers paused;
  final CommitCheck commits;
  final PendingResets resets;
  private final PositionWriter writer;

  /** A client had to retry because its reset could not be stored, so the check must not end yet. */
  private final AtomicBoolean resetDelayed = new AtomicBoolean();

  CheckState(EpochStore store, Locator locator, Timers timers, Executor worker) {
    this.store = store;
    this.timers = timers;
    this.worker = worker;
    this.startNanos = timers.nanoTime();
    this.paused = new PausedConsumers(store, locator, fetching);
    this.commits = new CommitCheck(store, fetching, stale, javaClients, startNanos);
    this.resets = new PendingResets(store, fetching, timers);
    this.writer = new PositionWriter(store, timers, worker);
  }

  void start() {
    store.recentLosses().positions().forEach(this::load);
    store.setListener(this);
    if (!store.recentLosses().isEmpty()) {
      scheduleEnd(store.recentLosses());
      writer.scheduleRefresh();
    }
  }

  @Override
  public void onTopicRestore(String name, UUID id, List<UUID> earlierIds) {
    paused.onTopicRestore(name, id);
    List<Position> earlier = new ArrayList<>();
    stale.saveTo(earlier);
    resets.saveTo(earlier);
    earlier.stream()
        .filter(one -> earlierIds.contains(one.partition().topicId()))
        .forEach(one -> load(one.inTopic(id)));
  }

  @Override
  public List<Position> positions(RecentLosses losses) {
    List<Position> all = new ArrayList<>();
    resets.saveTo(all);
    // Before the stale offsets, because a connection adds to them before it is removed.
    fetching.all().forEach(connection -> all.addAll(paused.staleOffsets(connection, losses)));
    stale.saveTo(all);
    all.addAll(known);
    commits.saveTo(all);
    return all;
  }

  @Override
  public void onLoss() {
    scheduleEnd(store.recentLosses());
    // Consumers can have read on while the loss was stored.
    var _ = writer.request();
  }

  @Override
  public void beforeForgetting(RecentLosses losses) {
    paused.onCheckEnd(losses);
  }

  @Override
  public void afterForgetting() {
    known.clear();
    stale.clear();
    javaClients.clear();
    fetching.clearChecks();
    resets.clear();
    commits.clear();
  }

  private void load(Position stored) {
    switch (stored.kind()) {
      case GIVEN, COMMITTED -> known.add(stored);
      case STALE -> stale.add(stored);
      case RESUMED -> commits.load(stored);
      case RESETTING, UNCOMMITTED, UNKNOWN_MEMBER -> resets.load(stored);
    }
  }

  private void scheduleEnd(RecentLosses watched) {
    timers.after(StalePositions.WATCH_TIME.toNanos(), () -> worker.execute(() -> end(watched)));
  }

  private void end(RecentLosses watched) {
    if (store.hasOnly(watched) && resetDelayed.getAndSet(false)) {
      scheduleEnd(watched);
    } else {
      store.forgetLosses(watched);
    }
  }

  CompletableFuture<Void> stop() {
    return writer.stop().thenAccept(_ -> {});
  }

  CompletableFuture<Boolean> storeResets() {
    return writer
        .request()
        .thenApply(
            stored -> {
              if (!stored) {
                resetDelayed.set(true);
              }
              return stored;
            });
  }
}
