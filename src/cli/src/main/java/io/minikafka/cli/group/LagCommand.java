package io.minikafka.cli.group;

import io.minikafka.admin.v1.GroupLag;
import io.minikafka.admin.v1.GroupServiceWatchLagRequest;
import io.minikafka.admin.v1.GroupServiceWatchLagResponse;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.option.DurationConverter;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.StandardOutput;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "lag",
    description = "Show or watch consumer group lag.",
    footer = {
      "",
      "LAG counts unread offsets and LAG-SECONDS is the age of the oldest record. DELETED"
          + " counts offsets deleted before they were read. Without a committed offset, LAG counts"
          + " from the first record. A dash means no commit or an offline partition. Without GROUP, all groups are shown.",
      "",
      "Examples:",
      "  minikafka lag",
      "  minikafka lag billing search --watch --interval 500ms",
      "  minikafka lag --topic orders --state stable",
      "  minikafka lag --watch --output json"
    })
public final class LagCommand extends AdminCommand {
  /** To the upper left corner, and away with what stands there. */
  private static final String CLEAR = "\u001b[H\u001b[2J";

  // The broker's own bounds.
  private static final Duration SHORTEST = Duration.ofMillis(100);
  private static final Duration LONGEST = Duration.ofHours(1);

  @Mixin GroupsParameters groups;

  @Option(
      names = "--watch",
      description = "Refresh until interrupted. With --output json, prints one object per refresh.")
  boolean watch;

  @Option(
      names = "--interval",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Refresh interval for --watch, 100ms to 1h. Default: 1s.")
  @Nullable Duration interval;

  /** Empty: all. */
  private Set<String> named = Set.of();

  /** Of the look that is coming in. */
  private final List<GroupLag> look = new ArrayList<>();

  /** Groups that were named and do not exist, when it looked last. */
  private final Set<String> missing = new TreeSet<>();

  @Override
  public Integer call() throws IOException {
    named = groups.names(spec);
    GroupServiceWatchLagRequest.Builder request =
        GroupServiceWatchLagRequest.newBuilder().addAllGroups(named);
    if (interval != null) {
      check(interval);
      request.setInterval(Formats.toProto(interval));
    }
    boolean inPlace = watch && StandardOutput.isTerminal();
    try (var _ = admin.keepConnections()) {
      admin.groupParts(!watch, stub -> stub.watchLag(request.build()), part -> take(part, inPlace));
    }
    if (!watch && !missing.isEmpty()) {
      throw CallFailedException.unknownGroups(missing);
    }
    return 0;
  }

  private void check(Duration asked) {
    if (!watch) {
      throw usageError("--interval needs --watch");
    }
    if (asked.compareTo(SHORTEST) < 0 || asked.compareTo(LONGEST) > 0) {
      throw usageError(
          "--interval is %s, must be 100 ms to 1 h".formatted(DurationConverter.inWords(asked)));
    }
  }

  /**
   * @return whether more is wanted
   */
  private boolean take(GroupServiceWatchLagResponse part, boolean inPlace) {
    part.getGroupsList().forEach(this::take);
    if (part.getMore()) {
      return true;
    }
    missing.clear();
    missing.addAll(named);
    look.forEach(group -> missing.remove(group.getGroup().getName()));
    Instant at = Formats.instant(part.getAt());
    List<GroupLag> wanted = wanted();
    if (output.isJson()) {
      GroupJson.lag(at, wanted).print();

    } else {
      print(at, wanted, inPlace);
    }
    look.clear();
    // Whoever read it may be gone.
    return watch && !System.out.checkError();
  }

  /** A group with many partitions comes in several pieces. */
  private void take(GroupLag piece) {
    boolean goesOn =
        !look.isEmpty() && look.getLast().getGroup().getName().equals(piece.getGroup().getName());
    if (goesOn) {
      GroupLag before = look.removeLast();
      look.add(before.toBuilder().addAllPartitions(piece.getPartitionsList()).build());
    } else {
      look.add(piece);
    }
  }

  private List<GroupLag> wanted() {
    List<GroupLag> wanted = new ArrayList<>();
    for (GroupLag group : look) {
      List<PartitionLag> lags = groups.wanted(group.getPartitionsList());
      boolean empty = lags.isEmpty() && !groups.wantsAllPartitions();
      if (groups.wants(group.getGroup().getState()) && !empty) {
        wanted.add(
            GroupLag.newBuilder()
                .setGroup(groups.narrowed(group.getGroup(), lags))
                .addAllPartitions(lags)
                .build());
      }
    }
    return wanted;
  }

  private void print(Instant at, List<GroupLag> wanted, boolean inPlace) {
    PrintWriter out = out();
    if (inPlace) {
      out.print(CLEAR);
    }
    if (watch) {
      out.println(at.truncatedTo(ChronoUnit.MILLIS));
    }
    if (!wanted.isEmpty()) {
      table(wanted).print(out);
    }
    if (watch) {
      missing.forEach(name -> out.println("there is no group '%s' yet".formatted(name)));
    }
    if (look.isEmpty() && named.isEmpty()) {
      (watch ? out : err()).println("there are no groups yet");
    } else if (wanted.isEmpty() && missing.isEmpty()) {
      (watch ? out : err()).println("no group matches %s".formatted(groups.asked()));
    }
    if (watch && !inPlace) {
      out.println();
    }
    out.flush();
  }

  private static LagTable table(List<GroupLag> wanted) {
    LagTable table =
        new LagTable(
            "GROUP",
            "TOPIC",
            "PARTITION",
            "COMMITTED",
            "HIGH-WATERMARK",
            "LAG",
            "LAG-SECONDS",
            "DELETED",
            "OWNER");
    for (GroupLag group : wanted) {
      for (PartitionLag lag : group.getPartitionsList()) {
        table.row(
            lag,
            group.getGroup().getName(),
            lag.getTopic(),
            lag.getPartition(),
            Formats.orDash(lag.hasCommittedOffset(), lag.getCommittedOffset()),
            Formats.orDash(lag.getOfflineReason().isEmpty(), lag.getHighWatermark()),
            Formats.orDash(lag.hasLagRecords(), lag.getLagRecords()),
            Formats.orDash(lag.hasLagTime(), Formats.seconds(lag.getLagTime())),
            lag.getDeletedUnreadRecords(),
            lag.getOwner().isEmpty() ? "-" : lag.getOwner());
      }
    }
    return table;
  }
}
