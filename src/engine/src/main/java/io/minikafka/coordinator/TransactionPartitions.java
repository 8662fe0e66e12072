package io.minikafka.coordinator;

import io.minikafka.PartitionId;
import io.minikafka.group.GroupEvent;
import io.minikafka.partition.Partition;
import io.minikafka.transaction.PartitionTask;
import io.minikafka.transaction.ProducerEpoch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Runs a transaction's tasks on its partitions: admitting the producer, flushing, committing and
 * aborting. Also finds the partitions' open transactions. Never blocks.
 */
record TransactionPartitions(Dependencies.Topics topics) {
  /** Starts the task. Partitions of deleted topics are skipped. */
  void start(PartitionTask task, Consumer<GroupEvent> finished) {
    long id = task.producer.id();
    short epoch = task.producer.epoch();
    List<CompletableFuture<Boolean>> results = new ArrayList<>();
    for (PartitionId partition : task.partitions) {
      topics
          .partition(partition)
          .map(Partition::transactions)
          .ifPresent(log -> {
            switch (task.action) {
              case ADMIT -> log.admit(id, epoch);
              case FLUSH ->
                  results.add(
                      log.prepare(id).thenApply(ok -> ok || topics.partition(partition).isEmpty()));
              case COMMIT -> results.add(log.complete(id, epoch, true));
              case ABORT -> results.add(log.complete(id, epoch, false));
            }
          });
    }
    if (task.action != PartitionTask.Action.ADMIT) {
      var _ =
          CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
              .whenComplete((_, failure) ->
                  finished.accept(
                      new GroupEvent.TaskFinished(
                          task,
                          failure == null
                              && results.stream().allMatch(CompletableFuture::resultNow))));
    }
  }

  boolean mayHaveLostWrites(PartitionId id) {
    return topics
        .partition(id)
        .filter(found -> found.transactions().mayHaveLostWrites())
        .isPresent();
  }

  GroupEvent findOpen() {
    Map<ProducerEpoch, List<PartitionId>> found = new LinkedHashMap<>();
    for (Partition partition : topics.partitions()) {
      for (var open : partition.transactions().open()) {
        found
            .computeIfAbsent(
                new ProducerEpoch(open.producerId(), open.epoch()), _ -> new ArrayList<>())
            .add(partition.id());
      }
    }
    return new GroupEvent.OpenInPartitions(found);
  }
}
