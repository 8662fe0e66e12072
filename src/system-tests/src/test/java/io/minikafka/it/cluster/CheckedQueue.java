package io.minikafka.it.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/**
 * A producer of numbered jobs, and a share group's worker that releases every tenth job once. Each
 * job must be accepted, no delivery count may repeat, and no job may return after the broker has
 * confirmed its acceptance.
 */
public final class CheckedQueue implements Workload {
  private static final TopicPartition JOBS = new TopicPartition("jobs", 0);
  private static final String GROUP = "workers";
  private static final int BATCH = 10;

  private final Map<String, Object> config;
  private final Admin admin;
  private final KafkaProducer<Integer, Integer> producer;
  private final AtomicInteger sent = new AtomicInteger();
  private final Map<Integer, Short> deliveryCounts = new ConcurrentHashMap<>();
  private final Set<Integer> accepted = ConcurrentHashMap.newKeySet();
  private final NavigableSet<Integer> confirmed = new ConcurrentSkipListSet<>();
  private final Set<String> errors = new ConcurrentSkipListSet<>();
  private final Background writing;
  private final Background working;
  private volatile boolean stopped;

  /** Creates the topic and starts both clients. */
  public CheckedQueue(Map<String, Object> config) throws Exception {
    this.config = config;
    admin = Admin.create(Map.of("bootstrap.servers", config.get("bootstrap.servers")));
    admin.createTopics(List.of(new NewTopic(JOBS.topic(), 1, (short) 1))).all().get();
    List<AlterConfigOp> settings =
        List.of(
            set("share.auto.offset.reset", "earliest"),
            set("share.retry.backoff.ms", "0"),
            set("share.record.lock.duration.ms", "10000"),
            set("share.delivery.count.limit", "25"));
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.GROUP, GROUP), settings))
        .all()
        .get();
    producer = new KafkaProducer<>(config, new IntegerSerializer(), new IntegerSerializer());
    writing = new Background("jobs-producer", this::write);
    working = new Background("jobs-worker", this::work);
  }

  private static AlterConfigOp set(String name, String value) {
    return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
  }

  private void write() throws Exception {
    while (!stopped) {
      var results =
          IntStream.range(0, BATCH)
              .mapToObj(
                  _ -> producer.send(new ProducerRecord<>(JOBS.topic(), sent.getAndIncrement())))
              .toList();
      for (var result : results) {
        result.get();
      }
      Thread.sleep(100);
    }
    while (startOffset() < sent.get()) {
      Thread.sleep(200);
    }
  }

  private void work() {
    Map<String, Object> settings = new HashMap<>(config);
    settings.putAll(Map.of("group.id", GROUP, "share.acknowledgement.mode", "explicit"));
    try (var worker =
        new KafkaShareConsumer<>(settings, new IntegerDeserializer(), new IntegerDeserializer())) {
      worker.subscribe(List.of(JOBS.topic()));
      while (!Thread.currentThread().isInterrupted()) {
        List<Integer> done = new ArrayList<>();
        for (var job : worker.poll(Duration.ofMillis(200))) {
          boolean fails = checkDelivery(job) == 1 && job.value() % 10 == 0;
          worker.acknowledge(job, fails ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
          if (!fails) {
            done.add(job.value());
          }
        }
        accepted.addAll(done);
        for (var error : worker.commitSync(Duration.ofSeconds(10)).values()) {
          error.ifPresentOrElse(this::checkError, () -> confirmed.addAll(done));
        }
      }
    }
  }

  private short checkDelivery(ConsumerRecord<Integer, Integer> job) {
    assertEquals(job.offset(), (long) job.value());
    assertFalse(confirmed.contains(job.value()), () -> "an accepted job has returned: " + job);
    short count = job.deliveryCount().orElseThrow();
    Short before = deliveryCounts.put(job.value(), count);
    assertTrue(before == null || before < count, () -> "a delivery count was used twice: " + job);
    return count;
  }

  /**
   * The worker continues after these. The state is invalid if the job's lock has expired, and
   * Kafka's client reports a lost connection as an unknown server error.
   */
  private void checkError(RuntimeException error) {
    if (!(error instanceof RetriableException
        || error instanceof InvalidRecordStateException
        || error instanceof UnknownServerException)) {
      throw error;
    }
    errors.add(error.getClass().getSimpleName());
  }

  private long startOffset() throws Exception {
    var offsets = admin.listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec()));
    return offsets.all().get().get(GROUP).get(JOBS).startOffset();
  }

  @Override
  public BooleanSupplier progress() {
    int mark = sent.get();
    return () -> confirmed.ceiling(mark) != null;
  }

  @Override
  public void check() {
    writing.check();
    working.check();
  }

  @Override
  public BooleanSupplier finish() {
    stopped = true;
    return writing::isDone;
  }

  @Override
  public String verify() throws Exception {
    assertEquals(sent.get(), startOffset());
    assertEquals(sent.get(), accepted.size());
    check();
    return toString();
  }

  @Override
  public String toString() {
    return "jobs (sent %d, accepted %d, confirmed %d, errors %s)"
        .formatted(sent.get(), accepted.size(), confirmed.size(), errors);
  }

  @Override
  public void close() {
    writing.close();
    producer.close(Duration.ZERO);
    admin.close(Duration.ZERO);
    working.close();
  }
}
