package io.minikafka.cli.log;

import io.minikafka.Counted;
import io.minikafka.admin.v1.CopyFinding;
import io.minikafka.admin.v1.CopyOutcome;
import io.minikafka.admin.v1.LogServiceVerifyRequest;
import io.minikafka.admin.v1.LogServiceVerifyResponse;
import io.minikafka.admin.v1.OffsetRange;
import io.minikafka.admin.v1.UnreadableSegment;
import io.minikafka.admin.v1.VerifyFinding;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.option.PartitionsParameters;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.StandardOutput;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "verify",
    description = "Read logs in full and verify every checksum.",
    footer = {
      "",
      "In a cluster, it first reads every stored copy of the data and repairs bad",
      "ones. Exits with status 1 on corruption that remains, an offline partition, a",
      "read error or a storage node that does not respond.",
      "",
      "Examples:",
      "  minikafka log verify access 0",
      "  minikafka log verify"
    })
final class LogVerifyCommand extends AdminCommand {
  private static final int MIB = 1 << 20;
  private static final String CLEAR_LINE = "\r\u001b[K";

  @Mixin PartitionsParameters of;

  private boolean showsProgress;

  /** That somebody has to see to. */
  private int findings;

  private long checkedBytes;
  private int checkedPartitions;
  private long copyBytes;
  private int repairs;

  @Override
  public Integer call() throws IOException {
    LogServiceVerifyRequest.Builder request =
        LogServiceVerifyRequest.newBuilder().setTopic(of.topic());
    if (of.partition != null) {
      request.setPartition(of.partition);
    }
    showsProgress = !output.isJson() && StandardOutput.isTerminal();
    try {
      admin.logParts(stub -> stub.verify(request.build()), this::take);
    } finally {
      if (showsProgress) {
        err().print(CLEAR_LINE);
        err().flush();
      }
    }
    JsonObject json =
        new JsonObject()
            .put("checkedBytes", checkedBytes)
            .put("checkedPartitionCount", checkedPartitions)
            .put("findingCount", findings);
    String logs =
        "%s of %s read: %s"
            .formatted(
                Counted.grouped(checkedBytes, "byte"),
                Counted.of(checkedPartitions, "partition"),
                findings == 0 ? "no problems found" : Counted.of(findings, "finding"));
    if (copyBytes == 0) {
      printResult(json, logs);
    } else {
      printResult(
          json.put("checkedCopyBytes", copyBytes).put("repairedLedgerCount", repairs),
          "%s of stored copies read, %s repaired"
              .formatted(Counted.grouped(copyBytes, "byte"), Counted.of(repairs, "ledger")),
          logs);
    }
    return findings == 0 ? 0 : 1;
  }

  private boolean take(LogServiceVerifyResponse part) {
    PrintWriter err = err();
    checkedBytes = part.getCheckedBytes();
    checkedPartitions = part.getCheckedPartitionCount();
    if (showsProgress) {
      err.print(CLEAR_LINE);
    }
    copyBytes = part.getCheckedCopyBytes();
    part.getCopyFindingsList().forEach(this::print);
    for (VerifyFinding finding : part.getFindingsList()) {
      print(part, finding);
    }
    if (showsProgress) {
      err.print(progress(part));
      err.flush();
    }
    return true;
  }

  private static String progress(LogServiceVerifyResponse part) {
    if (part.getTopic().isEmpty()) {
      return "%,d MiB of stored copies".formatted(part.getCheckedCopyBytes() / MIB);
    }
    return "%,d of %,d MiB, %d of %d partitions, at %s-%d"
        .formatted(
            part.getCheckedBytes() / MIB,
            part.getTotalBytes() / MIB,
            part.getCheckedPartitionCount(),
            part.getPartitionCount(),
            part.getTopic(),
            part.getPartition());
  }

  private void print(CopyFinding finding) {
    boolean repaired = finding.getOutcome() == CopyOutcome.COPY_OUTCOME_REPAIRED;
    boolean unchecked = finding.getOutcome() == CopyOutcome.COPY_OUTCOME_UNCHECKED;
    repairs += repaired ? 1 : 0;
    findings += repaired ? 0 : 1;
    printResult(
        new JsonObject()
            .put("finding", repaired ? "repairedCopy" : unchecked ? "uncheckedCopy" : "badCopy")
            .put("ledgerId", finding.getLedgerId())
            .put("detail", finding.getDetail()),
        "ledger %d %s: %s"
            .formatted(
                finding.getLedgerId(),
                repaired ? "was repaired" : unchecked ? "was not checked" : "is not repaired",
                finding.getDetail()));
  }

  private void print(LogServiceVerifyResponse part, VerifyFinding finding) {
    JsonObject json = JsonObject.of(part.getTopic(), part.getPartition());
    String text =
        switch (finding.getFindingCase()) {
          case NEW_DAMAGE -> {
            json.put("finding", "newDamage").putAll(Formats.damageJson(finding.getNewDamage()));
            yield ": " + Formats.damage(finding.getNewDamage());
          }
          case KNOWN_DAMAGE -> {
            json.put("finding", "knownDamage").putAll(Formats.damageJson(finding.getKnownDamage()));
            yield ": %s, already known".formatted(Formats.damage(finding.getKnownDamage()));
          }
          case SKIPPED -> {
            OffsetRange range = finding.getSkipped();
            json.put("finding", "skipped").putRange(range.getFromOffset(), range.getToOffset());
            yield ": offsets %d to %d were skipped by a repair"
                .formatted(range.getFromOffset(), range.getToOffset() - 1);
          }
          case UNREADABLE -> {
            UnreadableSegment segment = finding.getUnreadable();
            json.put("finding", "unreadable")
                .put("segmentBaseOffset", segment.getBaseOffset())
                .put("cause", segment.getCause());
            yield ": segment %d cannot be read: %s"
                .formatted(segment.getBaseOffset(), segment.getCause());
          }
          case OFFLINE -> {
            json.put("finding", "offline").put("offlineReason", finding.getOffline().getReason());
            yield " is offline: " + finding.getOffline().getReason();
          }
          case FINDING_NOT_SET -> "";
        };
    if (!text.isEmpty()) {
      findings += finding.hasSkipped() ? 0 : 1;
      printResult(json, part.getTopic() + "-" + part.getPartition() + text);
    }
  }
}
