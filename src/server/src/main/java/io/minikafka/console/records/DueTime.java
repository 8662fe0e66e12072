package io.minikafka.console.records;

import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.admin.v1.Schedule;
import io.minikafka.cli.output.Formats;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.view.ScheduleViews;
import io.minikafka.text.Times;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/** The due time of a job in forms. It is the timestamp of a record in a schedule. */
public final class DueTime {
  static final String FIELD = "due";

  private DueTime() {}

  /** Read its value with {@link #parse}. */
  public static Field field(String name, String label) {
    return Field.time(name, label).suggesting("2027-01-31 12:00, +30d or now");
  }

  /** Empty for a blank text. */
  public static Optional<Instant> parse(String text) {
    try {
      return text.isBlank()
          ? Optional.empty()
          : Optional.of(Instant.ofEpochMilli(Times.dueTimestamp(text.strip(), Instant.now())));
    } catch (IllegalArgumentException e) {
      throw Request.invalid(String.valueOf(e.getMessage()));
    }
  }

  public static Cell cell(long dueMs) {
    return Cell.time(Formats.toProto(Instant.ofEpochMilli(dueMs)));
  }

  /**
   * The field of the produce form. An edit can go to any topic, so it shows the field only while a
   * schedule is chosen.
   */
  static Optional<Field> produceField(Request request, Optional<FoundRecord> original) {
    Set<String> schedules = ScheduleViews.all(request).keySet();
    boolean isJob = schedules.contains(request.name());
    Field field = field(FIELD, "Due time");
    if (original.isEmpty()) {
      return Optional.of(field.explained("Leave it empty to run the job now.")).filter(_ -> isJob);
    }
    if (isJob) {
      field
          .filledWith(Instant.ofEpochMilli(original.get().getTimestampMs()))
          .explained("With the same key and topic, this replaces the job. Otherwise both run.");
    } else {
      field.explained("Leave it empty to keep a future timestamp, or else to run the job now.");
    }
    return Optional.of(field.onlyIf("to-topic", schedules.toArray(String[]::new)))
        .filter(_ -> !schedules.isEmpty());
  }

  /** The form of a schedule's target has no due time, so it leads to the form that has one. */
  static Optional<Alert> scheduleHint(Request request) {
    return ScheduleViews.all(request).values().stream()
        .filter(schedule -> schedule.getTargetTopic().equals(request.name()))
        .map(Schedule::getTopic)
        .sorted()
        .findFirst()
        .map(schedule ->
            new Alert(
                Tone.NEUTRAL,
                "This job runs at once. Delayed jobs wait in %s.".formatted(schedule),
                Link.to("Add one there", ScheduleViews.home(request, schedule))));
  }

  /** A hidden field is posted too, so only a schedule gets its value. */
  static void addTo(RecordServiceProduceRequest.Builder produce, Request request) {
    if (ScheduleViews.find(request, produce.getTopic()).isPresent()) {
      parse(request.field(FIELD))
          .map(Formats::toProto)
          .ifPresent(produce.getRecordBuilder()::setTimestamp);
    }
  }

  /** Says which timestamp the copies of the request's topic get. */
  static String ofCopies(Request request) {
    Set<String> schedules = ScheduleViews.all(request).keySet();
    if (schedules.contains(request.name())) {
      return "In a schedule, a copy keeps its due time and replaces the job with its key. Only jobs that wait are copied there. Elsewhere it gets the current time.";
    }
    return schedules.isEmpty()
        ? "A copy gets the current time."
        : "A copy gets the current time. In a schedule it keeps a future one, or else runs now, and it replaces the job with its key.";
  }
}
