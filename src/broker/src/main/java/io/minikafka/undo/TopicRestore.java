package io.minikafka.undo;

import static io.minikafka.undo.RefusedException.orThrow;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.Counted;
import io.minikafka.Timers;
import io.minikafka.TopicIds;
import io.minikafka.broker.schedule.MarkLog;
import io.minikafka.broker.topics.ScheduleRights;
import io.minikafka.broker.topics.TopicHistory.Outcome;
import io.minikafka.broker.topics.TopicHistory.Request;
import io.minikafka.broker.topics.TopicHistory.SuspendedSetting;
import io.minikafka.caller.Caller;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.RestoreOffsets;
import io.minikafka.group.result.GroupResult;
import io.minikafka.log.recoverypoint.restore.SavedTopic;
import io.minikafka.log.recoverypoint.restore.TopicDownload;
import io.minikafka.log.recoverypoint.restore.TopicPoints;
import io.minikafka.log.recoverypoint.store.HistoryEntry;
import io.minikafka.log.remote.offload.OffloadStats;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.TopicOrigin;
import io.minikafka.security.acl.TopicOrigins;
import io.minikafka.text.Listing;
import io.minikafka.text.LossAdvice;
import io.minikafka.topic.SavedCatalog;
import io.minikafka.topic.ScheduleLink;
import io.minikafka.topic.SchedulePauses;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicEntry;
import io.minikafka.topic.TopicSettings;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * One restore of a topic. One thread; blocks.
 *
 * <ol>
 *   <li>Choose a point, and check that its objects exist.
 *   <li>Stage the topic under a new ID.
 *   <li>If another topic has the name, pause it, capture it, and stage it too, under another name.
 *       A plain rename would not do: clients that know its ID would keep writing to it.
 *   <li>Store whose ACLs the topics follow and the groups' offsets, and then publish with one write
 *       of the catalog.
 * </ol>
 *
 * <p>Before that write, a failure or crash leaves every topic as it was; see {@link StagedTopics}.
 */
final class TopicRestore {
  /** A coordinator that reloads waits for the topic changes, which wait for it here. */
  private static final long COORDINATOR_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Twice the longest default interval between a member's heartbeats. */
  private static final long REJOIN_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int MAX_NAMED = 10;

  private final BucketTopicHistory.Engine engine;
  private final Topics topics;
  private final TopicPoints history;
  private final PointChoice choice;
  private final Captures captures;
  private final RestoredAccess access;
  private final TopicOrigins origins;
  private final Request request;
  private final RestoreFeed feed;
  private final Set<UUID> usedIds = new HashSet<>();
  private final List<String> losses = new CopyOnWriteArrayList<>();
  private final Set<String> aborted = new TreeSet<>();
  private final UsedOffsets usedOffsets = new UsedOffsets();

  /** The losses that a validation finds. Only the download finds corruption. */
  private List<String> knownLosses = List.of();

  private long gap;
  private boolean replacesUnrelated;
  private String replacedAs = "";
  private boolean targetWasInUse;

  TopicRestore(
      BucketTopicHistory.Engine engine,
      TopicPoints history,
      Captures captures,
      RestoredAccess access,
      Request request,
      RestoreFeed feed) {
    this.engine = engine;
    this.topics = engine.topics();
    this.history = history;
    this.choice = new PointChoice(topics);
    this.captures = captures;
    this.access = access;
    this.origins = engine.security().origins();
    this.request = request;
    this.feed = feed;
  }

