package io.minikafka.broker.records.search;

import java.util.OptionalLong;
import java.util.stream.Stream;

/** Decides which part of which partition a search reads next. One thread at a time. */
interface ScanOrder {
  /** Makes at most one read. Returns false if nothing was left to do. */
  boolean step();

  /** The non-empty ranges that a new search needs to return exactly the remaining results. */
  Stream<Search.Range> remaining();

  /** Counts the records outside {@link #remaining}, so that the counts of pages can be added. */
  long searchedRecords();

  static Stream<Search.Range> range(ScanRange of, long from, long to) {
    return from < to
        ? Stream.of(
            new Search.Range(of.target.number(), OptionalLong.of(from), OptionalLong.of(to)))
        : Stream.empty();
  }
}
