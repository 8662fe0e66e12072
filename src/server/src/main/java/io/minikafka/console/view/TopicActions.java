package io.minikafka.console.view;

import io.minikafka.Counted;
import io.minikafka.admin.v1.Partition;
import io.minikafka.admin.v1.PreviewMode;
import io.minikafka.admin.v1.Setting;
import io.minikafka.admin.v1.TopicServiceAddPartitionsRequest;
import io.minikafka.admin.v1.TopicServiceCreateRequest;
import io.minikafka.admin.v1.TopicServiceDeleteRecordsRequest;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceDeleteResponse;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.TopicServiceUpdateConfigRequest;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.cli.topic.QueueCreation;
import io.minikafka.cli.topic.QueueDeletion;
import io.minikafka.cli.topic.RecordLoss;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Url;
import io.minikafka.text.Pasted;
import io.minikafka.text.RetentionTypo;
import java.util.List;
import java.util.Optional;

/** Creates, changes and deletes topics. */
public final class TopicActions {
  private static final String SCHEDULE_ID = "schedule-id";

  private TopicActions() {}

  private static TopicServiceGrpc.TopicServiceBlockingStub topics(Request request) {
    return TopicServiceGrpc.newBlockingStub(request.admin());
  }

  public static Dialog askCreate(Request request) {
    return new Dialog("Create a topic", Url.of("topics"))
        .add(
            Field.text("name", "Name")
                .mandatory()
                .explained("Letters, digits, dots, hyphens and underscores."))
        .add(
            Field.text("partitions", "Partitions")
                .mandatory()
                .filledWith(1)
                .explained(
                    "A group can have one active consumer per partition. You can add more later."))
        .add(
            Field.checkbox("queue", "Job queue")
                .explained(
                    "Adds a group of the same name, and a schedule for delayed jobs. Finished jobs are deleted after 7 days."))
        .add(
            Field.text("target", "Schedule target (optional)")
                .explained(
                    "Makes it a schedule, which copies each record to this topic when it is due. A schedule has one partition."))
        .add(
            Field.lines("settings", "Settings (optional)")
                .explained("One per line, such as retention.ms=7d or cleanup.policy=compact."))
        .submit("Create topic");
  }

  public static Response create(Request request) {
    String name = Pasted.trim(request.field("name"));
    var create =
        TopicServiceCreateRequest.newBuilder()
            .setName(name)
            .setPartitionCount(
                Request.smallNumber("The partition count", request.field("partitions")));
    String target = Pasted.trim(request.field("target"));
    if (!target.isEmpty()) {
      create.putSettings(ScheduleViews.TARGET, target);
    }
    for (String line : request.field("settings").lines().filter(one -> !one.isBlank()).toList()) {
      String[] parts = line.split("=", 2);
      if (parts.length < 2 || create.containsSettings(parts[0].strip())) {
        throw Request.invalid("Write each setting once, as NAME=VALUE: '%s'".formatted(line));
      }
      checkRetention(parts[0], parts[1]);
      create.putSettings(parts[0].strip(), parts[1].strip());
    }
    if (!request.field("queue").isEmpty()) {
      return createQueue(request, create.build());
    }
    var created = topics(request).create(create.build());
    return new Response.Redirect(Urls.topic(name, ""), "Created topic " + name + ".")
        .warnings(created.getScheduleWarningsList());
  }

  private static Response createQueue(Request request, TopicServiceCreateRequest create) {
    QueueCreation.Outcome outcome = new QueueCreation(topics(request)).run(create);
    outcome.requireChange();
    String notice =
        outcome.topicExisted()
            ? "Completed queue %s, which keeps its partitions and settings"
                .formatted(create.getName())
            : "Created queue " + create.getName();
    return new Response.Redirect(
            Urls.topic(create.getName(), ""), "%s; %s.".formatted(notice, outcome.usage()))
        .warnings(outcome.warnings());
  }

