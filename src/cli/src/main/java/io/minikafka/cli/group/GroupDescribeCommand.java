package io.minikafka.cli.group;

import static java.util.stream.Collectors.toMap;

import io.minikafka.admin.v1.Group;
import io.minikafka.admin.v1.GroupServiceDescribeRequest;
import io.minikafka.admin.v1.GroupServiceDescribeResponse;
import io.minikafka.admin.v1.Member;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.admin.v1.Rebalance;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.Table;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "describe",
    description = "Show the members, offsets, lag and rebalances of groups, and a queue's counts.",
    footer = {
      "",
      "LAG counts unread offsets and LAG-SECONDS is the age of the oldest record. DELETED"
          + " counts offsets deleted before they were read. DELETES-IN is the time, or the"
          + " appended bytes, until retention may delete the oldest unread record. Without a"
          + " committed offset, LAG counts from START. A dash"
          + " means unknown. A queue's counts always cover all its topics.",
      "",
      "Examples:",
      "  minikafka group describe billing",
      "  minikafka group describe billing search --topic orders",
      "  minikafka group describe --all-groups --state rebalancing --output json"
    })
final class GroupDescribeCommand extends AdminCommand {
  @Mixin GroupsParameters groups;

  @Override
  public Integer call() throws IOException {
    Set<String> named = groups.names(spec);
    if (named.isEmpty() && !groups.all) {
      throw usageError("specify a GROUP or --all-groups");
    }
    try (var _ = admin.keepConnections()) {
      return describeAll(named);
    }
  }

  private int describeAll(Set<String> named) throws IOException {
    List<String> missing = new ArrayList<>();
    int shown = 0;
    for (String name : groups.all ? GroupListCommand.names(admin) : named) {
      try {
        GroupServiceDescribeResponse answer = describe(name);
        if (groups.wants(answer.getGroup().getState())) {
          show(narrowed(answer), shown++ == 0);
        }
      } catch (CallFailedException e) {
        if (!e.reason().equals(CallFailedException.UNKNOWN_GROUP)) {
          throw e;
        }
        missing.add(name);
      }
    }
    // One of all that was listed may have been deleted since.
    if (!missing.isEmpty() && !groups.all) {
      throw CallFailedException.unknownGroups(missing);
    }
    return 0;
  }

  private GroupServiceDescribeResponse describe(String name) throws IOException {
    GroupServiceDescribeRequest request =
        GroupServiceDescribeRequest.newBuilder().setGroup(name).build();
    return admin.groups(stub -> stub.describe(request));
  }

  private GroupServiceDescribeResponse narrowed(GroupServiceDescribeResponse answer) {
    List<PartitionLag> wanted = groups.wanted(answer.getPartitionsList());
    return answer.toBuilder()
        .setGroup(groups.narrowed(answer.getGroup(), wanted))
        .clearPartitions()
        .addAllPartitions(wanted)
        .build();
  }

  private void show(GroupServiceDescribeResponse answer, boolean first) {
    if (output.isJson()) {
      GroupJson.described(answer).print();
      return;
    }
    PrintWriter out = out();
    if (!first) {
      out.println();
    }
    print(answer, out);
  }

  private void print(GroupServiceDescribeResponse answer, PrintWriter out) {
    Group group = answer.getGroup();
    out.println(
        "%s is %s, generation %d, assignor %s, kind %s%s"
            .formatted(
                group.getName(),
                Formats.state(group.getState()),
                group.getGeneration(),
                orDash(group.getAssignor()),
                Formats.kind(group.getKind()),
                group.getProtocolType().isEmpty() ? "" : " (" + group.getProtocolType() + ")"));
    if (group.hasQueue()) {
      QueueOutput.print(group.getQueue(), out);
    }
    if (answer.getMembersCount() > 0) {
      out.println();
      members(answer.getMembersList()).print(out);
    }
    if (answer.getPartitionsCount() > 0) {
      out.println();
      partitions(answer).print(out);
    }
    if (answer.getRebalancesCount() > 0) {
      out.println();
      rebalances(answer.getRebalancesList()).print(out);
    }
  }

  private static Table members(List<Member> members) {
    Table table =
        new Table(
            "MEMBER",
            "INSTANCE",
            "CLIENT",
            "HOST",
            "STATE",
            "HEARD-AGO",
            "SESSION",
            "OWNS",
            "PENDING");
    for (Member member : members) {
      table.row(
          member.getId(),
          orDash(member.getInstanceId()),
          orDash(member.getClientId()),
          orDash(member.getHost()),
          Formats.state(member.getState()),
          Formats.duration(member.getSessionAge()),
          Formats.duration(member.getSessionTimeout()),
          member.getOwnedCount(),
          member.getPendingCount());
    }
    return table;
  }

  private static LagTable partitions(GroupServiceDescribeResponse answer) {
    Map<String, Member> members =
        answer.getMembersList().stream().collect(toMap(Member::getId, Function.identity()));
    LagTable table =
        new LagTable(
            "TOPIC",
            "PARTITION",
            "COMMITTED",
            "START",
            "HIGH-WATERMARK",
            "LAG",
            "LAG-SECONDS",
            "DELETED",
            "DELETES-IN",
            "OWNER",
            "CLIENT",
            "HOST");
    for (PartitionLag lag : answer.getPartitionsList()) {
      Member owner = members.getOrDefault(lag.getOwner(), Member.getDefaultInstance());
      table.row(
          lag,
          lag.getTopic(),
          lag.getPartition(),
          Formats.orDash(lag.hasCommittedOffset(), lag.getCommittedOffset()),
          Formats.orDash(lag.getOfflineReason().isEmpty(), lag.getLogStartOffset()),
          Formats.orDash(lag.getOfflineReason().isEmpty(), lag.getHighWatermark()),
          Formats.orDash(lag.hasLagRecords(), lag.getLagRecords()),
          Formats.orDash(lag.hasLagTime(), Formats.seconds(lag.getLagTime())),
          lag.getDeletedUnreadRecords(),
          deletion(lag),
          orDash(lag.getOwner()),
          orDash(owner.getClientId()),
          orDash(owner.getHost()));
    }
    return table;
  }

  private static String deletion(PartitionLag lag) {
    String time = lag.hasTimeUntilDeletion() ? Formats.duration(lag.getTimeUntilDeletion()) : "";
    String bytes = lag.hasBytesUntilDeletion() ? Formats.size(lag.getBytesUntilDeletion()) : "";
    String both = time.isEmpty() || bytes.isEmpty() ? time + bytes : time + " or " + bytes;
    return orDash(both);
  }

  private static Table rebalances(List<Rebalance> rebalances) {
    Table table = new Table("REBALANCE", "BEGAN", "TOOK", "MEMBERS", "MOVED", "WHY");
    for (Rebalance rebalance : rebalances) {
      table.row(
          rebalance.getGeneration(),
          Formats.time(rebalance.getStartedAt()),
          took(rebalance),
          rebalance.getMemberCount(),
          rebalance.getMovedPartitionCount(),
          String.join("; ", rebalance.getReasonsList()));
    }
    return table;
  }

  private static String took(Rebalance rebalance) {
    if (rebalance.hasDuration()) {
      return Formats.duration(rebalance.getDuration());
    }
    return rebalance.getSuperseded() ? "superseded" : "in progress";
  }

  private static String orDash(String text) {
    return text.isEmpty() ? "-" : text;
  }
}
