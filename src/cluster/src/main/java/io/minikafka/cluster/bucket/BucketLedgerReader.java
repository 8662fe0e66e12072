package io.minikafka.cluster.bucket;

import io.minikafka.cluster.bucket.LedgerMetadata.State;
import io.minikafka.cluster.ledger.CorruptEntryException;
import io.minikafka.cluster.ledger.EntryCopies;
import io.minikafka.cluster.ledger.LedgerReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Reads a ledger's objects. Calls run one at a time.
 *
 * <p>The metadata of an open ledger has no end, so the reader must find it. The writer's uploads
 * overlap, so a stored object can follow a free key, where a seal may still end the ledger. To
 * never pass such a gap, the reader advances its end in only two ways: over the object that begins
 * exactly at the end, or to a position that is known to be confirmed.
 *
 * <p>An object that is missing below the end is therefore lost. Reading it fails with an error that
 * names its key.
 */
final class BucketLedgerReader implements LedgerReader {
  /**
   * How many objects the reader probes with one GET each, before it lists the ledger instead. A
   * listing costs as much as twelve GETs, but finds any number of objects at once. This number does
   * not limit how far the end advances, because a writer may have more objects in flight.
   */
  private static final int MAX_PROBES = 8;

  private final ObjectStore store;
  private final Watermark watermark;
  private final long id;
  private final ObjectDownloads downloads;

  /**
   * The sizes of the objects below the end, by their first entries. Some objects may be missing
   * from it.
   */
  private final NavigableMap<Long, Integer> index = new TreeMap<>();

  private long entries;
  private boolean closed;

  /**
   * Whether {@link #end} starts with a listing instead of probes. It does so on its first call, and
   * after a call that found at least {@link #MAX_PROBES} objects.
   */
  private boolean isBehind = true;

  BucketLedgerReader(ObjectStore store, Watermark watermark, long id, LedgerMetadata metadata) {
    this.store = store;
    this.watermark = watermark;
    this.id = id;
    this.downloads = new ObjectDownloads(store, id);
    adopt(metadata);
  }

  private void adopt(LedgerMetadata metadata) {
    if (metadata.state() == State.CLOSED || metadata.state() == State.SEALED) {
      index.putAll(metadata.index());
      entries = metadata.entries();
      closed = true;
      watermark.forget(id);
    }
  }

  @Override
  public synchronized End end() throws IOException {
    if (!closed) {
      long before = entries;
      int manyObjects = index.size() + MAX_PROBES;
      long confirmed = watermark.entries(id);
      if (isBehind || !probe(confirmed, /* isReadSoon= */ true)) {
        followListing(confirmed);
        // Probe for newer objects only if the listing found few. A busy writer would outrun the
        // probes, and no download starts while they run.
        if (index.size() < manyObjects) {
          probe(confirmed, /* isReadSoon= */ false);
        }
      }
      isBehind = index.size() >= manyObjects;
      watermark.raise(id, entries);
      if (entries == before) {
        adopt(LedgerMetadata.read(store, id).metadata());
      }
    }
    return new End(entries, closed);
  }

  /**
   * Follows the chain with one GET for each object, and returns whether it found the end of the
   * chain.
   */
  private boolean probe(long confirmed, boolean isReadSoon) throws IOException {
    for (int i = 0; i < MAX_PROBES; i++) {
      Optional<EntryObject> next;
      try {
        next = downloads.probe(entries, isReadSoon);
      } catch (CorruptEntryException e) {
        if (entries < confirmed) {
          return false;
        }
        throw e;
      }
      if (!advance(next)) {
        return entries >= confirmed;
      }
    }
    return false;
  }

  /** Skips to the confirmed position, and follows the chain through the listed objects after it. */
  private void followListing(long confirmed) throws IOException {
    NavigableMap<Long, Integer> listed = store.list(ObjectKeys.entries(id));
    long end = Math.max(entries, confirmed);
    if (!listed.isEmpty() && listed.lastKey() > end) {
      Optional<EntryObject> last = downloads.probe(listed.lastKey(), /* isReadSoon= */ false);
      end = Math.max(end, last.map(EntryObject::confirmed).orElse(0L));
    }
    index.putAll(listed.headMap(end));
    entries = end;
    if (listed.containsKey(end)) {
      ObjectDownloads.Headers headers = downloads.probeAll(listed.tailMap(end).keySet());
      while (advance(headers.get(entries))) {}
    }
  }

  /**
   * Advances the end over the object that begins there. Returns false if there is none, or if it is
   * a seal.
   */
  private boolean advance(Optional<EntryObject> next) {
    if (next.isEmpty() || next.get().isSeal()) {
      return false;
    }
    index.put(entries, next.get().bytes());
    entries = next.get().end();
    return true;
  }

  /** The ledger's metadata once it is sealed at the current end. */
  synchronized LedgerMetadata sealed() {
    return new LedgerMetadata(State.SEALED, entries, new TreeMap<>(index));
  }

  @Override
  public synchronized void beginReplay(LongSupplier maxBytes) {
    downloads.beginReplay(maxBytes);
  }

  @Override
  public List<byte[]> read(long first, int count) throws IOException {
    List<byte[]> intact = new ArrayList<>();
    for (EntryCopies entry : inspect(first, count)) {
      if (entry.isLost()) {
        throw new CorruptEntryException(entry.bad().getFirst() + " is corrupt or missing");
      }
      intact.add(entry.bytes());
    }
    return intact;
  }

  @Override
  public synchronized List<EntryCopies> inspect(long first, int count) throws IOException {
    long until = first + count;
    if (until > entries && until > end().entries()) {
      throw store.missing(ObjectKeys.entries(id, entries));
    }
    index.putIfAbsent(0L, EntryObject.MAX_BYTES);
    List<EntryCopies> found = new ArrayList<>();
    try {
      while (found.size() < count) {
        found.addAll(inspectObject(first + found.size(), until));
      }
    } finally {
      downloads.endRead();
    }
    return found;
  }

  /**
   * Returns the entries from {@code from} up to {@code until} or the end of their object. If the
   * index lacks that object, this adds the next object of the chain to the index and returns an
   * empty list, so that the caller tries again.
   */
  private List<EntryCopies> inspectObject(long from, long until) throws IOException {
    long first = Objects.requireNonNull(index.floorKey(from));
    String key = ObjectKeys.entries(id, first);
    List<EntryCopies> found;
    try {
      EntryObject object = downloads.get(index.tailMap(first, true), until);
      if (object.isSeal()) {
        throw store.missing(key);
      }
      if (object.end() <= from) {
        index.put(object.end(), EntryObject.MAX_BYTES);
        return List.of();
      }
      found = object.entries(from, Math.min(until, object.end()));
    } catch (CorruptEntryException e) {
      // Throws if the object is absent because the ledger was deleted.
      var _ = LedgerMetadata.read(store, id);
      long next = Math.min(until, Objects.requireNonNullElse(index.higherKey(from), until));
      var lost = new EntryCopies(new byte[0], 0, List.of(store.name(key)), List.of());
      found = Collections.nCopies((int) (next - from), lost);
    }
    if (found.stream().anyMatch(EntryCopies::isLost)) {
      downloads.discard(first);
    }
    return found;
  }

  /** Does nothing, because downloads in flight finish by themselves. */
  @Override
  public void close() {}
}
