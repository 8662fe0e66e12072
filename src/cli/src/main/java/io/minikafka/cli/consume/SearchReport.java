package io.minikafka.cli.consume;

import io.minikafka.Counted;
import io.minikafka.admin.v1.FoundColumn;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.RecordField;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.admin.v1.SearchProgress;
import io.minikafka.admin.v1.SkipReason;
import io.minikafka.admin.v1.SkippedRange;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.StandardOutput;
import io.minikafka.cli.recordjson.FoundRecords;
import io.minikafka.cli.recordjson.RangeList;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;

/** Tells on standard error how far a search is and what it left out. One thread. */
final class SearchReport {
  private final PrintWriter err;
  private final boolean terminal = StandardOutput.isTerminal();
  private final long startNanos = System.nanoTime();
  private RecordServiceSearchResponse last = RecordServiceSearchResponse.getDefaultInstance();
  private boolean showing;
  private int unreadable;
  private long undecodedResults;
  private String decodeError = "";
  private long incompleteColumns;
  private String columnError = "";

  SearchReport(PrintWriter err) {
    this.err = err;
  }

  /** Call it before anything else is printed. */
  void eraseProgress() {
    if (showing) {
      err.print("\r\u001b[K");
      err.flush();
      showing = false;
    }
  }

  void update(RecordServiceSearchResponse response) {
    last = response;
    for (SkippedRange range : response.getSkippedList()) {
      err.println(range.getMessage());
      SkipReason reason = range.getReason();
      if (reason == SkipReason.SKIP_REASON_CORRUPT || reason == SkipReason.SKIP_REASON_UNREADABLE) {
        unreadable++;
      }
    }
    if (terminal) {
      SearchProgress progress = response.getProgress();
      double left =
          Math.min(
              1, (double) progress.getRemainingOffsets() / Math.max(1, progress.getTotalOffsets()));
      err.print((int) (100 * (1 - left)) + "%: " + totals());
      err.flush();
      showing = true;
    }
  }

  void deleted(FoundRecord found) {
    err.println(
        "offset %d of partition %d was deleted before it could be printed"
            .formatted(found.getOffset(), found.getPartition()));
  }

  /** Notes the fields of a printed record that are not shown as requested. */
  void checkDecoding(FoundRecord found) {
    for (RecordField field : List.of(found.getKey(), found.getValue())) {
      if (!field.getDecodeError().isEmpty()) {
        undecodedResults++;
        decodeError = field.getDecodeError();
      }
    }
  }

  void checkColumns(FoundRecord found) {
    for (FoundColumn column : found.getColumnsList()) {
      if (column.hasError() || column.getTruncated()) {
        incompleteColumns++;
        columnError = column.hasError() ? column.getError() : "it is too long";
      }
    }
  }

  /**
   * @throws IOException if the results may be incomplete because of corruption or a failure
   */
  void finish() throws IOException {
    SearchProgress progress = last.getProgress();
    if (terminal) {
      err.println(totals());
    }
    if (progress.getUndecodedCount() > 0) {
      err.println(
          "%s could not be decoded, so the stored bytes were searched: %s"
              .formatted(
                  Counted.grouped(progress.getUndecodedCount(), "field"),
                  progress.getDecodeError()));
    } else if (undecodedResults > 0) {
      err.println(
          "%s of the results could not be decoded: %s"
              .formatted(Counted.grouped(undecodedResults, "field"), decodeError));
    }
    if (incompleteColumns > 0) {
      err.println(
          "%s could not be printed in full: %s"
              .formatted(Counted.grouped(incompleteColumns, "column value"), columnError));
    }
    progress.getUnevaluatedList().forEach(records -> err.println(records.getMessage()));
    if (last.getRemainingCount() > 0) {
      err.println(
          "stopped at a limit; to continue, add --resume "
              + RangeList.format(last.getRemainingList()));
    }
    if (unreadable > 0) {
      throw new IOException(
          "the results may be incomplete: %s could not be read"
              .formatted(Counted.of(unreadable, "range")));
    }
    FoundRecords.requireTested(progress.getUnevaluatedList());
  }

  private String totals() {
    SearchProgress progress = last.getProgress();
    return String.format(
        Locale.ROOT,
        "found %,d of %s, read %s in %.1f s",
        progress.getMatchedRecords(),
        Counted.grouped(progress.getScannedRecords(), "record"),
        Formats.size(progress.getScannedBytes()),
        (System.nanoTime() - startNanos) / 1e9);
  }
}
