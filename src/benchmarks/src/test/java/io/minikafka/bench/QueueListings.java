package io.minikafka.bench;

import static io.minikafka.admin.v1.QueueJobState.QUEUE_JOB_STATE_FAILED;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.minikafka.admin.v1.QueueCounts;
import io.minikafka.admin.v1.QueueJob;
import io.minikafka.admin.v1.QueueJobState;
import io.minikafka.admin.v1.QueueServiceDescribeRequest;
import io.minikafka.admin.v1.QueueServiceGrpc;
import io.minikafka.admin.v1.QueueServiceGrpc.QueueServiceBlockingStub;
import io.minikafka.admin.v1.QueueServiceListJobsRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.TopicServiceListRequest;
import io.minikafka.bench.model.RecordValues;
import io.minikafka.bench.model.Spread;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Times what an operator asks a large queue, on a broker that is sized for 256 MiB. */
@NullMarked
@Command(name = "queue-listings", description = "Count and list the jobs of a large queue.")
final class QueueListings implements Callable<Integer> {
  private static final String NAME = TrialBroker.PREFIX + "queue";
  private static final int RUNNING = 200;
  private static final int RETRYING = 1_000;
  private static final int PAGE = 100;
  private static final int JOB_BYTES = 100;
  private static final int CONNECTIONS = 64;
  private static final int WAIT_MS = 1_000;

  private static final String ERROR = "550 5.1.1 the mailbox of this customer does not exist";

  @Option(names = "--waiting", description = "Waiting jobs.")
  int waiting = 1_000_000;

  @Option(names = "--failed", description = "Failed jobs, each with an error text.")
  int failed = 10_000;

  @Option(names = "--dead-letters", description = "Give the group a dead-letter topic.")
  boolean deadLetters;

  @Option(names = "--reps", description = "Repetitions after the first call.")
  int reps = 5;

  @Option(names = "--program", description = "The minikafka launcher.")
  Path program = Path.of("target/minikafka");

  @Option(names = "--out", description = "Directory for the broker's log and data.")
  Path out = Path.of("bench-results", "queue-listings");

  @Override
  public Integer call() throws Exception {
    try (var broker = TrialBroker.startSmall(program, out);
        var topic = TrialTopic.create(broker, NAME, 1, Map.of())) {
      int jobs = 2 * (failed + RETRYING) + RUNNING + waiting;
      configure(broker.minikafka());
      produce(broker, topic, jobs);
      work(broker, topic);
      ManagedChannel channel =
          ManagedChannelBuilder.forAddress(broker.http().host(), broker.http().port())
              .usePlaintext()
              .build();
      try {
        // The first measured call must not include the start of this process's gRPC client.
        TopicServiceGrpc.newBlockingStub(channel)
            .list(TopicServiceListRequest.getDefaultInstance());
        measure(QueueServiceGrpc.newBlockingStub(channel));
      } finally {
        channel.shutdownNow();
      }
    }
    return 0;
  }

  /** No retry delay and no lock may end during the run. */
  private void configure(Shell minikafka) throws Exception {
    String alter = "group alter " + NAME + " --config ";
    minikafka.run(alter + "share.retry.backoff.ms=1h --config share.record.lock.duration.ms=1h");
    if (deadLetters) {
      minikafka.run(
          "topic create dlq." + NAME + " --config errors.deadletterqueue.group.enable=true");
      minikafka.run(alter + "errors.deadletterqueue.topic.name=dlq." + NAME);
    }
  }

  private static void produce(TrialBroker broker, TrialTopic topic, int jobs) throws Exception {
    var bytes = new ByteArraySerializer();
    byte[] value = RecordValues.value(JOB_BYTES);
    try (var producer = new KafkaProducer<>(broker.kafkaConfig(Map.of()), bytes, bytes)) {
      for (int i = 0; i < jobs; i++) {
        var _ = producer.send(new ProducerRecord<>(NAME, ("order-" + i).getBytes(UTF_8), value));
      }
    }
    topic.expectRecords(jobs);
  }

