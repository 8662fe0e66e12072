package io.minikafka.cli.log;

import io.minikafka.Counted;
import io.minikafka.PartitionId;
import io.minikafka.cli.command.BaseCommand;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.OfflineLog;
import io.minikafka.log.OfflineLog.Step;
import io.minikafka.record.BatchMarker;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands that read segment files directly, without a broker. */
abstract class OfflineLogCommand extends BaseCommand {
  private static final String NOTE =
      "%nChanges nothing. Exits with status 1 on corruption or a read error. Stop the"
          + " broker first: an unfinished write is reported too. Use 'log verify' on a running broker.%n";

  @Command(
      name = "dump",
      description = "List the batches in log files, without a broker.",
      footer = {NOTE, "Examples:", "  minikafka log dump data"})
  static final class Dump extends OfflineLogCommand {}

  @Command(
      name = "check",
      description = "Verify every checksum in log files, without a broker.",
      footer = {NOTE, "Examples:", "  minikafka log check data"})
  static final class Check extends OfflineLogCommand {}

  @Parameters(
      paramLabel = "DIR",
      description = "A data directory, or a topic or partition directory inside one.")
  Path directory;

  private long checkedBytes;
  private long remoteBytes;
  private int findings;

  @Override
  public Integer call() throws IOException {
    Disk disk = new LocalDisk();
    List<OfflineLog.Location> logs =
        Files.isRegularFile(directory) ? List.of() : OfflineLog.find(disk, directory.toRealPath());
    if (logs.isEmpty()) {
      throw new IOException(
          "no partition logs in %s; expected a data, topic or partition directory"
              .formatted(directory));
    }
    OfflineLog.checkJournal(disk, logs.getFirst().data()).ifPresent(this::reportJournal);
    for (OfflineLog.Location log : logs) {
      try {
        OfflineLog.walk(disk, log.data(), log.id(), step -> visit(log.id(), step));
      } catch (IOException e) {
        findings++;
        String cause =
            e instanceof AccessDeniedException
                ? "permission denied: " + e.getMessage()
                : e.getMessage();
        printResult(
            json(log.id(), "unreadable").put("cause", cause),
            log.id() + " cannot be read: " + cause);
      }
    }
    if (remoteBytes > 0) {
      err()
          .println(
              "%s in the bucket not checked; use 'log verify' on a running broker."
                  .formatted(Counted.grouped(remoteBytes, "byte")));
    }
    printResult(
        new JsonObject()
            .put("checkedBytes", checkedBytes)
            .put("checkedPartitionCount", logs.size())
            .put("findingCount", findings),
        "%s of %s read: %s"
            .formatted(
                Counted.grouped(checkedBytes, "byte"),
                Counted.of(logs.size(), "partition"),
                findings == 0 ? "no problems found" : Counted.of(findings, "finding")));
    return findings == 0 ? 0 : 1;
  }

  private void reportJournal(List<String> problems) {
    err()
        .println(
            "The journal has not been replayed. After a power failure, segments may lack records that the next broker start restores.");
    for (String problem : problems) {
      findings++;
      printResult(new JsonObject().put("type", "journal").put("cause", problem), problem);
    }
  }

  private void visit(PartitionId id, Step step) {
    if (step instanceof Step.Remote) {
      remoteBytes += step.bytes();
    } else {
      checkedBytes += step.bytes();
    }
    if (step instanceof Step.Bad) {
      findings++;
    } else if (this instanceof Check) {
      return;
    }
    switch (step) {
      case Step.Batch batch -> {
        BatchMarker header = batch.marker();
        Optional<String> codec =
            batch.compression().map(type -> type.name().toLowerCase(Locale.ROOT));
        String appended = Instant.ofEpochMilli(header.appendTime()).toString();
        print(
            id,
            step,
            "batch",
            header.baseOffset(),
            header.span(),
            new JsonObject()
                .put("appendTime", appended)
                .put("logEpoch", header.logEpoch())
                .put("batchFormat", codec.isPresent() ? "kafka" : "native")
                .put("compression", codec.orElse("none"))
                .put("compacted", header.isCompacted()),
            "appended %s, epoch %d%s%s"
                .formatted(
                    appended,
                    header.logEpoch(),
                    codec.map(name -> ", Kafka format, compression " + name).orElse(""),
                    header.isCompacted() ? ", compacted" : ""));
      }
      case Step.Gap gap -> {
        String cause = gap.lost() ? "repair" : "compaction";
        print(
            id,
            step,
            "gap",
            gap.offset(),
            gap.span(),
            new JsonObject().put("cause", cause),
            "left by " + cause);
      }
      case Step.Remote remote ->
          print(
              id,
              step,
              "remote",
              remote.segmentBase(),
              remote.nextOffset() - remote.segmentBase(),
              new JsonObject().put("keyPrefix", remote.keyPrefix()),
              "in the bucket under " + remote.keyPrefix());
      case Step.Bad bad ->
          print(
              id,
              step,
              "corrupt",
              bad.from(),
              bad.to() - bad.from(),
              new JsonObject().put("cause", bad.what()),
              bad.what());
    }
  }

  private void print(
      PartitionId id,
      Step step,
      String type,
      long from,
      long span,
      JsonObject fields,
      String detail) {
    String offsets =
        span == 0 ? "at offset " + from : "offsets %d to %d".formatted(from, from + span - 1);
    printResult(
        json(id, type)
            .put("segmentBaseOffset", step.segmentBase())
            .put("position", step.position())
            .put("sizeBytes", step.bytes())
            .putRange(from, from + span)
            .putAll(fields),
        "%s segment %d position %d: %s, %s, %d bytes, %s"
            .formatted(
                id, step.segmentBase(), step.position(), type, offsets, step.bytes(), detail));
  }

  private static JsonObject json(PartitionId id, String type) {
    return new JsonObject()
        .put("topicId", id.topicId().toString())
        .put("partition", id.partition())
        .put("type", type);
  }
}
