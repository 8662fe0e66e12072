package io.minikafka.it.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.it.cluster.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * A queue with {@code retention.finished.ms}, to be carried through a failover. Each job fills a
 * segment, so the log starts exactly at the first job that is needed.
 */
public record CleanedQueue(String dataAddress, String httpAddress) {
  private static final TopicPartition JOBS = new TopicPartition("jobs", 0);
  private static final String JOB = "x".repeat(1_000);

  /** Leaves two jobs deleted and four waiting. */
  public void prepare() throws Exception {
    var configs = Map.of("retention.finished.ms", "0", "segment.bytes", "1024");
    try (Admin admin = admin();
        var worker = new HttpWorker(List.of(httpAddress))) {
      admin
          .createTopics(List.of(new NewTopic(JOBS.topic(), 1, (short) 1).configs(configs)))
          .all()
          .get();
      for (int i = 0; i < 6; i++) {
        worker.send(JOB);
      }
      settle(worker, "accept", "accept");
      awaitStart(admin, 2);
    }
  }

  /** The waiting jobs must have survived, and the deletion must continue up to a failed job. */
  public void verify() throws Exception {
    try (Admin admin = admin();
        var worker = new HttpWorker(List.of(httpAddress))) {
      assertEquals(2, start(admin));
      settle(worker, "accept", "accept", "reject", "accept");
      awaitStart(admin, 4);
    }
  }

  private static void settle(HttpWorker worker, String... actions) throws InterruptedException {
    for (String action : actions) {
      assertEquals(204, worker.settle(worker.next(Duration.ofSeconds(20)).orElseThrow(), action));
    }
  }

  private static void awaitStart(Admin admin, long offset) throws Exception {
    Node.await("the log start " + offset, () -> start(admin) >= offset);
    assertEquals(offset, start(admin));
  }

  private static long start(Admin admin) throws Exception {
    return admin
        .listOffsets(Map.of(JOBS, OffsetSpec.earliest()))
        .partitionResult(JOBS)
        .get()
        .offset();
  }

  private Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", dataAddress));
  }
}
