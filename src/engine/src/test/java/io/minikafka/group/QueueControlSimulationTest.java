package io.minikafka.group;

import static io.minikafka.group.ShareDriver.LIMIT;
import static io.minikafka.group.ShareDriver.LOCK_MS;
import static io.minikafka.group.ShareDriver.PARTITION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.group.FailedArchive.Summary;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.GroupRecord.FailedPage;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.group.share.FailureRequest;
import io.minikafka.group.share.JobCounts;
import io.minikafka.group.share.JobLog;
import io.minikafka.group.share.LogBounds;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.PartitionFailures;
import io.minikafka.group.share.PartitionFailures.Archived;
import io.minikafka.group.share.Pause;
import io.minikafka.group.share.Purge;
import io.minikafka.group.share.QueueView;
import io.minikafka.group.share.QueuedJobStatus;
import io.minikafka.group.share.QueuedJobStatus.State;
import io.minikafka.group.share.Queues;
import io.minikafka.group.share.SendState;
import io.minikafka.group.share.ShareProtocol;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.group.share.Worker;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * HTTP and Kafka workers run and snooze the jobs of three partitions, while an operator pauses,
 * purges, resets and redrives the queue, changes its rate and order, and restarts the broker.
 * Failures move to the archive. A plain table of jobs predicts the counts and lists after each
 * step, and checks each delivery.
 */
@Scaled
@Extended
@NullMarked
@Timeout(600)
class QueueControlSimulationTest {
  private static final int SEEDS = Integer.getInteger("seeds", Scale.of(6, 200));
  private static final int STEPS = 5_000;
  private static final int BACKOFF_MS = 400;
  private static final List<PartitionId> PARTITIONS =
      IntStream.range(0, 3).mapToObj(i -> new PartitionId(PARTITION.topicId(), i)).toList();

  enum Fault {
    NONE,
    PAUSE_IS_NOT_STORED,
    PURGED_LOCKS_ARE_NOT_STORED,
    PURGE_IGNORES_ITS_PREVIEW,
    REDRIVE_IS_NOT_STORED,
    ORDER_IS_NOT_SET,
    RATE_IS_DOUBLED,
    APPEND_WAKES_NOBODY,
    SNOOZE_IS_NOT_STORED,
    RESET_IS_NOT_STORED,
    ARCHIVE_IS_NOT_STORED,
    RERUNS_ARE_NOT_STORED,
    /** Finished jobs can then make up for redriven ones. */
    PURGE_ONLY_COMPARES_NUMBERS_OF_JOBS
  }

