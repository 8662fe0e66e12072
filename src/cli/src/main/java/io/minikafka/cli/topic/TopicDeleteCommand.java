package io.minikafka.cli.topic;

import io.minikafka.Counted;
import io.minikafka.admin.v1.Topic;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceDeleteResponse;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.command.Pipeline;
import io.minikafka.cli.option.ConsentOption;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "delete",
    description = "Delete topics and all their records.",
    footer = {
      "",
      "Shows what will be deleted and asks for confirmation.",
      "A queue's schedule is deleted with the queue.",
      "Only a broker with a bucket can undo it, with 'minikafka topic restore'.",
      "",
      "Examples:",
      "  minikafka topic delete access",
      "  minikafka topic delete test-1 test-2 --yes"
    })
final class TopicDeleteCommand extends ChangeCommand {
  @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "Topic names.")
  List<String> topics = new ArrayList<>();

  @Mixin ConsentOption consent;

  private final Warnings warnings = new Warnings();

  /** The schedules that are deleted because their queues are. */
  private final Set<String> schedules = new HashSet<>();

  @Override
  public Integer call() throws IOException {
    try (var _ = admin.keepConnections()) {
      return deleteAll();
    }
  }

  private int deleteAll() throws IOException {
    List<TopicServiceDeleteRequest> requests = requests();
    if (!dryRun && (!consent.yes || requests.size() > 1)) {
      requests = preview(requests);
    }
    String action =
        requests.size() == 1
            ? "delete %s and all its records".formatted(topics.getFirst())
            : "delete %d topics and all their records".formatted(requests.size());
    if (!dryRun && !consent.isGiven(spec, action)) {
      return 1;
    }
    if (dryRun) {
      for (TopicServiceDeleteRequest request : requests) {
        Topic found = validate(request);
        printResult(TopicJson.topic(found).put("dryRun", true), "would delete " + inWords(found));
        if (output.isTextOnTerminal()) {
          RecordLoss.of(admin, request).print(out());
        } else {
          RecordLoss.of(admin, request).warnOfJobs(err());
        }
      }
      return 0;
    }
    var failure = Pipeline.run(requests, this::mayJoin, this::delete);
    if (failure.isPresent()) {
      throw failure.get().cause();
    }
    return 0;
  }

  /** The queues' schedules come first; see {@link QueueDeletion}. */
  private List<TopicServiceDeleteRequest> requests() throws IOException {
    Map<String, TopicServiceDeleteRequest> byName = new LinkedHashMap<>();
    for (String name : topics) {
      admin
          .call(stub -> QueueDeletion.ofSchedule(stub, name))
          .ifPresent(request -> byName.put(request.getName(), request));
    }
    schedules.addAll(byName.keySet());
    for (String name : topics) {
      byName.putIfAbsent(name, TopicServiceDeleteRequest.newBuilder().setName(name).build());
    }
    return List.copyOf(byName.values());
  }

  /** No queue is deleted while the deletion of a schedule can still fail. */
  private boolean mayJoin(
      TopicServiceDeleteRequest next, List<TopicServiceDeleteRequest> inFlight) {
    return inFlight.size() < Pipeline.MAX_DELETIONS
        && schedules.contains(next.getName()) == schedules.contains(inFlight.getLast().getName());
  }

  /** Validates every deletion before the first is made, and ties each to its topic's ID. */
  private List<TopicServiceDeleteRequest> preview(List<TopicServiceDeleteRequest> requests)
      throws IOException {
    List<TopicServiceDeleteRequest> validated = new ArrayList<>();
    List<RecordLoss> losses = new ArrayList<>();
    for (TopicServiceDeleteRequest request : requests) {
      Topic found = validate(request);
      validated.add(request.toBuilder().setExpectedTopicId(found.getId()).build());
      if (!consent.yes) {
        output.forPeople(spec, true).ifPresent(to -> to.println("would delete " + inWords(found)));
      }
      if (consent.asks()) {
        losses.add(RecordLoss.of(admin, validated.getLast()));
        losses.getLast().print(out());
      } else if (!consent.yes) {
        RecordLoss.of(admin, request).warnOfJobs(err());
      }
    }
    losses.removeIf(RecordLoss::isZero);
    if (!losses.isEmpty()) {
      // One recovery point covers every topic.
      losses.getFirst().checkUndo(out());
    }
    return validated;
  }

  private Topic validate(TopicServiceDeleteRequest request) throws IOException {
    var validation = request.toBuilder().setValidateOnly(true).build();
    return printWarnings(admin.call(stub -> stub.delete(validation)));
  }

  private Runnable delete(TopicServiceDeleteRequest request) throws IOException {
    TopicServiceDeleteResponse response = admin.call(stub -> stub.delete(request));
    return () -> {
      Topic deleted = printWarnings(response);
      printResult(TopicJson.topic(deleted).put("dryRun", false), "deleted " + deleted.getName());
    };
  }

  private Topic printWarnings(TopicServiceDeleteResponse response) {
    RestoreText.warn(err(), response.getUndoWarning());
    warnings.print(
        err(), QueueDeletion.withoutWaiting(response.getScheduleWarningsList(), schedules));
    return response.getTopic();
  }

  private static String inWords(Topic found) {
    return "%s with %s, id %s"
        .formatted(
            found.getName(), Counted.of(found.getPartitionCount(), "partition"), found.getId());
  }
}
