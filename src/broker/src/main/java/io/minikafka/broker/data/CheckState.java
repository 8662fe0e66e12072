package io.minikafka.broker.data;

import io.minikafka.Timers;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.RecentLosses;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * What {@link StalePositions} knows about the clients. It is stored, and loaded at a start. Only
 * the paused consumers and unfinished resets outlast the check. Any thread.
 */
final class CheckState implements EpochStore.Listener {
  private final EpochStore store;
  private final Executor worker;
  private final Timers timers;
  final long startNanos;
  final KnownPositions known;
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
    this.known = new KnownPositions(store);
    this.paused = new PausedConsumers(store, locator, fetching, known);
    this.commits = new CommitCheck(store, fetching, stale, javaClients, startNanos);
    this.resets = new PendingResets(store, fetching, timers);
    this.writer = new PositionWriter(store, timers, worker);
  }

  void start() {
    store.recentLosses().positions().forEach(this::load);
    store.setListener(this);
    if (!store.recentLosses().isEmpty()) {
      scheduleEnd(store.recentLosses());
    }
    writer.scheduleRefresh();
  }

  @Override
  public void onTopicRestore(String name, UUID id, List<UUID> earlierIds) {
    paused.onTopicRestore(name, id, earlierIds);
    resets.onTopicRestore(id, earlierIds);
    List<Position> earlier = new ArrayList<>();
    stale.saveTo(earlier);
    PausedConsumers.inTopic(earlier, id, earlierIds).forEach(stale::add);
  }

  @Override
  public List<Position> positions(RecentLosses losses) {
    List<Position> all = new ArrayList<>();
    resets.saveTo(all);
    // Before the stale offsets, because a connection adds to them before it is removed.
    paused.saveTo(all, losses);
    if (!losses.isEmpty()) {
      fetching.all().forEach(connection -> untracked(connection).ifPresent(all::add));
    }
    stale.saveTo(all);
    all.addAll(known.all());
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
  public void beforeForgetting() {
    paused.onCheckEnd();
    resets.onCheckEnd();
  }

  @Override
  public void expire() {
    paused.expire();
    stale.clear();
    javaClients.clear();
    fetching.clearChecks();
    resets.expire();
    commits.clear();
  }

  /** False in normal operation: no check runs, and no consumer is left over from one. */
  boolean isActive() {
    return !store.recentLosses().isSettled() || resets.isActive();
  }

  void onClosed(ConnectionPositions connection, Client client) {
    paused.onClosed(connection, client).forEach(this::addStale);
    untracked(connection).ifPresent(this::addStale);
    resets.onClosed(connection, client);
  }

  private static Optional<Position> untracked(ConnectionPositions connection) {
    long offset = connection.highestUntracked;
    return Optional.ofNullable(connection.client)
        .filter(_ -> offset > 0)
        .map(client -> StaleOffsets.position(client, Position.ANY_PARTITION, offset));
  }

  private void addStale(Position one) {
    if (!store.recentLosses().isEmpty()) {
      stale.add(StaleOffsets.position(one.client(), one.partition(), one.offset()));
    }
  }

  private void load(Position stored) {
    switch (stored.kind()) {
      case GIVEN, COMMITTED, CONTINUES, OWN_COMMIT -> known.add(stored);
      case STALE -> addStale(stored);
      case PAUSED, TAKEN -> {
        paused.load(stored);
        addStale(stored);
      }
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
