package io.minikafka.cluster.bucket;

import io.minikafka.bucket.ConditionalBucket.Tagged;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;

/**
 * The objects of one ledger that a reader holds or is downloading, by their first entries. A replay
 * downloads whole objects. Other readers download only the header of a large object here, and then
 * just the entries that they need. Not thread-safe.
 */
final class ObjectDownloads {
  /** The bytes that any reader may hold. A replay may be allowed more. */
  private static final int MIN_BYTES = 4 * EntryObject.MAX_BYTES;

  private static final int MAX_OBJECTS = 32;
  private static final int SMALL_OBJECT_BYTES = 512 << 10;

  /** Objects whose headers were requested together. */
  interface Headers {
    /**
     * Waits for the header of the object that starts at entry {@code first}. Returns empty if the
     * object does not exist or was not requested.
     */
    Optional<EntryObject> get(long first) throws IOException;
  }

  private record Download(CompletableFuture<EntryObject> object, int bytes) {}

  private final ObjectStore store;
  private final long ledger;
  private final NavigableMap<Long, Download> downloads = new TreeMap<>();
  private boolean replaying;
  private LongSupplier replayBytes = () -> 0;

  ObjectDownloads(ObjectStore store, long ledger) {
    this.store = store;
    this.ledger = ledger;
  }

  /**
   * Starts to download whole objects ahead of the reads. Only a standby replays, so it can use the
   * memory that a leader needs for its queued writes.
   */
  void beginReplay(LongSupplier maxBytes) {
    replayBytes = maxBytes;
    replaying = true;
  }

  /**
   * Looks for an object that may not exist yet. If a replay will read the object soon and has
   * memory for it, this downloads and keeps all of it, which saves a request.
   */
  Optional<EntryObject> probe(long first, boolean isReadSoon) throws IOException {
    boolean keep = replaying && isReadSoon && fits(EntryObject.MAX_BYTES);
    Optional<EntryObject> found =
        find(first, keep ? EntryObject.MAX_BYTES : EntryObject.MAX_HEADER_BYTES);
    if (keep && found.isPresent()) {
      downloads.put(
          first,
          new Download(
              CompletableFuture.completedFuture(found.get()), found.get().downloadedBytes()));
    }
    return found;
  }

  /** Requests the headers of the first {@link #MAX_OBJECTS} of these objects in parallel. */
  Headers probeAll(Collection<Long> firsts) {
    Map<Long, CompletableFuture<Optional<EntryObject>>> headers = new HashMap<>();
    firsts.stream()
        .limit(MAX_OBJECTS)
        .forEach(
            first -> headers.put(first, send(() -> find(first, EntryObject.MAX_HEADER_BYTES))));
    return first -> {
      CompletableFuture<Optional<EntryObject>> header = headers.get(first);
      return header == null ? Optional.empty() : await(header);
    };
  }

  private Optional<EntryObject> find(long first, int bytes) throws IOException {
    String key = ObjectKeys.entries(ledger, first);
    Optional<Tagged> found = store.bucket().read(key, bytes);
    return found.isEmpty()
        ? Optional.empty()
        : Optional.of(new EntryObject(store, key, found.get().content()));
  }

  /**
   * Returns the first object in {@code sizes}, and starts to download those that will be read next.
   *
   * @param sizes the ledger's index from the wanted object on
   * @param untilEntry where the current read ends
   */
  EntryObject get(NavigableMap<Long, Integer> sizes, long untilEntry) throws IOException {
    long first = sizes.firstKey();
    downloads.headMap(first).clear();
    Download wanted = start(sizes.firstEntry());
    for (Map.Entry<Long, Integer> next : sizes.tailMap(first, false).entrySet()) {
      if (!fits(bytesToRead(next.getValue())) || (!replaying && next.getKey() >= untilEntry)) {
        break;
      }
      start(next);
    }
    try {
      return await(wanted.object);
    } catch (IOException | CompletionException e) {
      // In an outage the other downloads fail too. Forget them, so that the next read retries.
      downloads.values().removeIf(download -> download.object.isCompletedExceptionally());
      throw e;
    }
  }

  /** Forgets an object, so that the next read downloads it again and notices if it was restored. */
  void discard(long first) {
    downloads.remove(first);
  }

  /**
   * Drops everything but headers, except during a replay. Many readers of archives stay open at
   * once, so each must hold little memory.
   */
  void endRead() {
    if (!replaying) {
      downloads.values().removeIf(download -> download.bytes > EntryObject.MAX_HEADER_BYTES);
    }
  }

  private boolean fits(int bytes) {
    return downloads.size() < MAX_OBJECTS
        && downloads.values().stream().mapToLong(Download::bytes).sum() + bytes
            <= Math.max(MIN_BYTES, replayBytes.getAsLong());
  }

  /**
   * How much to download of an object with this size in the index. It is always enough for a
   * header, because the index may have the size of a truncated object that has since been restored.
   */
  private int bytesToRead(int size) {
    return Math.max(
        EntryObject.MAX_HEADER_BYTES, replaying || size <= SMALL_OBJECT_BYTES ? size : 0);
  }

  private Download start(Map.Entry<Long, Integer> sized) {
    return downloads.computeIfAbsent(
        sized.getKey(),
        first -> {
          int bytes = bytesToRead(sized.getValue());
          return new Download(send(() -> download(first, bytes)), bytes);
        });
  }

  private EntryObject download(long first, int bytes) throws IOException {
    String key = ObjectKeys.entries(ledger, first);
    return new EntryObject(
        store, key, store.read(key, 0, bytes).orElseThrow(() -> store.missing(key)));
  }

  private <T> CompletableFuture<T> send(Callable<T> request) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return request.call();
          } catch (Exception e) {
            throw new CompletionException(e);
          }
        },
        store.executor());
  }

  private static <T> T await(CompletableFuture<T> response) throws IOException {
    try {
      return response.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e;
    }
  }
}
