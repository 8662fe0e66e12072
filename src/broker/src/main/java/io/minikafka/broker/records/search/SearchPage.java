package io.minikafka.broker.records.search;

import io.minikafka.broker.records.scan.Skipped;
import java.util.List;
import java.util.Optional;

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
