package io.minikafka.broker.offsets;

import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import io.minikafka.group.admin.AdminEvent.SetOffsets;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Refusal.FieldError;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * An existing partition whose committed offset a request resets or deletes. The static methods
 * resolve a request's partitions, and return them sorted by topic name and partition number.
 *
 * @param wanted the offset that the request gave for this partition, if any
 */
record ChosenPartition(Topic topic, Partition partition, OptionalLong wanted) {
  private static final Comparator<ChosenPartition> ORDER =
      Comparator.comparing((ChosenPartition one) -> one.topic.name())
          .thenComparing(one -> one.id().partition());

  PartitionId id() {
    return partition.id();
  }

  TopicPartition name() {
    return new TopicPartition(topic.name(), id().partition());
  }

  /** Resolves the partitions that a request selects. A refusal names the wrong request fields. */
  static Result<List<ChosenPartition>> named(Topics topics, List<PartitionSelection> selections) {
    Resolver resolver = new Resolver(topics);
    for (int i = 0; i < selections.size(); i++) {
      PartitionSelection selection = selections.get(i);
      String field = String.format(Locale.ROOT, "partitions[%d]", i);
      Optional<Topic> topic = resolver.topic(selection.topic(), field + ".topic");
      if (topic.isEmpty()) {
        continue;
      }
      Optional<Refusal> replaced = selection.expected().checkId(topic.get().entry());
      if (replaced.isPresent()) {
        return Result.refused(replaced.get());
      }
      if (selection.partitions().isEmpty()) {
        for (Partition partition : topic.get().partitions()) {
          resolver.add(topic.get(), partition.id().partition(), OptionalLong.empty(), field);
        }
      }
      for (int j = 0; j < selection.partitions().size(); j++) {
        resolver.add(
            topic.get(),
            selection.partitions().get(j),
            OptionalLong.empty(),
            field + String.format(Locale.ROOT, ".partitions[%d]", j));
      }
    }
    return resolver.result();
  }

  /** Like {@link #named}, for a request that gives an offset for each partition. */
  static Result<List<ChosenPartition>> at(Topics topics, List<PartitionOffset> offsets) {
    Resolver resolver = new Resolver(topics);
    for (int i = 0; i < offsets.size(); i++) {
      PartitionOffset one = offsets.get(i);
      String field = String.format(Locale.ROOT, "offsets.offsets[%d]", i);
      if (one.offset() < 0) {
        resolver.invalid(field + ".offset", "offset %d is below 0".formatted(one.offset()));
      }
      resolver
          .topic(one.topic(), field + ".topic")
          .ifPresent(topic ->
              resolver.add(
                  topic, one.partition(), OptionalLong.of(one.offset()), field + ".partition"));
    }
    return resolver.result();
  }

  /** Resolves the partitions that have a commit, and all partitions of the subscribed topics. */
  static Result<List<ChosenPartition>> used(
      Topics topics, Collection<PartitionId> committed, Collection<String> subscribed) {
    Resolver resolver = new Resolver(topics);
    Set<PartitionId> all = new HashSet<>(committed);
    for (String name : subscribed) {
      topics
          .topic(name)
          .filter(Topic::isConsumable)
          .ifPresent(topic -> topic.partitions().forEach(partition -> all.add(partition.id())));
    }
    for (PartitionId id : all) {
      topics
          .topic(id.topicId())
          .ifPresent(topic -> resolver.add(topic, id.partition(), OptionalLong.empty(), ""));
    }
    return resolver.result();
  }

  /** Collects a request's partitions and its field errors. */
  private static final class Resolver {
    /** The most errors of each kind that a refusal reports. */
    private static final int MAX_ERRORS = 5;

    private final Topics topics;
    private final List<ChosenPartition> chosen = new ArrayList<>();
    private final Set<PartitionId> seen = new HashSet<>();
    private final List<FieldError> invalid = new ArrayList<>();
    private final List<FieldError> unknown = new ArrayList<>();

    Resolver(Topics topics) {
      this.topics = topics;
    }

    Optional<Topic> topic(String name, String field) {
      Optional<Topic> topic = topics.topic(name);
      if (topic.isEmpty()) {
        unknown(field, "there is no topic '%s'".formatted(Echo.of(name)));
      } else if (!topic.get().isConsumable()) {
        invalid(field, "topic '%s' is internal and cannot be consumed by a group".formatted(name));
        return Optional.empty();
      }
      return topic;
    }

    void add(Topic topic, int number, OptionalLong wanted, String field) {
      Optional<Partition> partition = topic.partition(number);
      if (partition.isEmpty()) {
        unknown(field, topic.unknownPartitionMessage(number));
      } else if (seen.add(partition.get().id())) {
        chosen.add(new ChosenPartition(topic, partition.get(), wanted));
      } else {
        invalid(field, "%s is listed twice".formatted(new TopicPartition(topic.name(), number)));
      }
    }

    void invalid(String field, String message) {
      if (invalid.size() < MAX_ERRORS) {
        invalid.add(new FieldError(field, message));
      }
    }

    private void unknown(String field, String message) {
      if (unknown.size() < MAX_ERRORS) {
        unknown.add(new FieldError(field, message));
      }
    }

    Result<List<ChosenPartition>> result() {
      if (!invalid.isEmpty()) {
        return Result.refused(Refusal.invalid(invalid));
      }
      if (!unknown.isEmpty()) {
        return Result.refused(Refusal.ofFields(BrokerError.UNKNOWN_TOPIC, unknown));
      }
      if (chosen.size() > SetOffsets.MAX_CHANGES) {
        return Result.refused(
            Refusal.of(
                BrokerError.LIMIT_REACHED,
                "%d partitions at once; the limit is %d"
                    .formatted(chosen.size(), SetOffsets.MAX_CHANGES)));
      }
      chosen.sort(ORDER);
      return Result.done(List.copyOf(chosen));
    }
  }
}
