package io.minikafka.console.view;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.Schedule;
import io.minikafka.admin.v1.ScheduleCause;
import io.minikafka.admin.v1.ScheduleServiceGrpc;
import io.minikafka.admin.v1.ScheduleServiceListRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.TopicServiceUpdateConfigRequest;
import io.minikafka.cli.output.Formats;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Shows the state of schedules in the pages of topics. */
public final class ScheduleViews {
  /** The config that makes a topic a schedule. */
  public static final String TARGET = "schedule.target.topic";

  private static final long MAX_CHECKED_BYTES = 64 << 20;

  private ScheduleViews() {}

  /** Those that the visitor may describe, by name. */
  public static Map<String, Schedule> all(Request request) {
    return ScheduleServiceGrpc.newBlockingStub(request.admin())
        .list(ScheduleServiceListRequest.getDefaultInstance())
        .getSchedulesList()
        .stream()
        .collect(Collectors.toMap(Schedule::getTopic, Function.identity()));
  }

  public static Optional<Schedule> find(Request request, String name) {
    return Optional.ofNullable(all(request).get(name));
  }

  /** The schedule that the request's path names. */
  public static Schedule require(Request request) {
    return find(request, request.name())
        .orElseThrow(() ->
            Status.NOT_FOUND
                .withDescription("There is no schedule '%s'.".formatted(request.name()))
                .asRuntimeException());
  }

  /** A schedule's Jobs tab, if the visitor may open it. */
  public static Url home(Request request, String name) {
    return Urls.topic(name, request.may(READ, TOPIC, name) ? "/jobs" : "");
  }

  static Link link(Request request, String name) {
    return Link.to(request.may(READ, TOPIC, name) ? "Jobs" : "Schedule", home(request, name));
  }

  static Cell state(Schedule schedule) {
    return switch (schedule.getCause()) {
      case SCHEDULE_CAUSE_UNSPECIFIED -> Cell.badge("running", Tone.GOOD);
      case SCHEDULE_CAUSE_PAUSED -> Cell.badge("paused", Tone.WARNING);
      case SCHEDULE_CAUSE_OPEN_TRANSACTION -> Cell.badge("blocked", Tone.WARNING);
      default -> Cell.badge("blocked", Tone.BAD);
    };
  }

  static Link pauseOrResume(Schedule schedule) {
    String name = schedule.getTopic();
    return schedule.getPaused()
        ? Link.action("Resume", Urls.topic(name, "/jobs/resume"))
        : Link.action("Pause", Urls.topic(name, "/jobs/pause"));
  }

  public static Facts describe(Schedule schedule, Facts facts) {
    String target = schedule.getTargetTopic();
    Cell plain = Cell.text(schedule.getTargetHidden() ? "hidden by ACLs" : target);
    boolean exists = schedule.getCause() != ScheduleCause.SCHEDULE_CAUSE_TARGET_MISSING;
    return facts
        .add("Target", exists && !target.isEmpty() ? Urls.topicLink(target) : plain)
        .add("Next job due", Cell.time(schedule.getNextDueTime()).when(schedule.hasNextDueTime()))
        .add("Lateness", Cell.duration(schedule.getLateness()));
  }

  private static boolean hasNoTarget(Schedule schedule) {
    return schedule.getTargetTopic().isEmpty() && !schedule.getTargetHidden();
  }

  public static boolean hasOverdueJobs(Schedule schedule) {
    return schedule.hasNextDueTime()
        && Formats.instant(schedule.getNextDueTime()).isBefore(Instant.now());
  }

  /** Why the schedule delivers no jobs; empty if it does. */
  public static List<Alert> problems(Schedule schedule) {
    return problem(schedule, remedy(schedule)).stream().toList();
  }

  /** The action that lets a schedule deliver again, if the console has one. */
  public static @Nullable Link remedy(Schedule schedule) {
    if (hasNoTarget(schedule)
        || schedule.getCause() == ScheduleCause.SCHEDULE_CAUSE_TARGET_MISSING
        || schedule.getCause() == ScheduleCause.SCHEDULE_CAUSE_TARGET_UNUSABLE) {
      Url configure = Urls.topic(schedule.getTopic(), "/configure");
      return Link.action("Set target", configure.with("key", TARGET));
    }
    return schedule.getPaused() ? pauseOrResume(schedule) : null;
  }

  /**
   * False if the broker would refuse to convert the request's topic. It reads all records to decide
   * that, so a large topic is checked only after the visitor has asked for it.
   */
  static boolean mayConvert(Request request, long topicBytes) {
    var trial =
        TopicServiceUpdateConfigRequest.newBuilder()
            .setName(request.name())
            .putSet(TARGET, "")
            .setAllowScheduleConversion(true)
            .setValidateOnly(true);
    if (request.offers().readOnly() || !request.offers().allows(trial)) {
      return false;
    }
    try {
      return topicBytes > MAX_CHECKED_BYTES
          || TopicServiceGrpc.newBlockingStub(request.admin())
              .updateConfig(trial.build())
              .hasTopic();
    } catch (StatusRuntimeException _) {
      return false;
    }
  }

  static Optional<Alert> problem(Schedule schedule, @Nullable Link remedy) {
    if (schedule.getCause() != ScheduleCause.SCHEDULE_CAUSE_PAUSED) {
      String reason = schedule.getBlockedReason();
      return Optional.of(new Alert(state(schedule).tone(), "Jobs wait: " + reason + ".", remedy))
          .filter(_ -> !reason.isEmpty());
    }
    String paused =
        hasNoTarget(schedule)
            ? "This schedule has no target, so it is paused"
            : "This schedule is paused";
    return Optional.of(
        hasOverdueJobs(schedule)
            ? new Alert(Tone.WARNING, paused + ", and jobs are overdue.", remedy)
            : new Alert(Tone.NEUTRAL, paused + ".", remedy));
  }
}
