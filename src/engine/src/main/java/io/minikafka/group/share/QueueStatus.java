package io.minikafka.group.share;

import io.minikafka.group.DeliveryStop;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * What a share group is doing. Immutable. Times are on the wall clock.
 *
 * @param topics those in which it has offsets, sorted by name. A group with several counts its dead
 *     letters under the dead-letter topic.
 * @param lastFailureMs when the newest of its failed jobs failed, unless that awaits its letter
 */
public record QueueStatus(
    String group, List<Topic> topics, OptionalLong pausedAtMs, OptionalLong lastFailureMs) {
  /**
   * @param counts without the waiting and retrying jobs of offline partitions
   * @param hasWorkers whether a job is running, or a member subscribes to the topic. HTTP workers
   *     are a member during a request or a lock, and for one session timeout after it.
   * @param stopped the limit that keeps new jobs waiting in one of its partitions
   * @param forgotten the failed jobs whose positions were dropped for lack of space. They are not
   *     in {@code counts}, and cannot be listed or sent back.
   */
  public record Topic(
      String name,
      JobCounts counts,
      boolean hasWorkers,
      Optional<DeliveryStop> stopped,
      long forgotten) {
    public Topic(String name, JobCounts counts, boolean hasWorkers) {
      this(name, counts, hasWorkers, Optional.empty(), 0);
    }
  }

  /** Keeps only the matching topics. */
  public QueueStatus only(Predicate<String> topic) {
    List<Topic> kept = topics.stream().filter(one -> topic.test(one.name)).toList();
    return new QueueStatus(group, kept, pausedAtMs, lastFailureMs);
  }

  public boolean hasWorkers() {
    return topics.stream().anyMatch(Topic::hasWorkers);
  }

  public JobCounts total() {
    return topics.stream().map(Topic::counts).reduce(JobCounts.NONE, JobCounts::plus);
  }

  /** Why new jobs wait in one of the topics, although workers could take them. */
  public Optional<DeliveryStop> stopped() {
    return topics.stream().flatMap(topic -> topic.stopped.stream()).findFirst();
  }

  public long forgotten() {
    return topics.stream().mapToLong(Topic::forgotten).sum();
  }
}
