package io.minikafka.it.week;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Runs Kafka's Java clients. Only the transactional producer is created again after an error. */
final class JavaClients implements ClientRunner {
  private static final Duration POLL = Duration.ofMillis(500);

  private final Access access;
  private final ClientHistory history;
  private final Jobs jobs;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Set<Client> running = ConcurrentHashMap.newKeySet();

  JavaClients(Access access, ClientHistory history, Jobs jobs) {
    this.access = access;
    this.history = history;
    this.jobs = jobs;
  }

  @Override
  public Future<?> start(Client client) throws IOException {
    Map<String, Object> config = access.kafkaConfig(client.user);
    config.put("client.id", client.name());
    running.add(client);
    return threads.submit(() -> {
      switch (client.role) {
        case PRODUCER -> produce(client, config);
        case TRANSACTIONAL -> repeat(client, () -> transact(client, config));
        case QUEUE -> work(client, config);
        default -> consume(client, config);
      }
    });
  }

  /** Does not wait for acknowledgements, so an outage leaves a backlog that must stay in order. */
  private void produce(Client client, Map<String, Object> config) {
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    try {
      repeat(
          client,
          () -> {
            for (RecordId id : beginRound(client)) {
              var _ =
                  producer.send(
                      record(id),
                      (_, error) -> {
                        if (error == null) {
                          history.addStored(id);
                        } else {
                          history.error(client, error);
                        }
                      });
            }
            pause();
          });
    } finally {
      producer.close(POLL);
    }
  }

  private void transact(Client client, Map<String, Object> config) {
    config.put("transactional.id", client.group());
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    try {
      producer.initTransactions();
      while (running.contains(client)) {
        List<RecordId> round = beginRound(client);
        producer.beginTransaction();
        for (RecordId id : round) {
          var _ = producer.send(record(id));
          if (id.equals(round.get(RecordId.KEYS))) {
            // Most faults should meet a transaction that is half written.
            pause();
          }
        }
        producer.flush();
        if (round.getFirst().isAborted()) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
          round.forEach(history::addStored);
        }
      }
    } finally {
      producer.close(POLL);
    }
  }

  private List<RecordId> beginRound(Client producer) {
    int round = history.nextRound(producer);
    history.beginRound(producer, round);
    return RecordId.ofRound(producer, round);
  }

  private static ProducerRecord<String, String> record(RecordId id) {
    return new ProducerRecord<>(id.topic(), id.keyText(), id.toString());
  }

  private void consume(Client client, Map<String, Object> config) {
    config.put("group.id", client.group());
    if (client.role == Client.Role.CONSUMER_PROTOCOL) {
      config.put("group.protocol", "consumer");
    }
    try (var consumer = Access.consumer(config)) {
      if (client.role == Client.Role.SELF_ASSIGNED) {
        consumer.assign(Access.partitions(consumer, client.topics()));
      } else {
        consumer.subscribe(client.topics());
      }
      repeat(
          client,
          () -> {
            for (var record : consumer.poll(POLL)) {
              history.addReceived(client, RecordId.parse(record.value()));
            }
          });
    }
  }

  private void work(Client client, Map<String, Object> config) {
    config.put("group.id", client.group());
    config.put("share.acknowledgement.mode", "explicit");
    try (var worker =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      worker.subscribe(client.topics());
      repeat(
          client,
          () -> {
            var records = worker.poll(POLL);
            records.forEach(job -> worker.acknowledge(job, jobs.process(job)));
            worker
                .commitSync()
                .forEach((partition, error) ->
                    error.ifPresentOrElse(
                        cause -> history.error(client, cause),
                        () ->
                            records.records(partition.topicPartition()).forEach(jobs::confirmed)));
          });
    }
  }

  private void repeat(Client client, Runnable action) {
    while (running.contains(client)) {
      try {
        action.run();
      } catch (InterruptException closing) {
        return;
      } catch (RuntimeException e) {
        history.error(client, e);
        pause();
      }
    }
  }

  private static void pause() {
    Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(RecordId.ROUND_INTERVAL_MS));
  }

  @Override
  public void stop(Client client) {
    running.remove(client);
  }

  @Override
  public void close() {
    running.clear();
    threads.shutdownNow();
    threads.close();
  }
}
