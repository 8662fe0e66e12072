package io.minikafka.app;

import io.minikafka.broker.fetch.ParkedFetches;
import io.minikafka.broker.share.ShareFetches;
import io.minikafka.monitoring.PartitionMeters;
import io.minikafka.monitoring.TopicMeters;
import io.minikafka.partition.Partition;
import io.minikafka.topic.ScheduleLink;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicListener;
import java.util.function.Consumer;

/**
 * Tells those who wait for records, the metrics, the groups and the schedules what becomes of
 * topics. Any thread.
 */
record TopicEvents(
    ParkedFetches parkedFetches,
    ShareFetches shareFetches,
    PartitionMeters meters,
    TopicMeters traffic,
    Runnable tellGroups,
    Consumer<Topic> tellSchedules)
    implements TopicListener {
  @Override
  public void onVisible(Partition partition) {
    shareFetches.wake(partition);
    parkedFetches.wake(partition);
  }

  @Override
  public void onCreated(Topic topic) {
    meters.onCreated(topic);
    traffic.onCreated(topic);
    tellSchedules.accept(topic);
    tellGroups.run();
  }

  @Override
  public void onChanged(Topic before, Topic after) {
    tellSchedules.accept(after);
    // Both go through all topics, so a new default, which changes every topic, must not call them.
    if (before.partitions().size() != after.partitions().size()) {
      meters.onChanged(before, after);
      tellGroups.run();
    } else if (!ScheduleLink.of(before.entry()).equals(ScheduleLink.of(after.entry()))) {
      tellGroups.run();
    }
  }

  @Override
  public void onDeleted(Topic topic) {
    meters.onDeleted(topic);
    traffic.onDeleted(topic);
    tellSchedules.accept(topic);
    topic.partitions().forEach(parkedFetches::finishFetchesOf);
    tellGroups.run();
  }
}
