package io.minikafka.broker.fetch;

import io.minikafka.broker.api.BufferPool.Spare;
import io.minikafka.result.BrokerError;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The records that {@link ReadAhead} has read for one expected fetch. They are in spare memory
 * until a fetch {@linkplain #take takes} them or they are {@linkplain #drop dropped}.
 *
 * <p>Any thread may drop them, even during the read. The read then ends after its current
 * partition, and frees what it has read.
 */
final class PreparedFetch {
  private static final System.Logger LOG = System.getLogger(PreparedFetch.class.getName());

  /** A smaller response would cost more in round trips than the client gains by not waiting. */
  private static final int MIN_HURRIED_BYTES = 512 << 10;

  /** The result at one cursor, with the number of its records. */
  record Part(PartitionData data, long records) {}

  private sealed interface State {}

  private enum Phase implements State {
    QUEUED,
    READING,
    ENDED
  }

  private record Ready(Map<Cursor, Part> parts, long bytes, Spare memory) implements State {}

  private final List<Cursor> cursors;
  private final AtomicReference<State> state = new AtomicReference<>(Phase.QUEUED);
  private volatile boolean hurried;

  PreparedFetch(List<Cursor> cursors) {
    this.cursors = cursors;
  }

  /** Runs on a worker. {@code reader} returns one part for each cursor. */
  void read(Supplier<List<Part>> reader, Spare memory) {
    List<Part> results = List.of();
    boolean kept = false;
    try {
      if (state.compareAndSet(Phase.QUEUED, Phase.READING)) {
        results = reader.get();
        kept = keep(results, memory);
      }
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "Cannot read ahead; the fetch itself reports the error", e);
    } finally {
      if (!kept) {
        state.set(Phase.ENDED);
        release(results);
        memory.close();
      }
    }
  }

  private boolean keep(List<Part> results, Spare memory) {
    Map<Cursor, Part> parts = new HashMap<>();
    long bytes = 0;
    for (int i = 0; i < results.size(); i++) {
      PartitionData read = results.get(i).data;
      if (read.records().length() > 0) {
        parts.put(cursors.get(i), results.get(i));
        bytes += read.records().length();
      } else if (read.error() != BrokerError.NONE || read.to() != cursors.get(i).offset()) {
        // Only a usual read reports an error or a gap. The other partitions' records would fill
        // the response, and postpone that read.
        return false;
      }
    }
    return bytes > 0 && state.compareAndSet(Phase.READING, new Ready(parts, bytes, memory));
  }

  /** Cancels the read if no worker has begun it, and returns whether it did. */
  boolean cancelIfQueued() {
    return state.compareAndSet(Phase.QUEUED, Phase.ENDED);
  }

  /** Whether a worker is reading records that have not been dropped. */
  boolean isReading() {
    return state.get() == Phase.READING;
  }

  /** Makes a running read end early, because the client is waiting for it. */
  void hurry() {
    hurried = true;
  }

  /** Whether the read should skip its remaining partitions, once it has this many bytes. */
  boolean hasEnough(long bytes) {
    return state.get() == Phase.ENDED || (hurried && bytes >= MIN_HURRIED_BYTES);
  }

  /** Whether there are records, and at most this many bytes of them. */
  boolean fitsIn(int maxBytes) {
    return state.get() instanceof Ready ready && ready.bytes <= maxBytes;
  }

  /** Whether a fetch that takes these records will not read at this cursor. */
  boolean replacesRead(Cursor cursor) {
    return state.get() instanceof Ready ready
        && (isFull(ready.parts.size()) || ready.parts.containsKey(cursor));
  }

  /** Whether a read that has served this many partitions has left others for the next response. */
  boolean isFull(int servedPartitions) {
    return servedPartitions < cursors.size();
  }

  /** Returns the records, which the caller must send or release. Empty if they were dropped. */
  Map<Cursor, Part> take() {
    if (state.getAndSet(Phase.ENDED) instanceof Ready ready) {
      ready.memory.commit();
      return new HashMap<>(ready.parts);
    }
    return new HashMap<>();
  }

  /** Frees the records, unless they were taken. */
  void drop() {
    if (state.getAndSet(Phase.ENDED) instanceof Ready ready) {
      release(ready.parts.values());
      ready.memory.close();
    }
  }

  static void release(Collection<Part> parts) {
    parts.forEach(part -> part.data.records().release());
  }
}
