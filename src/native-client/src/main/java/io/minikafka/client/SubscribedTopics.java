package io.minikafka.client;

import io.minikafka.Timers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a group member's subscribed topics. It also maps topic ids to names, because assignments
 * contain only ids. For a pattern subscription, the client periodically matches the pattern against
 * the broker's topics.
 *
 * <p>Any thread may call {@link #want}. Only the heartbeat thread uses the other methods.
 */
final class SubscribedTopics {
  /** The minimum time between lookups of an unknown id, whose topic may have been deleted. */
  private static final long ASK_AGAIN_NANOS = 500_000_000;

  private final Timers timers;
  private final long refreshNanos;
  private final PollSignal signal;
  private final @Nullable LatestStart latest;
  private volatile Wanted wanted;

  // Used only by the heartbeat thread.
  private Wanted asked = new Wanted.Named(List.of());
  private Wanted known = new Wanted.Named(List.of());
  private List<String> topics = List.of();
  private Map<UUID, String> names = Map.of();
  private long askedNanos;
  private boolean unknownId;

  sealed interface Wanted {
    record Named(List<String> topics) implements Wanted {}

    record Matching(Pattern pattern) implements Wanted {}

    static Wanted named(Collection<String> topics) {
      return new Named(List.copyOf(new TreeSet<>(topics)));
    }
  }

  /**
   * @param signal signalled when the subscription changes
   */
  SubscribedTopics(
      Timers timers,
      int refreshMs,
      Wanted wanted,
      @Nullable LatestStart latest,
      PollSignal signal) {
    this.latest = latest;
    this.timers = timers;
    this.signal = signal;
    this.refreshNanos = refreshMs * 1_000_000L;
    this.wanted = wanted;
  }

  void want(Wanted now) {
    wanted = now;
    signal.signal();
  }

  /** Returns the sorted topic names for a join request. */
  List<String> topics() {
    return topics;
  }

  Optional<String> name(UUID id) {
    return Optional.ofNullable(names.get(id));
  }

  /** Records that an assignment had an id that {@link #name} does not know. */
  void sawUnknownId() {
    unknownId = true;
  }

  /** Returns the nanoseconds until the next {@link #ask}; 0 or less if it is due. */
  long dueNanos() {
    Wanted now = wanted;
    if (!now.equals(known)) {
      return 0;
    }
    long sinceNanos = timers.nanoTime() - askedNanos;
    long due = Long.MAX_VALUE;
    if (unknownId) {
      due = ASK_AGAIN_NANOS - sinceNanos;
    }
    return now instanceof Wanted.Matching ? Math.min(due, refreshNanos - sinceNanos) : due;
  }

  /** Requests the metadata to pass to {@link #learn}. */
  CompletableFuture<List<TopicInfo>> ask(Session session) {
    askedNanos = timers.nanoTime();
    unknownId = false;
    asked = wanted;
    LatestStart start = latest;
    if (start == null || asked.equals(known)) {
      return describe(session);
    }
    boolean pattern = asked instanceof Wanted.Matching;
    return describe(session).thenCompose(infos -> start.subscribe(session, infos, pattern));
  }

  private CompletableFuture<List<TopicInfo>> describe(Session session) {
    return switch (asked) {
      case Wanted.Named named -> described(session, named.topics());
      case Wanted.Matching matching ->
          session
              .api()
              .topics()
              .thenApply(all ->
                  all.stream()
                      .filter(topic -> !topic.internal())
                      .filter(topic -> matching.pattern().matcher(topic.name()).matches())
                      .toList());
    };
  }

  void learn(List<TopicInfo> infos) {
    Map<UUID, String> now = new HashMap<>();
    infos.forEach(info -> now.put(info.id(), info.name()));
    names = now;
    topics =
        asked instanceof Wanted.Named named
            ? named.topics()
            : infos.stream().map(TopicInfo::name).sorted().toList();
    known = asked;
  }

  /** Fetches the metadata of the named topics, omitting topics that do not exist. */
  private static CompletableFuture<List<TopicInfo>> described(Session session, List<String> names) {
    CompletableFuture<List<TopicInfo>> all = CompletableFuture.completedFuture(new ArrayList<>());
    for (String name : names) {
      CompletableFuture<Optional<TopicInfo>> one =
          session
              .api()
              .topic(name)
              .thenApply(Optional::of)
              .exceptionallyCompose(thrown ->
                  Failures.isUnknownTopic(thrown)
                      ? CompletableFuture.completedFuture(Optional.empty())
                      : CompletableFuture.failedFuture(thrown));
      all =
          all.thenCombine(
              one,
              (infos, info) -> {
                info.ifPresent(infos::add);
                return infos;
              });
    }
    return all;
  }
}
