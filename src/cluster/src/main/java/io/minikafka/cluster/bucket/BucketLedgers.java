package io.minikafka.cluster.bucket;

import io.minikafka.bucket.ParallelRequests;
import io.minikafka.cluster.bucket.LedgerMetadata.State;
import io.minikafka.cluster.ledger.LedgerReader;
import io.minikafka.cluster.ledger.LedgerWriter;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.ledger.Ledgers.Space;
import io.minikafka.cluster.ledger.ScrubStore;
import io.minikafka.cluster.ledger.StorageProfile;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Stores each ledger as a chain of objects. An object's key is the number of its first entry, so
 * each object determines the key of the next. An object is created with a conditional PUT, which
 * succeeds only if its key is free.
 *
 * <p>A new leader must fence the old leader's writer, which may only be paused and can resume at
 * any time. Fencing needs no clock. The new leader takes the key that the writer needs next, by
 * storing a <em>seal</em> there, which is an object without entries:
 *
 * <ol>
 *   <li>Follow the chain to its first free key.
 *   <li>Create the seal at that key. If the writer took the key first, ask it to stop by setting
 *       the ledger's state to FENCING, and go back to step 1.
 *   <li>Store the end and the index in the ledger's metadata, on condition that the metadata has
 *       not changed since it was read. If it has, start again.
 * </ol>
 *
 * <p>The writer's PUT to the seal's key fails. The writer confirms objects in order, so it can
 * never confirm that object or a later one. Every confirmed entry therefore lies before the seal.
 * For example:
 *
 * <pre>{@code
 * Key  Object         Outcome
 *   0  entries 0-9    in the ledger
 *  10  entries 10-14  in the ledger, even if the writer has not seen the response yet
 *  15  the seal       the writer's PUT of entries 15-19 fails
 *  20  entries 20-29  stored by an overlapping PUT, but never confirmed or read as entries
 * }</pre>
 *
 * <p>The writer may stay paused until after the ledger is deleted, so <b>a seal outlives its
 * ledger</b>. The deletion frees the keys before the seal, which is safe:
 *
 * <ul>
 *   <li>The writer can fill those keys again, but only with entries that the ledger had.
 *   <li>A broker that was paused while fencing can create a second seal at such a key. It then
 *       fails at step 3, because the deletion changed the metadata.
 * </ul>
 *
 * <p>Ledger IDs are random and never reused, so a delayed DELETE affects only a deleted ledger. A
 * delayed PUT of metadata can make a deleted ledger appear in {@link #list} again, and the leader
 * then deletes it again.
 */
final class BucketLedgers implements Ledgers {
  private static final System.Logger LOG = System.getLogger(BucketLedgers.class.getName());

  private static final long ID_LIMIT = 1_000_000_000_000_000_000L;
  private static final int PARALLEL_DELETES = 16;

  private final ObjectStore store;
  private final Watermark watermark;
  private final RandomGenerator random;
  private final StorageProfile profile;
  private final ObjectWindow window;

  BucketLedgers(
      ObjectStore store,
      Watermark watermark,
      RandomGenerator random,
      StorageProfile profile,
      ObjectWindow window) {
    this.store = store;
    this.watermark = watermark;
    this.random = random;
    this.profile = profile;
    this.window = window;
  }

  @Override
  public LedgerWriter create() throws IOException {
    long id = random.nextLong(ID_LIMIT);
    // The PUT is conditional, so that a delayed attempt cannot reopen the ledger after it was
    // closed.
    if (store
        .putIf(ObjectKeys.metadata(id), null, List.of(LedgerMetadata.OPEN.encode(id)))
        .isEmpty()) {
      throw new IOException("another broker has deleted the new ledger " + id);
    }
    return new BucketLedgerWriter(store, watermark, id, window);
  }

  @Override
  public LedgerReader open(long id) throws IOException {
    return open(id, LedgerMetadata.read(store, id).metadata());
  }

  private BucketLedgerReader open(long id, LedgerMetadata metadata) throws IOException {
    if (metadata.state() == State.SEALED) {
      restoreSeal(id, metadata.entries());
    }
    return new BucketLedgerReader(store, watermark, id, metadata);
  }

  @Override
  public LedgerReader fence(long id) throws IOException {
    LedgerMetadata.Stored stored = LedgerMetadata.read(store, id);
    BucketLedgerReader reader = open(id, stored.metadata());
    for (LedgerReader.End end = reader.end(); !end.closed(); end = reader.end()) {
      if (seal(id, end.entries())) {
        LedgerMetadata sealed = reader.sealed();
        return store
                .putIf(ObjectKeys.metadata(id), stored.etag(), List.of(sealed.encode(id)))
                .isPresent()
            ? new BucketLedgerReader(store, watermark, id, sealed)
            : fence(id);
      }
      if (stored.metadata().state() == State.OPEN) {
        var _ =
            store.putIf(
                ObjectKeys.metadata(id), stored.etag(), List.of(LedgerMetadata.FENCING.encode(id)));
        return fence(id);
      }
    }
    return reader;
  }

  /**
   * Creates the seal, and returns false if the writer took the key first. Every broker writes the
   * same bytes, so this also succeeds if another broker has sealed at that key.
   */
  private boolean seal(long id, long entries) throws IOException {
    String key = ObjectKeys.entries(id, entries);
    return store.putIf(key, null, EntryObject.encode(key, entries, entries, List.of())).isPresent();
  }

  /**
   * Writes the seal again if it is corrupt or missing. Readers do not need it, because they take
   * the end from the metadata, but it must still fence an old writer that is paused.
   */
  private void restoreSeal(long id, long entries) throws IOException {
    String key = ObjectKeys.entries(id, entries);
    byte[] seal = EntryObject.encode(key, entries, entries, List.of()).getFirst();
    if (store.read(key, 0, seal.length).filter(found -> Arrays.equals(found, seal)).isEmpty()) {
      LOG.log(
          Level.WARNING,
          "The seal %s is corrupt or missing; writing it again. Check the bucket's lifecycle rules"
              .formatted(store.name(key)));
      store.bucket().put(key, seal);
    }
  }

  @Override
  public Set<Long> list() throws IOException {
    return store.list(ObjectKeys.LEDGERS).keySet();
  }

  /**
   * Marks the metadata as deleted first, so that readers do not report the objects as lost. Deletes
   * the metadata last, so that the next leader finds an interrupted deletion. Seals are kept.
   */
  @Override
  public void delete(long id) throws IOException {
    store.put(ObjectKeys.metadata(id), LedgerMetadata.DELETED.encode(id));
    watermark.forget(id);
    List<String> keys =
        store.list(ObjectKeys.entries(id)).entrySet().stream()
            .filter(object -> object.getValue() > EntryObject.SEAL_BYTES)
            .map(object -> ObjectKeys.entries(id, object.getKey()))
            .toList();
    ParallelRequests.run(
        store.executor(), PARALLEL_DELETES, keys.size(), i -> store.bucket().delete(keys.get(i)));
    store.bucket().delete(ObjectKeys.metadata(id));
  }

  @Override
  public ScrubStore scrubStore() {
    return new BucketScrubStore(store);
  }

  @Override
  public Space space() {
    return Space.UNLIMITED;
  }

  @Override
  public long backlogBytes() {
    return store.putTimes().map(PutTimes::backlogBytes).orElse(Long.MAX_VALUE);
  }

  @Override
  public long transferNanos(long bytes) {
    long objectBytes = Math.min(bytes, EntryObject.MAX_DATA_BYTES);
    return store.putTimes().map(times -> times.lateNanos(objectBytes)).orElse(0L);
  }

  @Override
  public StorageProfile profile() {
    return profile;
  }
}
