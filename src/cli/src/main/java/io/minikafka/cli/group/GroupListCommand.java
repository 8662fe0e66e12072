package io.minikafka.cli.group;

import io.minikafka.admin.v1.Group;
import io.minikafka.admin.v1.GroupLag;
import io.minikafka.admin.v1.GroupServiceListRequest;
import io.minikafka.admin.v1.GroupServiceListResponse;
import io.minikafka.admin.v1.GroupServiceWatchLagRequest;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "list",
    description = "List consumer groups and their lag.",
    footer = {
      "",
      "LAG sums all partitions of the group's topics. One without a committed offset",
      "counts from its first record. UNKNOWN counts the offline partitions.",
      "",
      "Examples:",
      "  minikafka group list",
      "  minikafka group list --topic orders",
      "  minikafka group list --state rebalancing --output json"
    })
final class GroupListCommand extends AdminCommand {
  @Option(
      names = "--state",
      paramLabel = "empty|stable|rebalancing",
      description = "Only groups in this state.")
  @Nullable WantedState state;

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      description =
          "Only groups with offsets for, or a subscription to, this topic. The totals still"
              + " cover all their topics.")
  @Nullable String topic;

  @Override
  public Integer call() throws IOException {
    List<Group> all = topic == null ? all(admin) : concernedWith(topic);
    List<Group> groups =
        all.stream().filter(group -> state == null || state.is(group.getState())).toList();
    printList(
        groups,
        GroupJson::group,
        GroupListCommand::table,
        topic == null ? noneIn(all) : noneOf(topic));
    return 0;
  }

  /** Takes one sample of all groups. A group with many partitions comes in several pieces. */
  private void forEachLag(Consumer<GroupLag> action) throws IOException {
    admin.groupParts(
        true,
        stub -> stub.watchLag(GroupServiceWatchLagRequest.getDefaultInstance()),
        part -> {
          part.getGroupsList().forEach(action);
          return part.getMore();
        });
  }

  private static Table table(List<Group> groups) {
    Table table =
        new Table(
            "GROUP",
            "STATE",
            "GENERATION",
            "ASSIGNOR",
            "MEMBERS",
            "COMMITTED",
            "LAG",
            "LAG-SECONDS",
            "UNKNOWN",
            "KIND");
    for (Group group : groups) {
      table.row(
          group.getName(),
          Formats.state(group.getState()),
          group.getGeneration(),
          Formats.orDash(!group.getAssignor().isEmpty(), group.getAssignor()),
          group.getMemberCount(),
          group.getCommittedPartitionCount(),
          group.getTotalLagRecords(),
          group.hasMaxLagTime() ? Formats.seconds(group.getMaxLagTime()) : "-",
          group.getUnknownLagPartitionCount(),
          Formats.kind(group.getKind()));
    }
    return table;
  }

  private String noneIn(List<Group> all) {
    return all.isEmpty() ? "there are no groups yet" : "no group is " + state;
  }

  private String noneOf(String topic) {
    return state == null
        ? "no group consumes %s".formatted(topic)
        : "no group that consumes %s is %s".formatted(topic, state);
  }

  /** One look at the lag of all groups knows their partitions; a list does not. */
  private List<Group> concernedWith(String topic) throws IOException {
    SequencedMap<String, Group> found = new LinkedHashMap<>();
    forEachLag(group -> {
      if (group.getPartitionsList().stream().anyMatch(lag -> lag.getTopic().equals(topic))) {
        found.put(group.getGroup().getName(), group.getGroup());
      }
    });
    if (found.isEmpty()) {
      // Or there is no such topic: that is for the broker to say.
      admin.describeTopic(topic);
    }
    return List.copyOf(found.values());
  }

  /** By name. */
  static List<String> names(AdminOption admin) throws IOException {
    return all(admin).stream().map(Group::getName).toList();
  }

  private static List<Group> all(AdminOption admin) throws IOException {
    List<Group> groups = new ArrayList<>();
    String page = "";
    do {
      GroupServiceListRequest request =
          GroupServiceListRequest.newBuilder().setPageSize(1_000).setPageToken(page).build();
      GroupServiceListResponse answer = admin.groups(stub -> stub.list(request));
      groups.addAll(answer.getGroupsList());
      page = answer.getNextPageToken();
    } while (!page.isEmpty());
    return groups;
  }
}
