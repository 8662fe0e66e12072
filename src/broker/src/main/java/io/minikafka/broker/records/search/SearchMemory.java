package io.minikafka.broker.records.search;

/** Estimates the heap of a search. */
public final class SearchMemory {
  /** The position of a search in one partition. */
  private static final int PARTITION_BYTES = 250;

  /** More spare memory would not help: this holds the records of a large batch. */
  private static final int MAX_SPARE_BYTES = 8 << 20;

  private SearchMemory() {}

  /** The heap without which a search cannot run. */
  public static long neededBytes(Search search, int partitions) {
    return (long) PARTITION_BYTES * partitions + SearchResults.PAGE_BYTES + matchingBytes(search);
  }

  /**
   * The spare heap that makes a search faster. A live tail would never return it, and gets none.
   */
  public static long usefulBytes(Search search) {
    long results =
        Math.min(search.limits().records(), MAX_SPARE_BYTES / RecordPreview.TYPICAL_BYTES);
    return search.follow() ? 0 : results * RecordPreview.TYPICAL_BYTES;
  }

  /** The heap for the expressions of a search, and for one result. */
  public static long matchingBytes(Search search) {
    return search.expressionBytes()
        + RecordPreview.maxHeapBytes(search.limits().payloadBytes(), search.columns().size());
  }
}
