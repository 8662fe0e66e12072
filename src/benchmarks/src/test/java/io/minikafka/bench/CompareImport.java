package io.minikafka.bench;

import io.minikafka.bench.process.Writeback;
import io.minikafka.interop.KafkaInstallation;
import io.minikafka.it.smallpod.MemoryCgroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Copies one topic from Kafka into a new 256 MiB minikafka, once with each tool. */
@Command(name = "import", description = "Compare minikafka import with MirrorMaker 2.")
final class CompareImport implements Callable<Integer> {
  private static final String TOPIC = "events";
  private static final int RECORD_BYTES = 1000;

  @Option(names = "--mb", description = "Megabytes of 1,000-byte records.")
  long mb = 10_000;

  @Option(names = "--partitions", description = "Partitions of the topic.")
  int partitions = 12;

  @Option(names = "--out", description = "Directory for logs and temporary data.")
  Path out = Path.of("bench-results/import");

  @Option(names = "--program", description = "The minikafka launcher.")
  Path program = Path.of("target/minikafka");

  @Override
  public Integer call() throws Exception {
    var mirror = KafkaInstallation.resolve(Path.of("src/system-tests/programs/mirror/pom.xml"));
    try (Side source = KafkaSide.startWithDefaults(out);
        var targetLimit = new MemoryCgroup(256 << 20);
        var importerLimit = new MemoryCgroup(256 << 20)) {
      fill(new KafkaClients(source.bootstrap()));
      try (Side target = startTarget(targetLimit)) {
        String config = mirrorConfig(source, target);
        measure(
            "MirrorMaker",
            mirror.command(
                List.of("-Xms2g", "-Xmx2g", "-XX:+UseParallelGC"),
                "org.apache.kafka.connect.mirror.MirrorMaker",
                Files.writeString(out.resolve("mirror.properties"), config).toString()),
            target);
      }
      try (Side target = startTarget(targetLimit)) {
        List<String> command = launcher(importerLimit);
        command.addAll(
            List.of("import", "--from", source.bootstrap(), "--broker", target.bootstrap()));
        measure("import", new ProcessBuilder(command), target);
        command.add("--verify");
        return new ProcessBuilder(command).inheritIO().start().waitFor();
      }
    }
  }

  /** Large batches, a task per core, and none of MirrorMaker's bookkeeping. */
  private static String mirrorConfig(Side source, Side target) {
    return """
      clusters=a,b
      a.bootstrap.servers=%s
      b.bootstrap.servers=%s
      a->b.enabled=true
      topics=events
      replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
      tasks.max=%d
      emit.heartbeats.enabled=false
      emit.checkpoints.enabled=false
      emit.offset-syncs.enabled=false
      sync.topic.acls.enabled=false
      a.consumer.max.poll.records=5000
      a.consumer.receive.buffer.bytes=-1
      b.producer.batch.size=524288
      b.producer.linger.ms=20
      b.producer.max.request.size=3145728
      b.producer.buffer.memory=134217728
      b.producer.send.buffer.bytes=-1
      """
        .formatted(
            source.bootstrap(), target.bootstrap(), Runtime.getRuntime().availableProcessors());
  }

  private long records() {
    return mb * 1_000_000 / RECORD_BYTES;
  }

  private void fill(KafkaClients source) throws Exception {
    source.create(TOPIC, partitions, Map.of());
    byte[] value = new byte[RECORD_BYTES];
    new Random(1).nextBytes(value);
    try (var producer = source.producer(new HashMap<>(Map.of("batch.size", 64 << 10)))) {
      for (long i = 0; i < records(); i++) {
        var _ = producer.send(new ProducerRecord<>(TOPIC, (int) (i % partitions), null, value));
      }
    }
  }

  private List<String> launcher(MemoryCgroup limit) {
    List<String> command = new ArrayList<>(limit.prefix());
    command.add(program.toAbsolutePath().toString());
    return command;
  }

  private Side startTarget(MemoryCgroup limit) throws Exception {
    Side target = OurSide.start("minikafka", launcher(limit), out, Optional.empty());
    new KafkaClients(target.bootstrap()).create(TOPIC, partitions, Map.of());
    return target;
  }

  /** The rate counts from the first record on the target, so it excludes the tool's start. */
  private void measure(String name, ProcessBuilder command, Side target) throws Exception {
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    for (int i = 0; i < partitions; i++) {
      ends.put(new TopicPartition(TOPIC, i), OffsetSpec.latest());
    }
    Writeback.finish();
    Path log = out.resolve(name + ".log");
    long launched = System.nanoTime();
    long began = launched;
    Process tool = command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try (Admin admin = new KafkaClients(target.bootstrap()).admin()) {
      for (long copied = 0; copied < records(); ) {
        Thread.sleep(200);
        boolean alive = tool.isAlive();
        var offsets = admin.listOffsets(ends).all().get().values();
        copied = offsets.stream().mapToLong(end -> end.offset()).sum();
        began = copied == 0 ? System.nanoTime() : began;
        if (!alive && copied < records()) {
          throw new IOException(name + " ended early; see " + log);
        }
      }
      long now = System.nanoTime();
      System.out.printf(
          "%s: %,d MB at %.0f MB/s; %.1f s with its start%n",
          name, mb, mb * 1e9 / (now - began), (now - launched) / 1e9);
    } finally {
      tool.destroyForcibly().waitFor();
    }
  }
}
