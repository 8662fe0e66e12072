package io.minikafka.partition;

import io.minikafka.record.BatchMarker;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The index of a log that has never held a transaction. */
public record NoTransactions() implements TransactionIndex {
  @Override
  public void onMissing() {}

  @Override
  public boolean inUse() {
    return false;
  }

  @Override
  public long firstUnstableOffset() {
    return Long.MAX_VALUE;
  }

  @Override
  public boolean advance() {
    return false;
  }

  @Override
  public List<OpenTransaction> open() {
    return List.of();
  }

  @Override
  public Optional<OpenTransaction> open(long producerId) {
    return Optional.empty();
  }

  @Override
  public long committedRecordsEnd() {
    return Long.MAX_VALUE;
  }

  @Override
  public boolean hasAbortedFrom(long offset) {
    return false;
  }

  @Override
  public Predicate<BatchMarker> aborted(long from, long to) {
    return _ -> false;
  }

  @Override
  public long generation() {
    return 0;
  }

  @Override
  public Optional<InDoubt> inDoubt(long offset) {
    return Optional.empty();
  }

  @Override
  public boolean mayHaveLostWrites() {
    return false;
  }
}
