package io.minikafka.bench;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.bench.model.RecordValues;
import io.minikafka.bench.model.Spread;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares jobs over HTTP with the same jobs over Kafka's protocol, on one broker. */
@Command(name = "http-jobs", description = "Send and work off jobs over HTTP and Kafka's protocol.")
final class HttpJobs implements Callable<Integer> {
  private static final int JOB_BYTES = 1_000;
  private static final int BATCH_JOBS = 100;
  private static final int WAIT_MS = 1_000;

  enum Protocol {
    KAFKA,
    HTTP
  }

  @Option(names = "--connections", description = "Senders, and then workers.")
  int connections = 64;

  @Option(names = "--seconds", description = "Time for each of the three measurements of a round.")
  int seconds = 10;

  @Option(names = "--warm-ups", description = "Rounds per protocol that are not counted.")
  int warmUps = 1;

  @Option(names = "--reps", description = "Rounds per protocol.")
  int reps = 3;

  @Option(names = "--ids", description = "Compare sends with and without IDs instead.")
  boolean comparesIds;

  @Option(names = "--setup", description = "The broker's setup: ${COMPLETION-CANDIDATES}.")
  TrialBroker.Setup setup = TrialBroker.Setup.PLAIN;

  @Option(names = "--program", description = "The minikafka launcher; it inherits JAVA_OPTS.")
  Path program = Path.of("target/minikafka");

  @Option(names = "--out", description = "Directory for the broker's log and data.")
  Path out = Path.of("bench-results", "http-jobs");

  private record Rate(double perSecond, double brokerCpuMicros) {}

  private record Round(Protocol protocol, Rate sends, Rate jobs, LatencySeries latency) {}

  @Override
  public Integer call() throws Exception {
    if (comparesIds) {
      compareIds();
      return 0;
    }
    List<Round> rounds = new ArrayList<>();
    try (var broker = TrialBroker.start(setup, program, out)) {
      for (int rep = -warmUps; rep < reps; rep++) {
        for (Protocol protocol : Protocol.values()) {
          Round round =
              runRound(broker, protocol, TrialBroker.PREFIX + protocol + "-" + (rep + warmUps));
          if (rep >= 0) {
            rounds.add(round);
          }
        }
      }
    }
    System.out.printf(
        "%s, %d connections, load %.1f; the median and range of %d rounds%n%n",
        setup,
        connections,
        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
        reps);
    System.out.println("| | Kafka's protocol | HTTP | Ratio |\n|---|---|---|---|");
    print("Sends/s", "%,.0f", rounds, round -> round.sends.perSecond);
    print("Broker CPU per send, µs", "%.0f", rounds, round -> round.sends.brokerCpuMicros);
    print("Finished jobs/s", "%,.0f", rounds, round -> round.jobs.perSecond);
    print("Broker CPU per job, µs", "%.0f", rounds, round -> round.jobs.brokerCpuMicros);
    print("Send to worker p50, ms", "%.2f", rounds, round -> round.latency.percentileMs(50));
    print("Send to worker p99, ms", "%.2f", rounds, round -> round.latency.percentileMs(99));
    return 0;
  }

  /** Every ID is new. In a small heap, the table of IDs is full for most of each round. */
  private void compareIds() throws Exception {
    System.out.println("| | Without IDs | With IDs | Ratio |\n|---|---|---|---|");
    try (var broker = TrialBroker.start(setup, program, out)) {
      for (int count : List.of(1, BATCH_JOBS)) {
        List<Rate> without = new ArrayList<>();
        List<Rate> with = new ArrayList<>();
        for (int rep = -warmUps; rep < reps; rep++) {
          String name = TrialBroker.PREFIX + count + "-" + (rep + warmUps);
          Rate plain = measureSends(broker, name + "-plain", count, false);
          Rate unique = measureSends(broker, name + "-ids", count, true);
          if (rep >= 0) {
            without.add(plain);
            with.add(unique);
          }
        }
        var columns = List.of(without, with);
        printRow("Jobs/s, %d per request".formatted(count), "%,.0f", columns, Rate::perSecond);
        printRow("Broker CPU per job, µs", "%.1f", columns, Rate::brokerCpuMicros);
      }
    }
  }

