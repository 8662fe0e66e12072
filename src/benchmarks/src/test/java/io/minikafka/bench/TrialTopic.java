package io.minikafka.bench;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/** A topic that {@link #close} deletes. Kafka's client counts its records, not the measured one. */
@NullMarked
record TrialTopic(Admin admin, String name, Uuid id, int partitions) implements AutoCloseable {
  static final int PARTITIONS = 4;

  static TrialTopic create(CommandRound round, String purpose)
      throws InterruptedException, ExecutionException {
    return create(round.broker(), round.resource(purpose), PARTITIONS, Map.of());
  }

  static TrialTopic create(
      TrialBroker broker, String name, int partitions, Map<String, String> config)
      throws InterruptedException, ExecutionException {
    Admin admin = Admin.create(broker.kafkaConfig(Map.of()));
    var topic = new NewTopic(name, partitions, (short) 1).configs(config);
    Uuid id = admin.createTopics(List.of(topic)).topicId(name).get();
    return new TrialTopic(admin, name, id, partitions);
  }

  void expectRecords(long count) throws Exception {
    CommandRound.expect("records in " + name, count, records());
  }

  /** For records that the broker writes in the background. */
  void awaitRecords(long count) throws Exception {
    long began = System.nanoTime();
    while (records() < count && System.nanoTime() - began < MINUTES.toNanos(5)) {
      MILLISECONDS.sleep(100);
    }
    expectRecords(count);
  }

  private long records() throws InterruptedException, ExecutionException {
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    for (int i = 0; i < partitions; i++) {
      ends.put(new TopicPartition(name, i), OffsetSpec.latest());
    }
    return admin.listOffsets(ends).all().get().values().stream()
        .mapToLong(end -> end.offset())
        .sum();
  }

  @Override
  public void close() {
    try (admin) {
      admin.deleteTopics(List.of(name)).all().toCompletionStage().toCompletableFuture().join();
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