  private static void checkRetention(String key, String typed) {
    RetentionTypo.inConfig(key, typed)
        .ifPresent(typo -> {
          throw Request.invalid(typo);
        });
  }

  public static Dialog askConfigure(Request request) {
    Setting setting =
        setting(request, TopicViews.describe(request, request.name()).getSettingsList());
    return new Dialog("Change " + setting.getKey(), Urls.topic(request.name(), "/settings"))
        .text(setting.getDescription())
        .add(
            Field.text("value", "Value")
                .filledWith(setting.getValue())
                .explained(
                    "Allowed: %s. Leave it empty to %s."
                        .formatted(
                            setting.getAllowed(),
                            setting.getKey().equals(ScheduleViews.TARGET)
                                ? "pause the schedule"
                                : "use the broker's default")))
        .submit("Review");
  }

  private static Setting setting(Request request, List<Setting> settings) {
    String key = request.query("key");
    return settings.stream()
        .filter(setting -> setting.getKey().equals(key))
        .findFirst()
        .orElseThrow(
            () -> Request.invalid("There is no setting '%s' that you may see.".formatted(key)));
  }

  public static Response configure(Request request) {
    String name = request.name();
    String key = request.query("key");
    String value = request.field("value").strip();
    var update =
        TopicServiceUpdateConfigRequest.newBuilder()
            .setName(name)
            .setValidateOnly(!request.isConfirmed());
    if (!request.isConfirmed()) {
      update.setPreviewMode(PreviewMode.PREVIEW_MODE_COUNT);
    } else if (request.form().containsKey("shown")) {
      update
          .setExpectedTopicId(request.field(Dialog.TOPIC_ID))
          .putExpectedSettings(key, request.field("shown"));
    }
    var command = new ShellCommand("topic alter", name);
    // A schedule cannot lose its target config.
    if (value.isEmpty() && !key.equals(ScheduleViews.TARGET)) {
      update.addReset(key);
      command.option("--reset", key);
    } else {
      update.putSet(key, value);
      command.option("--config", key + "=" + value);
    }
    Setting before = setting(request, TopicViews.describe(request, name).getSettingsList());
    if (!value.equals(before.getValue())) {
      checkRetention(key, value);
    }
    var response = topics(request).updateConfig(update.build());
    String after = TopicViews.readable(setting(request, response.getSettingsList()));
    Url settings = Urls.topic(name, "/settings");
    if (request.isConfirmed()) {
      return new Response.Redirect(
              settings, "%s is now %s.".formatted(key, after.isEmpty() ? "empty" : after))
          .warning(response.getUndoWarning());
    }
    boolean deletes = response.getPreview().getLoweredSettingsCount() > 0;
    return new Dialog("Change %s of %s?".formatted(key, name), settings)
        .add(
            Facts.list("")
                .add("Now", Cell.text(TopicViews.readable(before)))
                .add("Afterwards", Cell.text(after)))
        .warnings(deletes ? List.of(RecordLoss.text(response.getPreview())) : List.of())
        .warnings(response.getPreview().getJobWarningsList())
        .warnings(response.getScheduleWarningsList())
        .command(command)
        .review(request.form())
        .carry(Dialog.TOPIC_ID, response.getTopic().getId())
        .carry("shown", before.getValue())
        .submit("Change setting");
  }

  public static Dialog askPartitions(Request request) {
    String name = request.name();
    int now = TopicViews.describe(request, name).getPartitionsCount();
    return new Dialog("Add partitions to " + name, Urls.topic(name, ""))
        .add(
            Field.text("partitions", "New total")
                .mandatory()
                .filledWith(now + 1)
                .explained("It has %s now.".formatted(Counted.grouped(now, "partition"))))
        .submit("Review");
  }

