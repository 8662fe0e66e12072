package io.minikafka.log.remote;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.Timers;
import io.minikafka.TransferLimits;
import io.minikafka.bucket.BucketException;
import io.minikafka.partition.DownloadPendingException;
import io.minikafka.partition.NonBlockingReader;
import io.minikafka.partition.NonBlockingReader.Scope;
import io.minikafka.time.LogRateLimiter;
import io.minikafka.time.TransferRate;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Downloads parts for readers that do not wait, and protects each from eviction until it is read to
 * its end.
 *
 * <p>A download starts only while the protected parts leave space for it. A consumer of a thousand
 * partitions thus finishes some parts before it gets others, and each byte is downloaded once. The
 * reader with the fewest parts goes first, and the last quarter of the cache is for readers with
 * almost none, so one consumer cannot stall the others.
 *
 * <p>Requests and protection expire, because a client does not say that it has lost interest. While
 * a request waits for space, the parts of paused partitions lose their protection much sooner.
 *
 * <p>Any thread; never blocks. Tasks and callbacks run outside the lock.
 */
public final class Prefetcher {
  private static final System.Logger LOG = System.getLogger(Prefetcher.class.getName());

  private static final int MIN_DOWNLOADS = TransferLimits.SMALLEST.partDownloads();

  /** Leaves some downloads for readers that are waiting. */
  public static final int MAX_PARTS_AHEAD = 12;

  // Each about 0.5 MiB of heap.
  private static final int MAX_REQUESTS = 2048;
  private static final int MAX_HOLDS = 2048;

  /** A reader with fewer parts may use the whole cache. */
  private static final int FEW_PARTS = 2;

  private static final long TICK_NANOS = MILLISECONDS.toNanos(200);
  private static final long RETRY_NANOS = SECONDS.toNanos(1);
  private static final long REQUEST_IDLE_NANOS = SECONDS.toNanos(5);
  private static final long READER_IDLE_NANOS = SECONDS.toNanos(30);

  /** A slow consumer of many partitions takes minutes to return to one of them. */
  private static final long PART_IDLE_NANOS = SECONDS.toNanos(300);

  /** A part that is unused for this long yields to a reader that has none. */
  private static final long YIELD_NANOS = SECONDS.toNanos(1);

  private static final long OUTAGE_NANOS = SECONDS.toNanos(60);

  private static final Comparator<Request> ORDER =
      Comparator.<Request, Priority>comparing(request -> request.priority)
          .thenComparingInt(request -> request.reader.parts);

  /** In the order in which requests are served. */
  public enum Priority {
    /** Needed to finish a protected part, so it must not wait for space. */
    URGENT,
    DEMAND,
    READ_AHEAD
  }

  /** Names a request. Negative offsets name the tasks that do not belong to a part. */
  public record Key(UUID segment, long offset) {}

  /** Runs on a transfer thread and may block. */
  public interface Task {
    /** Returns the range to protect, if any. */
    @Nullable ObjectRange run() throws IOException;
  }

  private static final class Reader {
    /** Its running downloads and protected parts, without read-ahead. */
    int parts;

    long progressNanos;

    /**
     * When it first asked for more after a tick without progress; until then, the progress time.
     */
    long waitingNanos;

    void onRequest(long nowNanos) {
      if (waitingNanos == progressNanos && nowNanos - progressNanos >= TICK_NANOS) {
        waitingNanos = nowNanos;
      }
    }

    /** Whether it fetches without reading any of its parts. A reader that is only slow does not. */
    boolean skipsItsParts(long nowNanos) {
      return waitingNanos != progressNanos && nowNanos - waitingNanos >= TICK_NANOS;
    }
  }

  private static final class Request {
    final Key key;
    final Task task;
    final int streak;
    Scope scope;
    Reader reader;
    Priority priority;
    long askedNanos;
    boolean running;
    @Nullable BucketException failure;
    long failedNanos;

    Request(Key key, Task task, int streak, Scope scope, Reader reader, Priority priority) {
      this.key = key;
      this.task = task;
      this.streak = streak;
      this.scope = scope;
      this.reader = reader;
      this.priority = priority;
    }
  }

