package io.minikafka.console.view;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.Group;
import io.minikafka.admin.v1.GroupKind;
import io.minikafka.admin.v1.GroupServiceApplyOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceDescribeResponse;
import io.minikafka.admin.v1.GroupServicePlanOffsetResetRequest;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.admin.v1.RecordField;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.admin.v1.RecordTransaction;
import io.minikafka.admin.v1.SkipReason;
import io.minikafka.admin.v1.SkippedRange;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import io.minikafka.text.JsonEscapes;
import java.util.Optional;

/**
 * Moves a group past one record. The dialog posts the committed offset that it showed, so a group
 * that has moved since then skips nothing.
 */
public final class SkipActions {
  private static final int PREVIEW_BYTES = 120;

  private SkipActions() {}

  /** Skips the record that the group reads next. */
  static Url url(String group, String topic, int partition) {
    return Urls.group(group, "skip").with("topic", topic).with("partition", partition);
  }

  /** A share group has no single position, and skips a record by itself. */
  static boolean appliesTo(Group group) {
    return group.getKind() != GroupKind.GROUP_KIND_SHARE;
  }

  /** The action for the page of a record; empty if the group cannot skip one. */
  public static Optional<Link> link(Group group, String topic, int partition, long offset) {
    Url skip = url(group.getName(), topic, partition).with("offset", offset);
    return appliesTo(group) ? Optional.of(Link.action("Skip record", skip)) : Optional.empty();
  }

  public static Dialog ask(Request request) {
    String group = request.query("group");
    GroupServiceDescribeResponse described = GroupViews.describe(request);
    PartitionLag lag = position(request, described);
    String topicId = TopicViews.id(request, lag.getTopic());
    long committed = Lag.position(lag);
    long from =
        request.query("offset").isEmpty()
            ? committed
            : Request.number("The offset", request.query("offset"));
    if (from < committed) {
      throw impossible("The group is already past this record, at offset %d.".formatted(committed));
    }
    FoundRecord record =
        firstRecord(request, lag, from, true)
            .orElseThrow(() -> impossible("The group has no unread record in this partition."));
    long next = record.getOffset() + 1;
    Dialog dialog =
        new Dialog("Skip a record in group " + group + "?", Urls.group(group, "lag"))
            .add(facts(lag, record))
            .text(
                "The group moves from %d to %d. The record stays in the topic, and other groups still read it."
                    .formatted(committed, next));
    if (from > committed) {
      firstRecord(request, lag, committed, true)
          .filter(first -> first.getOffset() < record.getOffset())
          .ifPresent(first -> dialog.add(earlierRecords(first)));
    }
    if (record.getTransaction() == RecordTransaction.RECORD_TRANSACTION_ABORTED) {
      dialog.add(aborted(request, lag, next));
    }
    int members = described.getMembersCount();
    var command =
        new ShellCommand("group reset", group)
            .option("--to-offset", next)
            .option("--topic", lag.getTopic() + ":" + lag.getPartition());
    dialog.text(
        members == 0
            ? ""
            : "The group is running. It is safest to stop its consumers first. If you force it, they may process uncommitted records again, and a consumer that retries the record without polling needs a restart.");
    return ResetActions.withForce(dialog, members, command)
        .carry("committed", lag.hasCommittedOffset() ? Long.toString(committed) : "")
        .carry("record", Long.toString(record.getOffset()))
        .carry(Dialog.TOPIC_ID, topicId)
        .destroy("Skip record");
  }

  private static PartitionLag position(Request request, GroupServiceDescribeResponse described) {
    if (!appliesTo(described.getGroup())) {
      throw impossible(
          "A share group skips a record by itself after share.delivery.count.limit deliveries.");
    }
    int partition = Request.smallNumber("The partition", request.query("partition"));
    return described.getPartitionsList().stream()
        .filter(one -> one.getTopic().equals(request.query("topic")))
        .filter(one -> one.getPartition() == partition)
        .findFirst()
        .orElseThrow(() -> impossible("The group does not read this partition."));
  }

