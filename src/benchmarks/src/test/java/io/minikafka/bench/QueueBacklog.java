package io.minikafka.bench;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.bench.model.RecordValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.NullMarked;

/** A broker with two full topics of one partition. Each measurement reads one in a new group. */
@NullMarked
final class QueueBacklog implements AutoCloseable {
  static final int RETRIES = 4_000;
  static final int RUNNING = 1_500;

  private static final int CONNECTIONS = 64;
  private static final int WAIT_MS = 1_000;
  private static final int JOB_BYTES = 1_000;
  private static final int RECORD_BYTES = 100;

  /** The Java consumer's topic has this many records for each job of the other topic. */
  private static final int RECORDS_PER_JOB = 20;

  /** No retry delay and no lock may end during a measurement. */
  private static final Map<String, String> GROUP_CONFIG =
      Map.of(
          "share.auto.offset.reset", "earliest",
          "share.retry.backoff.ms", "3600000",
          "share.record.lock.duration.ms", "3600000");

  record Rate(double perSecond, double brokerCpuMicros) {}

  private final TrialBroker broker;
  private final int jobCount;
  private final int seconds;

  /** One job per batch, as HTTP senders write them. */
  private final TrialTopic jobs;

  /** The batches of a default Java producer. */
  private final TrialTopic records;

  private int groups;

  /** A measurement ends after {@code seconds}, or when it has finished its topic. */
  QueueBacklog(TrialBroker broker, int jobCount, int seconds) throws Exception {
    this.broker = broker;
    this.jobCount = jobCount;
    this.seconds = seconds;
    this.jobs = TrialTopic.create(broker, TrialBroker.PREFIX + "jobs", 1, Map.of());
    this.records = TrialTopic.create(broker, TrialBroker.PREFIX + "records", 1, Map.of());
    byte[] job = RecordValues.value(JOB_BYTES);
    repeat(
        jobCount,
        () -> new KafkaJobClient(broker, jobs, ""),
        client -> {
          client.send(job);
          return true;
        });
    jobs.expectRecords(jobCount);
    var bytes = new ByteArraySerializer();
    try (var producer = new KafkaProducer<>(broker.kafkaConfig(Map.of()), bytes, bytes)) {
      var record =
          new ProducerRecord<byte[], byte[]>(records.name(), RecordValues.value(RECORD_BYTES));
      for (int i = 0; i < jobCount * RECORDS_PER_JOB; i++) {
        var _ = producer.send(record);
      }
    }
    records.expectRecords((long) jobCount * RECORDS_PER_JOB);
  }

  Rate httpAlone() throws Exception {
    String group = newGroup();
    return measure(() -> new HttpJobClient(broker, jobs, group), jobCount, new LongAdder());
  }

  /** A finished job separates any two retries, so that their ranges cannot merge. */
  Rate httpBesideRetries() throws Exception {
    String group = newGroup();
    int seen = 0;
    try (var consumer = consumer(jobs, group, "explicit")) {
      while (seen < 2 * RETRIES) {
        for (var job : consumer.poll(Duration.ofMillis(WAIT_MS))) {
          boolean fails = seen < 2 * RETRIES && seen % 2 == 0;
          consumer.acknowledge(job, fails ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
          seen++;
        }
        for (var error : consumer.commitSync().values()) {
          if (error.isPresent()) {
            throw error.get();
          }
        }
      }
    }
    return besideUnfinished(group, RETRIES, jobCount - seen);
  }

  Rate httpBesideRunningJobs() throws Exception {
    String group = newGroup();
    repeat(
        RUNNING,
        () -> new HttpJobClient(broker, jobs, group),
        client -> !client.take(WAIT_MS).isEmpty() && client.work(WAIT_MS, _ -> {}));
    return besideUnfinished(group, RUNNING, jobCount - 2 * RUNNING);
  }

  /** Afterwards checks that the group has indeed kept the unfinished jobs. */
  private Rate besideUnfinished(String group, int unfinished, int waiting) throws Exception {
    CommandRound.expect("unfinished jobs in " + group, unfinished + waiting, lag(group));
    var done = new LongAdder();
    Rate rate = measure(() -> new HttpJobClient(broker, jobs, group), waiting, done);
    CommandRound.expect(
        "unfinished jobs in " + group, unfinished + waiting - done.sum(), lag(group));
    return rate;
  }

  Rate kafkaSingleJobs() throws Exception {
    String group = newGroup();
    return measure(() -> new KafkaJobClient(broker, jobs, group), jobCount, new LongAdder());
  }

  /** The time begins after the first poll with records, which includes the join. */
  Rate javaConsumer() throws Exception {
    try (var consumer = consumer(records, newGroup(), "implicit")) {
      int left = jobCount * RECORDS_PER_JOB;
      while (left == jobCount * RECORDS_PER_JOB) {
        left -= consumer.poll(Duration.ofMillis(WAIT_MS)).count();
      }
      int waiting = left;
      var done = new LongAdder();
      return rate(
          done,
          () -> {
            long began = System.nanoTime();
            while (done.sum() < waiting && hasTime(began)) {
              done.add(consumer.poll(Duration.ofMillis(WAIT_MS)).count());
            }
          });
    }
  }

  private Rate measure(Callable<JobClient> connect, int waiting, LongAdder done) throws Exception {
    var left = new AtomicInteger(waiting);
    try (var clients = new JobClients<>(CONNECTIONS, connect)) {
      return rate(
          done,
          () -> {
            long began = System.nanoTime();
            clients
                .repeat(client -> {
                  if (!hasTime(began) || left.getAndDecrement() <= 0) {
                    return false;
                  }
                  done.add(client.work(WAIT_MS, _ -> {}) ? 1 : 0);
                  return true;
                })
                .join();
          });
    }
  }

  private boolean hasTime(long beganNanos) {
    return System.nanoTime() - beganNanos < SECONDS.toNanos(seconds);
  }

  private Rate rate(LongAdder done, Cost.Step work) throws Exception {
    Cost cost = Cost.of(broker, work);
    return new Rate(done.doubleValue() / cost.wall(), cost.brokerCpu() * 1e6 / done.doubleValue());
  }

  /** Runs the step this many times in all. */
  private static <C extends JobClient> void repeat(
      int times, Callable<C> connect, JobClients.Step<C> step) throws Exception {
    var left = new AtomicInteger(times);
    try (var clients = new JobClients<>(CONNECTIONS, connect)) {
      clients.repeat(client -> left.getAndDecrement() > 0 && step.run(client)).join();
    }
  }

  private KafkaShareConsumer<byte[], byte[]> consumer(TrialTopic topic, String group, String mode) {
    var config = broker.kafkaConfig(Map.of("group.id", group, "share.acknowledgement.mode", mode));
    var bytes = new ByteArrayDeserializer();
    var consumer = new KafkaShareConsumer<>(config, bytes, bytes);
    consumer.subscribe(List.of(topic.name()));
    return consumer;
  }

  private String newGroup() throws Exception {
    String group = TrialBroker.PREFIX + ++groups;
    List<AlterConfigOp> changes = new ArrayList<>();
    GROUP_CONFIG.forEach((name, value) ->
        changes.add(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    jobs.admin().incrementalAlterConfigs(Map.of(resource, changes)).all().get();
    return group;
  }

  private long lag(String group) throws Exception {
    var offsets =
        jobs.admin().listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()));
    return offsets
        .all()
        .get()
        .get(group)
        .get(new TopicPartition(jobs.name(), 0))
        .lag()
        .orElseThrow();
  }

  @Override
  public void close() {
    try (records) {
      jobs.close();
    }
  }
}
