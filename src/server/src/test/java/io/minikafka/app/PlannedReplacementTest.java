package io.minikafka.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.disk.LocalDisk;
import io.minikafka.it.bucket.ReplacementLoad;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore keeps the clients' sessions only if no acknowledged write can be missing. */
@Timeout(180)
@Extended
class PlannedReplacementTest {
  @TempDir Path dir;

  private final MemoryBucket bucket = new MemoryBucket();
  private volatile MemoryBucket.Hook hook = (_, _) -> Fault.NONE;
  private EmbeddedBroker broker;
  private KafkaProducer<byte[], byte[]> producer;

  @BeforeEach
  void startWithAnOpenTransaction() throws Exception {
    broker =
        EmbeddedBroker.start(
            dir.resolve("data"),
            () -> bucket.newClient().hook((operation, key) -> hook.before(operation, key)),
            "group.join-window-ms",
            "0");
    // After a crash, this policy would abort the transaction.
    broker.createTopic("t", 1, "flush.policy", "interval");
    producer = broker.producer("transactional.id", "open", "reconnect.backoff.max.ms", "50");
    producer.initTransactions();
    producer.beginTransaction();
    send("first");
  }

  @AfterEach
  void stop() {
    producer.close(Duration.ZERO);
    broker.stopWithoutRecoveryPoint();
    broker.close();
  }

  @Test
  void clientsUnderLoadSeeOnlyRestarts() throws Exception {
    producer.commitTransaction();
    try (var load = new ReplacementLoad(broker.address())) {
      load.awaitProgress();
      for (int i = 0; i < 2; i++) {
        broker.stop();
        restore();
        load.awaitProgress();
      }
    }
  }

  @Test
  void aTransactionOutlivesARestartAndAReplacementWithFailingRequests() throws Exception {
    broker.restart();
    send("second");
    Set<String> failedOnce = ConcurrentHashMap.newKeySet();
    EngineBench.await(() -> broker.controls().bucket().orElseThrow().status().problems().isEmpty());
    hook =
        (operation, key) ->
            failedOnce.add(operation + key.replaceAll("/.*", "")) ? Fault.UNAVAILABLE : Fault.NONE;
    broker.stop();
    restore();

    send("third");
    producer.commitTransaction();

    try (var consumer =
        broker.consumer("isolation.level", "read_committed", "auto.offset.reset", "earliest")) {
      consumer.assign(List.of(new TopicPartition("t", 0)));
      List<String> values = new ArrayList<>();
      while (!values.contains("third")) {
        consumer
            .poll(Duration.ofMillis(20))
            .forEach(one -> values.add(new String(one.value(), UTF_8)));
      }
      assertEquals(List.of("first", "second", "third"), values);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSuccessorThatDiesBeforeItsFirstPointMakesTheNextRestoreLossy(boolean onItsVolume)
      throws Exception {
    broker.stop();
    if (!onItsVolume) {
      restoreByCommand(true, Optional.empty());
    }
    hook =
        (operation, key) ->
            operation == Operation.PUT && key.startsWith("owner/") ? Fault.UNAVAILABLE : Fault.NONE;
    broker.restart();
    send("acknowledged and lost");

    broker.stopWithoutRecoveryPoint();
    hook = (_, _) -> Fault.NONE;
    restoreByCommand(true, Optional.empty());
    broker.restart();

    assertThrows(KafkaException.class, producer::commitTransaction);
  }

  @Test
  void noTransactionIsPartialIfTheBucketNeverLearnsOfARestart() throws Exception {
    broker.stop();
    hook = (_, _) -> Fault.UNAVAILABLE;
    broker.restart();
    assertThrows(ExecutionException.class, () -> send("would be lost"));
    producer.close(Duration.ZERO);
    producer = broker.producer("transactional.id", "open");
    producer.initTransactions();
    producer.beginTransaction();
    send("acknowledged and lost");

    broker.stopWithoutRecoveryPoint();
    restore();

    assertThrows(KafkaException.class, producer::commitTransaction);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDrillAndARestoreByTimeFenceTheirClients(boolean drill) throws Exception {
    broker.stop();
    restoreByCommand(!drill, drill ? Optional.empty() : Optional.of(Instant.now()));
    broker.restart();

    assertThrows(KafkaException.class, producer::commitTransaction);
  }

  private void send(String value) throws Exception {
    producer.send(new ProducerRecord<>("t", value.getBytes(UTF_8))).get();
  }

  private void restore() throws IOException {
    EngineBench.delete(dir.resolve("data"));
    hook = (_, _) -> Fault.NONE;
    broker.restart("bucket.restore", "true");
  }

  private void restoreByCommand(boolean claim, Optional<Instant> at) throws IOException {
    EngineBench.delete(dir.resolve("data"));
    new Restore(new LocalDisk(), dir.resolve("data"))
        .run(
            new BucketRestore(bucket, Runnable::run, System::nanoTime)
                .open(new BucketRestore.Options(claim, at, false)));
  }
}