  /**
   * Protects a part.
   *
   * @param ahead whether it was read ahead and has not been used yet
   * @param streak how many parts before it were read in sequence
   */
  private record Hold(
      UUID segment,
      NonBlockingReader client,
      Reader reader,
      boolean ahead,
      int streak,
      long usedNanos) {}

  private final Executor executor;
  private final Timers timers;
  private final int partBytes;
  private final int maxDownloads;
  private final TransferRate rate = TransferRate.ofBucket();
  private final LongSupplier capacity;
  private final LogRateLimiter warnings = new LogRateLimiter(Duration.ofMinutes(1));

  /** Stands in for all readers that block. They only read ahead here. */
  private final Scope blockingReaders = new Scope(new NonBlockingReader(), () -> {});

  /** Changed under this. */
  private final Map<ObjectRange, Hold> holds = new ConcurrentHashMap<>();

  // Guarded by this.
  private final SequencedMap<Key, Request> requests = new LinkedHashMap<>();
  private final Map<NonBlockingReader, Reader> readers = new HashMap<>();
  private long heldBytes;
  private int running;
  private @Nullable BucketException outage;
  private long outageNanos;
  private Timers.@Nullable Timer tick;
  private boolean closed;

  Prefetcher(
      Executor executor, Timers timers, int partBytes, int maxDownloads, LongSupplier capacity) {
    this.executor = executor;
    this.timers = timers;
    this.partBytes = partBytes;
    this.maxDownloads = maxDownloads;
    this.capacity = capacity;
  }

  boolean isProtected(ObjectRange range) {
    return holds.containsKey(range);
  }

  public boolean protectsPartOf(UUID segment) {
    return holds.values().stream().anyMatch(hold -> hold.segment.equals(segment));
  }

  /**
   * Renews a request if there is one. This costs less than finding out what is missing.
   *
   * @throws IOException the result of {@link #request}, if the request is pending
   */
  public void checkPending(Key key, Scope scope) throws IOException {
    boolean promoted;
    IOException state;
    synchronized (this) {
      Request request = requests.get(key);
      if (request == null || scope.reader().isClosed()) {
        return;
      }
      promoted = renew(request, scope, Priority.DEMAND);
      state = state(request);
    }
    if (promoted) {
      startDownloads();
    }
    throw state;
  }

  /**
   * Queues a task, or renews it. The scope's callback runs when it ends or expires.
   *
   * @return what the reader throws: {@link DownloadPendingException}, or {@link BucketException} if
   *     the task has failed or probably will
   */
  public IOException request(Key key, Priority priority, Scope scope, Task task) {
    if (scope.reader().isClosed()) {
      return new DownloadPendingException();
    }
    IOException state;
    synchronized (this) {
      state = state(enqueue(key, priority, scope, 0, task));
    }
    startDownloads();
    return state;
  }

  /** Queues a task that a sequential reader will need soon. */
  public void readAhead(Key key, int streak, Task task) {
    Scope scope = NonBlockingReader.current().orElse(blockingReaders);
    if (scope.reader().isClosed()) {
      return;
    }
    synchronized (this) {
      enqueue(key, Priority.READ_AHEAD, scope, streak, task);
    }
    startDownloads();
  }

  /** Returns null if the queue is full. The reader's next fetch asks again. */
  private @Nullable Request enqueue(
      Key key, Priority priority, Scope scope, int streak, Task task) {
    Request request = requests.get(key);
    if (request == null) {
      if (requests.size() >= MAX_REQUESTS && !makeSpaceFor(priority, reader(scope))) {
        return null;
      }
      request = new Request(key, task, streak, scope, reader(scope), priority);
      requests.put(key, request);
    }
    renew(request, scope, priority);
    return request;
  }

  /** Drops the newest waiting request if it belongs to a reader that has more parts. */
  private boolean makeSpaceFor(Priority priority, Reader reader) {
    Request last = requests.lastEntry().getValue();
    boolean yields =
        priority == Priority.URGENT
            || (priority == Priority.DEMAND && reader.parts < last.reader.parts);
    return yields && !last.running && requests.remove(last.key, last);
  }

  /** Returns whether the priority rose. */
  private boolean renew(Request request, Scope scope, Priority priority) {
    request.askedNanos = timers.nanoTime();
    if (priority != Priority.READ_AHEAD) {
      request.scope = scope;
      request.reader = reader(scope);
      request.reader.onRequest(request.askedNanos);
    }
    boolean promoted = priority.compareTo(request.priority) < 0;
    if (promoted) {
      request.priority = priority;
    }
    return promoted;
  }

