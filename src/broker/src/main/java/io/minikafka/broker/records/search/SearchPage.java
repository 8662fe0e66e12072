package io.minikafka.broker.records.search;

import io.minikafka.broker.records.scan.Skipped;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One response of a search.
 *
 * @param end present in the last one
 * @param remaining what a limit left unsearched
 */
public record SearchPage(
    List<RecordPreview> records,
    List<Skipped> skipped,
    Progress progress,
    Optional<End> end,
    List<Search.Range> remaining) {

  /** A search through corrupt data could otherwise report any number of ranges. */
  private static final int MAX_JOINED_SKIPPED = 100;

  /** Puts the results of the earlier pages before those of this one. */
  public SearchPage after(SearchPage earlier) {
    return new SearchPage(
        Stream.concat(earlier.records.stream(), records.stream()).toList(),
        Stream.concat(earlier.skipped.stream(), skipped.stream())
            .limit(MAX_JOINED_SKIPPED)
            .toList(),
        progress,
        end,
        remaining);
  }

  public record Progress(
      long scannedBytes,
      long scannedRecords,
      long matchedRecords,
      long totalOffsets,
      long remainingOffsets,
      long undecoded,
      String decodeError,
      List<Unevaluated> unevaluated) {}

  public enum End {
    COMPLETE,
    MAX_RECORDS,
    MAX_SCANNED_BYTES,
    MAX_DURATION
  }
}