  Outcome run(Caller caller, UncapturedDeletions uncaptured) throws IOException {
    List<SavedTopic> points = new ArrayList<>();
    List<HistoryEntry> unreadable =
        history.forEach(one -> {
          if (TopicIds.isRestored(one.id())) {
            usedIds.add(one.id());
          } else if (one.name().equals(request.target()) && one.endOffsets() > 0) {
            targetWasInUse = true;
          }
          if (one.name().equals(request.target())) {
            usedOffsets.add(one);
          }
          if (one.name().equals(request.name())) {
            points.add(one);
          }
        });
    SavedTopic point = choice.choose(request, points);
    Optional<Topic> live = choice.replaced(request, point);
    RestoredAccess.Decision decision = access.decide(point, request.target(), live, targetWasInUse);
    TopicOrigin origin = decision.origin();
    TopicDownload download = history.open(point);
    SavedCatalog catalog = SavedCatalog.decode(download.catalog(), download.schedulePauses());
    TopicEntry saved = catalog.topic(point.id());
    checkSegmentLimit(download);
    checkReplacedSchedule(saved, live);
    var draft =
        new TopicEntry(
            request.target(), new UUID(0, 0), saved.partitions(), saved.ownAs(request.target()));
    checkRights(caller, draft);
    if (draft.own().isSchedule()) {
      orThrow(topics.staged().checkSchedule(draft).join());
    }
    losses.addAll(download.findLosses());
    unreadable.stream()
        .map(HistoryEntry::timeMs)
        .filter(
            timeMs -> timeMs > point.timeMs() && timeMs <= request.atMs().orElse(Long.MAX_VALUE))
        .forEach(timeMs ->
            losses.add(
                "the later recovery point of %s is unreadable"
                    .formatted(Instant.ofEpochMilli(timeMs))));
    addUncapturedLosses(uncaptured, point, points);
    List<String> notes = notes(point, points, live);
    decision.note().ifPresent(notes::addFirst);
    // Jobs that were cancelled or delivered after the point would run.
    boolean isLossless =
        choice.deleted(points).contains(point)
            && losses.isEmpty()
            && live.filter(topic -> topic.endOffsets() > 0).isEmpty();
    // Only a resume ends the pause of the schedule that is replaced.
    boolean paused =
        saved.ownAs(request.target()).isPaused()
            || (saved.ownAs(request.target()).deliversJobs() && !isLossless)
            || live.filter(topic -> topic.entry().own().isPaused()).isPresent();
    if (saved.own().scheduleTarget().isPresent()) {
      notes.add(scheduleNote(saved, paused));
    }
    linkNote(saved, draft).ifPresent(notes::add);
    requireAccepted();
    knownLosses = List.copyOf(losses);
    requirePreviewed(point, live);
    if (request.validateOnly()) {
      feed.expect(download.bytes());
      String aside =
          live.filter(topic -> topic.endOffsets() > 0)
              .map(topic -> choice.nameForReplaced(topic.name()))
              .orElse("");
      if (live.isPresent() && aside.isEmpty()) {
        notes.addFirst(
            "the empty topic that has this name would be deleted, or renamed if records arrive first");
      }
      notes.addAll(lossAdvice(point, live));
      return new Outcome(
          draft,
          choice.describe(point),
          0,
          List.of(),
          List.of(),
          aside,
          losses,
          notes,
          digest(point, live));
    }
    usedOffsets.read(history, uncaptured, request.target(), saved.partitions());
    origins.expect(origin);
    try (var staging =
        new Staging(
            topics.staged(), new MarkLog(topics, engine.wallClock()), engine.logs(), feed)) {
      Staging.Ready ready = stage(staging, download, request.target());
      List<SuspendedSetting> suspended =
          RetentionRules.suspend(
              saved.own(),
              catalog.settings(saved, topics.startupDefaults()).store(),
              topics.settings(saved).store(),
              ready.partitions(),
              engine.wallClock().millis());
      TopicSettings own =
          orThrow(
              ready
                  .entry()
                  .own()
                  .with(
                      suspended.stream()
                          .map(one -> SettingChange.set(one.key(), one.value()))
                          .toList()));
      var entry =
          new TopicEntry(
              request.target(), ready.entry().id(), saved.partitions(), own.withPaused(paused));
      live = choice.replaced(request, point);
      requirePreviewed(point, live);
      var epochs = new RestoredEpochs(engine, point, points);
      Result<List<Topic>> result = publish(staging, entry, origin, ready, epochs, live);
      if (live.isEmpty()
          && result instanceof Result.Refused<?>(Refusal why)
          && why.error() == BrokerError.STATE_MOVED) {
        // A client has auto-created it just now.
        Optional<Topic> created = choice.replaced(request, point);
        requirePreviewed(point, created);
        result = publish(staging, entry, origin, ready, epochs, created);
      }
      orThrow(result);
      List<Partition> restored = ready.partitions();
      if (restored.getFirst().areFetchesPaused()) {
        var _ =
            engine
                .timers()
                .after(REJOIN_NANOS, () -> restored.forEach(one -> one.pauseFetches(false)));
      }
      addOffsetNotes(notes);
      notes.addAll(lossAdvice(point, live));
      return new Outcome(
          entry,
          choice.describe(point),
          ready.groups().size(),
          List.copyOf(aborted),
          suspended,
          replacedAs,
          losses,
          notes,
          "");
    } finally {
      origins.endRestore();
    }
  }

