package io.minikafka.broker.data;

import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.PartitionId;
import io.minikafka.partition.Partition;
import io.minikafka.record.CorruptEntryException;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicPrecondition;
import io.minikafka.topic.Topics;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/** Resolves the topics and partitions that a request names. Any thread. */
public final class Locator {
  /** A refusal without details, for responses that carry only a code for each partition. */
  public static final Result<Target> DENIED =
      Result.refused(BrokerError.FORBIDDEN, "Not authorized");

  private final Topics topics;

  public Locator(Topics topics) {
    this.topics = topics;
  }

  /** A partition with its topic. */
  public record Target(Topic topic, Partition partition) {
    public int number() {
      return partition.id().partition();
    }

    public String text() {
      return topic.name() + "-" + number();
    }
  }

  public Result<Topic> topic(String name) {
    Optional<Topic> found = topics.topic(name);
    return found.isEmpty() ? Result.refused(Refusal.unknownTopic(name)) : Result.done(found.get());
  }

  /** The partition number is a signed or an unsigned 32-bit value, as the client sent it. */
  public Result<Target> locate(UUID topic, long partition) {
    Optional<Topic> found = topics.topic(topic);
    return found.isEmpty()
        ? Result.refused(BrokerError.UNKNOWN_TOPIC, "Unknown topic id " + topic)
        : in(found.get(), partition);
  }

  public Result<Target> locate(String topic, long partition) {
    return topic(topic).flatMap(found -> in(found, partition));
  }

  public Result<Target> locate(String topic, TopicPrecondition expected, long partition) {
    return topic(topic).flatMap(expected::require).flatMap(found -> in(found, partition));
  }

  /** Locates a partition if the operation is allowed on its topic. */
  public Result<Target> locate(Access access, Operation operation, UUID topic, long partition) {
    boolean denied =
        !access.isUnrestricted()
            && topics
                .nameOf(topic)
                .filter(name -> access.denies(operation, TOPIC, name))
                .isPresent();
    return denied ? DENIED : locate(topic, partition);
  }

  public Result<Target> locate(Access access, Operation operation, String topic, long partition) {
    return access.denies(operation, TOPIC, topic) ? DENIED : locate(topic, partition);
  }

  public static boolean isDenied(Result<Target> located) {
    return located instanceof Result.Refused<?>(var why) && why.error() == BrokerError.FORBIDDEN;
  }

  public static Result<Target> in(Topic topic, long partition) {
    Optional<Partition> found = topic.partition((int) partition);
    return found.isEmpty()
        ? Result.refused(BrokerError.UNKNOWN_TOPIC, topic.unknownPartitionMessage(partition))
        : Result.done(new Target(topic, found.get()));
  }

  /**
   * Selects one partition, a whole topic or, if {@code topic} is empty, all topics. The result is
   * sorted by topic and partition.
   */
  public Result<List<Target>> select(String topic, OptionalInt partition) {
    if (topic.isEmpty()) {
      return partition.isPresent()
          ? Result.refused(Refusal.invalid("topic", "A partition requires a topic"))
          : Result.done(topics.topics().stream().flatMap(each -> all(each).stream()).toList());
    }
    return partition.isPresent()
        ? locate(topic, partition.getAsInt()).map(List::of)
        : topic(topic).map(Locator::all);
  }

  private static List<Target> all(Topic topic) {
    return topic.partitions().stream().map(partition -> new Target(topic, partition)).toList();
  }

  /** Returns the error for a failed read, and logs it unless the partition was closed meanwhile. */
  public BrokerError onReadFailed(
      System.Logger log, String what, Partition partition, Exception e) {
    Optional<Refusal> closed = partition.closeReason();
    if (closed.isPresent()) {
      return closed.get().error();
    }
    warn(log, what, partition.id(), e);
    return e instanceof CorruptEntryException
        ? BrokerError.CORRUPT_MESSAGE
        : BrokerError.STORAGE_FAILED;
  }

  /** Logs a storage failure as one line that names the topic. */
  void warn(System.Logger log, String what, PartitionId id, Exception e) {
    String name = topics.nameOf(id.topicId()).orElseGet(() -> id.topicId().toString());
    log.log(
        Level.WARNING, "%s %s/%d failed: %s".formatted(what, name, id.partition(), e.getMessage()));
    log.log(Level.DEBUG, "Stack trace of the failure", e);
  }
}
