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
      "Only this group receives the original records again, with all their attempts. Each is sent back once, so the command is safe to repeat. A large redrive waits for the workers. Exits with 1 if one cannot be sent back, or after 60 s without progress.",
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

  @Override
  public Integer call() throws IOException {
    List<DeadLetterRange> ranges = letters.stream().map(this::range).distinct().toList();
    boolean previews = dryRun || !consent.yes;
    RedriveRun run = redrive(ranges, previews);
    if (previews && !dryRun && run.sent() > 0) {
      if (!consent.isGiven(spec, "send " + inWords(run))) {
        return 1;
      }
      // Letters that arrived during the prompt were not counted, so they stay.
      run = redrive(ranges.isEmpty() ? run.scope() : ranges, false);
    }
    printResult(
        new JsonObject()
            .put("group", group)
            .put("dryRun", dryRun)
            .put("redrivenCount", run.redriven())
            .put("appendedCount", run.appended())
            .put("missingCount", run.missing()),
        (dryRun ? "would send " : "sent ") + inWords(run));
    if (run.missing() > 0) {
      throw new IOException(
          "cannot send back %s: the original is gone, or the group has no offset in its partition; %s"
              .formatted(
                  Counted.grouped(run.missing(), "dead letter"),
                  appendMissing
                      ? "appending needs a copy, a topic without compaction and, with ACLs, a letter that this broker has signed"
                      : "--append-missing appends copies, which every group receives"));
    }
    if (run.sent() < ranges.size()) {
      throw new IOException(
          "%d of the given letters are not this group's, or were sent back before%s"
              .formatted(
                  ranges.size() - run.sent(),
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

  private RedriveRun redrive(List<DeadLetterRange> ranges, boolean validateOnly)
      throws IOException {
    var run =
        new RedriveRun(
            GroupServiceRedriveDeadLettersRequest.newBuilder()
                .setGroup(group)
                .addAllRanges(ranges)
                .setAppendMissing(appendMissing)
                .setValidateOnly(validateOnly)
                .build());
    try (var _ = admin.keepConnections()) {
      finish(run);
    } catch (IOException e) {
      if (validateOnly) {
        throw e;
      }
      if (run.isStalled()) {
        throw stalled(run, e);
      }
      if (run.sent() > 0) {
        err().println("sent at least " + inWords(run));
      }
      throw e;
    }
    return run;
  }

  private void finish(RedriveRun run) throws IOException {
    boolean hasWaited = false;
    while (admin.groups(stub -> run.step(stub::redriveDeadLetters))) {
      if (run.isWaiting() && !hasWaited) {
        hasWaited = true;
        err().println("waiting for the workers of group " + Printable.of(group));
      }
    }
  }

  private IOException stalled(RedriveRun run, IOException refusal) throws IOException {
    err().println("sent " + inWords(run));
    RedriveRun rest = run.countOfRest();
    finish(rest);
    return new IOException(
        "no progress for %d s, with %s left: %s"
            .formatted(
                RedriveRun.PATIENCE.toSeconds(),
                Counted.grouped(rest.sent() + rest.missing(), "dead letter"),
                refusal.getMessage()),
        refusal);
  }

  private String inWords(RedriveRun run) {
    return "%s back to group %s%s"
        .formatted(
            Counted.grouped(run.sent(), "dead letter"),
            Printable.of(group),
            run.appended() == 0 ? "" : " (%d appended for all groups)".formatted(run.appended()));
  }
}