  private String digest(SavedTopic point, Optional<Topic> live) {
    Optional<UUID> replaced = live.map(Topic::id);
    String plan =
        List.of(point.id(), point.timeMs(), replaced, new TreeSet<>(knownLosses)).toString();
    return UUID.nameUUIDFromBytes(plan.getBytes(UTF_8)).toString();
  }

  private void requirePreviewed(SavedTopic point, Optional<Topic> live) throws RefusedException {
    String expected = request.expectedDigest();
    if (!expected.isEmpty() && !expected.equals(digest(point, live))) {
      Refusal moved =
          Refusal.sincePreview("the recovery point, its losses or the topic to replace changed");
      throw new RefusedException(moved.error(), moved.message());
    }
  }

  private String scheduleNote(TopicEntry saved, boolean paused) {
    if (!saved.name().equals(request.target())) {
      return "the copy is a paused schedule; set schedule.target.topic to deliver its jobs";
    }
    return paused
        ? "the schedule is paused, and has the jobs that waited at this point; "
            + SchedulePauses.resumeAdvice(saved.name())
        : "the topic is a schedule; the jobs that have fallen due since its deletion run now";
  }

  /** A queue and its schedule are deleted together, but each has its own restore. */
  private Optional<String> linkNote(TopicEntry saved, TopicEntry restored) {
    if (ScheduleLink.of(saved).isPresent() && ScheduleLink.of(restored).isEmpty()) {
      return Optional.of("the copy has no schedule.topic, so it refuses delayed jobs");
    }
    Optional<String> missingTarget =
        restored
            .own()
            .scheduleTarget()
            .filter(target -> topics.topic(target).isEmpty())
            .map(target -> "its target does not exist; to restore it too: " + command(target));
    return ScheduleLink.of(restored)
        .map(ScheduleLink::schedule)
        .filter(schedule -> topics.topic(schedule).isEmpty())
        .map(schedule ->
            "the queue refuses delayed jobs until its schedule is restored too: "
                + command(schedule))
        .or(() -> missingTarget);
  }

  private static String command(String topic) {
    return "minikafka topic restore " + (topic.startsWith("-") ? "-- " : "") + topic;
  }

  private void checkRights(Caller caller, TopicEntry restored) throws RefusedException {
    Access who =
        caller.equals(Caller.BROKER) ? Access.UNRESTRICTED : engine.security().access(caller);
    Optional<Refusal> denial = new ScheduleRights(topics, who).checkRestore(restored);
    if (denial.isPresent()) {
      throw new RefusedException(denial.get().error(), denial.get().message());
    }
  }

  private void checkReplacedSchedule(TopicEntry saved, Optional<Topic> live)
      throws RefusedException {
    if (!saved.own().isSchedule()
        && live.filter(topic -> topic.entry().own().isSchedule()).isPresent()) {
      throw new RefusedException(
          BrokerError.NOT_POSSIBLE,
          "topic '%s' is a schedule, and the ordinary topic of this point would deliver no jobs; choose another name with --as"
              .formatted(request.target()));
    }
  }

