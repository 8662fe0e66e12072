package io.minikafka.cli.topic;

import static io.minikafka.admin.v1.QueueStart.QUEUE_START_EARLIEST;
import static io.minikafka.admin.v1.QueueStart.QUEUE_START_UNSPECIFIED;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServiceGrpc.GroupServiceBlockingStub;
import io.minikafka.admin.v1.GroupServiceStartQueueRequest;
import io.minikafka.admin.v1.GroupServiceStartQueueResponse;
import io.minikafka.admin.v1.QueueStart;
import io.minikafka.admin.v1.Setting;
import io.minikafka.admin.v1.Topic;
import io.minikafka.admin.v1.TopicServiceCreateRequest;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceGrpc.TopicServiceBlockingStub;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Creates the parts of a {@link QueueShorthand}, for the command line and the console. The broker
 * validates all three before the first is created. A part that exists and matches is skipped, so
 * repeating an interrupted creation completes it.
 *
 * <p>Blocks. Every refusal is a {@link StatusRuntimeException}, like the broker's own.
 */
public final class QueueCreation {
  private final TopicServiceBlockingStub topics;
  private final GroupServiceBlockingStub groups;

  /**
   * @param topicExisted whether the topic was there before, with whatever configs it has
   * @param changed whether any part was missing
   */
  public record Outcome(
      QueueShorthand queue,
      Topic topic,
      boolean topicExisted,
      boolean changed,
      List<String> warnings) {
    /** Tells the user the two names that the shorthand has chosen. */
    public String usage() {
      return "workers use the group %s, and delayed jobs wait in %s"
          .formatted(queue.group(), queue.schedule());
    }

    public void requireChange() {
      if (!changed) {
        throw refusal(
            Status.ALREADY_EXISTS, "queue '%s' already exists".formatted(topic.getName()));
      }
    }
  }

  /**
   * A topic that has been validated.
   *
   * @param existing its configs, if it already exists
   */
  private record Part(
      TopicServiceCreateRequest request, Topic topic, Optional<Map<String, String>> existing) {}

  public QueueCreation(TopicServiceBlockingStub topics) {
    this.topics = topics;
    this.groups =
        GroupServiceGrpc.newBlockingStub(topics.getChannel())
            .withDeadline(topics.getCallOptions().getDeadline());
  }

  /**
   * @param request describes the queue's topic, and has only the user's own configs
   */
  public Outcome run(TopicServiceCreateRequest request) {
    var wanted = QueueShorthand.of(request.getName(), request.getSettingsMap());
    refuse(Status.INVALID_ARGUMENT, wanted.error());
    Part topic = validate(request.toBuilder().clearSettings().putAllSettings(wanted.configs()));
    refuse(Status.ALREADY_EXISTS, topic.existing.flatMap(wanted::topicError));
    boolean existed = topic.existing.isPresent();

    var queue = new QueueShorthand(wanted.name(), topic.existing.orElse(wanted.configs()));
    Part schedule =
        validate(
            TopicServiceCreateRequest.newBuilder()
                .setName(queue.schedule())
                .setPartitionCount(1)
                .putAllSettings(queue.scheduleConfigs()));
    refuse(
        Status.FAILED_PRECONDITION,
        schedule.existing.flatMap(configs -> queue.scheduleError(configs, existed)));

    GroupServiceStartQueueResponse group = validateGroup(queue, existed);
    boolean startsGroup = group.getStart() != QUEUE_START_UNSPECIFIED;
    boolean changes = !existed || schedule.existing.isEmpty() || startsGroup;
    List<String> warnings = new ArrayList<>(List.of(group.getWarning()));
    warnings.remove("");
    if (request.getValidateOnly()) {
      return new Outcome(queue, topic.topic, existed, changes, warnings);
    }
    try {
      var _ = create(schedule);
      Topic created = create(topic);
      if (startsGroup) {
        var _ = groups.startQueue(start(queue, group.getStart()).build());
      }
      return new Outcome(queue, created, existed, changes, warnings);
    } catch (StatusRuntimeException e) {
      // Several replicas of an application may create their queue at once.
      ignore(Status.Code.ALREADY_EXISTS, e);
      return run(request);
    }
  }

  private Part validate(TopicServiceCreateRequest.Builder builder) {
    TopicServiceCreateRequest request = builder.setValidateOnly(false).build();
    try {
      Topic valid = topics.create(builder.setValidateOnly(true).build()).getTopic();
      return new Part(request, valid, Optional.empty());
    } catch (StatusRuntimeException e) {
      ignore(Status.Code.ALREADY_EXISTS, e);
    }
    String name = request.getName();
    var found = topics.describe(TopicServiceDescribeRequest.newBuilder().setName(name).build());
    if (found.getSettingsCount() == 0) {
      throw refusal(
          Status.PERMISSION_DENIED,
          "topic '%s' already exists; checking it needs DESCRIBE_CONFIGS".formatted(name));
    }
    Map<String, String> configs =
        found.getSettingsList().stream()
            .collect(Collectors.toMap(Setting::getKey, Setting::getValue));
    return new Part(request, found.getTopic(), Optional.of(configs));
  }

  /**
   * In an existing topic, the broker chooses the start, and refuses to run the jobs again that
   * another group has finished. It reports a missing topic last, after the rights and the group's
   * kind.
   */
  private GroupServiceStartQueueResponse validateGroup(QueueShorthand queue, boolean hasTopic) {
    try {
      return groups.startQueue(start(queue, QUEUE_START_UNSPECIFIED).setValidateOnly(true).build());
    } catch (StatusRuntimeException e) {
      if (hasTopic) {
        throw e;
      }
      ignore(Status.Code.NOT_FOUND, e);
      return GroupServiceStartQueueResponse.newBuilder().setStart(QUEUE_START_EARLIEST).build();
    }
  }

  private static GroupServiceStartQueueRequest.Builder start(QueueShorthand queue, QueueStart at) {
    return GroupServiceStartQueueRequest.newBuilder()
        .setGroup(queue.group())
        .setTopic(queue.name())
        .setStart(at);
  }

  private Topic create(Part part) {
    return part.existing.isPresent() ? part.topic : topics.create(part.request).getTopic();
  }

  private static void ignore(Status.Code expected, StatusRuntimeException e) {
    if (e.getStatus().getCode() != expected) {
      throw e;
    }
  }

  private static void refuse(Status status, Optional<String> error) {
    if (error.isPresent()) {
      throw refusal(status, error.get());
    }
  }

  private static StatusRuntimeException refusal(Status status, String message) {
    return status.withDescription(message).asRuntimeException();
  }
}
