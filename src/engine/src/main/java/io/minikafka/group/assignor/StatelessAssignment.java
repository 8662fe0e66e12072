package io.minikafka.group.assignor;

import io.minikafka.PartitionId;
import io.minikafka.group.TopicsView;
import io.minikafka.group.TopicsView.TopicView;
import io.minikafka.group.assignor.Assignor.Subscriber;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** One range or round-robin assignment, which ignores the current owners. Used once. */
final class StatelessAssignment {
  private final List<Subscriber> subscribers;

  /** The subscribed topics that exist, by name. */
  private final Map<String, SubscribedTopic> wanted = new TreeMap<>();

  private final List<List<PartitionId>> shares = new ArrayList<>();

  /** A topic and the ascending indexes of its subscribers. */
  record SubscribedTopic(TopicView topic, List<Integer> by) {}

  StatelessAssignment(List<Subscriber> subscribers, TopicsView topics) {
    this.subscribers = subscribers;
    for (int i = 0; i < subscribers.size(); i++) {
      shares.add(new ArrayList<>());
      for (String name : subscribers.get(i).topics()) {
        Optional<TopicView> topic = topics.named(name).filter(view -> !view.internal());
        if (topic.isPresent()) {
          wanted
              .computeIfAbsent(name, key -> new SubscribedTopic(topic.get(), new ArrayList<>()))
              .by
              .add(i);
        }
      }
    }
  }

  /** The subscribed topics that exist, sorted by name. */
  List<SubscribedTopic> wanted() {
    return List.copyOf(wanted.values());
  }

  List<List<PartitionId>> ranges() {
    for (SubscribedTopic one : wanted.values()) {
      int least = one.topic.partitions() / one.by.size();
      int withOneMore = one.topic.partitions() % one.by.size();
      int partition = 0;
      for (int i = 0; i < one.by.size(); i++) {
        int end = partition + least + (i < withOneMore ? 1 : 0);
        for (; partition < end; partition++) {
          shares.get(one.by.get(i)).add(new PartitionId(one.topic.id(), partition));
        }
      }
    }
    return shares;
  }

  List<List<PartitionId>> roundRobin() {
    int turn = 0;
    for (SubscribedTopic one : wanted.values()) {
      boolean[] wants = new boolean[subscribers.size()];
      one.by.forEach(index -> wants[index] = true);
      for (int partition = 0; partition < one.topic.partitions(); partition++) {
        while (!wants[turn]) {
          turn = (turn + 1) % wants.length;
        }
        shares.get(turn).add(new PartitionId(one.topic.id(), partition));
        turn = (turn + 1) % wants.length;
      }
    }
    return shares;
  }
}
