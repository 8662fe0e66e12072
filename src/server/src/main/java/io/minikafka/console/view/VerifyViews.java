package io.minikafka.console.view;

import io.grpc.StatusRuntimeException;
import io.minikafka.Counted;
import io.minikafka.admin.v1.DamagedRange;
import io.minikafka.admin.v1.LogServiceGrpc;
import io.minikafka.admin.v1.LogServiceVerifyRequest;
import io.minikafka.admin.v1.LogServiceVerifyResponse;
import io.minikafka.admin.v1.Partition;
import io.minikafka.admin.v1.Topic;
import io.minikafka.admin.v1.VerifyFinding;
import io.minikafka.cli.output.Formats;
import io.minikafka.console.http.Problem;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Shows the known corruption, and verifies logs with progress. */
public final class VerifyViews {
  private static final int MAX_FINDINGS = 100;
  private static final int MAX_CORRUPT_TOPICS = 50;
  private static final long UPDATE_NANOS = 200_000_000;

  private VerifyViews() {}

  record Form(Field topic, Progress start) implements Block {
    @Override
    public String template() {
      return "verify";
    }
  }

  /**
   * @param first clears the findings of an earlier run
   * @param running shown while the stream runs; empty in the last update
   * @param outcome shown if the stream ends after this update
   */
  record Progress(boolean first, long percent, String running, Alert outcome, List<Alert> findings)
      implements Block {
    static final Progress START =
        new Progress(
            true,
            0,
            "Starting…",
            new Alert(Tone.WARNING, "Stopped before anything was verified."),
            List.of());

    static Progress end(Tone tone, String outcome) {
      return new Progress(false, 100, "", new Alert(tone, outcome), List.of());
    }

    @Override
    public String template() {
      return "verify-progress";
    }
  }

  private record Corruption(String topic, int partition, long offset, String text) {}

  public static Page show(Request request) {
    var page = new Page("Verify and repair").refreshing();
    List<Topic> topics = TopicViews.all(request);
    // A verification of all topics also reports those that the visitor may not describe.
    String scope = request.access().isUnrestricted() ? "" : " in the topics that you may see";
    var table =
        new Table<>("known corruption" + scope, known(request, topics))
            .title("Known corruption" + scope)
            .text("Topic", one -> Urls.topicLink(one.topic))
            .number("Partition", one -> Cell.id(one.partition))
            .text("Problem", one -> Cell.text(one.text))
            .ifEmpty("Reads, recovery and the background scrubber report what they find here.");
    table.actions(one -> Cell.actions(repair(one.topic, one.partition, one.offset)));
    topicField(request, topics)
        .ifPresent(
            topic -> page.add(new Form(topic.filledWith(request.query("topic")), Progress.START)));
    return page.add(table.first(MAX_FINDINGS));
  }

  /** A visitor who may not verify all topics at once chooses one. Empty if there is none. */
  private static Optional<Field> topicField(Request request, List<Topic> topics) {
    if (mayVerify(request, "")) {
      return Optional.of(Field.text("topic", "Topic").suggesting("All topics"));
    }
    Field choice = Field.select("topic", "Topic");
    topics.stream()
        .map(Topic::getName)
        .filter(name -> mayVerify(request, name))
        .forEach(name -> choice.option(name, name));
    return choice.options().isEmpty() ? Optional.empty() : Optional.of(choice);
  }

  private static boolean mayVerify(Request request, String topic) {
    return request.offers().allows(LogServiceVerifyRequest.newBuilder().setTopic(topic));
  }

