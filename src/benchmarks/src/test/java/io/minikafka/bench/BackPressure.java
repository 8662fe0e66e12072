package io.minikafka.bench;

import io.minikafka.bench.process.OwnBroker;
import io.minikafka.it.smallpod.MemoryCgroup;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts a small broker for each row, and reports how its {@link CompetingProducers} fare. */
@Command(
    name = "back-pressure",
    description = "Let producers compete for a small broker's memory. Needs root and cgroup v1.")
final class BackPressure implements Callable<Integer> {
  enum Row {
    DISTANT_6MB,
    DISTANT_20MB,
    CPU_LIMIT,
    PAUSES,
    STALLED,
    TRICKLING
  }

  @Option(
      names = "--rows",
      split = ",",
      description = "Of ${COMPLETION-CANDIDATES}. Distant ones need src/benchmarks/delayed.")
  List<Row> rows = List.of(Row.CPU_LIMIT, Row.PAUSES, Row.STALLED, Row.TRICKLING);

  @Option(names = "--memory-mib", split = ",", description = "The broker's memory limits.")
  List<Integer> memoryMib = List.of(256, 512);

  @Option(names = "--tls", description = "Use TLS; only for CPU_LIMIT and PAUSES.")
  boolean useTls;

  @Option(names = "--programs", split = ",", description = "The minikafka launchers to compare.")
  List<Path> programs = List.of(Path.of("target/minikafka"));

  @Option(names = "--out", description = "Directory for logs and data.")
  Path out = Path.of("bench-results", "back-pressure");

  @Override
  public Integer call() throws Exception {
    Optional<Certificate> tls = useTls ? Optional.of(Certificate.create(out)) : Optional.empty();
    for (Row row : rows) {
      for (int mib : memoryMib) {
        for (Path program : programs) {
          String result = run(row, mib, program, tls);
          double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
          System.out.printf("%s, %d MiB, %s, load %.1f%n    %s%n", row, mib, program, load, result);
        }
      }
    }
    return 0;
  }

  private String run(Row row, int mib, Path program, Optional<Certificate> tls) throws Exception {
    boolean distant = row == Row.DISTANT_6MB || row == Row.DISTANT_20MB;
    String host = distant ? "127.0.0.2" : "127.0.0.1";
    List<String> flags = new ArrayList<>(tls.map(Certificate::serveFlags).orElse(List.of()));
    flags.add("-Dminikafka.advertised-host=" + host);
    flags.add("-Dminikafka.kafka.advertise-loopback=false");
    try (var memory = new MemoryCgroup((long) mib << 20)) {
      List<String> words = new ArrayList<>(memory.prefix());
      if (row == Row.CPU_LIMIT) {
        // What Java would detect if the limit applied from the start.
        words.addAll(List.of("env", "JAVA_OPTS=-XX:ActiveProcessorCount=1"));
      }
      words.add(program.toString());
      var command = new OwnBroker.Command(words, flags, Optional.empty());
      Path log = out.resolve("broker.log");
      try (var broker = OwnBroker.start(command, out, log, tls.map(Certificate::trust))) {
        var producers = new CompetingProducers(host + ":" + broker.data().port(), tls);
        String result =
            switch (row) {
              case DISTANT_6MB -> producers.sendOneRecordEach(6, 6_000_000);
              case DISTANT_20MB -> producers.sendOneRequestEach(3, 20_000_000);
              case CPU_LIMIT -> saturateWithCpuLimit(producers, broker.pid());
              case PAUSES -> producers.saturate(() -> pauseThreeTimes(broker.pid()));
              case STALLED -> producers.sendBehindSlowRequests(0);
              case TRICKLING -> producers.sendBehindSlowRequests(20_000);
            };
        return result + "; closed: " + closes(broker, tls);
      }
    }
  }

  private static String saturateWithCpuLimit(CompetingProducers producers, long pid)
      throws Exception {
    Path root = Path.of("/sys/fs/cgroup/cpu");
    Path group = Files.createDirectory(root.resolve("minikafka-bench-" + pid));
    try {
      Files.writeString(group.resolve("cpu.cfs_quota_us"), "25000");
      Files.writeString(group.resolve("cgroup.procs"), "" + pid);
      return producers.saturate(() -> Thread.sleep(15_000));
    } finally {
      if (ProcessHandle.of(pid).isPresent()) {
        Files.writeString(root.resolve("cgroup.procs"), "" + pid);
      }
      Files.delete(group);
    }
  }

  private static void pauseThreeTimes(long pid) throws IOException, InterruptedException {
    for (int i = 0; i < 3; i++) {
      Thread.sleep(3000);
      new ProcessBuilder("sh", "-c", "kill -STOP $0; sleep 2; kill -CONT $0", "" + pid)
          .start()
          .waitFor();
    }
  }

  private static List<String> closes(OwnBroker broker, Optional<Certificate> tls)
      throws IOException, InterruptedException {
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    tls.ifPresent(certificate -> builder.sslContext(certificate.trust().context()));
    var uri = URI.create((tls.isPresent() ? "https://" : "http://") + broker.http() + "/q/metrics");
    String metric = "minikafka_connections_refused_total";
    try (HttpClient http = builder.build()) {
      return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofLines())
          .body()
          .filter(line -> line.startsWith(metric) && !line.matches(".* 0(\\.0)?"))
          .map(line -> line.substring(metric.length()))
          .toList();
    }
  }
}
