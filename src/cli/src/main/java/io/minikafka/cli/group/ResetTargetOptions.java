package io.minikafka.cli.group;

import com.google.protobuf.Empty;
import io.minikafka.admin.v1.GroupServicePlanOffsetResetRequest;
import io.minikafka.admin.v1.PartitionOffsets;
import io.minikafka.cli.option.DurationConverter;
import io.minikafka.cli.option.TimeConverter;
import io.minikafka.cli.option.WholeNumber;
import io.minikafka.cli.output.Formats;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where offsets are reset to: exactly one of these is given. */
final class ResetTargetOptions {
  @Option(names = "--to-earliest", description = "Reset to the log start offset.")
  boolean earliest;

  @Option(
      names = "--to-latest",
      description = "Reset to the end, skipping all records before any open transaction.")
  boolean latest;

  @Option(
      names = "--to-current",
      description = "Keep the committed offsets, clamped to the log. With --dry-run, exports them.")
  boolean current;

  @Option(
      names = "--to-offset",
      paramLabel = "N",
      converter = WholeNumber.Offset.class,
      description = "Reset to this offset.")
  @Nullable Long offset;

  @Option(
      names = "--to-time",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description =
          "Reset to the first record at or after TIME (2026-01-31T12:00:00Z, or 1h30m before now).")
  @Nullable Instant time;

  @Option(
      names = "--by-duration",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Reset to DURATION before now (90s, 1h30m, 7d, PT1H).")
  @Nullable Duration duration;

  @Option(
      names = "--shift-by",
      paramLabel = "±N",
      description = "Move forward by N offsets, or back if N is negative.")
  @Nullable Long shift;

  @Option(
      names = "--to-group",
      paramLabel = "OTHER",
      description = "Copy the committed offsets of another group.")
  @Nullable String group;

  @Option(
      names = "--from-file",
      paramLabel = "FILE",
      description =
          "Reset to the offsets in FILE (- for standard input): CSV rows of [group,]topic,partition,offset"
              + " with an optional header, or the JSON output of a command (for a plan, its newOffset).")
  @Nullable Path file;

  /**
   * @throws IOException if the file cannot be read, or is none
   */
  void target(GroupServicePlanOffsetResetRequest.Builder request, Consumer<String> warn)
      throws IOException {
    if (earliest) {
      request.setEarliest(Empty.getDefaultInstance());
    }
    if (latest) {
      request.setLatest(Empty.getDefaultInstance());
    }
    if (current) {
      request.setShift(0);
    }
    if (offset != null) {
      request.setOffset(offset);
    }
    if (time != null) {
      request.setTimestamp(Formats.toProto(time));
    }
    if (duration != null) {
      request.setDuration(Formats.toProto(duration));
    }
    if (shift != null) {
      request.setShift(shift);
    }
    if (group != null) {
      request.setFromGroup(group);
    }
    if (file != null) {
      request.setOffsets(
          PartitionOffsets.newBuilder()
              .addAllOffsets(OffsetFile.read(file, request.getGroup(), warn)));
    }
  }
}