  private void addUncapturedLosses(
      UncapturedDeletions uncaptured, SavedTopic point, List<SavedTopic> points)
      throws IOException {
    long unsaved = uncaptured.endOffsets(point.id()) - point.endOffsets();
    if (unsaved > 0 && choice.deleted(points).contains(point)) {
      losses.add(
          "the topic was deleted before its last %s reached the bucket"
              .formatted(Counted.grouped(unsaved, "offset")));
    }
    for (UncapturedDeletions.Named lost : uncaptured.named(request.name())) {
      if (request.atMs().isEmpty() && choice.wouldPrefer(lost, point, points)) {
        losses.add(
            "at %s, another topic of this name was deleted before its %s reached the bucket"
                .formatted(
                    Instant.ofEpochMilli(lost.timeMs()),
                    Counted.grouped(lost.endOffsets(), "offset")));
      }
    }
  }

  /** A copy under a new name has no applications yet. */
  private List<String> lossAdvice(SavedTopic point, Optional<Topic> live) {
    boolean hasApplications =
        live.isPresent() || targetWasInUse || request.target().equals(point.name());
    return hasApplications ? LossAdvice.LINES : List.of();
  }

  private List<String> notes(SavedTopic point, List<SavedTopic> points, Optional<Topic> live) {
    List<String> notes = new ArrayList<>();

    int before = live.map(topic -> topic.partitions().size()).orElse(point.partitions());
    if (before != point.partitions()) {
      notes.add(
          "the partition count changes from %d to %d; restart the producers of keyed records, which can use the old count for minutes"
              .formatted(before, point.partitions()));
    }
    if (point.expiredOffsets() > 0) {
      notes.add(
          "the oldest %s of this point had passed the topic's retention, and left the history"
              .formatted(Counted.grouped(point.expiredOffsets(), "offset")));
    }
    choice.deleted(points).stream()
        .filter(other -> request.atMs().isEmpty() && !other.equals(point) && other.offsets() > 0)
        .limit(MAX_NAMED)
        .forEach(other ->
            notes.add(
                "another deleted topic of this name has %s; select it with --at %s"
                    .formatted(
                        Counted.grouped(other.offsets(), "offset"),
                        Instant.ofEpochMilli(other.timeMs()))));
    return notes;
  }

  private boolean hasSubscribers() {
    long nowMs = engine.coordinator().nowMs();
    return engine
        .coordinator()
        .query(groups -> groups.hasSubscribers(request.target(), nowMs))
        .exceptionally(_ -> true)
        .join();
  }

  private void addOffsetNotes(List<String> notes) {
    if (gap > 0) {
      notes.add(
          "the next record of a partition follows a gap of up to %s, which record counts and lag include"
              .formatted(Counted.grouped(gap, "offset")));
    }
    if (replacesUnrelated) {
      notes.add(
          "another topic has had records under this name; rewind its consumers that have no group, or they can skip restored records");
    }
  }

  private void checkSegmentLimit(TopicDownload download) throws RefusedException {
    OffloadStats stats = engine.logs().offloadStats().orElseThrow();
    int free = Math.max(0, stats.maxRemoteSegments() - stats.remoteSegments());
    if (download.remoteSegments() > free) {
      throw new RefusedException(
          BrokerError.LIMIT_REACHED,
          "the topic has %d remote segments, and this broker's memory allows %d more; delete topics or give it more memory"
              .formatted(download.remoteSegments(), free));
    }
  }

  private Staging.Ready stage(Staging staging, TopicDownload download, String name)
      throws IOException {
    Staging.Ready ready = staging.stage(download, name, usedIds);
    aborted.addAll(ready.aborted());
    losses.addAll(ready.losses());
    requireAccepted();
    return ready;
  }