  /** Passes over compacted offsets and transaction markers, but not over corruption. */
  private static Optional<FoundRecord> firstRecord(
      Request request, PartitionLag lag, long from, boolean includeAborted) {
    var search =
        RecordServiceSearchRequest.newBuilder()
            .setTopic(lag.getTopic())
            .setIncludeAborted(includeAborted)
            .setIncludePending(true)
            .setMaxRecords(1)
            .setMaxPayloadBytes(PREVIEW_BYTES);
    search.addRangesBuilder().setPartition(lag.getPartition()).setFromOffset(from);
    var found = RecordServiceSearchResponse.newBuilder();
    RecordServiceGrpc.newBlockingStub(request.admin())
        .withDeadline(Request.pageDeadline())
        .search(search.build())
        .forEachRemaining(found::mergeFrom);
    for (SkippedRange range : found.getSkippedList()) {
      if (range.getReason() == SkipReason.SKIP_REASON_CORRUPT
          || range.getReason() == SkipReason.SKIP_REASON_UNREADABLE) {
        throw Status.DATA_LOSS.withDescription(range.getMessage()).asRuntimeException();
      }
    }
    return found.getRecordsList().stream().findFirst();
  }

  private static Facts facts(PartitionLag lag, FoundRecord record) {
    return Facts.list("")
        .add(
            "Record",
            Cell.text(
                "%s partition %d, offset %d"
                    .formatted(lag.getTopic(), lag.getPartition(), record.getOffset())))
        .add("Timestamp", Cell.time(record.getTimestamp()).when(record.hasTimestamp()))
        .add("Key", preview(record.getKey()).when(record.hasKey()))
        .add("Value", preview(record.getValue()).when(record.hasValue()));
  }

  private static Cell preview(RecordField field) {
    boolean decoded = !field.getDecoded().isEmpty();
    if (!decoded && !field.hasText()) {
      return Cell.bytes(field.getSizeBytes());
    }
    long bytes = decoded ? field.getDecodedSizeBytes() : field.getSizeBytes();
    return Cell.code(
        JsonEscapes.unescape(decoded ? field.getDecoded() : field.getText())
            + (bytes > PREVIEW_BYTES ? "…" : ""));
  }

  private static Alert earlierRecords(FoundRecord first) {
    return new Alert(
        Tone.WARNING,
        "This also skips the records before it, from offset %d on, which the group has not committed."
            .formatted(first.getOffset()));
  }

  /** The broker does not know a group's isolation level, so the visitor has to choose. */
  private static Alert aborted(Request request, PartitionLag lag, long next) {
    return new Alert(
        Tone.WARNING,
        "Its transaction was aborted, so it does not stop a read_committed consumer.",
        firstRecord(request, lag, next, false)
            .map(record ->
                Link.action(
                    "Choose offset " + record.getOffset(),
                    request.url().with("offset", record.getOffset())))
            .orElse(null));
  }

  public static Response skip(Request request) {
    String group = request.query("group");
    String topic = request.query("topic");
    int partition = Request.smallNumber("The partition", request.query("partition"));
    long record = Request.number("The offset", request.field("record"));
    var wanted = GroupServicePlanOffsetResetRequest.newBuilder().setGroup(group);
    wanted
        .setOffset(record + 1)
        .addPartitionsBuilder()
        .setTopic(topic)
        .setExpectedTopicId(request.field(Dialog.TOPIC_ID))
        .addPartitions(partition);
    var groups = GroupViews.groups(request);
    var plan = groups.planOffsetReset(wanted.build());
    var reset = plan.getPartitions(0);
    String committed = reset.hasOldOffset() ? Long.toString(reset.getOldOffset()) : "";
    if (!committed.equals(request.field("committed"))) {
      throw impossible("The group has moved since you opened this dialog. Nothing was skipped.");
    }
    var _ =
        groups.applyOffsetReset(
            GroupServiceApplyOffsetResetRequest.newBuilder()
                .setToken(plan.getToken())
                .setForce(!request.field("force").isEmpty())
                .build());
    return new Response.Redirect(
        Urls.group(group, "lag"),
        "Skipped offset %d of %s partition %d. Undo reset moves the group back."
            .formatted(record, topic, partition));
  }

  private static StatusRuntimeException impossible(String reason) {
    return Status.FAILED_PRECONDITION.withDescription(reason).asRuntimeException();
  }
}
