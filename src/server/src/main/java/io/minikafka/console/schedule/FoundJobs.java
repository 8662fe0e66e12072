package io.minikafka.console.schedule;

import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.Recurrence;
import io.minikafka.admin.v1.ScheduleServiceListJobsResponse;
import io.minikafka.cli.schedule.JobOutput;
import io.minikafka.console.records.ListAlerts;
import io.minikafka.console.records.RecordCells;
import io.minikafka.console.records.RecordQuery;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Collects the responses of one listing. One thread. */
final class FoundJobs {
  private final List<FoundRecord> jobs = new ArrayList<>();
  private final Map<Long, Recurrence> recurrences = new HashMap<>();
  private ScheduleServiceListJobsResponse last =
      ScheduleServiceListJobsResponse.getDefaultInstance();
  private long endOffset = Long.MAX_VALUE;

  void add(ScheduleServiceListJobsResponse response) {
    jobs.addAll(response.getJobsList());
    recurrences.putAll(response.getRecurrencesMap());
    endOffset = Math.min(endOffset, response.getEndOffset());
    last = response;
  }

  List<FoundRecord> jobs() {
    return jobs;
  }

  boolean hasDueJob() {
    return !jobs.isEmpty() && jobs.getFirst().getTimestampMs() <= System.currentTimeMillis();
  }

  boolean hasMore() {
    return last.getMore();
  }

  /** The jobs from this offset on were added or replaced after the listing began. */
  long endOffset() {
    return endOffset;
  }

  /** A change of these jobs need not read the records below this offset again. */
  long settledOffset() {
    return last.getTransactionOpen() ? 0 : endOffset;
  }

  List<Alert> notes() {
    return notes(last);
  }

  /** What a listing could not consider, by its last response. */
  static List<Alert> notes(ScheduleServiceListJobsResponse last) {
    List<Alert> notes = new ArrayList<>(ListAlerts.unevaluated(last.getUnevaluatedList()));
    if (last.getTransactionOpen()) {
      notes.add(
          new Alert(Tone.WARNING, "A transaction is open. It may add, replace or cancel jobs."));
    }
    return notes;
  }

  /**
   * @param noun what the rows are
   */
  Table<FoundRecord> table(String noun, RecordQuery search) {
    var cells = new RecordCells(search);
    var table = new Table<>(noun, jobs).text("Key", cells::key);
    List<String> columns = search.columns();
    IntStream.range(0, columns.size())
        .forEach(i -> table.text(columns.get(i), job -> cells.column(job, i)));
    table.text("Value", cells::value).minor();
    if (!recurrences.isEmpty()) {
      table.text("Repeats", this::repeats);
    }
    return table.number("Due", job -> Cell.time(job.getTimestamp()));
  }

  private Cell repeats(FoundRecord job) {
    Recurrence recurrence = recurrences.get(job.getOffset());
    return recurrence == null ? Cell.NONE : Cell.code(JobOutput.describe(recurrence));
  }
}
