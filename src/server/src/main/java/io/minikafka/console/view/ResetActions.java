package io.minikafka.console.view;

import com.google.protobuf.Empty;
import io.minikafka.Counted;
import io.minikafka.admin.v1.GroupServiceApplyOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceDescribeResponse;
import io.minikafka.admin.v1.GroupServicePlanOffsetResetRequest;
import io.minikafka.admin.v1.GroupServicePlanOffsetResetResponse;
import io.minikafka.admin.v1.GroupServiceUndoOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceUndoOffsetResetResponse;
import io.minikafka.admin.v1.OffsetClamp;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.admin.v1.PartitionReset;
import io.minikafka.admin.v1.TopicPartitions;
import io.minikafka.cli.option.PartitionRanges;
import io.minikafka.cli.option.TimeConverter;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** Resets the offsets of a group after a preview, and undoes the last reset. */
public final class ResetActions {
  private static final int PREVIEW_ROWS = 100;

  private ResetActions() {}

  static boolean mayReset(Request request, String group, String topic) {
    return request.offers().includes(Urls.group(group, "reset").with("topic", topic));
  }

  public static Dialog askReset(Request request) {
    String group = request.query("group");
    GroupServiceDescribeResponse described = GroupViews.describe(request);
    List<String> allowed =
        described.getPartitionsList().stream()
            .map(PartitionLag::getTopic)
            .distinct()
            .filter(name -> mayReset(request, group, name))
            .toList();
    Field topic = Field.select("topic", "Topic");
    if (described.getActions().getReadAllTopics()) {
      topic.option("", "All topics");
    }
    allowed.forEach(name -> topic.option(name, name));
    return new Dialog("Reset offsets of " + group, Urls.group(group, "lag"))
        .add(
            Field.select("to", "Reset to")
                .option("earliest", "The earliest record")
                .option("latest", "The end, skipping unread records")
                .option("time", "A time")
                .option("offset", "An offset")
                .option("shift", "The current offset plus or minus a number")
                .option("group", "The offsets of another group"))
        .add(Field.time("time", "Time").onlyIf("to", "time"))
        .add(Field.text("offset", "Offset").onlyIf("to", "offset"))
        .add(
            Field.text("shift", "Shift by")
                .onlyIf("to", "shift")
                .explained("A negative number moves back."))
        .add(Field.text("other", "Group").onlyIf("to", "group"))
        .add(topic.filledWith(request.query("topic")))
        .add(
            Field.text("partitions", "Partitions")
                .filledWith(request.query("partitions"))
                .explained("Such as 0,3 or 0-7. Leave it empty for all partitions."))
        .submit("Preview");
  }

  public static Response reset(Request request) {
    return request.isConfirmed() ? apply(request) : preview(request);
  }

  private static Dialog preview(Request request) {
    String group = request.query("group");
    var command = new ShellCommand("group reset", group);
    GroupServicePlanOffsetResetRequest wanted = wanted(request, command);
    GroupServicePlanOffsetResetResponse plan = GroupViews.groups(request).planOffsetReset(wanted);
    List<PartitionReset> partitions = plan.getPartitionsList();
    Dialog dialog =
        new Dialog("Reset offsets of " + group + "?", Urls.group(group, "lag"))
            .text(effect(partitions) + " You can undo this until the group commits again.")
            .text(
                plan.getMembersCount() > 0
                    ? "The group is running. It moves to these new offsets, even if it commits before you confirm."
                    : "");
    dialog.warnings(
        Stream.concat(
                plan.getWarningsList().stream(),
                partitions.stream().flatMap(one -> one.getWarningsList().stream()))
            .distinct()
            .toList());
    return withForce(dialog.add(table(partitions)), plan.getMembersCount(), command)
        .review(request.form())
        .carry("token", plan.getToken())
        .destroy("Reset offsets");
  }

  /** Also adds the options to the command. */
  private static GroupServicePlanOffsetResetRequest wanted(Request request, ShellCommand command) {
    var wanted = GroupServicePlanOffsetResetRequest.newBuilder().setGroup(request.query("group"));
    setTarget(request, wanted, command);
    setPartitions(request, wanted, command);
    return wanted.build();
  }

  private static void setTarget(
      Request request, GroupServicePlanOffsetResetRequest.Builder wanted, ShellCommand command) {
    switch (request.field("to")) {
      case "earliest" -> {
        wanted.setEarliest(Empty.getDefaultInstance());
        command.flag("--to-earliest");
      }
      case "latest" -> {
        wanted.setLatest(Empty.getDefaultInstance());
        command.flag("--to-latest");
      }
      case "time" -> {
        Instant time =
            TimeConverter.read(request.field("time").strip())
                .orElseThrow(() -> Request.invalid("For the time, " + TimeConverter.ACCEPTED));
        wanted.setTimestamp(Formats.toProto(time));
        command.option("--to-time", Instant.ofEpochMilli(time.toEpochMilli()));
      }
      case "offset" -> {
        wanted.setOffset(Request.number("The offset", request.field("offset")));
        command.option("--to-offset", wanted.getOffset());
      }
      case "shift" -> {
        wanted.setShift(Request.number("The shift", request.field("shift")));
        command.option("--shift-by", wanted.getShift());
      }
      case "group" -> {
        wanted.setFromGroup(request.field("other"));
        command.option("--to-group", wanted.getFromGroup());
      }
      default -> throw Request.invalid("Choose what to reset to.");
    }
  }