  private Result<List<Topic>> publish(
      Staging staging,
      TopicEntry entry,
      TopicOrigin origin,
      Staging.Ready ready,
      RestoredEpochs epochs,
      Optional<Topic> live)
      throws IOException {
    List<TopicEntry> entries = new ArrayList<>(List.of(entry));
    List<TopicOrigin> newOrigins = new ArrayList<>(List.of(origin.withId(entry.id())));
    List<Staging.Ready> staged = new ArrayList<>(List.of(ready));
    if (epochs.successor(live).isPresent() && hasSubscribers()) {
      // Until a heartbeat removes them, members would read it at their offsets in the other topic.
      ready.partitions().forEach(one -> one.pauseFetches(true));
    }
    live.ifPresent(topic -> topic.pauseAppends().join());
    try {
      if (live.isPresent() && live.get().endOffsets() > 0) {
        replacedAs = choice.nameForReplaced(entry.name());
        TopicOrigin replaced = origins.of(live.get().id(), entry.name()).replacedAs(replacedAs);
        origins.expect(replaced);
        Staging.Ready aside = stage(staging, capture(live.get()), replacedAs);
        entries.add(aside.entry());
        newOrigins.add(replaced.withId(aside.entry().id()));
        staged.add(aside);
      }
      feed.requireOpen();
      gap = usedOffsets.store(engine.logs().resumeOffsets(), ready.partitions(), live);
      replacesUnrelated = epochs.start(entry.name(), ready.partitions(), live);
      Result<List<Topic>> result =
          topics
              .staged()
              .publish(entries, live.map(Topic::entry), () -> store(newOrigins, staged))
              .join();
      if (result instanceof Result.Refused<?> && topics.staged().isReserved(entry.id()).join()) {
        var _ = ask(RestoreOffsets.Discard::new).join();
      }
      return result;
    } finally {
      live.ifPresent(Topic::resumeAppends);
    }
  }

  /** Stores the final state of a paused topic. */
  private TopicDownload capture(Topic live) throws IOException {
    for (Partition partition : live.partitions()) {
      // Otherwise its producer could commit a transaction that the copy has aborted.
      if (!partition.transactions().open().isEmpty()) {
        orThrow(ask(ticket -> new GroupEvent.PrepareRepair(ticket, partition.id())).join());
      }
    }
    long endOffsets = live.endOffsets();
    Optional<String> failure = captures.attempt().join();
    Optional<SavedTopic> point =
        failure.isPresent()
            ? Optional.empty()
            : history.latest(live.id()).filter(found -> found.endOffsets() >= endOffsets);
    if (point.isEmpty()) {
      throw new RefusedException(
          BrokerError.BUCKET_UNAVAILABLE,
          "the records of the existing topic '%s' cannot be saved, so nothing was changed: %s"
              .formatted(live.name(), failure.orElse("the latest recovery point lacks some")));
    }
    TopicDownload download = history.open(point.get());
    download.findLosses().forEach(loss -> losses.add("in the replaced topic, " + loss));
    requireAccepted();
    return download;
  }

  private CompletableFuture<Optional<Refusal>> store(
      List<TopicOrigin> newOrigins, List<Staging.Ready> staged) {
    var groups = staged.stream().flatMap(one -> one.groups().stream()).toList();
    var used = staged.stream().flatMap(one -> one.used().stream()).toList();
    return origins
        .addRestored(newOrigins)
        .thenCompose(
            stored -> stored.compose(_ -> ask(ticket -> new RestoreOffsets(ticket, groups, used))))
        .thenApply(result ->
            switch (result) {
              case Result.Refused<GroupResult>(Refusal why) -> Optional.of(why);
              case Result.Done<GroupResult>(GroupResult done) -> {
                losses.addAll(((RestoreOffsets.Restored) done).skipped());
                yield lossError();
              }
            });
  }

  private CompletableFuture<Result<GroupResult>> ask(LongFunction<GroupEvent> event) {
    CompletableFuture<Result<GroupResult>> response = engine.coordinator().ask(event);
    Timers.Timer timeout =
        engine
            .timers()
            .after(
                COORDINATOR_TIMEOUT_NANOS,
                () ->
                    response.complete(
                        Result.refused(
                            BrokerError.COORDINATOR_UNAVAILABLE,
                            "the group coordinator does not respond, and nothing was changed")));
    return response.whenComplete((_, _) -> timeout.cancel());
  }

  private void requireAccepted() throws RefusedException {
    Optional<Refusal> error = lossError();
    if (error.isPresent()) {
      throw new RefusedException(error.get().error(), error.get().message());
    }
  }

  private Optional<Refusal> lossError() {
    return losses.isEmpty() || request.acceptLoss()
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                BrokerError.DAMAGED_RANGE,
                "nothing was restored, because data is missing: %s; add --accept-loss to restore the rest"
                    .formatted(Listing.of(losses, MAX_NAMED))));
  }
}