  public static Response addPartitions(Request request) {
    String name = request.name();
    int total = Request.smallNumber("The total", request.field("partitions"));
    if (total == TopicViews.describe(request, name).getPartitionsCount()) {
      throw Request.invalid(
          "It already has %s. Enter the new total.".formatted(Counted.grouped(total, "partition")));
    }
    var response =
        topics(request)
            .addPartitions(
                TopicServiceAddPartitionsRequest.newBuilder()
                    .setExpectedTopicId(request.field(Dialog.TOPIC_ID))
                    .setName(name)
                    .setPartitionCount(total)
                    .setValidateOnly(!request.isConfirmed())
                    .build());
    String partitions = Counted.grouped(total, "partition");
    return request.isConfirmed()
        ? new Response.Redirect(Urls.topic(name, ""), "%s now has %s.".formatted(name, partitions))
        : new Dialog("Grow %s to %s?".formatted(name, partitions), Urls.topic(name, ""))
            .text(
                "Keys will map to different partitions, so a key's old and new records may be read out of order. Partitions cannot be removed.")
            .warnings(
                response.getOrderWarning().isEmpty()
                    ? List.of()
                    : List.of(response.getOrderWarning()))
            .command(new ShellCommand("topic alter", name).option("--partitions", total))
            .review(request.form())
            .carry(Dialog.TOPIC_ID, response.getTopic().getId())
            .submit("Add partitions");
  }

  public static Dialog askRecords(Request request) {
    return new Dialog("Delete records of " + request.name(), Urls.topic(request.name(), ""))
        .add(Field.text("partition", "Partition").explained("Leave it empty for all partitions."))
        .add(Field.text("before", "Before offset").explained("Leave it empty for all records."))
        .submit("Review");
  }

  public static Response deleteRecords(Request request) {
    return request.isConfirmed() ? applyRecordDeletion(request) : reviewRecordDeletion(request);
  }

  private static Response applyRecordDeletion(Request request) {
    var response =
        topics(request).deleteRecords(request.previewed(TopicServiceDeleteRecordsRequest.parser()));
    return new Response.Redirect(
            Urls.topic(request.name(), ""), "Deleted " + request.field("count") + ".")
        .warning(response.getUndoWarning());
  }

  private static Dialog reviewRecordDeletion(Request request) {
    String name = request.name();
    long before =
        request.field("before").isBlank()
            ? -1
            : Request.number("The offset", request.field("before"));
    long end = before < 0 ? Long.MAX_VALUE : before;
    var described = TopicViews.count(request, end);
    List<Partition> all = described.getPartitionsList();
    List<Partition> partitions = chosen(request, all);
    var delete =
        TopicServiceDeleteRecordsRequest.newBuilder()
            .setName(name)
            .setExpectedTopicId(described.getTopic().getId());
    partitions.forEach(one ->
        delete
            .addTargetsBuilder()
            .setPartition(one.getPartition())
            .setBeforeOffset(before < 0 ? one.getHighWatermark() : before));
    var validation =
        delete.clone().setValidateOnly(true).setPreviewMode(PreviewMode.PREVIEW_MODE_COUNT);
    var response = topics(request).deleteRecords(validation.build());
    var results = response.getResultsList();
    if (results.stream()
        .allMatch(
            one -> one.getLogStartOffset() == all.get(one.getPartition()).getLogStartOffset())) {
      throw Request.invalid(
          "There are no records to delete%s."
              .formatted(before < 0 ? "" : " before offset " + before));
    }
    RecordCount records = RecordCount.before(end, partitions);
    String command =
        "minikafka " + new ShellCommand("topic delete-records --before " + before, name);
    return new Dialog("Delete %s of %s?".formatted(records, name), Urls.topic(name, ""))
        .text(
            "They are in %s. Without a bucket, this cannot be undone."
                .formatted(Counted.grouped(partitions.size(), "partition")))
        .text(before < 0 ? "Records that arrive from now on are kept." : "")
        .warnings(response.getPreview().getJobWarningsList())
        .warnings(response.getScheduleWarningsList())
        .script(
            partitions.size() == 1
                ? command + " " + partitions.getFirst().getPartition()
                : "for p in $(seq 0 %d); do %s $p; done".formatted(partitions.size() - 1, command))
        .review(request.form())
        .previewed(delete.build())
        .carry("count", records.toString())
        .destroy("Delete records");
  }

