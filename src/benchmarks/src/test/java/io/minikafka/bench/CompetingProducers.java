package io.minikafka.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.frontend.kafka.DataRequests;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** The workloads of {@link BackPressure}. Each instance runs one, and describes its outcome. */
final class CompetingProducers {
  /** What happens to the broker while the producers saturate it. */
  interface Disturbance {
    void run() throws IOException, InterruptedException;
  }

  private static final String TOPIC = "t";
  private static final int RECORD_BYTES = 10_000;
  private static final int QUEUE_BYTES = 3 << 20;
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(150);

  private final String bootstrap;
  private final Optional<Certificate> tls;
  private final List<Future<?>> producers = new ArrayList<>();
  private final AtomicLong sentRecords = new AtomicLong();
  private final long startNanos;
  private volatile boolean stopped;

  CompetingProducers(String bootstrap, Optional<Certificate> tls)
      throws InterruptedException, ExecutionException {
    this.bootstrap = bootstrap;
    this.tls = tls;
    try (Admin admin = Admin.create(clientConfig())) {
      admin.createTopics(List.of(new NewTopic(TOPIC, 2, (short) 1))).all().get();
    }
    startNanos = System.nanoTime();
  }

  String sendOneRecordEach(int count, int bytes) throws InterruptedException, ExecutionException {
    for (int i = 0; i < count; i++) {
      producers.add(start(() -> kcat(bytes, "message.max.bytes=" + 2 * bytes, () -> false)));
    }
    return outcome();
  }

  /** Each request has two records, because a single one is limited to 16 MiB. */
  String sendOneRequestEach(int count, int bytes) throws InterruptedException, ExecutionException {
    ByteBuffer request = request(bytes);
    Callable<?> send =
        () -> {
          try (var socket = new KafkaSocket(bootstrap, tls, 1000)) {
            sentRecords.addAndGet(2);
            socket.send(request);
            return socket.receive();
          }
        };
    for (int i = 0; i < count; i++) {
      producers.add(start(send));
    }
    return outcome();
  }

  /** Runs 40 kcat and 40 Java producers, which fill requests of 1 MB. */
  String saturate(Disturbance disturbance)
      throws IOException, InterruptedException, ExecutionException {
    String queue = "queue.buffering.max.kbytes=" + (QUEUE_BYTES >> 10);
    for (int i = 0; i < 40; i++) {
      producers.add(start(() -> kcat(RECORD_BYTES, queue, () -> !stopped)));
      producers.add(start(() -> java(RECORD_BYTES, () -> !stopped)));
    }
    try {
      // The disturbance must meet a backlog, however long the producers take to start.
      while (sentRecords.get() * RECORD_BYTES < 60L * QUEUE_BYTES && nanos() < LIMIT_NANOS) {
        Thread.sleep(100);
      }
      disturbance.run();
    } finally {
      stopped = true;
    }
    return outcome();
  }

  /** Times a smaller and a larger request behind 100 of 900 KB, which slow down after 400 KB. */
  String sendBehindSlowRequests(int bytesPerS)
      throws IOException, InterruptedException, ExecutionException {
    ByteBuffer request = request(900_000);
    List<KafkaSocket> slow = new ArrayList<>();
    try {
      for (int i = 0; i < 100; i++) {
        var socket = new KafkaSocket(bootstrap, tls, 1000);
        slow.add(socket);
        var _ = start(() -> trickle(socket, request, bytesPerS));
      }
      Thread.sleep(500);
      Future<Long> smaller = start(() -> java(500_000, () -> false));
      Future<Long> larger = start(() -> java(1_000_000, () -> false));
      return "500 KB after %d ms, 1 MB after %d ms".formatted(smaller.get(), larger.get());
    } finally {
      for (KafkaSocket socket : slow) {
        socket.close();
      }
    }
  }

  private static int trickle(KafkaSocket socket, ByteBuffer request, int bytesPerS)
      throws IOException, InterruptedException {
    int sent = 400_000;
    socket.send(request.slice(0, sent));
    for (int step = bytesPerS / 10; step > 0 && sent + step < request.limit(); sent += step) {
      Thread.sleep(100);
      socket.send(request.slice(sent, step));
    }
    return sent;
  }

  private static ByteBuffer request(int bytes) {
    var half = DataRequests.batch("none", "x".repeat(bytes / 2));
    return KafkaSocket.encode(new DataRequests(TOPIC, Uuid.ZERO_UUID).produce(-1, half, half));
  }

  private int kcat(int bytes, String property, BooleanSupplier more)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("kcat", "-P", "-b", bootstrap, "-t", TOPIC, "-p", "0"));
    command.addAll(List.of("-X", property));
    if (tls.isPresent()) {
      command.addAll(List.of("-X", "security.protocol=SSL"));
      command.addAll(List.of("-X", "ssl.ca.location=" + tls.get().cert()));
    }
    Process kcat =
        new ProcessBuilder(command).inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE).start();
    try {
      byte[] line = ("x".repeat(bytes) + "\n").getBytes(UTF_8);
      try (OutputStream in = kcat.getOutputStream()) {
        do {
          in.write(line);
          sentRecords.incrementAndGet();
        } while (more.getAsBoolean());
      }
      if (kcat.waitFor() != 0) {
        throw new IOException("kcat exited with " + kcat.exitValue());
      }
      return 0;
    } finally {
      kcat.destroyForcibly();
    }
  }

  /** Returns the milliseconds until the last record was acknowledged. */
  private long java(int bytes, BooleanSupplier more)
      throws InterruptedException, ExecutionException {
    Map<String, Object> config = clientConfig();
    config.putAll(Map.of("batch.size", 1_000_000, "buffer.memory", QUEUE_BYTES));
    var record = new ProducerRecord<byte[], byte[]>(TOPIC, 1, null, new byte[bytes]);
    try (KafkaProducer<byte[], byte[]> producer = new KafkaClients(bootstrap).producer(config)) {
      long beginNanos = System.nanoTime();
      Future<?> last;
      do {
        last = producer.send(record);
        sentRecords.incrementAndGet();
      } while (more.getAsBoolean());
      last.get();
      return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
    }
  }

  private String outcome() throws InterruptedException, ExecutionException {
    int failed = 0;
    for (Future<?> producer : producers) {
      try {
        producer.get(LIMIT_NANOS - nanos(), TimeUnit.NANOSECONDS);
      } catch (ExecutionException | TimeoutException e) {
        System.err.println(e);
        producer.cancel(true);
        failed++;
      }
    }
    double seconds = nanos() / 1e9;
    var latest = OffsetSpec.latest();
    var ends = Map.of(new TopicPartition(TOPIC, 0), latest, new TopicPartition(TOPIC, 1), latest);
    try (Admin admin = Admin.create(clientConfig())) {
      long stored =
          admin.listOffsets(ends).all().get().values().stream().mapToLong(e -> e.offset()).sum();
      return "%.1f s; %d of %d producers failed; %d records sent, %d stored"
          .formatted(seconds, failed, producers.size(), sentRecords.get(), stored);
    }
  }

  private long nanos() {
    return System.nanoTime() - startNanos;
  }

  private Map<String, Object> clientConfig() {
    Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", bootstrap));
    tls.ifPresent(certificate -> config.putAll(certificate.kafkaClientConfig()));
    return config;
  }

  private static <T> Future<T> start(Callable<T> work) {
    var task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }
}