  @Test
  void countsListsOrderAndRateMatchATableOfJobs() {
    Map<String, Integer> seen = new TreeMap<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      simulate(Integer.getInteger("seed", seed), Fault.NONE)
          .seen
          .forEach((what, times) -> seen.merge(what, times, Integer::sum));
    }
    for (String what :
        List.of(
            "ordered retry",
            "limited delivery",
            "purged lock after a restart",
            "paused restart",
            "stale preview",
            "preview that only a redrive made stale",
            "confirmed purge",
            "redriven job",
            "snooze after a restart",
            "archived failure",
            "reset after a rerun",
            "several pages")) {
      assertTrue(seen.containsKey(what), "no " + what + " in " + seen);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "PAUSE_IS_NOT_STORED, pause",
    "PURGED_LOCKS_ARE_NOT_STORED, counts",
    "PURGE_IGNORES_ITS_PREVIEW, purge",
    "REDRIVE_IS_NOT_STORED, counts",
    "ORDER_IS_NOT_SET, out of order",
    "RATE_IS_DOUBLED, above the rate",
    "APPEND_WAKES_NOBODY, still waits",
    "SNOOZE_IS_NOT_STORED, counts",
    "RESET_IS_NOT_STORED, counts",
    "ARCHIVE_IS_NOT_STORED, counts",
    "RERUNS_ARE_NOT_STORED, counts",
    "PURGE_ONLY_COMPARES_NUMBERS_OF_JOBS, stale purge"
  })
  void faultIsFound(Fault fault, String violation) {
    String message =
        assertThrows(
                AssertionError.class,
                () -> IntStream.range(0, 6).forEach(seed -> simulate(seed, fault)))
            .getMessage();
    assertTrue(String.valueOf(message).contains(violation), message);
  }

  private static World simulate(int seed, Fault fault) {
    try {
      var world = new World(new Random(seed), fault);
      world.run();
      return world;
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
  }

  /** A row of the table. */
  private static final class Job {
    final PartitionId partition;
    final int offset;
    State state = State.WAITING;
    int attempts;
    long sinceMs;
    long untilMs;
    @Nullable Worker worker;
    boolean isPurged;
    boolean isSnoozed;

    /** A reset hides the failure, and the next delivery ends it. */
    boolean hasFailure;

    Job(PartitionId partition, int offset) {
      this.partition = partition;
      this.offset = offset;
    }

    boolean isQueued() {
      return state == State.WAITING || state == State.RETRYING;
    }

    boolean isUnfinished() {
      return isQueued() || state == State.RUNNING;
    }

    void end(State next) {
      hasFailure |= next == State.FAILED;
      state = hasFailure && next == State.FINISHED ? State.FAILED : next;
      isSnoozed = false;
      worker = null;
      isPurged = false;
    }

    void requeue(State next) {
      end(isPurged ? State.FINISHED : attempts >= LIMIT ? State.FAILED : next);
    }

    void release(long nowMs) {
      long delayMs = (long) BACKOFF_MS << (attempts - 1);
      sinceMs = (nowMs / (delayMs / 8) + 1) * (delayMs / 8);
      untilMs = sinceMs + delayMs;
      requeue(State.RETRYING);
    }

    void snooze(long nowMs, long delayMs) {
      long stepMs = Long.highestOneBit(Math.max(1, delayMs / 8));
      attempts--;
      sinceMs = 0;
      untilMs = Math.ceilDiv(nowMs + delayMs, stepMs) * stepMs;
      requeue(State.RETRYING);
      isSnoozed = state == State.RETRYING;
    }

    void passTime(long nowMs) {
      if (state == State.RUNNING && untilMs <= nowMs) {
        release(untilMs);
      }
      if (state == State.RETRYING && untilMs <= nowMs) {
        state = State.WAITING;
      }
    }

    /** The failed records, and not the ranges, know that a finished job has failed. */
    QueuedJobStatus status(long nowMs) {
      boolean hasTimes = state == State.RUNNING || state == State.RETRYING;
      return new QueuedJobStatus(
          partition,
          offset,
          isUnfinished() ? state : State.FINISHED,
          isUnfinished() ? attempts : 0,
          hasTimes ? Math.min(nowMs, sinceMs) : 0,
          hasTimes ? untilMs : 0,
          worker == null ? "" : worker.member(),
          Failure.NONE);
    }
  }

  private static final class World {
    final ShareDriver driver = new ShareDriver(16 << 20);
    final List<List<Job>> table =
        PARTITIONS.stream().<List<Job>>map(_ -> new ArrayList<>()).toList();
    final Map<String, Integer> seen = new HashMap<>();
    final Random random;
    final Fault fault;

    /** The times of the deliveries since the rate was set. */
    final List<Long> deliveredAtMs = new ArrayList<>();

    /** Each version of an archived page in the first {@link #recordsSeen} records of the log. */
    final Map<Summary, FailedPage> archive = new HashMap<>();

    int recordsSeen;
    OptionalLong pausedAtMs = OptionalLong.empty();
    Optional<Purge.Scope> preview = Optional.empty();
    boolean isRedrivenSincePreview;
    boolean isStale;
    boolean isOrdered;
    int rate;
    int waitingRequests;

    /** Since then, nothing has taken a token. */
    long refillsSinceMs;

    World(Random random, Fault fault) {
      this.random = random;
      this.fault = fault;
      driver.partitions = PARTITIONS.size();
      driver.restart();
      driver.configure(GroupConfigKey.SHARE_RETRY_BACKOFF_MS, BACKOFF_MS);
      driver.configure(GroupConfigKey.SHARE_PARTITION_MAX_RECORD_LOCKS, 4_000);
      driver.configure(GroupConfigKey.SHARE_SESSION_TIMEOUT_MS, 1_800_000);
      driver.losesRecordsOf =
          event ->
              (fault == Fault.RESET_IS_NOT_STORED && event instanceof AdminEvent.SetOffsets)
                  || (event instanceof GroupEvent.Request(var _, var _, var request)
                      && ((fault == Fault.PAUSE_IS_NOT_STORED && request instanceof Pause)
                          || (fault == Fault.REDRIVE_IS_NOT_STORED
                              && request instanceof ShareRequest.RedriveFailed)));
      driver.join("kafka");
    }

    void run() {
      fetch();
      for (int step = 0; step < STEPS; step++) {
        int dice = random.nextInt(1_000);
        if (preview.isPresent() && random.nextInt(30) == 0) {
          purge();
        } else if (dice < 60) {
          append();
        } else if (dice < 380) {
          fetch();
        } else if (dice < 800) {
          settle();
        } else if (dice < 806) {
          reset();
        } else if (dice < 816) {
          archiveFailures();
        } else if (dice < 820) {
          mergeArchive();
        } else if (dice < 960) {
          driver.advance(random.nextInt(80));
          passTime();
        } else if (dice < 968) {
          restart();
        } else if (dice < 980) {
          pause(pausedAtMs.isEmpty() && random.nextInt(3) == 0);
        } else if (dice < 984) {
          purge();
        } else if (dice < 995) {
          redrive();
        } else {
          configure();
        }
        compareCounts();
        checkNobodyWaitsInVain();
        if (step % 10 == 0) {
          compareLists();
          compareFailures();
        }
      }
    }

    void see(String what, boolean happened) {
      if (happened) {
        seen.merge(what, 1, Integer::sum);
      }
    }

    List<Job> jobs(PartitionId id) {
      return table.get(id.partition());
    }

    List<Job> jobs(Predicate<Job> which) {
      return table.stream().flatMap(List::stream).filter(which).toList();
    }

    void passTime() {
      table.forEach(jobs -> jobs.forEach(job -> job.passTime(driver.nowMs)));
    }

    Optional<JobLog> log(PartitionId id) {
      return Optional.of(new JobLog(0, jobs(id).size(), Long.MAX_VALUE, 0));
    }

    void append() {
      PartitionId id = PARTITIONS.get(random.nextInt(PARTITIONS.size()));
      IntStream.range(0, random.nextInt(20))
          .forEach(_ -> jobs(id).add(new Job(id, jobs(id).size())));
      if (fault != Fault.APPEND_WAKES_NOBODY) {
        driver.send(new ShareRequest.Appended(List.of(id))).resultNow();
      }
    }

    void fetch() {
      List<PartitionId> order = new ArrayList<>(PARTITIONS);
      Collections.shuffle(order, random);
      boolean isHttp = random.nextBoolean();
      Worker worker =
          isHttp
              ? Worker.withToken("http:ann:t", new UUID(random.nextLong(), random.nextLong()))
              : new Worker("kafka", 1);
      var demand =
          new ShareRequest.Demand(
              order,
              1 + random.nextInt(3),
              random.nextBoolean() ? 0 : random.nextInt(500),
              Map.of(),
              id -> Optional.of(new LogBounds(0, jobs(id).size(), jobs(id).size())),
              SendState.SENT);
      var fetch = new ShareRequest.Fetch(worker, Map.of(), demand, false);
      GroupRequest request = isHttp ? new ShareRequest.JoinAndFetch("t", fetch) : fetch;
      waitingRequests++;
      var _ =
          driver.ask(
              ticket -> new GroupEvent.Request(ticket, "g", request),
              result -> onFetched(worker, result));
    }

    void onFetched(Worker worker, GroupResult result) {
      waitingRequests--;
      passTime();
      var outcome = assertInstanceOf(ShareResponse.Fetched.class, result).outcome();
      assertInstanceOf(ShareResponse.Acquired.class, outcome)
          .ranges()
          .forEach((id, ranges) -> {
            // Otherwise new jobs and older ones take turns.
            boolean isLowestFirst =
                isOrdered
                    || (worker.token() == null
                        && jobs(id).stream().noneMatch(job -> job.isSnoozed));
            for (DeliveredRange range : ranges) {
              jobs(id)
                  .subList((int) range.first(), (int) range.end())
                  .forEach(job -> deliver(job, range.count(), worker, isLowestFirst));
            }
          });
    }

    void deliver(Job job, int attempt, Worker worker, boolean isLowestFirst) {
      assertTrue(pausedAtMs.isEmpty(), "a delivery during a pause");
      assertEquals(State.WAITING, job.state, "the state of a delivered job");
      if (isLowestFirst) {
        assertEquals(Optional.of(job), next(job.partition), "a delivery out of order");
      }
      assertEquals(++job.attempts, attempt, "the attempt");
      job.state = State.RUNNING;
      job.worker = worker;
      job.isSnoozed = false;
      job.hasFailure = false;
      job.sinceMs = driver.nowMs;
      job.untilMs = driver.nowMs + LOCK_MS;
      see("ordered retry", isOrdered && attempt > 1);
      see("limited delivery", rate > 0);
      refillsSinceMs = driver.nowMs;
      if (rate > 0) {
        deliveredAtMs.add(driver.nowMs);
        for (int i = 0; i < deliveredAtMs.size(); i++) {
          long allowed = rate * (1_000 + driver.nowMs - deliveredAtMs.get(i)) / 1_000;
          assertTrue(deliveredAtMs.size() - i <= allowed, "a delivery above the rate");
        }
      }
    }

    /** The only job that the partition may deliver now. */
    Optional<Job> next(PartitionId id) {
      if (isOrdered && jobs(id).stream().anyMatch(job -> job.state == State.RUNNING)) {
        return Optional.empty();
      }
      return jobs(id).stream()
          .filter(job -> isOrdered ? job.isQueued() : job.state == State.WAITING)
          .findFirst()
          .filter(job -> job.state == State.WAITING);
    }

    void checkNobodyWaitsInVain() {
      boolean hasToken = rate == 0 || driver.nowMs >= refillsSinceMs + 1_000 / rate + 11;
      if (waitingRequests > 0 && pausedAtMs.isEmpty() && hasToken) {
        assertFalse(
            PARTITIONS.stream().anyMatch(id -> next(id).isPresent()),
            "a request still waits although a job is available");
      }
    }

    void settle() {
      List<Job> running = jobs(job -> job.state == State.RUNNING);
      if (running.isEmpty()) {
        return;
      }
      Job job = running.get(random.nextInt(running.size()));
      Worker worker = Optional.ofNullable(job.worker).orElseThrow();
      Action action = List.of(Action.values()).get(random.nextInt(Action.values().length));
      long delayMs =
          action == Action.RETURN && random.nextBoolean() ? 1 + random.nextInt(2_000) : 0;
      switch (action) {
        case FINISH -> job.end(State.FINISHED);
        case REJECT -> job.end(State.FAILED);
        case RELEASE -> job.release(driver.nowMs);
        case RETURN -> {
          if (delayMs > 0) {
            job.snooze(driver.nowMs, delayMs);
          } else {
            job.attempts--;
            job.requeue(State.WAITING);
          }
        }
        case RENEW -> job.untilMs = driver.nowMs + LOCK_MS;
      }
      UUID token = worker.token();
      if (token != null && delayMs == 0) {
        var one = new ShareRequest.Settlement(job.partition, job.offset, token, action);
        var settled =
            ask(
                ShareResponse.Settled.class,
                new ShareRequest.Settle(List.of(one), Optional.empty()));
        assertTrue(settled.attempts().getFirst() > 0, "a live receipt was refused");
      } else {
        var acks =
            Map.of(
                job.partition,
                List.of(new Acknowledgement(job.offset, job.offset + 1L, action, delayMs)));
        var request = new ShareRequest.Fetch(worker, acks, ShareRequest.Demand.NONE, false);
        assertEquals(Map.of(), ask(ShareResponse.Fetched.class, request).rejected());
      }
    }

    <T> T ask(Class<T> response, GroupRequest request) {
      return assertInstanceOf(response, driver.send(request).resultNow());
    }

    void restart() {
      see(
          "several pages",
          driver.groups.snapshot().stream().anyMatch(GroupRecord.DeliveryPage.class::isInstance));
      see("paused restart", pausedAtMs.isPresent());
      driver.log.replaceAll(record ->
          switch (fault) {
            case PURGED_LOCKS_ARE_NOT_STORED -> without(DeliveredRange::isPurged, record);
            case SNOOZE_IS_NOT_STORED -> without(DeliveredRange::isSnoozed, record);
            case ARCHIVE_IS_NOT_STORED, RERUNS_ARE_NOT_STORED ->
                isLost(record) ? new GroupRecord.Tombstone(record.key()) : record;
            default -> record;
          });
      see("snooze after a restart", !jobs(job -> job.isSnoozed).isEmpty());
      isStale = true;
      driver.restart();
      waitingRequests = 0;
      refillsSinceMs = driver.nowMs;
      for (Job job : jobs(job -> job.state == State.RUNNING)) {
        see("purged lock after a restart", job.isPurged);
        job.untilMs = driver.nowMs + LOCK_MS;
        if (job.worker != null && job.worker.token() == null) {
          job.requeue(State.WAITING);
        }
      }
    }

    boolean isLost(GroupRecord record) {
      return fault == Fault.RERUNS_ARE_NOT_STORED
          ? record instanceof GroupRecord.Redriven
          : record instanceof FailedPage page && page.key().isArchived();
    }

    /** Drops the release times of the matching ranges. */
    static GroupRecord without(Predicate<DeliveredRange> which, GroupRecord record) {
      return record instanceof GroupRecord.Commit(var key, var commit)
          ? new GroupRecord.Commit(
              key,
              commit.withDeliveries(
                  commit.deliveries().stream()
                      .map(one ->
                          which.test(one)
                              ? new DeliveredRange(one.first(), one.end(), one.count())
                                  .withClaim(one.claim())
                              : one)
                      .toList()))
          : record;
    }

    void pause(boolean paused) {
      boolean isChange = paused != pausedAtMs.isPresent();
      pausedAtMs = paused ? OptionalLong.of(driver.nowMs) : OptionalLong.empty();
      assertEquals(new Pause.Done(isChange), ask(Pause.Done.class, new Pause(paused, false)));
    }

    /** One call previews a purge, and the next one applies it. */
    void purge() {
      Map<PartitionId, Long> ends = preview.map(Purge.Scope::ends).orElse(Map.of());
      List<Job> affected =
          jobs(job ->
              job.isUnfinished() && job.offset < ends.getOrDefault(job.partition, Long.MAX_VALUE));
      long queued = affected.stream().filter(Job::isQueued).count();
      boolean applies = preview.isPresent();
      Optional<Purge.Scope> sent = preview.filter(_ -> fault != Fault.PURGE_IGNORES_ITS_PREVIEW);
      if (fault == Fault.PURGE_ONLY_COMPARES_NUMBERS_OF_JOBS) {
        long requeues = ShareProtocol.requeues(driver.groups, "g");
        sent = sent.map(scope -> new Purge.Scope(scope.ends(), requeues, scope.unfinished()));
      }
      var request = new Purge(sent, this::log, !applies);
      if (applies && (isStale || isRedrivenSincePreview)) {
        assertInstanceOf(
            GroupResult.Refused.class, driver.send(request).resultNow(), "a stale purge");
        see("stale preview", true);
        see(
            "preview that only a redrive made stale",
            !isStale && affected.size() <= preview.orElseThrow().unfinished());
        preview = Optional.empty();
        return;
      }
      for (Job job : applies ? affected : List.<Job>of()) {
        if (job.state == State.RUNNING) {
          job.isPurged = true;
        } else {
          job.end(State.FINISHED);
        }
      }
      see("confirmed purge", applies);
      isStale = false;
      isRedrivenSincePreview = false;
      Purge.Done done = ask(Purge.Done.class, request);
      assertEquals(
          List.of(queued, affected.size() - queued),
          List.of(done.jobs(), done.running()),
          "the jobs of a purge");
      preview = applies ? Optional.empty() : Optional.of(done.scope());
    }

    void redrive() {
      PartitionId id = PARTITIONS.get(random.nextInt(PARTITIONS.size()));
      int first = random.nextInt(jobs(id).size() + 1);
      for (Job job : jobs(id).subList(first, jobs(id).size())) {
        if (job.state == State.FAILED) {
          see("redriven job", true);
          job.state = State.WAITING;
          job.attempts = 0;
        }
        isRedrivenSincePreview |= job.hasFailure;
        job.hasFailure = false;
      }
      var records = Map.of(id, List.of(new OffsetRange(first, jobs(id).size() + 1L)));
      ask(
          GroupResult.Done.class,
          new ShareRequest.RedriveFailed(records, archived().stream().map(this::read).toList()));
    }

    /** Moves a partition back, or to its end. */
    void reset() {
      PartitionId id = PARTITIONS.get(random.nextInt(PARTITIONS.size()));
      int size = jobs(id).size();
      int offset = random.nextBoolean() ? size : Math.max(0, size - random.nextInt(200));
      see("reset after a rerun", archived().stream().anyMatch(page -> !page.reruns().isEmpty()));
      for (Job job : jobs(id)) {
        job.end(job.offset < offset ? State.FINISHED : State.WAITING);
        job.attempts = 0;
      }
      isStale = true;
      var stored =
          Optional.ofNullable(driver.groups.positions("g").orElseThrow().commits().get(id));
      var change = List.of(new AdminEvent.OffsetChange(id, stored, offset, 0, ""));
      var result =
          driver.ask(ticket ->
              new AdminEvent.SetOffsets(
                  ticket,
                  "g",
                  change,
                  true,
                  false,
                  OptionalLong.empty(),
                  _ -> OptionalLong.of(0),
                  _ -> OptionalLong.of(size)));
      assertInstanceOf(GroupResult.OffsetsSet.class, result.resultNow());
    }

    /** As if the groups needed the memory. */
    void archiveFailures() {
      driver.tell(
          new GroupEvent.ProtocolEvent() {
            @Override
            public void handle(EventContext context) {
              FailedRecords failed = context.table.offsets("g").failed;
              if (failed.rangeCount() > 0) {
                see("archived failure", true);
                failed.shrink(context);
              }
            }

            @Override
            public GroupEvent.Effect effect() {
              return GroupEvent.Effect.WRITE;
            }
          });
    }

    /** As the broker's upkeep does. */
    void mergeArchive() {
      for (PartitionFailures failed : failures()) {
        List<FailedPage> pages = failed.archived().stream().map(this::read).toList();
        ask(GroupResult.Done.class, new FailureRequest.Merge(failed.partition(), pages, 0));
      }
      assertTrue(
          archived().stream().noneMatch(Archived::isOutdated), "a merge left an outdated page");
    }

    List<PartitionFailures> failures() {
      return ShareProtocol.failed(driver.groups, "g", _ -> OptionalLong.empty());
    }

    List<Archived> archived() {
      return failures().stream().flatMap(failed -> failed.archived().stream()).toList();
    }

    FailedPage read(Archived wanted) {
      for (; recordsSeen < driver.log.size(); recordsSeen++) {
        if (driver.log.get(recordsSeen) instanceof FailedPage page && page.key().isArchived()) {
          archive.put(Summary.of(page), page);
        }
      }
      return Objects.requireNonNull(
          archive.get(wanted.summary()), "the counts include a page that the log lacks");
    }

    /** The offsets of the failed jobs of a partition, ascending. */
    List<Long> listFailed(PartitionId id) {
      List<FailedRange> ranges = new ArrayList<>();
      for (PartitionFailures failed : failures()) {
        if (failed.partition().equals(id)) {
          ranges.addAll(failed.ranges());
          failed.archived().forEach(page -> ranges.addAll(page.rangesOf(read(page))));
        }
      }
      return ranges.stream()
          .flatMap(one -> LongStream.range(one.first(), one.end()).boxed())
          .sorted()
          .toList();
    }

    void compareFailures() {
      for (PartitionId id : PARTITIONS) {
        assertEquals(
            jobs(id).stream()
                .filter(job -> job.state == State.FAILED)
                .map(job -> (long) job.offset)
                .toList(),
            listFailed(id),
            "the list of failed jobs");
      }
    }

    void configure() {
      if (random.nextBoolean()) {
        isOrdered = !isOrdered;
        driver.configure(
            GroupConfigKey.SHARE_ORDERED, isOrdered && fault != Fault.ORDER_IS_NOT_SET);
      } else {
        rate = List.of(0, 0, 3, 20).get(random.nextInt(4));
        deliveredAtMs.clear();
        refillsSinceMs = driver.nowMs;
        driver.configure(
            GroupConfigKey.SHARE_MAX_DELIVERIES_PER_SECOND,
            fault == Fault.RATE_IS_DOUBLED ? 2 * rate : rate);
      }
    }

    QueueView view() {
      return new Queues(driver.groups, this::log, driver.nowMs, driver.nowMs)
          .find("g")
          .orElseThrow();
    }

    long count(State state) {
      return jobs(job -> job.state == state).size();
    }

    void compareCounts() {
      var status = view().status();
      assertEquals(pausedAtMs, status.pausedAtMs(), "the start of the pause");
      // An outdated page counts too many until its next merge, but it lists the right jobs.
      long excess = 0;
      if (archived().stream().anyMatch(Archived::isOutdated)) {
        excess =
            status.total().failed()
                - PARTITIONS.stream().mapToInt(id -> listFailed(id).size()).sum();
        assertTrue(excess >= 0, "the counts lack failed jobs");
      }
      assertEquals(
          new JobCounts(
              count(State.WAITING),
              count(State.RUNNING),
              count(State.RETRYING),
              count(State.FAILED) + excess,
              false),
          status.total(),
          "the counts");
    }

    void compareLists() {
      QueueView view = view();
      for (State state : List.of(State.WAITING, State.RUNNING, State.RETRYING)) {
        List<QueuedJobStatus> listed = new ArrayList<>();
        for (var cursor = Optional.of(QueueView.Cursor.FIRST); cursor.isPresent(); ) {
          QueueView.Page page = view.jobs(state, _ -> true, cursor.get(), 1 + random.nextInt(50));
          listed.addAll(page.jobs());
          cursor = page.next();
        }
        assertEquals(
            jobs(job -> job.state == state).stream().map(job -> job.status(driver.nowMs)).toList(),
            listed,
            "the list of " + state);
      }
      for (Job job : jobs(_ -> random.nextInt(100) == 0)) {
        assertEquals(
            Optional.of(job.status(driver.nowMs)),
            view.job(job.partition, job.offset),
            "a single job");
      }
    }
  }
}
