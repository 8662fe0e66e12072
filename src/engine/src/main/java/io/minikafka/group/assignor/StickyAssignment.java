package io.minikafka.group.assignor;

import io.minikafka.PartitionId;
import io.minikafka.group.TopicsView;
import io.minikafka.group.assignor.Assignor.Subscriber;
import io.minikafka.group.assignor.StatelessAssignment.SubscribedTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * One sticky assignment. With equal subscriptions, sizes differ by at most one, and no assignment
 * that is as balanced moves fewer partitions. Otherwise no single move improves the balance. Used
 * once.
 */
final class StickyAssignment {
  private final List<Subscriber> subscribers;
  private final List<SubscribedTopic> wanted;

  /** The assigned partitions, by topic index and subscriber index. */
  private final List<List<List<PartitionId>>> shares = new ArrayList<>();

  /** The unassigned partitions, by topic index. */
  private final List<List<PartitionId>> free = new ArrayList<>();

  private final int[] sizes;

  StickyAssignment(
      List<Subscriber> subscribers, TopicsView topics, Function<PartitionId, String> current) {
    this.subscribers = subscribers;
    this.wanted = new StatelessAssignment(subscribers, topics).wanted();
    this.sizes = new int[subscribers.size()];
    Map<String, Integer> indexes = new HashMap<>();
    for (int i = 0; i < subscribers.size(); i++) {
      indexes.put(subscribers.get(i).stableId(), i);
    }
    for (SubscribedTopic one : wanted) {
      List<List<PartitionId>> shares = new ArrayList<>();
      subscribers.forEach(subscriber -> shares.add(new ArrayList<>()));
      boolean[] wants = new boolean[subscribers.size()];
      one.by().forEach(index -> wants[index] = true);
      List<PartitionId> unassigned = new ArrayList<>();
      for (int i = 0; i < one.topic().partitions(); i++) {
        PartitionId partition = new PartitionId(one.topic().id(), i);
        int index = indexes.getOrDefault(current.apply(partition), -1);
        if (index >= 0 && wants[index]) {
          shares.get(index).add(partition);
          sizes[index]++;
        } else {
          unassigned.add(partition);
        }
      }
      this.shares.add(shares);
      this.free.add(unassigned);
    }
  }

  List<List<PartitionId>> assign() {
    boolean allAlike = wanted.stream().allMatch(one -> one.by().size() == subscribers.size());
    if (allAlike && !subscribers.isEmpty()) {
      takeAboveQuota();
    }
    giveFree();
    even();
    List<List<PartitionId>> result = new ArrayList<>();
    for (int i = 0; i < subscribers.size(); i++) {
      List<PartitionId> all = new ArrayList<>();
      for (List<List<PartitionId>> topic : shares) {
        all.addAll(topic.get(i));
      }
      result.add(all);
    }
    return result;
  }

  /** Takes away partitions above the quota. The largest members keep the remainder. */
  private void takeAboveQuota() {
    int partitions = wanted.stream().mapToInt(one -> one.topic().partitions()).sum();
    int least = partitions / sizes.length;
    int withOneMore = partitions % sizes.length;
    List<Integer> bySize =
        IntStream.range(0, sizes.length)
            .boxed()
            .sorted(Comparator.comparingInt((Integer index) -> -sizes[index]))
            .toList();
    for (int i = 0; i < bySize.size(); i++) {
      int index = bySize.get(i);
      int quota = least + (i < withOneMore ? 1 : 0);
      for (int topic = shares.size() - 1; topic >= 0 && sizes[index] > quota; topic--) {
        List<PartitionId> share = shares.get(topic).get(index);
        while (!share.isEmpty() && sizes[index] > quota) {
          free.get(topic).add(share.removeLast());
          sizes[index]--;
        }
      }
    }
    free.forEach(list -> list.sort(Comparator.comparingInt(PartitionId::partition)));
  }

  /** Gives each free partition to the smallest member, topics with the fewest subscribers first. */
  private void giveFree() {
    List<Integer> bySubscribers =
        IntStream.range(0, wanted.size())
            .boxed()
            .sorted(Comparator.comparingInt((Integer topic) -> wanted.get(topic).by().size()))
            .toList();
    for (int topic : bySubscribers) {
      for (PartitionId partition : free.get(topic)) {
        int index = least(wanted.get(topic).by());
        shares.get(topic).get(index).add(partition);
        sizes[index]++;
      }
    }
  }

  /** Terminates, because each move reduces the sum of the squared sizes. */
  private void even() {
    boolean moved;
    do {
      moved = false;
      for (int topic = 0; topic < wanted.size(); topic++) {
        while (evenOnce(topic)) {
          moved = true;
        }
      }
    } while (moved);
  }

  private boolean evenOnce(int topic) {
    List<Integer> by = wanted.get(topic).by();
    int most = -1;
    for (int index : by) {
      if (!shares.get(topic).get(index).isEmpty() && (most < 0 || sizes[index] > sizes[most])) {
        most = index;
      }
    }
    int least = least(by);
    if (most < 0 || sizes[most] - sizes[least] < 2) {
      return false;
    }
    shares.get(topic).get(least).add(shares.get(topic).get(most).removeLast());
    sizes[most]--;
    sizes[least]++;
    return true;
  }

  private int least(List<Integer> among) {
    int least = among.getFirst();
    for (int index : among) {
      if (sizes[index] < sizes[least]) {
        least = index;
      }
    }
    return least;
  }
}
