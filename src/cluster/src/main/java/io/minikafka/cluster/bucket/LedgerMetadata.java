package io.minikafka.cluster.bucket;

import io.minikafka.bucket.ConditionalBucket.Tagged;
import io.minikafka.cluster.ledger.NoSuchLedgerException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * The object that makes a ledger exist: an {@link Envelope} with {@code u8 state, u64 entries}, and
 * {@code u64 first entry, u32 size} for each object. An open ledger has only its state.
 *
 * @param index the sizes of the ledger's objects, by their first entries
 */
record LedgerMetadata(State state, long entries, Map<Long, Integer> index) {
  static final LedgerMetadata OPEN = new LedgerMetadata(State.OPEN, 0, Map.of());
  static final LedgerMetadata FENCING = new LedgerMetadata(State.FENCING, 0, Map.of());
  static final LedgerMetadata DELETED = new LedgerMetadata(State.DELETED, 0, Map.of());

  enum State {
    OPEN(0),
    /** By its writer, which needs no seal to stop. */
    CLOSED(1),
    SEALED(2),
    /** Some of its objects may be left. */
    DELETED(3),
    /** Still open, but a broker that wants to seal it asks the writer to stop. */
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
   * @throws NoSuchLedgerException also if its deletion has begun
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
