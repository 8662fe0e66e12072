package io.minikafka.cli.schedule;

import io.minikafka.admin.v1.Schedule;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.util.List;

/** The text and JSON of schedules. */
public final class ScheduleOutput {
  private ScheduleOutput() {}

  static Table table(List<Schedule> schedules) {
    var table = new Table("SCHEDULE", "TARGET", "STATE", "NEXT DUE", "LATENESS", "CAUSE");
    for (Schedule one : schedules) {
      table.row(
          one.getTopic(),
          Formats.orDash(!one.getTargetTopic().isEmpty(), one.getTargetTopic()),
          state(one),
          Formats.orDash(one.hasNextDueTime(), Formats.time(one.getNextDueTime())),
          Formats.duration(one.getLateness()),
          Formats.orDash(!one.getBlockedReason().isEmpty(), one.getBlockedReason()));
    }
    return table;
  }

  private static String state(Schedule schedule) {
    return switch (schedule.getCause()) {
      case SCHEDULE_CAUSE_UNSPECIFIED -> "running";
      case SCHEDULE_CAUSE_PAUSED -> "paused";
      default -> "blocked";
    };
  }

  static JsonObject json(Schedule schedule) {
    return new JsonObject().put("topic", schedule.getTopic()).putAll(stateJson(schedule));
  }

  /** Without the schedule's name. */
  public static JsonObject stateJson(Schedule schedule) {
    return new JsonObject()
        .put("targetTopic", schedule.getTargetTopic())
        .put("paused", schedule.getPaused())
        .putIf(schedule.hasNextDueTime(), "nextDueTime", schedule.getNextDueTime())
        .put("latenessSeconds", schedule.getLateness().getSeconds())
        .putNonEmpty("blockedReason", schedule.getBlockedReason())
        .putIf(schedule.getCauseValue() != 0, "cause", schedule.getCause().getValueDescriptor());
  }
}
