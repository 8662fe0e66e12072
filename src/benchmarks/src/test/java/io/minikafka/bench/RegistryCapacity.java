package io.minikafka.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.bench.model.Usage;
import io.minikafka.it.fixture.RegistryHttp;
import io.minikafka.it.smallpod.MemoryCgroup;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Fills the schema registry of a small broker, and looks up random IDs over HTTP/1.1. */
@Command(
    name = "registry",
    description =
        "Measure the schema registry's capacity and lookups in a memory cgroup; needs root.")
final class RegistryCapacity implements Callable<Integer> {
  @Option(names = "--schemas", description = "Schemas of 2 KB, each in a subject of its own.")
  int schemas = 10_000;

  @Option(names = "--memory-mib", description = "The broker's memory limit.")
  long memoryMib = 256;

  @Option(names = "--connections", description = "Clients, each with one request in flight.")
  int connections = 8;

  @Option(names = "--seconds", description = "Duration of each repetition.")
  int seconds = 10;

  @Option(names = "--reps", description = "Repetitions; the first ones warm up.")
  int reps = 4;

  @Option(names = "--out", description = "Directory for the broker's log and temporary data.")
  Path out = Path.of("bench-results");

  @Option(names = "--program", description = "The minikafka launcher.")
  Path program = Path.of("target/minikafka");

  @Override
  public Integer call() throws Exception {
    System.setProperty("http.maxConnections", "" + connections);
    try (var cgroup = new MemoryCgroup(memoryMib << 20);
        OurSide side = start(cgroup);
        ExecutorService clients = Executors.newFixedThreadPool(connections)) {
      RegistryHttp http = RegistryHttp.at(side.broker().http().toString());
      int[] ids = fill(http);
      System.out.println(
          "| Run | Lookups/s | Broker CPU, µs per lookup | Anonymous memory, MiB |\n|---|---|---|---|");
      for (int rep = 1; rep <= reps; rep++) {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        Callable<Long> client = () -> lookUp(http.url(), ids, endNanos);
        Usage before = side.usage();
        long lookups = 0;
        for (Future<Long> count : clients.invokeAll(Collections.nCopies(connections, client))) {
          lookups += count.get();
        }
        double cpuMicros = side.usage().since(before).cpuNanos().orElse(Double.NaN) / 1e3;
        System.out.printf(
            "| %d | %,d | %.0f | %d |%n",
            rep, lookups / seconds, cpuMicros / lookups, cgroup.anonymousBytes() >> 20);
      }
      fetch(http.url() + "/q/metrics")
          .lines()
          .filter(line -> line.startsWith("minikafka_schema_registry"))
          .forEach(System.out::println);
    }
    return 0;
  }

  private OurSide start(MemoryCgroup cgroup) throws IOException, InterruptedException {
    List<String> launcher = new ArrayList<>(cgroup.prefix());
    launcher.add(program.toAbsolutePath().toString());
    return OurSide.start("minikafka", launcher, Files.createDirectories(out), Optional.empty());
  }

  private int[] fill(RegistryHttp http) throws IOException, InterruptedException {
    int[] ids = new int[schemas];
    long startNanos = System.nanoTime();
    for (int i = 0; i < schemas; i++) {
      ids[i] =
          http.register("team.service.topic-" + i + "-value", RegistryHttp.schema(name(i), 2048))
              .ok()
              .get("id")
              .asInt();
    }
    double elapsedS = (System.nanoTime() - startNanos) / 1e9;
    System.out.printf(
        "Registered %,d schemas in %.1f s; the listing has %,d%n",
        schemas, elapsedS, http.get("/schemas").ok().size());
    return ids;
  }

  private static String name(int number) {
    return "Record" + number + "End";
  }

  private static long lookUp(String url, int[] ids, long endNanos) throws IOException {
    long count = 0;
    for (; System.nanoTime() - endNanos < 0; count++) {
      int number = ThreadLocalRandom.current().nextInt(ids.length);
      if (!fetch(url + "/schemas/ids/" + ids[number]).contains(name(number))) {
        throw new IOException("ID " + ids[number] + " has the wrong schema");
      }
    }
    return count;
  }

  /** This client leaves the broker more CPU than HttpClient does. */
  private static String fetch(String url) throws IOException {
    try (InputStream in = URI.create(url).toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
