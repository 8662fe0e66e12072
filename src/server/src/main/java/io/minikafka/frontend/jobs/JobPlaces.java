package io.minikafka.frontend.jobs;

import io.minikafka.net.http.CallMemory;
import io.minikafka.net.http.HttpSettings;
import io.vertx.core.Vertx;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests for jobs may be in progress. The port does not close a connection during a
 * request, so there are places for only half of the connections. A request takes its place after
 * its login and the check of its rights. It is idle while it only waits: for its body, for a job,
 * or for a client that reads slowly. Idle requests yield to others, and then get 429, or lose the
 * rest of their response:
 *
 * <ul>
 *   <li>If a request finds no place, it ends an idle one; see {@link #findYielding}.
 *   <li>At the limit on waits for a job, a smaller group ends the oldest wait of the largest group.
 *   <li>If too many requests are in progress, an old pending login ends, because a failed login is
 *       delayed.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class JobPlaces {
  static final String FULL =
      "Too many requests are in progress; retry, or raise minikafka.http.max-connections";

  /** Holders that differ by one place would only take turns in ending each other's requests. */
  private static final int LEAD = 2;

  /** A response that is aborted uses an attempt of its jobs, so a prompt reader never yields. */
  private static final long SLOW_RESPONSE_MS = 1_000;

  /**
   * Receipts come first, because a finished job runs again if its receipt is late. Workers come
   * before senders, so that a flood of jobs cannot stop the queue from draining.
   */
  enum Priority {
    RECEIPT,
    WORKER,
    SENDER
  }

  private enum Activity {
    BUSY,
    AWAITS_BODY,
    AWAITS_JOB,
    AWAITS_READER
  }

  private final int places;
  private final int maxWithLogins;
  final int maxWaiting;

  // Guarded by this. The sets start with their oldest request.
  private final SequencedSet<Place> logins = new LinkedHashSet<>();
  private final SequencedSet<Place> taken = new LinkedHashSet<>();
  private final SequencedSet<Place> waits = new LinkedHashSet<>();

  JobPlaces(HttpSettings settings, CallMemory memory) {
    this(
        settings.maxConnections() / 2,
        (int) Math.min(settings.maxConnections() * 3L / 8, memory.maxWaitingCalls()));
  }

  JobPlaces(int places, int maxWaiting) {
    this.places = places;
    this.maxWithLogins = places + Math.max(1, places / 4);
    this.maxWaiting = maxWaiting;
  }

  private boolean makeRoom(Place newcomer, Priority priority) {
    int reservedForOthers =
        switch (priority) {
          case RECEIPT -> 0;
          case WORKER -> places / 32;
          case SENDER -> 2 * (places / 32);
        };
    if (taken.size() < places - reservedForOthers) {
      return true;
    }
    Optional<Place> yielding = findYielding(newcomer, priority);
    yielding.ifPresent(Place::endEarly);
    return yielding.isPresent();
  }

  /**
   * Returns the idle request that makes room for a new one. It is the first that exists of these:
   *
   * <ol>
   *   <li>The oldest of the user that holds the most places, in that user's largest topic, if the
   *       user holds two more than the newcomer's.
   *   <li>The oldest of the newcomer's own user, in its largest topic, if that topic holds two more
   *       than the newcomer's.
   *   <li>For a receipt, a late body of its own user.
   *   <li>The oldest wait of the largest group, unless the newcomer's user has as many late bodies
   *       as there are waits. Only receipts end the waits in the last quarter of the places.
   * </ol>
   *
   * <p>Within a topic, slow readers yield last.
   */
  private Optional<Place> findYielding(Place newcomer, Priority priority) {
    List<Place> own = taken.stream().filter(one -> one.user.equals(newcomer.user)).toList();
    long ownTopic = own.stream().filter(one -> one.topic.equals(newcomer.topic)).count();
    long ownBodies = own.stream().filter(Place::awaitsBody).count();
    boolean isReceipt = priority == Priority.RECEIPT;
    boolean mayEndWait = waits.size() > Math.max(ownBodies, isReceipt ? 0 : places / 4);
    return largest(taken, one -> one.user, own.size() + LEAD, Place::isIdle)
        .flatMap(ofUser -> oldestInLargestTopic(ofUser, 0, Place::isIdle))
        .or(() -> oldestInLargestTopic(own, ownTopic + LEAD, Place::isIdle))
        .or(() -> isReceipt ? oldestInLargestTopic(own, 0, Place::awaitsBody) : Optional.empty())
        .or(() -> mayEndWait ? oldestWaitOfLargestGroup(0) : Optional.empty());
  }

  private static Optional<Place> oldestInLargestTopic(
      List<Place> ofUser, long minSize, Predicate<Place> mayEnd) {
    return largest(ofUser, one -> one.topic, minSize, mayEnd)
        .flatMap(ofTopic ->
            ofTopic.stream().filter(mayEnd).min(Comparator.comparing(Place::awaitsReader)));
  }

  private Optional<Place> oldestWaitOfLargestGroup(long minSize) {
    return largest(waits, one -> one.group, minSize, _ -> true).map(List::getFirst);
  }

  /** Returns the largest set of places with the same key, among those with one that may end. */
  private static Optional<List<Place>> largest(
      Collection<Place> all, Function<Place, String> key, long minSize, Predicate<Place> mayEnd) {
    Map<String, List<Place>> byKey =
        all.stream().collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    return byKey.values().stream()
        .filter(some -> some.size() >= minSize && some.stream().anyMatch(mayEnd))
        .max(Comparator.comparingInt(List::size));
  }

  /** One request's claim. Its methods run on the request's event loop. */
  final class Place {
    private final Executor steps;

    // Guarded by the JobPlaces.
    private String user = "";
    private String topic = "";
    private String group = "";
    private Activity activity = Activity.BUSY;
    private Runnable cancelTimer = () -> {};

    /** Why the request is about to be refused, unless it gets work first. */
    private volatile @Nullable String eviction;

    /**
     * @param steps runs a task on the request's event loop, and refuses the request if the task
     *     throws a {@link JobError}
     */
    Place(Executor steps) {
      this.steps = steps;
    }

    void startLogin() {
      synchronized (JobPlaces.this) {
        logins.add(this);
        if (taken.size() + logins.size() > maxWithLogins) {
          // The oldest logins finish, so that a client with a wrong password still sees some 401s.
          Place old = logins.stream().skip(places / 16).findFirst().orElseThrow();
          old.evict("Too many logins are pending or failing; check the credentials, and retry");
        }
      }
    }

    /** Takes the place, or refuses the request. It can be taken again. */
    void take(Priority priority, String user, String topic) {
      synchronized (JobPlaces.this) {
        leave();
        this.user = user;
        this.topic = topic;
        if (!makeRoom(this, priority)) {
          throw new JobError(429, FULL);
        }
        taken.add(this);
      }
    }

    void awaitBody() {
      synchronized (JobPlaces.this) {
        activity = Activity.AWAITS_BODY;
      }
    }

    /** Returns false if the request may not wait for a job. */
    boolean awaitJob(String group) {
      synchronized (JobPlaces.this) {
        if (waits.size() >= maxWaiting) {
          long own = waits.stream().filter(one -> one.group.equals(group)).count();
          Optional<Place> yielding = oldestWaitOfLargestGroup(own + LEAD);
          if (yielding.isEmpty()) {
            return false;
          }
          yielding.get().endEarly();
        }
        this.group = group;
        activity = Activity.AWAITS_JOB;
        return waits.add(this);
      }
    }

    /** The request yields again if its client is slow to read the response. */
    void startResponse(Vertx vertx) {
      synchronized (JobPlaces.this) {
        long timer = vertx.setTimer(SLOW_RESPONSE_MS, _ -> awaitReader());
        cancelTimer = () -> vertx.cancelTimer(timer);
      }
    }

    private void awaitReader() {
      synchronized (JobPlaces.this) {
        activity = Activity.AWAITS_READER;
      }
    }

    /** From now on, the request does not yield to others. */
    void stopWaiting() {
      synchronized (JobPlaces.this) {
        eviction = null;
        activity = Activity.BUSY;
        logins.remove(this);
        waits.remove(this);
      }
    }

    void leave() {
      synchronized (JobPlaces.this) {
        stopWaiting();
        cancelTimer.run();
        taken.remove(this);
      }
    }

    private boolean isIdle() {
      return activity != Activity.BUSY;
    }

    private boolean awaitsReader() {
      return activity == Activity.AWAITS_READER;
    }

    private boolean awaitsBody() {
      return activity == Activity.AWAITS_BODY;
    }

    /** A wait never ends early with 204, on which a worker may exit. */
    private void endEarly() {
      evict((awaitsBody() ? "The body has not arrived yet. " : "The wait ended early. ") + FULL);
    }

    /** Any thread that holds the lock. */
    private void evict(String why) {
      leave();
      eviction = why;
      steps.execute(this::refuseIfEvicted);
    }

    private void refuseIfEvicted() {
      String why = eviction;
      if (why != null) {
        throw new JobError(429, why);
      }
    }
  }
}
