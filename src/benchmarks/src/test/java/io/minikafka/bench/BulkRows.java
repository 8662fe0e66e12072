package io.minikafka.bench;

import static io.minikafka.bench.CommandRound.expect;
import static io.minikafka.bench.CostTable.Figure.CPU;

import io.minikafka.bench.CostTable.Run;
import io.minikafka.bench.process.Writeback;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Compares the commands that move many records with kcat and tar. All read and write files. */
@NullMarked
final class BulkRows {
  private final CommandRound round;
  private final TrialBroker broker;
  private final Shell minikafka;
  private final int count;

  BulkRows(CommandRound round, int count) {
    this.round = round;
    this.broker = round.broker();
    this.minikafka = broker.minikafka();
    this.count = count;
  }

  void run() throws Exception {
    round.events().writeLines(broker.file("lines.txt"), count);
    Run kcat;
    try (var topic = TrialTopic.create(round, "kcat")) {
      kcat = produce("kcat -P", broker.kcat(), topic, "-P -t %s -K | -l lines.txt");
    }
    Run lines;
    try (var topic = TrialTopic.create(round, "lines")) {
      lines =
          produce(
              "produce of lines",
              minikafka,
              topic,
              "produce %s --key-separator | --file lines.txt");
      round.table().add(lines, kcat, CPU);
      consume(topic);
      backUp();
    }
    try (var topic = TrialTopic.create(round, "json")) {
      Run json =
          produce("produce of JSON", minikafka, topic, "produce %s --input json --file dump.json");
      round.table().add(json, lines, CPU);
    }
    broker.deleteFiles("lines.txt", "dump.json");
  }

  private Run produce(String title, Shell shell, TrialTopic topic, String arguments)
      throws Exception {
    Cost cost = measure(() -> shell.run(arguments.formatted(topic)));
    topic.expectRecords(count);
    return new Run(title, cost);
  }

  /** Leaves the records in dump.json. */
  private void consume(TrialTopic topic) throws Exception {
    if (broker.hasBucket()) {
      // Otherwise only the first consumer would download the segments.
      minikafka.run("search " + topic + " absent");
    }
    Shell kcat = broker.kcat();
    Cost baseline = measure(() -> kcat.run("-C -J -e -o beginning -t " + topic));
    expect("records from kcat", count, kcat.lastOutput().lineCount());
    Cost cost = measure(() -> minikafka.run("consume " + topic + " --output json"));
    expect("consumed records", count, minikafka.lastOutput().lineCount());
    minikafka.lastOutput().keepAs("dump.json");
    round.table().add(new Run("consume as JSON", cost), new Run("kcat -C -J", baseline), CPU);
  }

  /** tar gets the restored files, because the broker's directory also has its journal and cache. */
  private void backUp() throws Exception {
    Cost create = measure(() -> broker.superuser().run("backup create all.backup"));
    Cost restore =
        measure(() -> minikafka.run("backup restore all.backup --data-dir restored"))
            .withoutBroker();
    long intactBytes = minikafka.run("log check restored --output json").number("checkedBytes");
    if (intactBytes < bytes("lines.txt")) {
      throw new IOException("the restored logs are smaller than their records");
    }
    long restoredBytes = bytes("restored");
    Cost pack = measure(() -> broker.tar().run("-cf all.tar restored")).withoutBroker();
    broker.deleteFiles("all.backup", "restored");
    Cost unpack = measure(() -> broker.tar().run("-xf all.tar")).withoutBroker();
    expect("bytes from tar", restoredBytes, bytes("restored"));
    broker.deleteFiles("all.tar", "restored");
    round.table().add(new Run("backup create", create), new Run("tar -c", pack), CPU);
    round.table().add(new Run("backup restore", restore), new Run("tar -x", unpack), CPU);
  }

  private Cost measure(Cost.Step commands) throws Exception {
    Files.deleteIfExists(minikafka.lastOutput().file());
    Writeback.finish();
    return Cost.of(broker, commands, broker::awaitOffload);
  }

  private long bytes(String name) throws IOException {
    try (Stream<Path> files = Files.walk(broker.file(name))) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
