package io.minikafka.console.view;

import io.grpc.Deadline;
import io.minikafka.Counted;
import io.minikafka.Names;
import io.minikafka.admin.v1.DeadLetter;
import io.minikafka.admin.v1.DeadLetterRange;
import io.minikafka.admin.v1.DroppedRange;
import io.minikafka.admin.v1.GroupServiceListDeadLettersRequest;
import io.minikafka.admin.v1.GroupServiceListDeadLettersResponse;
import io.minikafka.admin.v1.GroupServiceRedriveDeadLettersRequest;
import io.minikafka.admin.v1.GroupServiceRedriveDeadLettersResponse;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Region;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Shows the dead letters and dropped records of a share group, and sends letters back. */
public final class DeadLetterViews {
  private static final int MAX_LETTERS = 300;
  private static final int MAX_DROPS = 100;
  private static final int MAX_LOADED_DROPS = 15_000;

  /** How long one request goes on with further pages. */
  private static final long PAGING_S = 3;

  private DeadLetterViews() {}

  public static Page show(Request request) {
    String group = request.query("group");
    var described = GroupViews.describe(request);
    Page page = GroupViews.page(request, described);
    GroupServiceListDeadLettersResponse found = list(request);
    boolean any =
        found.getLettersCount() + found.getRemainingCount() > 0
            || found.getDroppedList().stream().anyMatch(DroppedRange::getRedrivable);
    if (any && described.getActions().getReadAllTopics()) {
      page.action(Link.action("Send all back", Urls.group(group, "redrive")).primary());
    }
    page.add(Region.stack("problems", alerts(group, found)));
    if (!found.getTopic().isEmpty()) {
      page.add(letters(request, found).paged(request.url()));
    }
    Map<Boolean, List<DroppedRange>> redrivable =
        found.getDroppedList().reversed().stream()
            .collect(Collectors.partitioningBy(DroppedRange::getRedrivable));
    List<DroppedRange> failed = redrivable.getOrDefault(true, List.of());
    List<DroppedRange> deleted = redrivable.getOrDefault(false, List.of());
    if (found.getTopic().isEmpty() || !failed.isEmpty()) {
      page.add(failed(request, failed).first(MAX_DROPS));
    }
    return deleted.isEmpty()
        ? page
        : page.add(ranges("drops", deleted).title("Recently dropped").first(MAX_DROPS));
  }

  private static GroupServiceListDeadLettersResponse list(Request request) {
    var list = GroupServiceListDeadLettersRequest.newBuilder().setGroup(request.query("group"));
    var found = GroupServiceListDeadLettersResponse.newBuilder();
    Deadline deadline = Deadline.after(PAGING_S, TimeUnit.SECONDS);
    do {
      found.clearRemaining().mergeFrom(GroupViews.groups(request).listDeadLetters(list.build()));
      list.clearRanges().addAllRanges(found.getRemainingList());
    } while (found.getRemainingCount() > 0
        && found.getLettersCount() < MAX_LETTERS
        && found.getDroppedCount() < MAX_LOADED_DROPS
        && !deadline.isExpired());
    return found.build();
  }

  private static List<Alert> alerts(String group, GroupServiceListDeadLettersResponse found) {
    List<Alert> alerts = new ArrayList<>();
    if (found.getForgottenRecords() > 0) {
      alerts.add(
          new Alert(
              Tone.WARNING,
              "This group had too many failures to keep, and forgot the oldest: %s. A dead-letter topic keeps all."
                  .formatted(Counted.grouped(found.getForgottenRecords(), "record")),
              Link.to("Configs", Urls.group(group, "configs"))));
    }
    if (!found.getBlockedReason().isEmpty()) {
      alerts.add(
          new Alert(
              Tone.BAD,
              "Dead letters cannot be written (%s waiting): %s."
                  .formatted(
                      Counted.grouped(found.getWaitingRecords(), "record"),
                      found.getBlockedReason())));
    }
    if (found.getRemainingCount() > 0) {
      alerts.add(
          new Alert(
              Tone.NEUTRAL,
              "This list covers only a part of the dead-letter topic.",
              Link.to("Search the topic", Urls.topic(found.getTopic(), "/records"))));
    }
    return alerts;
  }

  private static Table<DeadLetter> letters(
      Request request, GroupServiceListDeadLettersResponse found) {
    String group = request.query("group");
    return new Table<>("letters", found.getLettersList())
        .title("Dead letters in " + found.getTopic())
        .text(
            "Letter",
            one ->
                recordLink(
                    one.getPartition() + ":" + one.getOffset(),
                    found.getTopic(),
                    one.getPartition(),
                    one.getOffset()))
        .text("Failed", one -> Cell.time(one.getAt()))
        .minor()
        .text(
            "Record",
            one ->
                recordLink(
                    "%s %d:%d"
                        .formatted(
                            one.getSourceTopic(), one.getSourcePartition(), one.getSourceOffset()),
                    one.getSourceTopic(),
                    one.getSourcePartition(),
                    one.getSourceOffset()))
        .number("Deliveries", one -> Cell.count(one.getDeliveryCount()))
        .minor()
        .text("Reason", one -> Cell.text(one.getMessage()))
        .text(
            "Value",
            one ->
                one.getCopied()
                    ? Cell.code(one.getValuePreview())
                    : Cell.badge("not copied", Tone.NEUTRAL))
        .actions(one ->
            ResetActions.mayReset(request, group, one.getSourceTopic())
                ? Cell.actions(
                    Link.action(
                        "Send back",
                        Urls.group(group, "redrive")
                            .with("partition", one.getPartition())
                            .with("offset", one.getOffset())))
                : Cell.actions())
        .ifEmpty("One appears when a record is rejected or runs out of attempts.");
  }