  private Rate measureSends(TrialBroker broker, String name, int count, boolean withIds)
      throws Exception {
    String job = "j".repeat(JOB_BYTES);
    try (var queue = new Queue(broker, Protocol.HTTP, name)) {
      Rate requests =
          queue.measure(client -> {
            ((HttpJobClient) client).send(job, count, withIds);
            return true;
          });
      return new Rate(requests.perSecond * count, requests.brokerCpuMicros / count);
    }
  }

  private Round runRound(TrialBroker broker, Protocol protocol, String name) throws Exception {
    byte[] job = RecordValues.value(JOB_BYTES);
    Rate sends;
    Rate jobs;
    try (var backlog = new Queue(broker, protocol, name + "-backlog")) {
      sends =
          backlog.measure(client -> {
            client.send(job);
            return true;
          });
      jobs = backlog.measure(client -> client.work(0, _ -> {}));
    }
    try (var idle = new Queue(broker, protocol, name + "-idle")) {
      return new Round(protocol, sends, jobs, idle.measureLatency());
    }
  }

  /** A new topic of one partition, with its connections. */
  private final class Queue implements AutoCloseable {
    private final TrialBroker broker;
    private final TrialTopic topic;
    private final JobClients<JobClient> clients;

    /** Sends while the others wait for jobs. */
    private final JobClient sender;

    Queue(TrialBroker broker, Protocol protocol, String name) throws Exception {
      this.broker = broker;
      this.topic = TrialTopic.create(broker, name, 1, Map.of());
      Callable<JobClient> connect =
          () ->
              switch (protocol) {
                case KAFKA -> new KafkaJobClient(broker, topic, name);
                case HTTP -> new HttpJobClient(broker, topic, name);
              };
      this.clients = new JobClients<>(connections, connect);
      this.sender = connect.call();
    }

    Rate measure(JobClients.Step<JobClient> step) {
      var count = new LongAdder();
      double cpuBefore = broker.cpuNanos();
      long began = System.nanoTime();
      clients
          .repeat(client -> {
            boolean done = step.run(client);
            count.add(done ? 1 : 0);
            return done && System.nanoTime() - began < SECONDS.toNanos(seconds);
          })
          .join();
      return new Rate(
          count.doubleValue() * 1e9 / (double) (System.nanoTime() - began),
          (broker.cpuNanos() - cpuBefore) / 1e3 / count.doubleValue());
    }

    /** Each job carries its due time, so a stall counts against every job that it delays. */
    LatencySeries measureLatency() throws IOException {
      int[] micros = new int[seconds * LatencySeries.PER_SECOND];
      var received = new AtomicInteger();
      CompletableFuture<?> workers =
          clients.repeat(client -> {
            client.work(
                WAIT_MS,
                job ->
                    micros[received.getAndIncrement()] =
                        (int) ((System.nanoTime() - job.getLong()) / 1000));
            return received.get() < micros.length;
          });
      byte[] job = RecordValues.value(JOB_BYTES);
      // The workers need time to join.
      long firstNanos = System.nanoTime() + SECONDS.toNanos(1);
      for (int i = 0; i < micros.length; i++) {
        long dueNanos = firstNanos + SECONDS.toNanos(i) / LatencySeries.PER_SECOND;
        while (dueNanos - System.nanoTime() > 0) {
          LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
        ByteBuffer.wrap(job).putLong(dueNanos);
        sender.send(job);
      }
      workers.join();
      return new LatencySeries("", micros);
    }

    @Override
    public void close() throws IOException {
      sender.close();
      clients.close();
      topic.close();
    }
  }

  private static void print(
      String title, String format, List<Round> rounds, ToDoubleFunction<Round> figure) {
    List<List<Round>> columns =
        Stream.of(Protocol.values())
            .map(protocol -> rounds.stream().filter(round -> round.protocol == protocol).toList())
            .toList();
    printRow(title, format, columns, figure);
  }

  private static <T> void printRow(
      String title, String format, List<List<T>> columns, ToDoubleFunction<T> figure) {
    var line = new StringBuilder("| " + title);
    List<Double> medians = new ArrayList<>();
    for (List<T> column : columns) {
      Spread spread = Spread.of(column.stream().mapToDouble(figure).toArray());
      medians.add(spread.median());
      line.append(
          String.format(
              Locale.ROOT,
              " | " + format + " (" + format + " to " + format + ")",
              spread.median(),
              spread.min(),
              spread.max()));
    }
    System.out.printf(Locale.ROOT, "%s | %.2f |%n", line, medians.getLast() / medians.getFirst());
  }
}
