package io.minikafka.it.smallpod;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.minikafka.bucket.Azurite;
import io.minikafka.bucket.BucketServer;
import io.minikafka.bucket.Minio;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker with default settings and a 256 MiB memory limit survives demanding and stalled clients,
 * keeps serving well-behaved ones, and leaves a tenth of the limit unused. {@code
 * -Dsmallpod.seconds} sets the duration, and {@code -Dsmallpod.minio=true} or {@code
 * -Dbucket.azurite=true} adds a bucket.
 */
@Chaos
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class SmallPodIT {
  private static final Duration DURATION =
      Duration.ofSeconds(Long.getLong("smallpod.seconds", 900));
  private static final long MAX_WAIT_MS = 5_000;

  /** The rest is for the kernel's memory and for the program's mapped files. */
  private static final long MAX_ANONYMOUS_MIB = 230;

  private final Workload load = new Workload();

  private static MemoryCgroup cgroupOrSkip() {
    try {
      return new MemoryCgroup(256 << 20);
    } catch (IOException e) {
      return Assumptions.abort(e.getMessage());
    }
  }

  @Test
  void staysUpAndKeepsServing(@TempDir Path dir) throws Exception {
    runMix(dir, Optional.empty());
  }

  @Test
  void alsoWithTlsAclsSingleSignOnAndAudit(@TempDir Path dir) throws Exception {
    try (var setup = new SecureSetup(dir)) {
      runMix(dir, Optional.of(setup));
    }
  }

  private void runMix(Path dir, Optional<SecureSetup> secure) throws Exception {
    List<String> flags = secure.map(SecureSetup::flags).orElse(List.of());
    try (var bucket = startBucket(dir.resolve("bucket"));
        var cgroup = cgroupOrSkip();
        var broker = launch(cgroup, bucket, dir.resolve("data"), flags)) {
      broker.awaitReadyLine();
      var endpoints =
          new Endpoints(broker.port(), broker.httpPort(), secure.map(SecureSetup::caFile));
      if (secure.isPresent()) {
        secure.get().createUserAndAcls(endpoints);
      }
      ManagedChannel admin = endpoints.grpc(SecureSetup.USER);
      List<Throwable> failures = new ArrayList<>();
      try {
        Clients clients = new Clients(load, endpoints, admin);
        createTopics(clients);
        start(clients);
        startConsoleAndSearches(endpoints, admin);
        startSchemaClients(new RegistryClients(load, endpoints));
        long endNanos = System.nanoTime() + DURATION.toNanos();
        while (load.pause(20) && System.nanoTime() < endNanos) {
          load.max("peak anonymous MiB", cgroup.anonymousBytes() >> 20);
        }
      } finally {
        failures.addAll(load.stop());
        admin.shutdownNow();
        load.figures().forEach((name, value) -> System.out.println(name + ": " + value));
      }

      if (secure.isPresent()) {
        try {
          SecureSetup.assertAudited(
              endpoints, List.of("steady", "sink", "jobs", "wide", "large", "stalled"));
        } catch (RuntimeException | AssertionError e) {
          // The broker's exit code and output come first, because they may explain it.
          failures.add(e);
        }
      }

      int exitCode = broker.terminate();
      String output = broker.output();
      System.out.println(output);
      assertEquals(143, exitCode, output);
      assertAll(
          failures.stream()
              .map(
                  failure ->
                      () -> {
                        throw failure;
                      }));
      assertFalse(output.contains("ERROR"), output);
      assertFigures(load.figures());
    }
  }

  private static @Nullable BucketServer startBucket(Path dir) throws Exception {
    return Azurite.isSelected() || Boolean.getBoolean("smallpod.minio")
        ? Azurite.startIfSelected(dir, Minio::start)
        : null;
  }

  private static BrokerProcess launch(
      MemoryCgroup cgroup, @Nullable BucketServer bucket, Path data, List<String> flags)
      throws IOException {
    List<String> prefix = new ArrayList<>(cgroup.prefix());
    List<String> all = new ArrayList<>(flags);
    if (bucket != null) {
      prefix.addAll(0, BucketServer.env(bucket.environment()));
      all.add("--bucket=" + bucket.location("pod"));
    }
    return BrokerProcess.launchBy(prefix, data, all.toArray(String[]::new));
  }

  private static void createTopics(Clients clients) throws Exception {
    Map<String, String> large =
        Map.of(
            "max.message.bytes", "7000000",
            "segment.bytes", "67108864",
            "retention.bytes", "536870912");
    try (Admin admin = Admin.create(clients.config(Map.of()))) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("steady", 1, (short) 1),
                  new NewTopic("sink", 1, (short) 1),
                  new NewTopic("jobs", 4, (short) 1),
                  new NewTopic("wide", Clients.WIDE_PARTITIONS, (short) 1),
                  new NewTopic("large", 1, (short) 1).configs(large),
                  new NewTopic("stalled", 1, (short) 1).configs(large)))
          .all()
          .get();
      var earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
      for (String group : ShareClients.GROUPS) {
        var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        var change = new AlterConfigOp(earliest, AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
      }
    }
    try (var producer = clients.producer(Map.of("max.request.size", 7_000_000))) {
      producer.send(new ProducerRecord<>("stalled", new byte[6_000_000])).get();
    }
  }

  private void start(Clients clients) throws InterruptedException {
    load.start("steady consumer", clients::steadyConsumer);
    // The first rebalance of a group waits for more members, which is not a stall.
    awaitProgress("steady consumer joined");
    load.start("steady producer", clients::steadyProducer);
    for (String codec : List.of("gzip", "snappy", "lz4", "zstd")) {
      load.start(codec + " producer", () -> clients.largeProducer(codec));
    }
    load.start("Kafka reader", clients::largeKafkaReader);
    load.start("gRPC reader", clients::largeGrpcReader);
    load.start("wide producer", clients::wideProducer);
    for (int i = 0; i < 2; i++) {
      load.start("native reader", () -> clients.largeNativeReader(0));
      load.start("stalled native reader", clients::stalledNativeReader);
      load.start("stalled gRPC reader", clients::stalledGrpcReader);
    }
    for (int i = 0; i < 4; i++) {
      load.start("stalled Kafka reader", clients::stalledKafkaReader);
    }
    for (int i = 0; i < 8; i++) {
      load.start("sessionless reader", clients::sessionlessReader);
    }
    startShareGroups(new ShareClients(load, clients));
    load.start("throwaway groups", clients::throwawayGroups);
    load.start("throwaway transactional ids", clients::throwawayTransactionalIds);
    load.start("checkpointing sink", clients::checkpointingSink);
  }

  private void startShareGroups(ShareClients share) throws InterruptedException {
    load.start("job producer", share::jobProducer);
    for (int i = 0; i < 3; i++) {
      load.start("job worker", share::jobWorker);
    }
    load.start("wide share worker", share::wideWorker);
    load.start("large share worker", share::largeWorker);
    // The groups must exist before throwaway groups take the memory for new ones.
    awaitProgress("jobs finished");
    awaitProgress("wide records read, share");
    awaitProgress("large records read, share");
  }

  private void startConsoleAndSearches(Endpoints endpoints, ManagedChannel admin)
      throws InterruptedException {
    var console = new ConsoleClients(load, endpoints);
    load.start("console visitor", console::visitor);
    // A browser starts its streams from a page that has loaded.
    awaitProgress("console pages");
    load.start("console record browser", console::recordBrowser);
    load.start("console tail", console::liveTail);
    load.start("stalled download", console::stalledDownload);
    var searches = new SearchClients(load, admin);
    load.start("large searcher", searches::largeSearcher);
    load.start("wide searcher", searches::wideSearcher);
    load.start("stalled searcher", searches::stalledSearcher);
  }

  private void startSchemaClients(RegistryClients clients) {
    load.start("schema registrar", clients::registrar);
    load.start("schema lister", clients::lister);
    load.start("stalled schema lister", clients::stalledLister);
  }

  /** Waits until a figure is above zero, or a client has failed. */
  private void awaitProgress(String figure) throws InterruptedException {
    while (load.figures().getOrDefault(figure, 0L) == 0) {
      if (!load.pause(20)) {
        return;
      }
    }
  }

  private static void assertFigures(Map<String, Long> figures) {
    assertTrue(figures.get("peak anonymous MiB") < MAX_ANONYMOUS_MIB, figures::toString);
    for (String wait : List.of("send", "delivery", "commit", "sessionless fetch")) {
      assertTrue(figures.get("longest " + wait + " ms") <= MAX_WAIT_MS, figures::toString);
    }
    // Records from the last five seconds may be unread; the producer sends at most 20 a second.
    long unread = figures.get("steady records sent") - figures.get("steady records read");
    assertTrue(unread <= 100, figures::toString);
    // The same for jobs, at 10 a second.
    assertTrue(figures.get("jobs sent") - figures.get("jobs finished") <= 50, figures::toString);
    for (String progress :
        List.of(
            "large records read, Kafka",
            "large records read, native",
            "large records read, gRPC",
            "large records read, share",
            "large records searched",
            "wide records read",
            "wide records read, share",
            "wide records searched",
            "console pages",
            "console record lists",
            "console tail updates",
            "stalled downloads",
            "schemas registered",
            "schemas listed",
            "throwaway groups, NONE",
            "transactions")) {
      assertTrue(figures.getOrDefault(progress, 0L) > 0, () -> "no " + progress + " in " + figures);
    }
  }
}
