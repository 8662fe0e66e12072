package io.minikafka.frontend.kafka;

import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.StalePositions;
import io.minikafka.topic.Topic;
import org.apache.kafka.common.protocol.Errors;

/** Refuses commits from outside a group whose offsets were read in a history that was lost. */
public final class StaleCommits {
  /** Kafka's error for such a commit to a group with members. Clients neither retry it nor stop. */
  public static final Errors ERROR = Errors.UNKNOWN_MEMBER_ID;

  private StaleCommits() {}

  public static boolean refuses(
      KafkaCall call,
      String group,
      Topic topic,
      int partition,
      long offset,
      int leaderEpoch,
      boolean transactional) {
    StalePositions positions = call.connection.broker().data().positions();
    var target = new Locator.Target(topic, topic.partitions().get(partition));
    var commit = new StalePositions.Commit(group, target, offset, leaderEpoch, transactional);
    if (positions.acceptsCommit(call.session(), call.clientId(), commit)) {
      return false;
    }
    call.warn(
        "offset %d of %s-%d may be from before a restore or truncation, so its commit is refused; to set it anyway, use 'minikafka group reset'"
            .formatted(offset, topic.name(), partition));
    return true;
  }
}