  private Reader reader(Scope scope) {
    if (tick == null && !closed) {
      tick = timers.after(TICK_NANOS, this::expire);
    }
    return readers.computeIfAbsent(scope.reader(), _ -> new Reader());
  }

  private IOException state(@Nullable Request request) {
    if (request != null && request.failure != null) {
      return request.failure;
    }
    // Requests can wait for minutes behind others that fail slowly.
    return outage != null && timers.nanoTime() - outageNanos < OUTAGE_NANOS
        ? outage
        : new DownloadPendingException();
  }

  /** Protects a cached part that a reader is using. */
  public synchronized void protect(UUID segment, ObjectRange range, Scope scope) {
    Hold known = holds.get(range);
    if (!scope.reader().isClosed() && (known != null || holds.size() < MAX_HOLDS)) {
      hold(segment, range, scope, false, known == null ? 0 : known.streak);
    }
  }

  private void hold(UUID segment, ObjectRange range, Scope scope, boolean ahead, int streak) {
    unhold(range);
    Reader reader = reader(scope);
    long nowNanos = timers.nanoTime();
    holds.put(range, new Hold(segment, scope.reader(), reader, ahead, streak, nowNanos));
    heldBytes += range.bytes();
    reader.parts += ahead ? 0 : 1;
    reader.progressNanos = nowNanos;
    reader.waitingNanos = nowNanos;
  }

  private int unhold(ObjectRange range) {
    Hold hold = holds.remove(range);
    if (hold == null) {
      return 0;
    }
    heldBytes -= range.bytes();
    hold.reader.parts -= hold.ahead ? 0 : 1;
    return hold.streak;
  }

  /**
   * Ends the protection of a part.
   *
   * @return how many parts before it were read in sequence
   */
  public int release(ObjectRange range) {
    if (!isProtected(range)) {
      return 0;
    }
    int streak;
    synchronized (this) {
      streak = unhold(range);
    }
    startDownloads();
    return streak;
  }

  private void startDownloads() {
    while (true) {
      Request next;
      Reader charged;
      synchronized (this) {
        next = running < downloadLimit() && !closed ? choose() : null;
        if (next == null) {
          return;
        }
        next.running = true;
        running++;
        charged = next.priority == Priority.READ_AHEAD ? new Reader() : next.reader;
        charged.parts++;
      }
      try {
        executor.execute(() -> run(next, charged));
      } catch (RejectedExecutionException e) {
        close();
      }
    }
  }

  /** On a slow link, more downloads would only make each of them slower. */
  private int downloadLimit() {
    return Math.clamp(rate.windowBytes(timers.nanoTime()) / partBytes, MIN_DOWNLOADS, maxDownloads);
  }

  private @Nullable Request choose() {
    long nowNanos = timers.nanoTime();
    long limit = capacity.getAsLong();
    long needed = heldBytes + (running + 1L) * partBytes;
    boolean idle = heldBytes == 0 && running == 0;
    boolean fits = needed <= limit && holds.size() + running < MAX_HOLDS;
    Request best = null;
    for (Request request : requests.values()) {
      boolean ready =
          !request.running
              && (request.failure == null || nowNanos - request.failedNanos >= RETRY_NANOS)
              && switch (request.priority) {
                case URGENT -> true;
                case DEMAND ->
                    idle || (fits && (request.reader.parts < FEW_PARTS || needed <= limit / 4 * 3));
                case READ_AHEAD -> fits && needed <= limit / 2 && running < MAX_PARTS_AHEAD;
              };
      if (ready && (best == null || ORDER.compare(request, best) < 0)) {
        best = request;
      }
    }
    return best;
  }

