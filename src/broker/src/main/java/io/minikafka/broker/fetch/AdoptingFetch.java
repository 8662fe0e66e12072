package io.minikafka.broker.fetch;

import io.minikafka.broker.fetch.Fetcher.HeadStart;
import io.minikafka.broker.fetch.PreparedFetch.Part;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A Kafka fetch that takes part in {@link ReadAhead}. Its first read adopts the records that were
 * prepared for it, and its response predicts the next fetch. Used by one thread at a time.
 */
final class AdoptingFetch implements FetchPlan<List<PartitionData>> {
  private final Fetcher fetcher;
  private final List<Position> positions;
  private final ReadAhead readAhead;

  /** Whether this fetch has yet to ask for the records that were read ahead. */
  private boolean mayAdopt = true;

  /** The records with which the next read begins. */
  private @Nullable PreparedFetch prepared;

  /** Whether the last read was skipped on an event loop, because the prepared records were lost. */
  private boolean skippedRead;

  AdoptingFetch(Fetcher fetcher, List<Position> positions, ReadAhead readAhead) {
    this.fetcher = fetcher;
    this.positions = positions;
    this.readAhead = readAhead;
  }

  @Override
  public void beforeRead() {
    if (mayAdopt) {
      mayAdopt = false;
      prepared = readAhead.onFetch(fetcher).orElse(null);
    }
  }

  @Override
  public boolean mayBlock() {
    PreparedFetch ready = prepared;
    return ready == null
        ? fetcher.mayBlock()
        : fetcher.mayBlock(at -> !ready.replacesRead(fetcher.cursor(at, at.offset)));
  }

  @Override
  public Attempt<List<PartitionData>> read(boolean onWorker) {
    Optional<HeadStart> start = prepared == null ? Optional.of(HeadStart.NONE) : adopt(prepared);
    prepared = null;
    // mayBlock() has relied on the prepared records, so only a worker may read without them.
    skippedRead = start.isEmpty() && !onWorker;
    return skippedRead
        ? new Attempt<>(List.of(), false, 0, 0)
        : fetcher.read(onWorker, start.orElse(HeadStart.NONE));
  }

  /** Returns empty if the records were dropped, or a log has changed, since they were offered. */
  private Optional<HeadStart> adopt(PreparedFetch offered) {
    Map<Cursor, Part> left = offered.take();
    Map<Integer, Part> matched = new LinkedHashMap<>();
    for (int i = 0; i < positions.size() && !left.isEmpty(); i++) {
      Position at = positions.get(i);
      Part part = at.partition == null ? null : left.remove(fetcher.cursor(at, at.offset));
      if (part != null) {
        matched.put(i, part);
      }
    }
    if (matched.isEmpty() || !left.isEmpty()) {
      PreparedFetch.release(matched.values());
      PreparedFetch.release(left.values());
      return Optional.empty();
    }
    return Optional.of(new HeadStart(matched, offered.isFull(matched.size())));
  }

  @Override
  public boolean isForWorker() {
    return skippedRead || fetcher.isForWorker();
  }

  @Override
  public void omitRecords() {
    mayAdopt = false;
    fetcher.omitRecords();
  }

  @Override
  public void onResponse(List<PartitionData> response) {
    fetcher.onResponse(response);
    expectNext(response);
  }

  private void expectNext(List<PartitionData> response) {
    List<Cursor> waiting = new ArrayList<>();
    List<Cursor> served = new ArrayList<>();
    for (int i = 0; i < response.size(); i++) {
      Position at = positions.get(i);
      PartitionData read = response.get(i);
      if (read.error() != BrokerError.NONE) {
        readAhead.clear();
        return;
      }
      if (read.to() < at.seenEnd) {
        (read.records().length() > 0 ? served : waiting).add(fetcher.cursor(at, read.to()));
      }
    }
    readAhead.expect(fetcher, waiting, served);
  }

  @Override
  public List<Partition> watched() {
    return fetcher.watched();
  }

  @Override
  public boolean worthReading() {
    return fetcher.worthReading();
  }

  @Override
  public void discard(List<PartitionData> response) {
    fetcher.discard(response);
  }
}
