package io.minikafka.console.records;

import io.minikafka.Counted;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.admin.v1.SearchProgress;
import io.minikafka.admin.v1.SkippedRange;
import io.minikafka.admin.v1.UnevaluatedReason;
import io.minikafka.admin.v1.UnevaluatedRecords;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Sentence;
import io.minikafka.console.ui.Tone;
import java.util.ArrayList;
import java.util.List;

/** Collects what one search left out or could not decode. One thread. */
public final class ListAlerts {
  /** A topic with many partitions could have an alert for each. */
  private static final int MAX_SKIPPED = 5;

  private final List<Alert> unsent = new ArrayList<>();
  private int skipped;
  private SearchProgress progress = SearchProgress.getDefaultInstance();
  private String keyError = "";
  private String valueError = "";

  void add(RecordServiceSearchResponse response) {
    response.getSkippedList().forEach(this::add);
    progress = response.getProgress();
    for (FoundRecord found : response.getRecordsList()) {
      keyError = keyError.isEmpty() ? found.getKey().getDecodeError() : keyError;
      valueError = valueError.isEmpty() ? found.getValue().getDecodeError() : valueError;
    }
  }

  private void add(SkippedRange range) {
    skipped++;
    if (skipped <= MAX_SKIPPED) {
      Tone tone = RecordAddress.isUnreadable(range) ? Tone.BAD : Tone.WARNING;
      unsent.add(new Alert(tone, Sentence.of(range.getMessage())));
    } else if (skipped == MAX_SKIPPED + 1) {
      unsent.add(new Alert(Tone.WARNING, "More ranges were skipped. minikafka search lists all."));
    }
  }

  /** The ranges that were skipped since the last call. */
  List<Alert> takeSkipped() {
    List<Alert> taken = List.copyOf(unsent);
    unsent.clear();
    return taken;
  }

  /** The records so far that were not decoded, or for which the conditions had no result. */
  List<Alert> notes() {
    List<Alert> notes = new ArrayList<>();
    if (progress.getUndecodedCount() > 0) {
      notes.add(
          new Alert(
              Tone.WARNING,
              "%s could not be decoded, so the stored bytes were searched: %s."
                  .formatted(
                      Counted.grouped(progress.getUndecodedCount(), "field"),
                      progress.getDecodeError())));
    }
    addUndecoded(notes, "keys", keyError);
    addUndecoded(notes, "values", valueError);
    notes.addAll(unevaluated(progress.getUnevaluatedList()));
    return notes;
  }

  /** The records for which the conditions had no result. */
  public static List<Alert> unevaluated(List<UnevaluatedRecords> all) {
    List<Alert> notes = new ArrayList<>();
    for (UnevaluatedRecords records : all) {
      boolean usual = records.getReason() == UnevaluatedReason.UNEVALUATED_REASON_MISSING_FIELD;
      notes.add(new Alert(usual ? Tone.NEUTRAL : Tone.WARNING, Sentence.of(records.getMessage())));
    }
    return notes;
  }

  private void addUndecoded(List<Alert> notes, String fields, String error) {
    if (!error.isEmpty() && !error.equals(progress.getDecodeError())) {
      notes.add(
          new Alert(
              Tone.WARNING,
              "Some %s could not be decoded and are shown as stored: %s."
                  .formatted(fields, error)));
    }
  }
}
