package io.minikafka.cluster.bucket;

import io.minikafka.cluster.bucket.LedgerMetadata.State;
import io.minikafka.cluster.ledger.LedgerWriter;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Collects entries, and uploads them as one object when that object is full or the caller flushes.
 * Uploads overlap, but are confirmed in order. An object after a gap is not yet part of the ledger,
 * because another broker may still put a seal in the gap; see {@link BucketLedgers}.
 *
 * <p>The writer keeps the caller's arrays instead of copying them, so the caller's limit on bytes
 * in flight also limits the writer's memory.
 */
final class BucketLedgerWriter implements LedgerWriter {
  private static final int OBJECTS_PER_FENCING_CHECK = 32;

  /** The entries of one object. They do not change once it is in flight. */
  private static final class Batch {
    final long first;
    final List<byte[]> entries = new ArrayList<>();
    final CompletableFuture<Void> confirmed = new CompletableFuture<>();
    int bytes;
    boolean stored;

    Batch(long first) {
      this.first = first;
    }

    boolean fits(byte[] entry) {
      return entries.size() < EntryObject.MAX_ENTRIES
          && bytes + entry.length <= EntryObject.MAX_DATA_BYTES;
    }
  }

  private final ObjectStore store;
  private final Watermark watermark;
  private final long id;
  private final ObjectWindow window;

  // Guarded by this.
  private final ArrayDeque<Batch> waiting = new ArrayDeque<>();
  private final ArrayDeque<Batch> inFlight = new ArrayDeque<>();
  private final Map<Long, Integer> index = new TreeMap<>();
  private CompletableFuture<Void> lastAppend = CompletableFuture.allOf();
  private long appendedEntries;
  private long dueEntries;
  private long confirmedEntries;
  private @Nullable Throwable failure;

  BucketLedgerWriter(ObjectStore store, Watermark watermark, long id, ObjectWindow window) {
    this.store = store;
    this.watermark = watermark;
    this.id = id;
    this.window = window;
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public CompletableFuture<Void> append(byte[] entry) {
    Batch batch;
    synchronized (this) {
      if (failure != null) {
        return CompletableFuture.failedFuture(failure);
      }
      if (waiting.isEmpty() || !waiting.getLast().fits(entry)) {
        dueEntries = appendedEntries;
        waiting.add(new Batch(appendedEntries));
      }
      batch = waiting.getLast();
      batch.entries.add(entry);
      batch.bytes += entry.length;
      appendedEntries++;
      lastAppend = batch.confirmed;
    }
    sendDue();
    return batch.confirmed;
  }

  @Override
  public void flush() {
    synchronized (this) {
      dueEntries = appendedEntries;
    }
    sendDue();
  }

  private void sendDue() {
    try {
      for (Runnable upload = takeDue(); upload != null; upload = takeDue()) {
        store.executor().execute(upload);
      }
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  private synchronized @Nullable Runnable takeDue() {
    if (waiting.isEmpty()
        || waiting.getFirst().first >= dueEntries
        || window.isFull(inFlight.size(), inFlight.stream().mapToLong(one -> one.bytes).sum())) {
      return null;
    }
    Batch batch = waiting.remove();
    inFlight.add(batch);
    long confirmed = confirmedEntries;
    boolean checks = (index.size() + inFlight.size()) % OBJECTS_PER_FENCING_CHECK == 0;
    return () -> {
      upload(batch, confirmed);
      if (checks) {
        failIfFencing();
      }
    };
  }

  /**
   * Fails the writer if another broker is fencing the ledger. A busy writer could otherwise take
   * every key before the seal gets there. Safety does not depend on this check.
   */
  private void failIfFencing() {
    try {
      if (LedgerMetadata.read(store, id).metadata().state() == State.FENCING) {
        fail(new IOException("another broker is fencing the ledger"));
      }
    } catch (IOException e) {
      // The next check tries again, and the scrub reports lost metadata.
    }
  }

  private void upload(Batch batch, long confirmed) {
    try {
      String key = ObjectKeys.entries(id, batch.first);
      List<byte[]> object = EntryObject.encode(key, batch.first, confirmed, batch.entries);
      if (store.putIf(key, null, object).isEmpty()) {
        throw new IOException("the ledger was fenced by " + store.name(key));
      }
      window.onStored(batch.bytes);
      confirm(batch).forEach(done -> done.confirmed.complete(null));
      sendDue();
    } catch (IOException | RuntimeException | Error e) {
      fail(e);
    }
  }

  private synchronized List<Batch> confirm(Batch stored) {
    stored.stored = true;
    List<Batch> confirmed = new ArrayList<>();
    while (!inFlight.isEmpty() && inFlight.getFirst().stored) {
      Batch batch = inFlight.remove();
      confirmed.add(batch);
      confirmedEntries += batch.entries.size();
      index.put(batch.first, EntryObject.headerBytes(batch.entries.size()) + batch.bytes);
      watermark.raise(id, confirmedEntries);
    }
    return confirmed;
  }

  private void fail(Throwable cause) {
    List<Batch> failed = new ArrayList<>();
    synchronized (this) {
      failure = failure == null ? cause : failure;
      failed.addAll(inFlight);
      failed.addAll(waiting);
      inFlight.clear();
      waiting.clear();
    }
    failed.forEach(batch -> batch.confirmed.completeExceptionally(cause));
  }

  /**
   * Waits until every entry is confirmed, and then stores the ledger's end in its metadata. That
   * PUT needs no condition: with every entry confirmed, a seal can only be at the same end. If the
   * ledger was deleted meanwhile, the PUT makes it appear in listings again, so the next deletion
   * finds the objects that were stored last.
   */
  @Override
  public void close() throws IOException {
    CompletableFuture<Void> last;
    synchronized (this) {
      failure = failure == null ? new IOException("the ledger is closed") : failure;
      last = lastAppend;
    }
    flush();
    try {
      last.join();
    } catch (CompletionException e) {
      throw new IOException("cannot close ledger %d: %s".formatted(id, e.getCause()), e);
    }
    store.put(ObjectKeys.metadata(id), closedMetadata());
    watermark.forget(id);
  }

  private synchronized byte[] closedMetadata() {
    return new LedgerMetadata(State.CLOSED, confirmedEntries, index).encode(id);
  }
}
