package io.minikafka.broker.jobid;

import io.minikafka.Timers;
import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.jobid.Confirmation.Candidate;
import io.minikafka.broker.jobid.Hints.Hint;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Leaves the duplicates out of the sends that have IDs. Any thread; never blocks. */
public final class JobIds {
  static final long WINDOW_MS = TimeUnit.HOURS.toMillis(1);

  private final Topics topics;
  private final Dependencies dependencies;
  private final Hints hints;
  private final Claims claims = new Claims();

  /** By topic, opens when the IDs from before the start are known. */
  private final Map<UUID, Gate> scans = new ConcurrentHashMap<>();

  /**
   * @param clock gives the append times too
   * @param reader runs reads that may block
   * @param secret random, for the hash of the IDs
   */
  public record Dependencies(InstantSource clock, Timers timers, Executor reader, UUID secret) {}

  /** Appends the jobs of a send that are not duplicates. */
  public interface Store {
    /**
     * Returns their outcomes once they are durable or have failed.
     *
     * @param jobs their indexes in the send, in ascending order; not empty
     * @param headers must be added to each job that has an ID
     */
    CompletableFuture<List<AppendedRecord>> append(List<Integer> jobs, IdHeaders headers);
  }

  /**
   * @param record of a duplicate, that of the first job with its ID
   */
  public record Outcome(AppendedRecord record, boolean isDuplicate) {
    static Outcome repeating(AppendedRecord first) {
      return new Outcome(first, first instanceof AppendedRecord.Done);
    }
  }

  public JobIds(Topics topics, long memoryBytes, Dependencies dependencies) {
    this.topics = topics;
    this.dependencies = dependencies;
    this.hints = new Hints(memoryBytes, dependencies.timers::nanoTime);
  }

  /**
   * Stores the jobs whose IDs are new, and those without one. Returns the outcome of every job.
   * Cancel the result when the request ends. The store is then no longer called, and an append that
   * has begun keeps its claim.
   *
   * @param ids of each job; 1 to {@code NewJob.MAX_ID_BYTES} bytes
   * @param executor calls the store, unless this method can call it at once
   */
  public CompletableFuture<List<Outcome>> send(
      Topic topic, List<Optional<ByteBuffer>> ids, Executor executor, Store store) {
    var send = new Send(topic, ids, executor, store);
    send.claim();
    return send.result;
  }

  private Gate scanOf(Topic topic) {
    Gate known = scans.get(topic.id());
    if (known != null) {
      return known;
    }
    var scanned = new Gate();
    known = scans.putIfAbsent(topic.id(), scanned);
    if (known != null) {
      return known;
    }
    new RecentScan(topic, hints, hasher(topic), dependencies).start(scanned);
    removeDeletedTopics();
    return scanned;
  }

  /** This runs with the first ID of each topic, so deleted topics cannot pile up. */
  private void removeDeletedTopics() {
    scans.keySet().removeIf(this::isDeleted);
    hints.removeTopics(this::isDeleted);
  }

  private boolean isDeleted(UUID topic) {
    return topics.topic(topic).isEmpty();
  }

  private IdHasher hasher(Topic topic) {
    return new IdHasher(dependencies.secret, topic.id());
  }

  /** How many IDs were forgotten before their hour was over, for lack of memory. */
  public long forgotten() {
    return hints.forgotten();
  }

  /** The topics that have done so within the last hour, by name, and how long they kept an ID. */
  public Map<String, Duration> shortenedWindows() {
    Map<String, Duration> windows = new TreeMap<>();
    hints
        .forgottenAges()
        .forEach((id, age) -> topics.topic(id).ifPresent(topic -> windows.put(topic.name(), age)));
    return windows;
  }

  /** Zero until the first ID. */
  public long memoryBytes() {
    return hints.memoryBytes();
  }

  /**
   * One request. Its steps follow each other, on any thread.
   *
   * <ol>
   *   <li>It waits for the topic's scan, and then until it can claim all of its IDs.
   *   <li>It reads the records of those that have hints.
   *   <li>It stores the other jobs.
   *   <li>It adds their hints, and only then releases its claim, so that a waiting send finds them.
   * </ol>
   */
  private final class Send {
    final CompletableFuture<List<Outcome>> result = new CompletableFuture<>();

    private final Topic topic;
    private final List<Optional<ByteBuffer>> ids;
    private final Executor executor;
    private final Store store;
    private final Gate released = new Gate();

