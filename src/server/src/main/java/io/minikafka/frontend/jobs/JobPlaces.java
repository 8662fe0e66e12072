package io.minikafka.frontend.jobs;

import io.minikafka.net.http.CallMemory;
import io.minikafka.net.http.HttpSettings;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests for jobs may be in progress. The port does not close a connection during a
 * request, so there are places for only half of the connections. Idle requests yield to others, and
 * then get 429:
 *
 * <ul>
 *   <li>A request takes its place only after its login, because a failed login is delayed. If too
 *       many requests are in progress, an old pending login ends.
 *   <li>If a request finds no place, the oldest wait of the group with the most waits ends.
 *   <li>That wait also ends if the limit on waits is reached, and a smaller group wants to wait.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class JobPlaces {
  static final String FULL =
      "Too many requests are in progress; retry, or raise minikafka.http.max-connections";

  enum Priority {
    RECEIPT,
    WORKER,
    SENDER
  }

  private final int places;
  private final int maxWithLogins;
  final int maxWaiting;

  // Guarded by this. The sets start with their oldest request.
  private final SequencedSet<Place> logins = new LinkedHashSet<>();
  private final Map<String, SequencedSet<Place>> waitsByGroup = new LinkedHashMap<>();
  private int used;
  private int waiting;

  JobPlaces(HttpSettings settings, CallMemory memory) {
    this.places = settings.maxConnections() / 2;
    this.maxWithLogins = places + Math.max(1, places / 4);
    this.maxWaiting = (int) Math.min(settings.maxConnections() * 3L / 8, memory.maxWaitingCalls());
  }

  /** Registers a call that is about to log in. */
  Place enter(JobCall call) {
    var place = new Place(call);
    call.onEnd(place::leave);
    synchronized (this) {
      logins.add(place);
      if (used + logins.size() > maxWithLogins) {
        // The oldest logins finish, so that a client with a wrong password still sees some 401s.
        Place old = logins.stream().skip(places / 16).findFirst().orElseThrow();
        old.evict("Too many logins are pending or failing; check the credentials, and retry");
      }
    }
    return place;
  }

  /**
   * Receipts come first, because a finished job runs again if its receipt is late. Workers come
   * before senders, so that a flood of jobs cannot stop the queue from draining. For the same
   * reason, only receipts end the waits in the last quarter of the places.
   */
  private boolean makeRoom(Priority priority) {
    int rank =
        switch (priority) {
          case RECEIPT -> 0;
          case WORKER -> 1;
          case SENDER -> 2;
        };
    return used < places - rank * (places / 32)
        || (waiting > (rank == 0 ? 0 : places / 4) && endWaitOfGroupAbove(0));
  }

  private boolean endWaitOfGroupAbove(int waits) {
    var largest =
        waitsByGroup.values().stream()
            .max(Comparator.comparingInt(SequencedSet::size))
            .filter(group -> group.size() > waits);
    largest.ifPresent(group -> group.getFirst().evict("The wait ended early. " + FULL));
    return largest.isPresent();
  }

  /** One call's claim. Its methods run on the call's event loop. */
  final class Place {
    private final JobCall call;

    // Guarded by the JobPlaces.
    private boolean taken;
    private @Nullable String waitsIn;

    /** Why the call is about to be refused, unless it gets work first. */
    private volatile @Nullable String eviction;

    private Place(JobCall call) {
      this.call = call;
    }

    /** Takes the place after the login, or refuses the call. It can be taken again. */
    void take(Priority priority) {
      synchronized (JobPlaces.this) {
        leave();
        if (!makeRoom(priority)) {
          throw new JobError(429, FULL);
        }
        taken = true;
        used++;
      }
    }

    /** Returns false if the call may not wait for a job. */
    boolean startWaiting(String group) {
      synchronized (JobPlaces.this) {
        // Groups that differ by one wait would only take turns in ending each other's.
        int own = waitsByGroup.containsKey(group) ? waitsByGroup.get(group).size() : 0;
        if (waiting >= maxWaiting && !endWaitOfGroupAbove(own + 1)) {
          return false;
        }
        waitsByGroup.computeIfAbsent(group, _ -> new LinkedHashSet<>()).add(this);
        waitsIn = group;
        waiting++;
        return true;
      }
    }

    /** From now on, the call does not yield to others. */
    void stopWaiting() {
      synchronized (JobPlaces.this) {
        eviction = null;
        logins.remove(this);
        if (waitsIn != null) {
          waitsByGroup.computeIfPresent(
              waitsIn, (_, waits) -> waits.remove(this) && waits.isEmpty() ? null : waits);
          waitsIn = null;
          waiting--;
        }
      }
    }

    private void leave() {
      synchronized (JobPlaces.this) {
        stopWaiting();
        used -= taken ? 1 : 0;
        taken = false;
      }
    }

    /** Any thread that holds the lock. A wait never ends with 204, on which a worker may exit. */
    private void evict(String why) {
      leave();
      eviction = why;
      call.loop().runOnContext(_ -> call.step(this::refuseIfEvicted));
    }

    private void refuseIfEvicted() {
      String why = eviction;
      if (why != null) {
        throw new JobError(429, why);
      }
    }
  }
}