  private void run(Request request, Reader charged) {
    ObjectRange downloaded = null;
    BucketException failure = null;
    Runnable callback;
    try {
      downloaded = NonBlockingReader.blocking(request.task::run);
      rate.add(downloaded == null ? 0 : downloaded.bytes(), timers.nanoTime());
    } catch (BucketException e) {
      failure = e;
    } catch (IOException e) {
      failure =
          new BucketException(BucketException.Kind.UNAVAILABLE, String.valueOf(e.getMessage()), e);
    } finally {
      synchronized (this) {
        charged.parts--;
        finish(request, downloaded, failure);
        callback = request.scope.onDownload();
      }
    }
    if (failure != null && warnings.tryAcquire(failure.kind().name(), timers.nanoTime())) {
      LOG.log(Level.WARNING, "A consumer cannot read from the bucket: {0}", failure.getMessage());
    }
    callback.run();
    startDownloads();
  }

  private void finish(
      Request request, @Nullable ObjectRange downloaded, @Nullable BucketException failure) {
    running--;
    request.running = false;
    request.failure = failure;
    request.failedNanos = timers.nanoTime();
    outage = failure == null || failure.isMissing() ? null : failure;
    outageNanos = request.failedNanos;
    boolean ahead = request.priority == Priority.READ_AHEAD;
    requests.remove(request.key);
    if (failure != null && !ahead) {
      // At the end of the queue, so that an unreadable part does not hold up the others.
      requests.put(request.key, request);
    }
    if (downloaded != null && !request.scope.reader().isClosed()) {
      hold(request.key.segment, downloaded, request.scope, ahead, request.streak);
    }
  }

  private void expire() {
    List<Runnable> callbacks = new ArrayList<>();
    synchronized (this) {
      long nowNanos = timers.nanoTime();
      for (Request request : List.copyOf(requests.values())) {
        if (!request.running
            && (request.scope.reader().isClosed()
                || nowNanos - request.askedNanos >= REQUEST_IDLE_NANOS)) {
          requests.remove(request.key);
          // A fetch that is still parked then asks again.
          callbacks.add(request.scope.onDownload());
        }
      }
      holds.forEach((range, hold) -> {
        if (hold.client.isClosed()
            || nowNanos - hold.reader.progressNanos >= READER_IDLE_NANOS
            || nowNanos - hold.usedNanos >= PART_IDLE_NANOS) {
          unhold(range);
        }
      });
      releasePausedParts(nowNanos, callbacks);
      readers.clear();
      requests.values().forEach(request -> readers.put(request.scope.reader(), request.reader));
      holds.values().forEach(hold -> readers.put(hold.client, hold.reader));
      tick = readers.isEmpty() || closed ? null : timers.after(TICK_NANOS, this::expire);
    }
    callbacks.forEach(Runnable::run);
    startDownloads();
  }

  /** Makes space for waiting requests. A released part stays cached until it is evicted. */
  private void releasePausedParts(long nowNanos, List<Runnable> callbacks) {
    if (running >= downloadLimit() || choose() != null) {
      return;
    }
    Map<Reader, Request> waiting = new LinkedHashMap<>();
    for (Request request : requests.values()) {
      if (request.priority == Priority.DEMAND && !request.running && request.failure == null) {
        waiting.merge(request.reader, request, (a, b) -> b.askedNanos - a.askedNanos > 0 ? b : a);
      }
    }
    long withoutParts = waiting.keySet().stream().filter(reader -> reader.parts == 0).count();
    long targetBytes = heldBytes - withoutParts * partBytes;
    holds.forEach((range, hold) -> {
      if (waiting.containsKey(hold.reader) && hold.reader.skipsItsParts(nowNanos)) {
        unhold(range);
      }
    });
    if (heldBytes > targetBytes) {
      releaseUnusedTo(targetBytes, nowNanos);
    }
    // A parked fetch then asks again, which shows that its reader is waiting.
    waiting.values().forEach(request -> callbacks.add(request.scope.onDownload()));
  }

  private void releaseUnusedTo(long targetBytes, long nowNanos) {
    List<Map.Entry<ObjectRange, Hold>> oldestFirst = new ArrayList<>(holds.entrySet());
    oldestFirst.sort(Comparator.comparingLong(entry -> entry.getValue().usedNanos - nowNanos));
    for (var entry : oldestFirst) {
      if (heldBytes > targetBytes && nowNanos - entry.getValue().usedNanos >= YIELD_NANOS) {
        unhold(entry.getKey());
      }
    }
  }

  synchronized void close() {
    closed = true;
    if (tick != null) {
      tick.cancel();
    }
  }
}