  private static List<Partition> chosen(Request request, List<Partition> all) {
    if (request.field("partition").isBlank()) {
      return all;
    }
    int partition = Request.smallNumber("The partition", request.field("partition"));
    if (partition >= all.size()) {
      throw Request.invalid(
          "The partition is %d, must be 0 to %d.".formatted(partition, all.size() - 1));
    }
    return List.of(all.get(partition));
  }

  public static Dialog askDelete(Request request) {
    String name = request.name();
    var validation =
        TopicServiceDeleteRequest.newBuilder()
            .setName(name)
            .setValidateOnly(true)
            .setPreviewMode(PreviewMode.PREVIEW_MODE_COUNT);
    TopicServiceDeleteResponse preview = topics(request).delete(validation.build());
    List<Partition> partitions = TopicViews.count(request, Long.MAX_VALUE).getPartitionsList();
    var schedule = QueueDeletion.ofSchedule(topics(request), name);
    List<String> schedules = schedule.stream().map(TopicServiceDeleteRequest::getName).toList();
    var dialog =
        new Dialog("Delete topic " + name + "?", Urls.topic(name, ""))
            .text(
                "This deletes %s (%s) and the offsets that groups have committed for it. %s"
                    .formatted(
                        RecordCount.of(partitions),
                        Cell.bytes(TopicViews.bytes(partitions)).label(),
                        preview.getRestorable()
                            ? "You can restore it while the bucket's history has it. If the bucket is down, the records since its last recovery point are lost."
                            : "It cannot be undone."))
            .warnings(preview.getPreview().getJobWarningsList())
            .warnings(QueueDeletion.withoutWaiting(preview.getScheduleWarningsList(), schedules));
    schedule.ifPresent(deletion -> previewSchedule(request, deletion, dialog));
    return dialog
        .command(new ShellCommand("topic delete", name))
        .carry(Dialog.TOPIC_ID, preview.getTopic().getId())
        .destroy("Delete topic");
  }

  private static void previewSchedule(
      Request request, TopicServiceDeleteRequest deletion, Dialog dialog) {
    var preview = topics(request).delete(deletion.toBuilder().setValidateOnly(true).build());
    dialog
        .text(
            "Its schedule %s is deleted too, with any delayed jobs.".formatted(deletion.getName()))
        .warnings(preview.getScheduleWarningsList())
        .carry(SCHEDULE_ID, deletion.getExpectedTopicId());
  }

  public static Response delete(Request request) {
    Optional<TopicServiceDeleteResponse> schedule = deleteShownSchedule(request);
    String warning = topics(request).delete(confirmedDeletion(request).build()).getUndoWarning();
    String also = schedule.map(one -> " and its schedule " + one.getTopic().getName()).orElse("");
    return new Response.Redirect(Url.of("topics"), "Deleted topic " + request.name() + also + ".")
        .warning(warning)
        .warning(schedule.map(TopicServiceDeleteResponse::getUndoWarning).orElse(""));
  }

  private static Optional<TopicServiceDeleteResponse> deleteShownSchedule(Request request) {
    String shownId = request.field(SCHEDULE_ID);
    if (shownId.isEmpty()) {
      return Optional.empty();
    }
    // The schedule must stay if the queue's own deletion would be refused.
    var _ = topics(request).delete(confirmedDeletion(request).setValidateOnly(true).build());
    return QueueDeletion.ofSchedule(topics(request), request.name())
        .map(one -> topics(request).delete(one.toBuilder().setExpectedTopicId(shownId).build()));
  }

  private static TopicServiceDeleteRequest.Builder confirmedDeletion(Request request) {
    return TopicServiceDeleteRequest.newBuilder()
        .setName(request.name())
        .setExpectedTopicId(request.field(Dialog.TOPIC_ID));
  }
}
