package io.minikafka.cli.topic;

import io.grpc.StatusRuntimeException;
import io.minikafka.Counted;
import io.minikafka.admin.v1.RestoredTopic;
import io.minikafka.admin.v1.SuspendedSetting;
import io.minikafka.admin.v1.TopicPoint;
import io.minikafka.admin.v1.TopicServiceGrpc.TopicServiceBlockingStub;
import io.minikafka.admin.v1.TopicServiceListPointsRequest;
import io.minikafka.admin.v1.TopicServiceRestoreResponse;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.text.Printable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes topic restores, for the command line and the console. */
public final class RestoreText {
  private RestoreText() {}

  static void warn(PrintWriter err, String undoWarning) {
    if (!undoWarning.isEmpty()) {
      err.println("warning: " + undoWarning);
    }
  }

  /**
   * The newest point of a corrupt topic from before the corruption was found. Empty also without a
   * history or if the bucket fails, which must not prevent a repair.
   */
  public static Optional<TopicPoint> lastSoundPoint(TopicServiceBlockingStub topics, String name) {
    try {
      return topics
          .listPoints(TopicServiceListPointsRequest.newBuilder().setName(name).build())
          .getPointsList()
          .stream()
          .filter(point -> !point.getDeleted() && point.getOffsetCount() > 0)
          .filter(point -> point.getProblemCount() == 0 && !point.getLacksObjects())
          .findFirst();
    } catch (StatusRuntimeException _) {
      return Optional.empty();
    }
  }

  public static String restoreAdvice(TopicPoint sound) {
    return "the recovery point of %s may still have these records; restore it under another name"
        .formatted(Formats.instant(sound.getTime()));
  }

  public static String progress(TopicServiceRestoreResponse progress) {
    return progress.getTotalBytes() == 0
        ? "Checking the recovery point"
        : "Downloaded %s of %s"
            .formatted(
                Formats.size(progress.getDownloadedBytes()),
                Formats.size(progress.getTotalBytes()));
  }

  /** A summary, and then a line for each thing that needs attention. */
  public static List<String> lines(RestoredTopic result, boolean dryRun) {
    String name = result.getTopic().getName();
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s %s as of %s: %s, %s%s"
            .formatted(
                dryRun ? "would restore" : "restored",
                name,
                Formats.instant(result.getPoint().getTime()),
                Counted.grouped(result.getTopic().getPartitionCount(), "partition"),
                Counted.grouped(result.getPoint().getOffsetCount(), "offset"),
                dryRun ? "" : ", " + Counted.grouped(result.getGroupCount(), "group")));
    if (!result.getReplacedAs().isEmpty()) {
      lines.add(
          "the topic that %s this name %s %s, with its records and its groups' offsets"
              .formatted(
                  dryRun ? "has" : "had",
                  dryRun ? "would become" : "is now",
                  result.getReplacedAs()));
    }
    result
        .getAbortedTransactionsList()
        .forEach(id -> lines.add("aborted the open transaction of " + Printable.of(id)));
    for (SuspendedSetting setting : result.getSuspendedSettingsList()) {
      var alter = new ShellCommand("topic alter", name);
      lines.add(
          "set %s=%s to keep the restored records; to undo that: minikafka %s"
              .formatted(
                  setting.getKey(),
                  setting.getValue(),
                  setting.getPreviousValue().isEmpty()
                      ? alter.option("--reset", setting.getKey())
                      : alter.option(
                          "--config", setting.getKey() + "=" + setting.getPreviousValue())));
    }
    result.getLossesList().forEach(loss -> lines.add("lost: " + loss));
    lines.addAll(result.getNotesList());
    return lines;
  }
}
