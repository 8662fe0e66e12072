package io.minikafka.cli.group;

import io.minikafka.admin.v1.CommittedPartition;
import io.minikafka.admin.v1.OffsetClamp;
import io.minikafka.admin.v1.PartitionReset;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.io.PrintWriter;
import java.util.List;

/** What a reset does to partitions, for people and for programs. Stateless. */
final class ResetOutput {
  private ResetOutput() {}

  static void table(PrintWriter out, List<PartitionReset> resets, List<String> warnings) {
    Table table = new Table("TOPIC", "PARTITION", "OLD", "NEW", "REPLAYED", "SKIPPED", "CLAMPED");
    for (PartitionReset reset : resets) {
      table.row(
          reset.getTopic(),
          reset.getPartition(),
          reset.hasOldOffset() ? reset.getOldOffset() : "-",
          reset.hasNewOffset() ? reset.getNewOffset() : "-",
          reset.getReplayedRecords(),
          reset.getSkippedRecords(),
          clamp(reset.getClamp()).isEmpty() ? "-" : "to " + clamp(reset.getClamp()));
    }
    table.print(out);
    for (PartitionReset reset : resets) {
      for (String warning : reset.getWarningsList()) {
        out.println("%s-%d: %s".formatted(reset.getTopic(), reset.getPartition(), warning));
      }
    }
    warnings.forEach(out::println);
  }

  /**
   * Why a reset that was carried out has changed no offset, to be put behind that; empty if it is
   * for more than one reason, which are told of each partition.
   */
  static String whyNothing(String group, List<PartitionReset> resets) {
    if (resets.stream().noneMatch(PartitionReset::hasOldOffset)) {
      return ": group %s has no offsets for these partitions".formatted(group);
    }
    boolean asked = resets.stream().allMatch(reset -> reset.getWarningsList().isEmpty());
    return asked ? ": group %s is already at these offsets".formatted(group) : "";
  }

  static JsonObject json(List<PartitionReset> resets, List<String> warnings) {
    return new JsonObject()
        .put("partitions", resets, ResetOutput::partition)
        .put("warnings", warnings);
  }

  private static JsonObject partition(PartitionReset reset) {
    return JsonObject.of(reset.getTopic(), reset.getPartition())
        .putIf(reset.hasOldOffset(), "oldOffset", reset.getOldOffset())
        .putIf(reset.hasNewOffset(), "newOffset", reset.getNewOffset())
        .put("replayedRecords", reset.getReplayedRecords())
        .put("skippedRecords", reset.getSkippedRecords())
        .putNonEmpty("clampedTo", clamp(reset.getClamp()))
        .put("warnings", reset.getWarningsList());
  }

  static JsonObject committed(List<CommittedPartition> offsets) {
    return new JsonObject()
        .put(
            "offsets",
            offsets,
            offset ->
                JsonObject.of(offset.getTopic(), offset.getPartition())
                    .put("committedOffset", offset.getOffset())
                    .putNonEmpty("metadata", offset.getMetadata()));
  }

  static void committed(PrintWriter out, List<CommittedPartition> offsets) {
    if (offsets.isEmpty()) {
      return;
    }
    Table table = new Table("TOPIC", "PARTITION", "OFFSET");
    offsets.forEach(one -> table.row(one.getTopic(), one.getPartition(), one.getOffset()));
    table.print(out);
  }

  private static String clamp(OffsetClamp clamp) {
    return switch (clamp) {
      case OFFSET_CLAMP_TO_LOG_START -> "start";
      case OFFSET_CLAMP_TO_END -> "end";
      case OFFSET_CLAMP_UNSPECIFIED, UNRECOGNIZED -> "";
    };
  }
}
