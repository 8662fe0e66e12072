package io.minikafka.sim;

import static io.minikafka.kafkabatch.TransactionalBatches.batch;

import io.minikafka.PartitionId;
import io.minikafka.coordinator.GroupReply;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.KafkaCommit;
import io.minikafka.group.MemberIdentity;
import io.minikafka.group.result.GroupResult;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.Durability;
import io.minikafka.partition.Partition;
import io.minikafka.result.CoordinatorError;
import io.minikafka.transaction.PartitionOffset;
import io.minikafka.transaction.ProducerEpoch;
import io.minikafka.transaction.TransactionRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** A simulated transactional producer. It resends its current request until a response arrives. */
final class TransactionClient {
  final String id;
  final List<Attempt> attempts = new ArrayList<>();
  private final TransactionWorld world;
  private final boolean bumpsEpoch;
  private final boolean delaysRequests;
  private final Deque<Consumer<Consumer<Object>>> requests = new ArrayDeque<>();
  private ProducerEpoch producer = ProducerEpoch.NONE;
  private int sequence;
  private int requestNumber;

  /** One transaction. It writes the same records to every partition, and commits an offset. */
  static final class Attempt {
    final List<String> records = new ArrayList<>();
    boolean commitSent;

    /** The commit was acknowledged, or a consumer saw one of the records. */
    boolean committed;
  }

  /**
   * @param delaysRequests whether a request may arrive after later ones, which only KIP-890
   *     tolerates
   */
  TransactionClient(TransactionWorld world, String id, boolean bumpsEpoch, boolean delaysRequests) {
    this.world = world;
    this.id = id;
    this.bumpsEpoch = bumpsEpoch;
    this.delaysRequests = delaysRequests;
    restart();
  }

  /** Abandons the transaction, as a new instance of the application would. */
  void restart() {
    requestNumber++;
    requests.clear();
    requests.add(done ->
        ask(
            new TransactionRequest.Init(
                ProducerEpoch.NONE, TransactionWorld.TIMEOUT_MS, world.newProducerId()),
            done));
  }

  void send() {
    if (requests.isEmpty()) {
      begin();
    }
    var request = requests.element();
    int number = requestNumber;
    world.transmit(() -> {
      if (delaysRequests || number == requestNumber) {
        request.accept(response ->
            world.transmit(() -> {
              if (number == requestNumber) {
                receive(response);
              }
            }));
      }
    });
  }

  private void begin() {
    Attempt attempt = new Attempt();
    attempts.add(attempt);
    ProducerEpoch as = producer;
    List<PartitionId> partitions = world.partitions.stream().map(Partition::id).toList();
    var add =
        new TransactionRequest.AddPartitions(as, partitions, bumpsEpoch && world.admitsBeforeFsync);
    requests.add(done -> ask(add, done));
    for (int batches = 1 + world.random.nextInt(2); batches > 0; batches--) {
      String record = "%s=%d.%d".formatted(id, attempts.size(), attempt.records.size());
      attempt.records.add(record);
      int first = sequence++;
      for (int i = 0; i < partitions.size(); i++) {
        int index = i;
        requests.add(done ->
            world
                .partitions
                .get(index)
                .append(batch(as.id(), as.epoch(), first, record), Durability.TOPIC, done::accept));
      }
    }
    var offset = new PartitionOffset(partitions.getFirst(), 0, -1, attempt.records.getLast());
    var offsets = new KafkaCommit(new MemberIdentity("", ""), -1, List.of(offset));
    requests.add(done ->
        world.coordinator.ask(
            0,
            ticket -> new GroupEvent.TransactionalCommit(ticket, id, as, true, id, offsets),
            done::accept));
    boolean commit = world.random.nextInt(3) > 0;
    requests.add(done -> {
      attempt.commitSent = commit;
      ask(
          new TransactionRequest.End(as, commit, bumpsEpoch, world.newProducerId()),
          response -> {
            attempt.committed |=
                commit
                    && !world.disk.isOff()
                    && response instanceof GroupReply.Answered(GroupResult.Transactional result)
                    && result.error() == CoordinatorError.NONE;
            done.accept(response);
          });
    });
  }

  private void ask(TransactionRequest request, Consumer<Object> done) {
    world.coordinator.ask(
        0, ticket -> new GroupEvent.Transactional(ticket, id, request), done::accept);
  }

  private void receive(Object response) {
    switch (response) {
      case GroupReply.Answered(GroupResult.Transactional(var error, var current)) -> {
        if (error == CoordinatorError.NONE) {
          sequence = current.equals(producer) ? sequence : 0;
          producer = current;
          proceed();
        } else if (error != CoordinatorError.CONCURRENT_TRANSACTIONS) {
          restart();
        }
      }
      case AppendResult.Appended _,
          GroupReply.Answered(GroupResult.Status _),
          GroupReply.Answered(GroupResult.Statuses _) ->
          proceed();
      default -> restart();
    }
  }

  private void proceed() {
    requests.remove();
    requestNumber++;
    send();
  }
}
