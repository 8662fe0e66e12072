package io.minikafka.cli.group;

import io.minikafka.Counted;
import io.minikafka.admin.v1.DeadLetterRange;
import io.minikafka.admin.v1.GroupServiceRedriveDeadLettersRequest;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "redrive",
    description = "Send failed records back to their share group.",
    footer = {
      "",
      "Only this group receives the original records again, with all their attempts. Each is sent back once, so the command is safe to repeat. Exits with 1 if one cannot be sent back.",
      "",
      "Examples:",
      "  minikafka group redrive workers --dry-run",
      "  minikafka group redrive workers --letter 0:17 --yes",
      "  minikafka group redrive workers --letter jobs:0:42 --yes"
    })
final class GroupRedriveCommand extends ChangeCommand {
  private static final Pattern LETTER = Pattern.compile("(?:([^:]+):)?([0-9]{1,9}):([0-9]{1,18})");

  @Parameters(paramLabel = "GROUP", description = "Group name.")
  String group = "";

  @Option(
      names = "--letter",
      paramLabel = "[TOPIC:]PARTITION:OFFSET",
      description =
          "A letter that 'group dead-letters' shows or, with TOPIC, a failed record that has none. Repeatable. Default: all.")
  List<String> letters = new ArrayList<>();

  @Option(
      names = "--append-missing",
      description =
          "If the original is gone, append the letter's copy to its topic. Every group that reads the topic receives the copy.")
  boolean appendMissing;

  @Mixin ConsentOption consent;

  /**
   * @param scope the ranges that a validation has counted
   */
  private record Counts(long redriven, long appended, long missing, List<DeadLetterRange> scope) {
    long sent() {
      return redriven + appended;
    }
  }

  @Override
  public Integer call() throws IOException {
    List<DeadLetterRange> ranges = letters.stream().map(this::range).distinct().toList();
    boolean previews = dryRun || !consent.yes;
    Counts counts = redrive(ranges, previews);
    if (previews && !dryRun && counts.sent() > 0) {
      if (!consent.isGiven(spec, "send " + inWords(counts))) {
        return 1;
      }
      // Letters that arrived during the prompt were not counted, so they stay.
      counts = redrive(ranges.isEmpty() ? counts.scope : ranges, false);
    }
    printResult(
        new JsonObject()
            .put("group", group)
            .put("dryRun", dryRun)
            .put("redrivenCount", counts.redriven)
            .put("appendedCount", counts.appended)
            .put("missingCount", counts.missing),
        (dryRun ? "would send " : "sent ") + inWords(counts));
    if (counts.missing > 0) {
      throw new IOException(
          "cannot send back %s: the original is gone, or the group has no offset in its partition; %s"
              .formatted(
                  Counted.grouped(counts.missing, "dead letter"),
                  appendMissing
                      ? "appending needs a copy, a topic without compaction and, with ACLs, a letter that this broker has signed"
                      : "--append-missing appends copies, which every group receives"));
    }
    if (counts.sent() < ranges.size()) {
      throw new IOException(
          "%d of the given letters are not this group's, or were sent back before%s"
              .formatted(
                  ranges.size() - counts.sent(),
                  ranges.stream().allMatch(range -> range.getTopic().isEmpty())
                      ? ""
                      : "; if 'group jobs' shows a letter for the job, pass that instead"));
    }
    return 0;
  }

  private DeadLetterRange range(String letter) {
    Matcher parts = LETTER.matcher(letter);
    if (!parts.matches()) {
      throw usageError("--letter must be PARTITION:OFFSET or TOPIC:PARTITION:OFFSET, such as 0:17");
    }
    long offset = Long.parseLong(parts.group(3));
    return DeadLetterRange.newBuilder()
        .setTopic(Objects.requireNonNullElse(parts.group(1), ""))
        .setPartition(Integer.parseInt(parts.group(2)))
        .setFromOffset(offset)
        .setToOffset(offset + 1)
        .build();
  }

  private Counts redrive(List<DeadLetterRange> ranges, boolean validateOnly) throws IOException {
    var request =
        GroupServiceRedriveDeadLettersRequest.newBuilder()
            .setGroup(group)
            .addAllRanges(ranges)
            .setAppendMissing(appendMissing)
            .setValidateOnly(validateOnly);
    var counts = new Counts(0, 0, 0, List.of());
    try (var _ = admin.keepConnections()) {
      do {
        var page = admin.groups(stub -> stub.redriveDeadLetters(request.build()));
        counts =
            new Counts(
                counts.redriven + page.getRedrivenCount(),
                counts.appended + page.getAppendedCount(),
                counts.missing + page.getMissingCount(),
                counts.scope.isEmpty() ? page.getScopeList() : counts.scope);
        request.clearRanges().addAllRanges(page.getRemainingList());
      } while (request.getRangesCount() > 0);
    } catch (IOException e) {
      if (!validateOnly && counts.sent() > 0) {
        err().println("sent at least " + inWords(counts));
      }
      throw e;
    }
    return counts;
  }

  private String inWords(Counts counts) {
    return "%s back to group %s%s"
        .formatted(
            Counted.grouped(counts.sent(), "dead letter"),
            Printable.of(group),
            counts.appended == 0 ? "" : " (%d appended for all groups)".formatted(counts.appended));
  }
}
