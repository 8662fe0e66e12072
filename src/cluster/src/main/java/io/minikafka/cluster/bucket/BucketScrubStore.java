package io.minikafka.cluster.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.bucket.ConditionalBucket.Tagged;
import io.minikafka.cluster.ledger.CorruptEntryException;
import io.minikafka.cluster.ledger.ScrubStore;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the scrub's state in a single object, because the leader polls it and a listing costs more
 * than a GET. The object is an {@link Envelope} with {@code u64 version}, the four numbers of the
 * progress, and {@code u64 ledger, u32 length, text} for each ledger that is marked as corrupt.
 */
final class BucketScrubStore implements ScrubStore {
  private static final System.Logger LOG = System.getLogger(BucketScrubStore.class.getName());
  private static final int ATTEMPTS = 5;

  private static final class State {
    final SortedMap<Long, String> marks = new TreeMap<>();
    Progress progress = Progress.completedAt(0);
    long version;
    @Nullable String etag;
  }

  private final ObjectStore store;

  BucketScrubStore(ObjectStore store) {
    this.store = store;
  }

  @Override
  public SortedMap<Long, String> corruptLedgers() throws IOException {
    return read().marks;
  }

  @Override
  public void markCorrupt(long ledger, String problem) throws IOException {
    update(state -> state.marks.put(ledger, problem));
  }

  @Override
  public void clearCorrupt(long ledger) throws IOException {
    update(state -> state.marks.remove(ledger));
  }

  @Override
  public Progress progress() throws IOException {
    return read().progress;
  }

  @Override
  public void save(Progress progress) throws IOException {
    update(state -> state.progress = progress);
  }

  private void update(Consumer<State> change) throws IOException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      State state = read();
      change.accept(state);
      state.version++;
      Optional<String> stored =
          state.etag == null
              ? store.bucket().create(ObjectKeys.SCRUB, encode(state))
              : store.bucket().replace(ObjectKeys.SCRUB, state.etag, encode(state));
      if (stored.isPresent()) {
        return;
      }
    }
    throw new IOException("other brokers keep changing " + store.name(ObjectKeys.SCRUB));
  }

  private State read() throws IOException {
    State state = new State();
    Optional<Tagged> object = store.read(ObjectKeys.SCRUB);
    if (object.isEmpty()) {
      return state;
    }
    ByteBuffer in;
    try {
      in = Envelope.decode(store, ObjectKeys.SCRUB, object.get().content());
    } catch (CorruptEntryException e) {
      // The state can be discarded, because a new pass finds the corrupt ledgers again.
      LOG.log(Level.WARNING, "Restarting the scrub, because " + e.getMessage());
      store.bucket().delete(ObjectKeys.SCRUB);
      return state;
    }
    state.etag = object.get().etag();
    state.version = in.getLong();
    state.progress = new Progress(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    while (in.hasRemaining()) {
      long ledger = in.getLong();
      byte[] text = new byte[in.getInt()];
      in.get(text);
      state.marks.put(ledger, new String(text, UTF_8));
    }
    return state;
  }

  private static byte[] encode(State state) {
    int length = 5 * Long.BYTES;
    for (String text : state.marks.values()) {
      length += Long.BYTES + Integer.BYTES + text.getBytes(UTF_8).length;
    }
    Progress at = state.progress;
    return Envelope.encode(
        ObjectKeys.SCRUB,
        length,
        out -> {
          out.putLong(state.version).putLong(at.completedMs());
          out.putLong(at.ledger()).putLong(at.entry()).putLong(at.lastLedger());
          state.marks.forEach((ledger, problem) -> {
            byte[] text = problem.getBytes(UTF_8);
            out.putLong(ledger).putInt(text.length).put(text);
          });
        });
  }
}