  private static Table<DroppedRange> failed(Request request, List<DroppedRange> ranges) {
    String group = request.query("group");
    return ranges("failed", ranges)
        .title("Failed records")
        .actions(one ->
            ResetActions.mayReset(request, group, one.getTopic())
                ? Cell.actions(
                    Link.action(
                        one.getToOffset() - one.getFromOffset() == 1
                            ? "Send back"
                            : "Send the first back",
                        Urls.group(group, "redrive")
                            .with("topic", one.getTopic())
                            .with("partition", one.getPartition())
                            .with("offset", one.getFromOffset())))
                : Cell.actions())
        .ifEmpty("One appears when a record is rejected or runs out of attempts.");
  }

  private static Table<DroppedRange> ranges(String id, List<DroppedRange> ranges) {
    return new Table<>(id, ranges)
        .text("Time", one -> Cell.time(one.getAt()))
        .minor()
        .text(
            "First record",
            one ->
                recordLink(
                    "%s %d:%d".formatted(one.getTopic(), one.getPartition(), one.getFromOffset()),
                    one.getTopic(),
                    one.getPartition(),
                    one.getFromOffset()))
        .number("Records", one -> Cell.count(one.getToOffset() - one.getFromOffset()))
        .text("Reason", one -> Cell.text(one.getReason()));
  }

  /** The topic's name comes from a header, so it can be any text. */
  private static Cell recordLink(String label, String topic, int partition, long offset) {
    return Names.topicNameError(topic).isEmpty()
        ? Cell.text(label)
            .linkedTo(
                Urls.topic(topic, "/records/detail")
                    .with("partition", partition)
                    .with("offset", offset))
        : Cell.text(label);
  }

  private static Optional<DeadLetterRange> chosen(Request request) {
    if (request.query("offset").isEmpty()) {
      return Optional.empty();
    }
    long offset = Request.number("The offset", request.query("offset"));
    return Optional.of(
        DeadLetterRange.newBuilder()
            .setTopic(request.query("topic"))
            .setPartition(Request.smallNumber("The partition", request.query("partition")))
            .setFromOffset(offset)
            .setToOffset(offset + 1)
            .build());
  }

  public static Dialog askRedrive(Request request) {
    String group = request.query("group");
    Optional<String> letter =
        chosen(request)
            .map(one ->
                (one.getTopic().isEmpty() ? "" : one.getTopic() + ":")
                    + one.getPartition()
                    + ":"
                    + one.getFromOffset());
    var command = new ShellCommand("group redrive", group);
    var redrive = GroupServiceRedriveDeadLettersRequest.newBuilder().setGroup(group);
    chosen(request).ifPresent(redrive::addRanges);
    String letters = letter.map("dead letter "::concat).orElse("");
    if (letter.isEmpty()) {
      var found = send(request, redrive.clone().setValidateOnly(true));
      long count = (long) found.getRedrivenCount() + found.getMissingCount();
      if (count == 0 && found.getRemainingCount() == 0) {
        return new Dialog("Send dead letters back", Urls.group(group, "dead-letters"))
            .text("Group %s has no dead letters to send back.".formatted(group));
      }
      redrive.addAllRanges(found.getScopeList());
      letters =
          (found.getRemainingCount() > 0 ? "at least " : "")
              + Counted.grouped(count, "dead letter");
    }
    return new Dialog(
            "Send %s back to group %s?".formatted(letters, group),
            Urls.group(group, "dead-letters"))
        .text(
            "Only this group receives the original records again, with all their attempts. Each letter is sent back once.")
        .add(
            Field.checkbox("append", "Append a copy if the original is gone")
                .explained("Every group that reads the topic receives that copy."))
        .command(letter.map(one -> command.option("--letter", one)).orElse(command))
        .previewed(redrive.build())
        .submit("Send back");
  }

  public static Response redrive(Request request) {
    var redrive = request.previewed(GroupServiceRedriveDeadLettersRequest.parser()).toBuilder();
    var done = send(request, redrive.setAppendMissing(!request.field("append").isEmpty()));
    long sent = (long) done.getRedrivenCount() + done.getAppendedCount();
    return new Response.Redirect(
            Urls.group(request.query("group"), "dead-letters"),
            "Sent %s back.".formatted(Counted.grouped(sent, "dead letter")),
            sent == 0 ? Tone.NEUTRAL : Tone.GOOD)
        .warning(
            done.getMissingCount() == 0
                ? ""
                : "Kept %s whose original is gone."
                    .formatted(Counted.grouped(done.getMissingCount(), "letter")))
        .warning(
            done.getRemainingCount() > 0
                ? "More remain: repeat this, or run minikafka group redrive."
                : "");
  }

  /** Returns the sums of the pages that fit into a request, with the scope of the first. */
  private static GroupServiceRedriveDeadLettersResponse send(
      Request request, GroupServiceRedriveDeadLettersRequest.Builder redrive) {
    Deadline deadline = Deadline.after(PAGING_S, TimeUnit.SECONDS);
    var all = GroupViews.groups(request).redriveDeadLetters(redrive.build()).toBuilder();
    while (all.getRemainingCount() > 0 && !deadline.isExpired()) {
      redrive.clearRanges().addAllRanges(all.getRemainingList());
      var page = GroupViews.groups(request).redriveDeadLetters(redrive.build());
      all.setRedrivenCount(all.getRedrivenCount() + page.getRedrivenCount())
          .setAppendedCount(all.getAppendedCount() + page.getAppendedCount())
          .setMissingCount(all.getMissingCount() + page.getMissingCount())
          .clearRemaining()
          .addAllRemaining(page.getRemainingList());
    }
    return all.build();
  }
}