  /** Every second job is accepted, so that the ranges of the others cannot merge. */
  private void work(TrialBroker broker, TrialTopic topic) throws Exception {
    int settled = 2 * (failed + RETRYING);
    var left = new AtomicInteger(settled + RUNNING);
    try (var clients =
        new JobClients<>(CONNECTIONS, () -> new HttpJobClient(broker, topic, NAME))) {
      clients
          .repeat(client -> {
            if (left.getAndDecrement() <= 0) {
              return false;
            }
            String receipt = client.take(WAIT_MS);
            long offset = client.offset();
            if (offset < settled && offset % 2 == 1) {
              client.settle(receipt, "accept", "");
            } else if (offset < settled) {
              client.settle(receipt, offset < 2L * failed ? "reject" : "release", ERROR);
            }
            return true;
          })
          .join();
    }
  }

  private void measure(QueueServiceBlockingStub queues) throws Exception {
    var describe = QueueServiceDescribeRequest.newBuilder().setGroup(NAME).build();
    var expected =
        QueueCounts.newBuilder()
            .setWaiting(waiting)
            .setRunning(RUNNING)
            .setRetrying(RETRYING)
            .setFailed(failed)
            .build();
    System.out.printf(
        "Load %.1f; milliseconds of the first call, and the median and range of %d more%n%n",
        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(), reps);
    System.out.println("| Call | First | Later |\n|---|---|---|");
    time(
        "The counts",
        () -> {
          QueueCounts counts = queues.describe(describe).getQueue().getCounts();
          if (!counts.equals(expected)) {
            throw new IllegalStateException("unexpected counts: " + counts);
          }
        });
    for (String state : List.of("waiting", "running", "retrying", "failed")) {
      var wanted = QueueJobState.valueOf("QUEUE_JOB_STATE_" + state.toUpperCase(Locale.ROOT));
      time(
          "A page of %s jobs".formatted(state),
          () -> {
            int jobs = queues.listJobs(request().setState(wanted).build()).getJobsCount();
            CommandRound.expect(state + " jobs on a page", PAGE, jobs);
          });
    }
    time(
        "The oldest failed job, by its key",
        () -> expectFailed(1, all(queues, request().setKey("order-0"))));
    long began = System.nanoTime();
    expectFailed(failed, all(queues, request().setState(QUEUE_JOB_STATE_FAILED)));
    System.out.printf(
        Locale.ROOT,
        "%nAll %,d failed jobs were listed once, with key and error, in %.1f s%n",
        failed,
        (System.nanoTime() - began) / 1e9);
  }

  private static QueueServiceListJobsRequest.Builder request() {
    return QueueServiceListJobsRequest.newBuilder().setGroup(NAME);
  }

  private static List<QueueJob> all(
      QueueServiceBlockingStub queues, QueueServiceListJobsRequest.Builder request) {
    List<QueueJob> jobs = new ArrayList<>();
    do {
      var page = queues.listJobs(request.build());
      jobs.addAll(page.getJobsList());
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    return jobs;
  }

  private static void expectFailed(int count, List<QueueJob> jobs) throws Exception {
    CommandRound.expect("listed jobs", count, jobs.size());
    long complete =
        jobs.stream()
            .filter(job -> job.getState() == QUEUE_JOB_STATE_FAILED)
            .filter(job -> job.getLastError().getText().equals(ERROR))
            .filter(job ->
                job.getRecord().getKey().getText().equals("order-" + job.getPosition().getOffset()))
            .map(QueueJob::getPosition)
            .distinct()
            .count();
    CommandRound.expect("distinct failed jobs with key and error", count, complete);
  }

  private void time(String title, Cost.Step call) throws Exception {
    double[] ms = new double[1 + reps];
    for (int i = 0; i < ms.length; i++) {
      long began = System.nanoTime();
      call.run();
      ms[i] = (System.nanoTime() - began) / 1e6;
    }
    Spread later = Spread.of(Arrays.copyOfRange(ms, 1, ms.length));
    System.out.printf(
        Locale.ROOT,
        "| %s | %,.0f | %,.0f (%,.0f to %,.0f) |%n",
        title,
        ms[0],
        later.median(),
        later.min(),
        later.max());
  }
}
