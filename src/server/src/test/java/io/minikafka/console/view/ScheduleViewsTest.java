package io.minikafka.console.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.admin.v1.Schedule;
import io.minikafka.admin.v1.ScheduleCause;
import io.minikafka.cli.output.Formats;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Tone;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ScheduleViewsTest {
  private final Schedule.Builder schedule = Schedule.newBuilder().setTargetTopic("jobs");

  @Test
  void aRunningScheduleHasNoProblem() {
    assertEquals(Optional.empty(), problem());
  }

  @Test
  void aHeldClockIsNamed() {
    schedule.setCause(ScheduleCause.SCHEDULE_CAUSE_CLOCK_HELD).setBlockedReason("the clock jumped");
    assertEquals(Optional.of(new Alert(Tone.BAD, "Jobs wait: the clock jumped.")), problem());
  }

  @Test
  void aPauseIsAWarningOnlyWithOverdueJobs() {
    schedule.setCause(ScheduleCause.SCHEDULE_CAUSE_PAUSED);
    schedule.setNextDueTime(Formats.toProto(Instant.parse("2999-01-01T00:00:00Z")));
    assertEquals(Tone.NEUTRAL, problem().orElseThrow().tone());
    schedule.setNextDueTime(Formats.toProto(Instant.EPOCH));
    assertEquals(Tone.WARNING, problem().orElseThrow().tone());
  }

  private Optional<Alert> problem() {
    return ScheduleViews.problem(schedule.build(), null);
  }
}