    /** For each job, the index of the first job with its ID; without an ID, its own. */
    private final int[] firsts;

    /** For each first job with an ID, the hash. */
    private final long[] hashes;

    private final List<Long> claimed = new ArrayList<>();

    Send(Topic topic, List<Optional<ByteBuffer>> ids, Executor executor, Store store) {
      this.topic = topic;
      this.ids = ids;
      this.executor = executor;
      this.store = store;
      this.firsts = new int[ids.size()];
      this.hashes = new long[ids.size()];
      IdHasher hasher = hasher(topic);
      Map<ByteBuffer, Integer> seen = HashMap.newHashMap(ids.size());
      for (int job = 0; job < ids.size(); job++) {
        Optional<ByteBuffer> id = ids.get(job);
        Integer first = id.isEmpty() ? null : seen.putIfAbsent(id.get(), job);
        firsts[job] = first == null ? job : first;
        if (isFirstWithId(job)) {
          hashes[job] = hasher.hash(id.orElseThrow());
          claimed.add(hashes[job]);
        }
      }
    }

    private boolean isFirstWithId(int job) {
      return firsts[job] == job && ids.get(job).isPresent();
    }

    void claim() {
      Gate scanned = scanOf(topic);
      Optional<Gate> closed =
          scanned.isOpen() ? claims.claim(claimed, released) : Optional.of(scanned);
      if (closed.isPresent()) {
        failWith(closed.get().await(result).thenRunAsync(this::claim, executor));
        return;
      }
      failWith(
          CompletableFuture.completedFuture(null)
              .thenCompose(_ -> confirmAndStore())
              .whenComplete((_, _) -> claims.release(claimed, released))
              .thenAccept(result::complete));
    }

    private void failWith(CompletableFuture<?> step) {
      var _ =
          step.exceptionally(failure -> {
            result.completeExceptionally(failure);
            return null;
          });
    }

    private CompletableFuture<List<Outcome>> confirmAndStore() {
      List<Candidate> candidates = new ArrayList<>();
      for (int job = 0; job < ids.size(); job++) {
        Hint hint = isFirstWithId(job) ? hints.find(hashes[job]) : null;
        if (hint != null) {
          ByteBuffer id = ids.get(job).orElseThrow();
          candidates.add(new Candidate(job, id, hint.partition(), hint.offset()));
        }
      }
      return candidates.isEmpty()
          ? storeOthers(Map.of())
          : CompletableFuture.supplyAsync(() -> confirm(candidates), dependencies.reader)
              .thenComposeAsync(this::storeOthers, executor);
    }

    private Map<Integer, AppendedRecord> confirm(List<Candidate> candidates) {
      // The topic may have gained partitions while this send waited.
      Topic current = topics.topic(topic.id()).orElse(topic);
      return Confirmation.read(current, candidates, dependencies.clock.millis());
    }

    private CompletableFuture<List<Outcome>> storeOthers(Map<Integer, AppendedRecord> repeated) {
      if (result.isCancelled()) {
        return CompletableFuture.failedFuture(new CancellationException());
      }
      List<Integer> others = new ArrayList<>();
      for (int job = 0; job < ids.size(); job++) {
        if (firsts[job] == job && !repeated.containsKey(job)) {
          others.add(job);
        }
      }
      CompletableFuture<List<AppendedRecord>> stored =
          others.isEmpty()
              ? CompletableFuture.completedFuture(List.of())
              : store.append(others, new IdHeaders(topic, dependencies.clock.millis()));
      return stored.thenApply(records -> finish(repeated, records));
    }

    private List<Outcome> finish(
        Map<Integer, AppendedRecord> repeated, List<AppendedRecord> stored) {
      List<Outcome> outcomes = new ArrayList<>(ids.size());
      List<Hint> added = new ArrayList<>(stored.size());
      var records = stored.iterator();
      for (int job = 0; job < ids.size(); job++) {
        AppendedRecord first =
            firsts[job] == job ? repeated.get(job) : outcomes.get(firsts[job]).record;
        if (first != null) {
          outcomes.add(Outcome.repeating(first));
          continue;
        }
        AppendedRecord record = records.next();
        outcomes.add(new Outcome(record, false));
        if (isFirstWithId(job) && record instanceof AppendedRecord.Done done) {
          added.add(new Hint(hashes[job], done.partition(), done.offset()));
        }
      }
      hints.addNewest(topic.id(), added);
      return outcomes;
    }
  }
}