  private static List<Corruption> known(Request request, List<Topic> topics) {
    List<String> affected =
        topics.stream()
            .filter(topic ->
                topic.getUsage().getDamagedRangeCount()
                        + topic.getUsage().getOfflinePartitionCount()
                    > 0)
            .map(Topic::getName)
            .limit(MAX_CORRUPT_TOPICS)
            .toList();
    List<Corruption> found = new ArrayList<>();
    for (String topic : affected) {
      for (Partition partition : TopicViews.describe(request, topic).getPartitionsList()) {
        int number = partition.getPartition();
        partition
            .getDamageList()
            .forEach(range ->
                found.add(
                    new Corruption(topic, number, range.getFromOffset(), Formats.damage(range))));
        if (partition.getDamageCount() == 0 && !partition.getOfflineReason().isEmpty()) {
          found.add(
              new Corruption(
                  topic,
                  number,
                  partition.getLogEndOffset(),
                  "offline: " + partition.getOfflineReason()));
        }
      }
    }
    return found;
  }

  private static Link repair(String topic, int partition, long offset) {
    return Link.action(
        "Repair",
        Url.of("verify/repair")
            .with("topic", topic)
            .with("partition", partition)
            .with("offset", offset));
  }

  public static Response run(Request request) {
    return new Response.Updates(page -> {
      page.send(Progress.START);
      try {
        verify(request, page);
      } catch (StatusRuntimeException e) {
        page.send(Progress.end(Tone.BAD, Problem.of(e).message()));
      }
    });
  }

  private static void verify(Request request, Response.Sink page) throws IOException {
    var messages =
        LogServiceGrpc.newBlockingStub(request.admin())
            .verify(
                LogServiceVerifyRequest.newBuilder()
                    .setTopic(request.field("topic").strip())
                    .build());

    var last = LogServiceVerifyResponse.getDefaultInstance();
    long sentNanos = System.nanoTime();
    int problems = 0;
    while (messages.hasNext()) {
      LogServiceVerifyResponse message = messages.next();
      List<Alert> findings =
          message.getFindingsList().stream().flatMap(one -> alert(message, one).stream()).toList();
      List<Alert> shown = findings.stream().limit(Math.max(0, MAX_FINDINGS - problems)).toList();
      problems += findings.size();
      last = message;
      if (!shown.isEmpty() || System.nanoTime() - sentNanos > UPDATE_NANOS) {
        sentNanos = System.nanoTime();
        long percent = 100 * message.getCheckedBytes() / Math.max(1, message.getTotalBytes());
        String text =
            "%s of %s, up to topic %s"
                .formatted(
                    Cell.bytes(message.getCheckedBytes()).label(),
                    Cell.bytes(message.getTotalBytes()).label(),
                    message.getTopic());
        var stopped = new Alert(Tone.WARNING, "Stopped after verifying " + text + ".");
        page.send(new Progress(false, percent, "Verified " + text, stopped, shown));
      }
    }
    String result =
        "Verified %s in %s and found %s."
            .formatted(
                Cell.bytes(last.getCheckedBytes()).label(),
                Counted.grouped(last.getCheckedPartitionCount(), "partition"),
                problems == 0 ? "no problems" : Counted.grouped(problems, "problem"));
    page.send(Progress.end(problems == 0 ? Tone.GOOD : Tone.BAD, result));
  }

  /** Empty for a gap that a repair left, which is not a problem. */
  private static Optional<Alert> alert(LogServiceVerifyResponse in, VerifyFinding finding) {
    String where = in.getTopic() + " partition " + in.getPartition() + ": ";
    return switch (finding.getFindingCase()) {
      case NEW_DAMAGE, KNOWN_DAMAGE -> {
        DamagedRange range =
            finding.hasNewDamage() ? finding.getNewDamage() : finding.getKnownDamage();
        yield Optional.of(
            new Alert(
                Tone.BAD,
                where + Formats.damage(range),
                repair(in.getTopic(), in.getPartition(), range.getFromOffset())));
      }
      case UNREADABLE ->
          Optional.of(
              new Alert(
                  Tone.BAD,
                  where + "a segment is unreadable: " + finding.getUnreadable().getCause()));
      case OFFLINE ->
          Optional.of(new Alert(Tone.BAD, where + "offline: " + finding.getOffline().getReason()));
      case SKIPPED, FINDING_NOT_SET -> Optional.empty();
    };
  }
}
