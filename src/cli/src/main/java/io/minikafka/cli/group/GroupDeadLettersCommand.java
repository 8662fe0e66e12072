package io.minikafka.cli.group;

import io.minikafka.Counted;
import io.minikafka.admin.v1.DeadLetter;
import io.minikafka.admin.v1.DeadLetterRange;
import io.minikafka.admin.v1.DroppedRange;
import io.minikafka.admin.v1.GroupServiceListDeadLettersRequest;
import io.minikafka.admin.v1.GroupServiceListDeadLettersResponse;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "dead-letters",
    description = "Show the records that have failed in a share group.",
    footer = {
      "",
      "Records that were sent back are left out. LETTER is the partition and offset in the dead-letter topic. FAILED records have no letter; the group keeps their positions. DROPPED records were deleted unfinished. Exits with 1 if dead letters cannot be written.",
      "",
      "Examples:",
      "  minikafka group dead-letters workers"
    })
final class GroupDeadLettersCommand extends AdminCommand {
  @Parameters(paramLabel = "GROUP", description = "Group name.")
  String group = "";

  @Option(
      names = "--max",
      paramLabel = "N",
      description = "Show at most this many letters. Default: 1000.")
  int max = 1000;

  @Override
  public Integer call() throws IOException {
    if (max < 1) {
      throw usageError("--max must be at least 1");
    }
    GroupServiceListDeadLettersResponse first = list(List.of());
    List<DeadLetter> letters = new ArrayList<>(first.getLettersList());
    List<DroppedRange> dropped = new ArrayList<>(first.getDroppedList());
    var page = first;
    while (page.getRemainingCount() > 0
        && letters.size() <= max
        && (dropped.size() <= max || hasMoreLetters(page))) {
      page = list(page.getRemainingList());
      letters.addAll(page.getLettersList());
      dropped.addAll(page.getDroppedList());
    }
    boolean more = letters.size() > max;
    boolean moreFailed =
        page.getRemainingList().stream().anyMatch(one -> !one.getTopic().isEmpty());
    List<DeadLetter> shown = more ? letters.subList(0, max) : letters;
    if (output.isJson()) {
      new JsonObject()
          .put("group", group)
          .putNonEmpty("topic", first.getTopic())
          .put("letters", shown, GroupDeadLettersCommand::letterJson)
          .put("more", more || moreFailed)
          .put("waitingRecords", first.getWaitingRecords())
          .putNonEmpty("blockedReason", first.getBlockedReason())
          .put("dropped", dropped, GroupDeadLettersCommand::dropJson)
          .put("forgottenRecords", first.getForgottenRecords())
          .print();
    } else {
      if (!first.getTopic().isEmpty()) {
        printLetters(first.getTopic(), shown, more);
      }
      printWithoutLetters(first.toBuilder().clearDropped().addAllDropped(dropped).build());
      if (moreFailed) {
        out().println("there are more failed records; raise --max to see them");
      }
    }
    if (!first.getBlockedReason().isEmpty()) {
      throw new IOException(
          "cannot write dead letters (%s waiting): %s"
              .formatted(
                  Counted.grouped(first.getWaitingRecords(), "record"), first.getBlockedReason()));
    }
    return 0;
  }

  private static boolean hasMoreLetters(GroupServiceListDeadLettersResponse page) {
    return page.getRemainingList().stream().anyMatch(one -> one.getTopic().isEmpty());
  }

  private GroupServiceListDeadLettersResponse list(List<DeadLetterRange> ranges)
      throws IOException {
    var request =
        GroupServiceListDeadLettersRequest.newBuilder()
            .setGroup(group)
            .addAllRanges(ranges)
            .build();
    return admin.groups(stub -> stub.listDeadLetters(request));
  }

  private void printLetters(String topic, List<DeadLetter> letters, boolean more) {
    if (letters.isEmpty()) {
      out().println("no dead letters in " + topic);
      return;
    }
    Table table =
        new Table(
            "LETTER", "TIME", "TOPIC", "PARTITION", "OFFSET", "DELIVERIES", "REASON", "VALUE");
    for (DeadLetter letter : letters) {
      table.row(
          letter.getPartition() + ":" + letter.getOffset(),
          Formats.time(letter.getAt()),
          letter.getSourceTopic(),
          letter.getSourcePartition(),
          letter.getSourceOffset(),
          letter.getDeliveryCount(),
          letter.getMessage(),
          letter.getCopied() ? letter.getValuePreview() : "(not copied)");
    }
    table.print(out());
    if (more) {
      out().println("there are more letters; raise --max to see them");
    }
  }

  private void printWithoutLetters(GroupServiceListDeadLettersResponse listing) {
    List<DroppedRange> failed =
        listing.getDroppedList().stream().filter(DroppedRange::getRedrivable).toList();
    List<DroppedRange> deleted =
        listing.getDroppedList().stream().filter(one -> !one.getRedrivable()).toList();
    if (!failed.isEmpty()) {
      if (!listing.getTopic().isEmpty()) {
        out().println();
      }
      printRanges("FAILED", failed);
    } else if (listing.getTopic().isEmpty()) {
      out().println("no failed records");
    }
    if (listing.getForgottenRecords() > 0) {
      out()
          .println(
              "the group had too many failures to keep, and forgot the oldest: %s"
                  .formatted(Counted.grouped(listing.getForgottenRecords(), "record")));
    }
    if (!deleted.isEmpty()) {
      out().println();
      printRanges("DROPPED", deleted);
    }
  }

  private void printRanges(String timeColumn, List<DroppedRange> dropped) {
    Table table = new Table(timeColumn, "TOPIC", "PARTITION", "OFFSET", "RECORDS", "REASON");
    for (DroppedRange range : dropped) {
      table.row(
          Formats.time(range.getAt()),
          range.getTopic(),
          range.getPartition(),
          range.getFromOffset(),
          range.getToOffset() - range.getFromOffset(),
          range.getReason());
    }
    table.print(out());
  }

  private static JsonObject letterJson(DeadLetter letter) {
    return new JsonObject()
        .put("partition", letter.getPartition())
        .put("offset", letter.getOffset())
        .put("at", letter.getAt())
        .put("sourceTopic", letter.getSourceTopic())
        .put("sourcePartition", letter.getSourcePartition())
        .put("sourceOffset", letter.getSourceOffset())
        .put("deliveryCount", letter.getDeliveryCount())
        .put("message", letter.getMessage())
        .put("copied", letter.getCopied())
        .putNonEmpty("keyPreview", letter.getKeyPreview())
        .putNonEmpty("valuePreview", letter.getValuePreview());
  }

  private static JsonObject dropJson(DroppedRange range) {
    return JsonObject.of(range.getTopic(), range.getPartition())
        .putRange(range.getFromOffset(), range.getToOffset())
        .put("reason", range.getReason())
        .put("redrivable", range.getRedrivable())
        .put("at", range.getAt());
  }
}
