package io.minikafka.cli.apply;

import io.grpc.Status;
import io.minikafka.admin.v1.GroupServiceStartQueueRequest;
import io.minikafka.admin.v1.GroupServiceStartQueueResponse;
import io.minikafka.admin.v1.QueueStart;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.command.CallFailedException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A queue that the file declares: a group, the topics whose jobs it runs, and where it starts in
 * them. A start applies only to a topic in which the group has no offsets, so applying the file
 * again never moves the group.
 *
 * <p>If the file names no start, the broker chooses one, depending on what other groups have done
 * in the topic. The plan asks for that choice before it changes anything. Otherwise the workers of
 * the file's first queue could finish some jobs, and its second queue would no longer get them.
 *
 * @param start the group's {@code start}, or else its {@code share.auto.offset.reset}, or empty
 */
record DeclaredQueue(String group, Map<String, YamlValue> topics, String start) {
  private static final Map<String, QueueStart> STARTS =
      Map.of(
          "", QueueStart.QUEUE_START_UNSPECIFIED,
          "earliest", QueueStart.QUEUE_START_EARLIEST,
          "latest", QueueStart.QUEUE_START_LATEST);

  static DeclaredQueue of(YamlValue item, DeclaredConfigs configs) throws LineException {
    Map<String, YamlValue> topics = new LinkedHashMap<>();
    if (item.find("topics").isPresent() || item.find("start").isPresent()) {
      for (YamlValue topic : item.get("topics").oneOrMore()) {
        topic.addTo(topics, topic.text());
      }
    }
    Optional<YamlValue> own = item.find("start");
    if (own.isPresent() && !own.get().text().matches("earliest|latest")) {
      throw own.get()
          .error("start is '%s', must be earliest or latest".formatted(own.get().text()));
    }
    String configured = configs.values().getOrDefault("share.auto.offset.reset", "");
    return new DeclaredQueue(
        item.get("name").text(), topics, own.isPresent() ? own.get().text() : configured);
  }

  /**
   * Adds a step for each topic in which the group has yet to start.
   *
   * @param started the topics in which the group already has offsets
   */
  void plan(Plan plan, AdminOption admin, List<String> started) throws CallFailedException {
    for (var entry : topics.entrySet()) {
      String topic = entry.getKey();
      plan.check(
          entry.getValue(),
          () -> {
            if (plan.has(Step.Action.DELETE, "topic", topic)) {
              throw new IOException(
                  "topic '%s' would be pruned; add it to the section topics".formatted(topic));
            }
            // A start such as by_duration gets no step. The first worker's fetch looks it up.
            if (!started.contains(topic) && STARTS.containsKey(start)) {
              planStart(plan, admin, topic);
            }
          });
    }
  }

  /** Asks the broker in a dry run where the group would start, and plans exactly that start. */
  private void planStart(Plan plan, AdminOption admin, String topic) throws IOException {
    var request =
        GroupServiceStartQueueRequest.newBuilder()
            .setGroup(group)
            .setTopic(topic)
            .setStart(STARTS.getOrDefault(start, QueueStart.QUEUE_START_UNSPECIFIED));
    try {
      request.setStart(send(plan, admin, request, true).getStart());
    } catch (CallFailedException e) {
      if (e.code() != Status.Code.NOT_FOUND || !plan.has(Step.Action.CREATE, "topic", topic)) {
        throw e;
      }
      // The plan creates the topic, so the broker cannot choose yet. Starting at the beginning
      // includes the jobs that arrive between the topic's creation and this step.
      request.setStart(QueueStart.QUEUE_START_EARLIEST);
    }
    if (request.getStart() != QueueStart.QUEUE_START_UNSPECIFIED) {
      boolean isLatest = request.getStart() == QueueStart.QUEUE_START_LATEST;
      String details = "runs %s of topic %s".formatted(isLatest ? "new jobs" : "all jobs", topic);
      Step.Call call = validate -> send(plan, admin, request, validate);
      plan.add(new Step(Step.Action.CREATE, "queue", group, List.of(details), call));
    }
  }

  private static GroupServiceStartQueueResponse send(
      Plan plan, AdminOption admin, GroupServiceStartQueueRequest.Builder request, boolean validate)
      throws IOException {
    var response = admin.groups(stub -> stub.startQueue(request.setValidateOnly(validate).build()));
    plan.warn(response.getWarning());
    return response;
  }
}
