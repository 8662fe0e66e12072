package io.minikafka.bench;

import io.minikafka.admin.v1.SchemaDefinition;
import io.minikafka.admin.v1.SchemaServiceRegisterRequest;
import io.minikafka.bench.load.Crew;
import io.minikafka.bench.load.Load;
import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.Spread;
import io.minikafka.bench.model.Work;
import io.minikafka.bench.process.Writeback;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.schema.SchemaClient;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.internal.SimpleRecord;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Sends the same pre-encoded batches to two brokers, one of which validates schema IDs. Each has
 * its own JVM, so that the check does not affect how the other's produce path is compiled.
 */
@Command(
    name = "validation",
    description = "Compare the produce rate with and without schema validation.")
final class ValidationCost implements Callable<Integer> {
  private static final int PARTITIONS = 12;
  private static final int CONNECTIONS = 4;
  private static final int BATCH_BYTES = 16_000;

  @Option(names = "--reps", description = "Repetitions, after one to warm up. The order rotates.")
  int reps = 6;

  @Option(names = "--mb", description = "Megabytes of values in each repetition.")
  long mb = 2_000;

  @Option(names = "--out", description = "Directory for logs and temporary data.")
  Path out = Path.of("bench-results/validation");

  @Option(names = "--program", description = "The minikafka launcher.")
  Path program = Path.of("target/minikafka");

  private record Workload(int valueBytes, String codec, boolean idInHeader) {
    Payload payload() {
      var random = new Random(1);
      var records = new SimpleRecord[BATCH_BYTES / valueBytes];
      // A new registry gives its first schema the ID 1.
      byte[] id = {0, 0, 0, 0, 1};
      for (int i = 0; i < records.length; i++) {
        byte[] incompressible = new byte[valueBytes / 2];
        random.nextBytes(incompressible);
        byte[] value =
            ByteBuffer.allocate(valueBytes)
                .put(idInHeader ? new byte[] {2} : id)
                .put(incompressible)
                .array();
        var headers = new RecordHeaders();
        if (idInHeader) {
          headers.add("__value_schema_id", id);
        }
        records[i] = new SimpleRecord(System.currentTimeMillis(), null, value, headers.toArray());
      }
      return Payload.of(codec, records);
    }
  }

  private record Sample(double mbPerSecond, double cpuSecondsPerGb) {}

  @Override
  public Integer call() throws Exception {
    Files.createDirectories(out);
    List<String> launcher = List.of(program.toAbsolutePath().toString());
    try (var off = OurSide.start("off", launcher, out, Optional.empty());
        var on = OurSide.start("on", launcher, out, Optional.empty())) {
      var admin = new AdminOption();
      admin.address = on.broker().http();
      new SchemaClient(admin)
          .register(
              SchemaServiceRegisterRequest.newBuilder()
                  .setSubject("t-value")
                  .setSchema(SchemaDefinition.newBuilder().setText("\"bytes\"")));
      System.out.println(
          "| Value bytes | Codec | ID | Off, MB/s | On, MB/s | Ratio | Off, CPU s/GB | On, CPU s/GB |\n"
              + "|---".repeat(8)
              + "|");
      for (var workload :
          List.of(
              new Workload(1000, "none", false),
              new Workload(100, "none", false),
              new Workload(100, "lz4", false),
              new Workload(100, "none", true))) {
        compare(workload, List.of(off, on));
      }
    }
    return 0;
  }

  private void compare(Workload workload, List<OurSide> sides) throws Exception {
    List<List<Sample>> samples = List.of(new ArrayList<>(), new ArrayList<>());
    for (int rep = 0; rep <= reps; rep++) {
      for (int turn = 0; turn < 2; turn++) {
        int side = (rep + turn) % 2;
        samples.get(side).add(measure(sides.get(side), side == 1, workload.payload()));
      }
    }
    double off = median(samples.get(0), Sample::mbPerSecond);
    double on = median(samples.get(1), Sample::mbPerSecond);
    System.out.printf(
        "| %d | %s | %s | %.0f | %.0f | %.2f | %.2f | %.2f |%n",
        workload.valueBytes,
        workload.codec,
        workload.idInHeader ? "header" : "prefix",
        off,
        on,
        on / off,
        median(samples.get(0), Sample::cpuSecondsPerGb),
        median(samples.get(1), Sample::cpuSecondsPerGb));
  }

  private static double median(List<Sample> samples, ToDoubleFunction<Sample> figure) {
    return Spread.of(samples.stream().skip(1).mapToDouble(figure).toArray()).median();
  }

  private Sample measure(OurSide side, boolean validates, Payload payload) throws Exception {
    new KafkaClients(side.bootstrap())
        .create(
            "t",
            PARTITIONS,
            Map.of("confluent.value.schema.validation", String.valueOf(validates)));
    var requests = EncodedProduce.requests("t", PARTITIONS, payload);
    List<Load> loads = new ArrayList<>();
    while (loads.size() < CONNECTIONS) {
      loads.add(
          new EncodedProduce(
              new KafkaSocket(
                  side.bootstrap(), Optional.empty(), EncodedProduce.MAX_RESPONSE_BYTES),
              requests,
              0));
    }
    try (var crew = new Crew(loads)) {
      crew.begin();
      Writeback.finish();
      var before = side.usage();
      Work work =
          crew.run(
              new Limit(
                  TimeUnit.MINUTES.toNanos(1),
                  mb * 1_000_000 / BATCH_BYTES * payload.batch().sizeInBytes()));
      return new Sample(
          work.valueBytes() * 1e3 / work.nanos(),
          side.usage().since(before).cpuNanos().orElse(Double.NaN) / work.valueBytes());
    } finally {
      OurSide.remove(side.broker().http(), "t");
    }
  }
}
