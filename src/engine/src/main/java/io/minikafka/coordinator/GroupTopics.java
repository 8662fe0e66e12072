package io.minikafka.coordinator;

import io.minikafka.Names;
import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import io.minikafka.group.TopicsView;
import io.minikafka.partition.Partition;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.ScheduleLink;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicEntry;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The coordinator's only access to the topic catalog. Thread-safe. */
public final class GroupTopics implements Dependencies.Topics {
  /** The partition that stores the groups. */
  public static final TopicPartition OFFSETS_LOG =
      new TopicPartition(Names.INTERNAL_PREFIX + "consumer_offsets", 0);

  private final Topics topics;
  private final List<SettingChange> settings;

  /**
   * @param settings the offsets log's settings, which are applied at each start
   */
  public GroupTopics(Topics topics, List<SettingChange> settings) {
    this.topics = topics;
    this.settings = List.copyOf(settings);
  }

  @Override
  public TopicsView view() {
    return TopicsView.of(
        topics.topics().stream()
            .map(topic ->
                new TopicsView.TopicView(
                    topic.name(),
                    topic.id(),
                    topic.partitions().size(),
                    !topic.isConsumable(),
                    ScheduleLink.of(topic.entry()).isPresent()))
            .toList());
  }

  @Override
  public int formatVersion() {
    return topics.formatVersion();
  }

  @Override
  public Optional<Partition> partition(PartitionId id) {
    return topics
        .topic(id.topicId())
        .filter(Topic::isConsumable)
        .flatMap(topic -> topic.partition(id.partition()));
  }

  @Override
  public List<Partition> partitions() {
    return topics.topics().stream()
        .filter(Topic::isConsumable)
        .flatMap(topic -> topic.partitions().stream())
        .toList();
  }

  @Override
  public CompletableFuture<Partition> offsetsLog() {
    return topics
        .ensureInternal(OFFSETS_LOG.topic(), 1, settings)
        .thenCompose(created -> created.compose(this::configured))
        .thenCompose(
            result -> result instanceof Result.Refused<?>(Refusal error) ? failed(error) : found());
  }

  /** Updates the settings, because an existing offsets topic may have different ones. */
  private CompletableFuture<Result<TopicEntry>> configured(TopicEntry entry) {
    return entry
        .own()
        .with(settings)
        .compose(wanted ->
            wanted.equals(entry.own())
                ? CompletableFuture.completedFuture(Result.done(entry))
                : topics.alter(entry.name(), settings, false));
  }

  private CompletableFuture<Partition> found() {
    return topics
        .partition(OFFSETS_LOG)
        .map(CompletableFuture::completedFuture)
        .orElseGet(() ->
            CompletableFuture.failedFuture(new IOException("The offsets topic does not exist")));
  }

  private static CompletableFuture<Partition> failed(Refusal error) {
    return CompletableFuture.failedFuture(
        new IOException("Cannot create the offsets topic: " + error.message()));
  }
}
