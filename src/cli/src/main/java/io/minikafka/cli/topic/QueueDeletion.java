package io.minikafka.cli.topic;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.Setting;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceDescribeResponse;
import io.minikafka.admin.v1.TopicServiceGrpc.TopicServiceBlockingStub;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The command line and the console delete a queue's schedule with the queue. Otherwise its delayed
 * jobs would run in the next topic of that name. The schedule goes first, because after an
 * interruption only the queue still names the other.
 */
public final class QueueDeletion {
  private QueueDeletion() {}

  /**
   * The deletion of the topic's schedule. Empty unless each of the two names the other, and the
   * caller may see that.
   */
  public static Optional<TopicServiceDeleteRequest> ofSchedule(
      TopicServiceBlockingStub topics, String queue) {
    return describe(topics, queue).stream()
        .flatMap(found -> found.getSettingsList().stream())
        .filter(setting -> setting.getKey().equals(QueueShorthand.SCHEDULE))
        .map(Setting::getValue)
        .filter(name -> !name.isEmpty())
        .flatMap(name -> describe(topics, name).stream())
        .filter(found -> found.getSchedule().getTargetTopic().equals(queue))
        .map(found ->
            TopicServiceDeleteRequest.newBuilder()
                .setName(found.getTopic().getName())
                .setExpectedTopicId(found.getTopic().getId())
                .build())
        .findFirst();
  }

  /** Drops the broker's warning that the jobs of these schedules will wait for their target. */
  public static List<String> withoutWaiting(List<String> warnings, Collection<String> schedules) {
    return warnings.stream()
        .filter(warning ->
            schedules.stream()
                .noneMatch(name -> warning.startsWith("the jobs of schedule '" + name + "' wait")))
        .toList();
  }

  /** The deletion itself reports a missing topic, and may be allowed without this call. */
  private static Optional<TopicServiceDescribeResponse> describe(
      TopicServiceBlockingStub topics, String name) {
    try {
      return Optional.of(
          topics.describe(TopicServiceDescribeRequest.newBuilder().setName(name).build()));
    } catch (StatusRuntimeException e) {
      Status.Code code = e.getStatus().getCode();
      if (code == Status.Code.NOT_FOUND || code == Status.Code.PERMISSION_DENIED) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