  private static void setPartitions(
      Request request, GroupServicePlanOffsetResetRequest.Builder wanted, ShellCommand command) {
    String topic = request.field("topic");
    String typed = request.field("partitions").strip();
    List<Integer> numbers =
        typed.isEmpty()
            ? List.of()
            : PartitionRanges.parse(String.join(",", typed.split("[,\\s]+", 0)))
                .orElseThrow(() ->
                    Request.invalid(
                        "The partitions are '%s', must be numbers such as 0,3 or 0-7."
                            .formatted(typed)));
    if (topic.isEmpty() && !numbers.isEmpty()) {
      throw Request.invalid("Choose the topic of these partitions.");
    }
    if (!topic.isEmpty()) {
      wanted.addPartitions(TopicPartitions.newBuilder().setTopic(topic).addAllPartitions(numbers));
      String listed = PartitionRanges.format(numbers);
      command.option("--topic", listed.isEmpty() ? topic : topic + ":" + listed);
    }
  }

  private static String effect(List<PartitionReset> partitions) {
    return "In %s, the group will read %s again and skip %s."
        .formatted(
            Counted.grouped(partitions.size(), "partition"),
            RecordCount.upTo(
                partitions.stream().mapToLong(PartitionReset::getReplayedRecords).sum()),
            RecordCount.upTo(
                partitions.stream().mapToLong(PartitionReset::getSkippedRecords).sum()));
  }

  private static Block table(List<PartitionReset> partitions) {
    var table =
        new Table<>("changes", partitions)
            .text("Topic", one -> Cell.text(one.getTopic()))
            .number("Partition", one -> Cell.id(one.getPartition()))
            .number("Old offset", one -> Cell.id(one.getOldOffset()).when(one.hasOldOffset()))
            .number("New offset", one -> Cell.id(one.getNewOffset()).when(one.hasNewOffset()))
            .number("Offsets replayed", one -> Cell.count(one.getReplayedRecords()))
            .minor()
            .number("Offsets skipped", one -> Cell.count(one.getSkippedRecords()))
            .minor();
    if (partitions.stream().anyMatch(ResetActions::isClamped)) {
      table.text(
          "Note", one -> Cell.badge("clamped to the log", Tone.WARNING).when(isClamped(one)));
    }
    return table.first(PREVIEW_ROWS);
  }

  private static boolean isClamped(PartitionReset partition) {
    return partition.getClamp() != OffsetClamp.OFFSET_CLAMP_UNSPECIFIED;
  }

  /** Changing the offsets of a running group needs a further, explicit choice. */
  static Dialog withForce(Dialog dialog, int members, ShellCommand command) {
    if (members > 0) {
      command.flag("--force");
      dialog.add(
          Field.checkbox(
                  "force", "Force it on the group's " + Counted.grouped(members, "running member"))
              .explained("Their pending commits fail, and they continue from the new offsets.")
              .mandatory());
    }
    return dialog.command(command);
  }

  private static Response apply(Request request) {
    var groups = GroupViews.groups(request);
    boolean force = !request.field("force").isEmpty();
    String token = request.field("token");
    if (force) {
      // A running group has usually committed since the preview, which invalidates that plan.
      var again = GroupServicePlanOffsetResetRequest.newBuilder().setGroup(request.query("group"));
      token = groups.planOffsetReset(again.setFromPlan(token).build()).getToken();
    }
    var applied =
        groups.applyOffsetReset(
            GroupServiceApplyOffsetResetRequest.newBuilder()
                .setToken(token)
                .setForce(force)
                .build());
    int changed = applied.getChangedPartitionCount();
    return new Response.Redirect(
        Urls.group(applied.getGroup(), "lag"),
        changed == 0
            ? "The offsets were already there, so nothing changed."
            : "Reset %s. Undo reset restores the old offsets."
                .formatted(Counted.grouped(changed, "partition")),
        changed == 0 ? Tone.NEUTRAL : Tone.GOOD);
  }

  private static GroupServiceUndoOffsetResetResponse previewUndo(Request request, String group) {
    var undo = GroupServiceUndoOffsetResetRequest.newBuilder().setGroup(group);
    return GroupViews.groups(request)
        .undoOffsetReset(undo.setForce(true).setValidateOnly(true).build());
  }

  public static Dialog askUndo(Request request) {
    String group = request.query("group");
    GroupServiceUndoOffsetResetResponse preview = previewUndo(request, group);
    List<PartitionReset> partitions = preview.getPartitionsList();
    var undo =
        GroupServiceUndoOffsetResetRequest.newBuilder()
            .setGroup(group)
            .setExpectedResetAt(preview.getResetAt());
    Dialog dialog =
        new Dialog("Undo the last reset of " + group + "?", Urls.group(group, "lag"))
            .text(effect(partitions))
            .add(table(partitions));
    int members = GroupViews.describe(request).getMembersCount();
    return withForce(dialog, members, new ShellCommand("group undo", group))
        .previewed(undo.build())
        .destroy("Undo reset");
  }

  public static Response undo(Request request) {
    String group = request.query("group");
    var undo = request.previewed(GroupServiceUndoOffsetResetRequest.parser()).toBuilder();
    var undone =
        GroupViews.groups(request)
            .undoOffsetReset(undo.setForce(!request.field("force").isEmpty()).build());
    return new Response.Redirect(
        undone.getGroupGone() ? Url.of("groups") : Urls.group(group, "lag"),
        "Restored the offsets of "
            + Counted.grouped(undone.getPartitionsCount(), "partition")
            + ".");
  }
}
