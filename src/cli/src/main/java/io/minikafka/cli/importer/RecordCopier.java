package io.minikafka.cli.importer;

import io.minikafka.cli.importer.Appends.Append;
import io.minikafka.cli.importer.Cluster.Extent;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Copies partitions up to the last stable offsets that it was given. Brokers and partitions take
 * turns. It holds one fetch response besides the appends in flight, however many there are.
 */
final class RecordCopier {
  private static final int PARTITIONS_PER_REQUEST = 64;

  private final Cluster source;
  private final Appends appends;
  private final Report report;
  private final int fetchBytes;
  private final Map<Node, Deque<Task>> queues = new LinkedHashMap<>();
  private final List<Task> withoutRecords = new ArrayList<>();
  private long offsetsLeft;

  private static final class Task {
    final TopicPartition partition;
    final Extent onSource;

    /** The target's log end after the appends that were sent. */
    long position;

    int emptyFetches;

    Task(TopicPartition partition, Extent onSource, long position) {
      this.partition = partition;
      this.onSource = onSource;
      this.position = position;
    }

    long fetchOffset() {
      return Math.max(position, onSource.start());
    }

    long offsetsLeft() {
      return Math.max(0, onSource.stable() - fetchOffset());
    }
  }

  RecordCopier(Cluster source, Appends appends, Report report, int fetchBytes) {
    this.source = source;
    this.appends = appends;
    this.report = report;
    this.fetchBytes = fetchBytes;
  }

  void add(TopicPartition partition, Extent onSource, Extent onTarget) throws IOException {
    Task task = new Task(partition, onSource, onTarget.end());
    if (task.offsetsLeft() > 0) {
      offsetsLeft += task.offsetsLeft();
      queues.computeIfAbsent(source.leader(partition).node(), _ -> new ArrayDeque<>()).add(task);
    } else if (onTarget.start() < onSource.start()) {
      withoutRecords.add(task);
    }
  }

  void run() throws IOException {
    for (List<Task> tasks : Cluster.chunks(withoutRecords, PARTITIONS_PER_REQUEST)) {
      List<Deque<Append>> pending = new ArrayList<>();
      for (Task task : tasks) {
        pending.add(advance(task, Fetched.nothing(task.fetchOffset())));
      }
      send(pending);
    }
    while (!queues.isEmpty()) {
      for (var queue : queues.entrySet()) {
        copyNext(queue.getKey(), queue.getValue());
        report.progress(offsetsLeft);
      }
      queues.values().removeIf(Deque::isEmpty);
    }
    appends.awaitAll();
  }

  private void copyNext(Node broker, Deque<Task> queue) throws IOException {
    List<Task> tasks = new ArrayList<>();
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    while (!queue.isEmpty() && tasks.size() < PARTITIONS_PER_REQUEST) {
      Task task = queue.remove();
      if (!report.hasFailed(task.partition.topic())) {
        tasks.add(task);
        offsets.put(task.partition, task.fetchOffset());
      }
    }
    if (tasks.isEmpty()) {
      return;
    }
    var response = source.fetch(broker, offsets, fetchBytes, IsolationLevel.READ_COMMITTED);
    List<Deque<Append>> pending = new ArrayList<>();
    // Only the first partition of a request is sure to get a batch, so those that got none go
    // first.
    for (Task task : tasks.reversed()) {
      long before = task.position;
      var data = response.get(task.partition);
      if (data != null) {
        report.attempt(task.partition.topic(), () -> take(task, data, pending));
      }
      if (task.position == before) {
        queue.addFirst(task);
      } else if (task.offsetsLeft() > 0) {
        queue.addLast(task);
      }
    }
    Task first = tasks.getFirst();
    // A throttled response has no partitions.
    if (pending.isEmpty() && !response.isEmpty()) {
      report.attempt(
          first.partition.topic(),
          () ->
              PartitionReader.onEmptyFetch(
                  source, first.partition, first.fetchOffset(), ++first.emptyFetches));
    }
    send(pending);
  }

  private void take(Task task, FetchResponseData.PartitionData data, List<Deque<Append>> pending)
      throws IOException {
    String what = "cannot read %s from offset %d".formatted(task.partition, task.fetchOffset());
    source.check(Errors.forCode(data.errorCode()), what, null);
    Fetched fetched = Fetched.of(data, task.fetchOffset(), task.position);
    if (fetched.next() > task.fetchOffset()) {
      pending.add(advance(task, fetched));
    }
  }

  private Deque<Append> advance(Task task, Fetched fetched) throws IOException {
    int origin = source.topic(task.partition.topic()).origin();
    var split =
        Appends.split(task.partition, task.position, fetched, task.onSource.start(), origin);
    offsetsLeft -= task.offsetsLeft();
    task.position = fetched.next();
    task.emptyFetches = 0;
    offsetsLeft += task.offsetsLeft();
    return split;
  }

  private void send(List<Deque<Append>> pending) throws IOException {
    while (!pending.isEmpty()) {
      List<Append> request = new ArrayList<>();
      pending.forEach(ofPartition -> request.add(ofPartition.remove()));
      appends.send(request);
      pending.removeIf(Deque::isEmpty);
    }
  }
}
