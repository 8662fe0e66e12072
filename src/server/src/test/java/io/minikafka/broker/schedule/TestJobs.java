package io.minikafka.broker.schedule;

import static io.minikafka.topic.Fixtures.done;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.suite.Poll;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Writes and reads the records of a broker's schedules and targets, which have one partition. */
public record TestJobs(EmbeddedBroker broker) {
  public static final String TARGET = "schedule.target.topic";

  /** A record whose key and value may be null. */
  public record Job(String key, String value, long dueMs) {}

  /** Uses Kafka's producer, which auto-creates a missing topic. */
  public void send(String topic, Job... jobs) throws Exception {
    try (var producer = broker.producer("enable.idempotence", "false")) {
      for (Job job : jobs) {
        producer
            .send(new ProducerRecord<>(topic, 0, job.dueMs, bytes(job.key), bytes(job.value)))
            .get();
      }
    }
  }

  public List<Job> read(String topic) {
    Target log = done(new Locator(broker.data().topics()).locate(topic, 0));
    List<Job> jobs = new ArrayList<>();
    RawRecord.Visitor add =
        (_, record) ->
            jobs.add(new Job(text(record.key()), text(record.value()), record.timestamp()));
    long end = log.partition().highWatermark();
    for (long next = 0; next < end; ) {
      next = RawRecord.scan(log, next, end, add, _ -> {});
    }
    return jobs;
  }

  /** Waits until the topic has exactly these records. */
  public void await(String topic, Job... expected) throws Exception {
    new Poll(30, 10)
        .until(() -> read(topic), () -> read(topic).equals(Stream.of(expected).toList()));
  }

  public void awaitNextDue(String schedule, long dueMs) throws Exception {
    Poll.await(() -> status(schedule).nextDueMs().equals(OptionalLong.of(dueMs)));
  }

  public ScheduleStatus status(String schedule) {
    var id = broker.data().topics().topic(schedule).orElseThrow().id();
    return broker.controls().topics().scheduleStatus(id).orElseThrow();
  }

  private static byte[] bytes(String text) {
    return text == null ? null : text.getBytes(UTF_8);
  }

  private static String text(ByteBuffer bytes) {
    return bytes == null ? null : UTF_8.decode(bytes.duplicate()).toString();
  }
}
