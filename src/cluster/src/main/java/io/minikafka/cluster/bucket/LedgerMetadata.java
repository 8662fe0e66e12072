package io.minikafka.cluster.bucket;

import io.minikafka.bucket.ConditionalBucket.Tagged;
import io.minikafka.cluster.ledger.NoSuchLedgerException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * The object {@code ledgers/ID}, without which a ledger does not exist. It is an {@link Envelope}
 * with {@code u8 state, u64 entries}, and {@code u64 first entry, u32 size} for each object. The
 * number of entries and the index are filled in only when the ledger is closed or sealed.
 *
 * @param index the sizes of the ledger's objects, by their first entries
 */
record LedgerMetadata(State state, long entries, Map<Long, Integer> index) {
  static final LedgerMetadata OPEN = new LedgerMetadata(State.OPEN, 0, Map.of());
  static final LedgerMetadata FENCING = new LedgerMetadata(State.FENCING, 0, Map.of());
  static final LedgerMetadata DELETED = new LedgerMetadata(State.DELETED, 0, Map.of());

  enum State {
    OPEN(0),
    /** The writer closed the ledger. It has stopped by itself, so no seal is needed. */
    CLOSED(1),
    /** A broker fenced the writer with a seal. */
    SEALED(2),
    /** The deletion has begun, but some of the ledger's objects may remain. */
    DELETED(3),
    /** The ledger is still open, but a broker that wants to seal it asks the writer to stop. */
    FENCING(4);

    private final byte code;

    State(int code) {
      this.code = (byte) code;
    }
  }

  record Stored(LedgerMetadata metadata, String etag) {}

  byte[] encode(long ledger) {
    return Envelope.encode(
        ObjectKeys.metadata(ledger),
        1 + Long.BYTES + index.size() * (Long.BYTES + Integer.BYTES),
        out -> {
          out.put(state.code).putLong(entries);
          index.forEach((first, size) -> out.putLong(first).putInt(size));
        });
  }

  /**
   * Reads a ledger's metadata.
   *
   * @throws NoSuchLedgerException if the metadata is missing, or the ledger's deletion has begun
   */
  static Stored read(ObjectStore store, long ledger) throws IOException {
    String key = ObjectKeys.metadata(ledger);
    Tagged object =
        store
            .read(key)
            .orElseThrow(() -> new NoSuchLedgerException(ledger, store.name(key) + " is missing"));
    ByteBuffer in = Envelope.decode(store, key, object.content());
    byte code = in.get();
    State state =
        Arrays.stream(State.values())
            .filter(one -> one.code == code)
            .findAny()
            .orElseThrow(() -> store.corrupt(key));
    if (state == State.DELETED) {
      throw new NoSuchLedgerException(ledger, store.name(key) + " marks it as deleted");
    }
    long entries = in.getLong();
    Map<Long, Integer> index = new TreeMap<>();
    while (in.hasRemaining()) {
      index.put(in.getLong(), in.getInt());
    }
    return new Stored(new LedgerMetadata(state, entries, index), object.etag());
  }
}
