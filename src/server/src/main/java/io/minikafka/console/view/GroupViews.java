package io.minikafka.console.view;

import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;
import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.GROUP;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.Counted;
import io.minikafka.admin.v1.Group;
import io.minikafka.admin.v1.GroupActions;
import io.minikafka.admin.v1.GroupServiceDeleteRequest;
import io.minikafka.admin.v1.GroupServiceDeleteResponse;
import io.minikafka.admin.v1.GroupServiceDescribeRequest;
import io.minikafka.admin.v1.GroupServiceDescribeResponse;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServiceListRequest;
import io.minikafka.admin.v1.LagSample;
import io.minikafka.admin.v1.Member;
import io.minikafka.admin.v1.MemberState;
import io.minikafka.admin.v1.OwnedPartition;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.admin.v1.QueueCounts;
import io.minikafka.admin.v1.QueueStatus;
import io.minikafka.admin.v1.QueueTopicCounts;
import io.minikafka.admin.v1.Rebalance;
import io.minikafka.broker.health.Thresholds;
import io.minikafka.cli.option.PartitionRanges;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Chart;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Region;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The list of groups, the tabs of one group, and its deletion. */
public final class GroupViews {
  static final Url GROUPS = Url.of("groups");

  /** Twelve of a Kafka consumer's automatic commits. */
  private static final long STALLED_S = 60;

  private static final int MAX_ASSIGNMENT_CHARS = 300;
  private static final int MAX_UNSTARTED = 100;

  private GroupViews() {}

  static GroupServiceGrpc.GroupServiceBlockingStub groups(Request request) {
    return GroupServiceGrpc.newBlockingStub(request.admin());
  }

  static GroupServiceDescribeResponse describe(Request request) {
    return groups(request)
        .describe(
            GroupServiceDescribeRequest.newBuilder()
                .setGroup(request.query("group"))
                .setIncludeHistory(true)
                .setIncludeActions(true)
                .build());
  }

  public static Page list(Request request) {
    List<Lag> groups = Lag.ofAllGroups(request, _ -> true);
    var page = new Page("Groups");
    page.action(Link.action("Configure a group", Url.of("groups/choose")));
    return page.refreshing()
        .add(
            table(groups, "")
                .ifEmpty(
                    "A group appears when a consumer joins it. Try: minikafka consume TOPIC --group NAME")
                .paged(request.url()))
        .add(Region.stack("unstarted", unstarted(request, groups)));
  }

  /** Lists the groups that have only configs. Empty if there are none. */
  private static List<Block> unstarted(Request request, List<Lag> started) {
    var list = GroupServiceListRequest.newBuilder().setConfigured(true).build();
    Set<String> known = started.stream().map(Lag::name).collect(Collectors.toSet());
    List<String> names =
        groups(request).list(list).getConfigured().getNamesList().stream()
            .filter(name -> !known.contains(name) && request.may(DESCRIBE_CONFIGS, GROUP, name))
            .toList();
    var table =
        new Table<>("configured groups", names)
            .title("Configured groups without members or offsets")
            .text("Name", name -> Cell.text(name).linkedTo(Urls.group(name, "configs")));
    return names.isEmpty() ? List.of() : List.of(table.first(MAX_UNSTARTED));
  }

  /**
   * @param topic the one whose jobs are counted; empty for all
   */
  static Table<Lag> table(List<Lag> groups, String topic) {
    boolean hasQueues = groups.stream().anyMatch(Lag::isQueue);
    Table<Lag> table =
        new Table<>("groups", groups)
            .text("Name", lag -> Urls.groupLink(lag.name()))
            .text("State", lag -> state(lag.group()));
    if (hasQueues) {
      QueueViews.addCounts(table, queue -> counts(queue, topic));
    } else {
      table.minor();
    }
    if (groups.isEmpty() || !groups.stream().allMatch(Lag::isQueue)) {
      table
          .text("Protocol", lag -> Cell.text(Formats.kind(lag.group().getKind())))
          .minor()
          .number("Members", lag -> Cell.count(lag.group().getMemberCount()).when(!lag.isQueue()))
          .minor()
          .number("Lag", lag -> lag.records().when(!lag.isQueue()));
    }
    return table
        .number("Behind", Lag::time)
        .number("Unread deleted in", Lag::untilDeletion)
        .minor();
  }

  private static QueueCounts counts(QueueStatus queue, String topic) {
    return queue.getTopicsList().stream()
        .filter(one -> one.getTopic().equals(topic))
        .map(QueueTopicCounts::getCounts)
        .findFirst()
        .orElse(topic.isEmpty() ? queue.getCounts() : QueueCounts.getDefaultInstance());
  }

  private static Cell state(Group group) {
    if (group.hasQueue()) {
      return QueueViews.state(group.getQueue());
    }
    Tone tone =
        switch (group.getState()) {
          case GROUP_STATE_STABLE -> Tone.GOOD;
          case GROUP_STATE_REBALANCING -> Tone.WARNING;
          default -> Tone.NEUTRAL;
        };
    return Cell.badge(Formats.state(group.getState()), tone);
  }

  /** The heading, actions and tabs that all views of a group share. */
  static Page page(Request request, GroupServiceDescribeResponse described) {
    String name = described.getGroup().getName();
    Page page = new Page(name).under("Groups", GROUPS).badge(state(described.getGroup()));
    // A search for a key reads the queue's topics, which is too costly to repeat.
    if (request.query("key").isEmpty()) {
      page.refreshing();
    }
    if (described.getGroup().hasQueue()) {
      page.tab("Jobs", Urls.group(name, "jobs")).tab("Partitions", Urls.group(name, "partitions"));
      QueueActions.addTo(page, described);
    } else {
      page.tab("Lag", Urls.group(name, "lag"));
    }
    page.tab("Members", Urls.group(name, "members"));
    page.tab("Rebalances", Urls.group(name, "rebalances"));
    GroupActions possible = described.getActions();
    page.tab("Configs", Urls.group(name, "configs"));
    if (described.getPartitionsList().stream()
        .anyMatch(one -> ResetActions.mayReset(request, name, one.getTopic()))) {
      page.action(Link.action("Reset offsets", Urls.group(name, "reset")));
    }
    if (possible.getUndoOffsetReset()) {
      page.action(Link.action("Undo reset", Urls.group(name, "undo")));
    }
    if (possible.getDelete()) {
      page.action(Link.action("Delete group", Urls.group(name, "delete")).dangerous());
    }
    return page;
  }

  /** Links lead here without knowing the kind of their group. */
  public static Response lag(Request request) {
    GroupServiceDescribeResponse described = describe(request);
    return described.getGroup().hasQueue()
        ? new Response.Redirect(QueueActions.home(request), "")
        : partitions(request, described);
  }

  public static Page partitions(Request request) {
    return partitions(request, describe(request));
  }

  private static Page partitions(Request request, GroupServiceDescribeResponse described) {
    Group group = described.getGroup();
    List<Alert> problems = problems(described);
    stalled(request, described).filter(_ -> !group.hasQueue()).ifPresent(problems::add);
    return page(request, described)
        .add(
            group.hasQueue()
                ? QueueViews.addCounts(Facts.tiles(), group)
                : tiles(group, Lag.of(group, described.getPartitionsList())))
        .add(Region.stack("problems", problems))
        .add(charts(described.getLagHistoryList()))
        .add(partitionTable(request, described).paged(request.url()));
  }

  static Facts tiles(Group group, Lag total) {
    String deletionNote =
        total.untilDeletion().equals(Cell.NONE)
            ? "nothing unread is due to expire"
            : "by retention.ms";
    return Facts.tiles()
        .add(
            "Lag",
            total.records(),
            total.isExact() ? "unread offsets" : "includes partitions with no commit")
        .add("Behind", total.time(), "age of the oldest unread record")
        .add("Unread deleted in", total.untilDeletion(), deletionNote)
        .add(
            "Members",
            Cell.count(group.getMemberCount()),
            Formats.kind(group.getKind()) + " protocol");
  }

  static List<Alert> problems(GroupServiceDescribeResponse described) {
    List<PartitionLag> partitions = described.getPartitionsList();
    Lag total = Lag.of(described.getGroup(), partitions);
    List<Alert> alerts = new ArrayList<>();
    if (total.deletedUnread() > 0) {
      alerts.add(
          new Alert(
              Tone.WARNING,
              "This group missed %s, deleted before it read them. Reset it to the earliest offset to read the rest."
                  .formatted(RecordCount.upTo(total.deletedUnread()))));
    }
    long now = System.currentTimeMillis() / 1000;
    partitions.stream()
        .filter(PartitionLag::hasBlockingTransaction)
        .filter(one ->
            now - one.getBlockingTransaction().getStartedAt().getSeconds()
                >= Thresholds.BLOCKING_TRANSACTION_S)
        .findFirst()
        .ifPresent(one ->
            alerts.add(
                new Alert(
                    Tone.WARNING,
                    "An open transaction stops read_committed consumers at offset %d of %s partition %d."
                        .formatted(
                            one.getBlockingTransaction().getLastStableOffset(),
                            one.getTopic(),
                            one.getPartition()),
                    Link.to("Transactions", Url.of("transactions").with("sort", "-open-for")))));
    return alerts;
  }

  /** Points to the partition with unread records in which the group has waited longest. */
  static Optional<Alert> stalled(Request request, GroupServiceDescribeResponse described) {
    Group group = described.getGroup();
    long now = System.currentTimeMillis() / 1000;
    ToLongFunction<PartitionLag> waited =
        one -> Math.min(one.getLagTime().getSeconds(), now - one.getCommittedAt().getSeconds());
    return described.getPartitionsList().stream()
        .filter(one -> nextRecord(request, group, one).isPresent())
        .filter(one -> !one.hasBlockingTransaction() && waited.applyAsLong(one) >= STALLED_S)
        .max(Comparator.comparing(PartitionLag::hasCommittedOffset).thenComparingLong(waited))
        .map(one ->
            new Alert(
                one.hasCommittedOffset() ? Tone.WARNING : Tone.NEUTRAL,
                whyStalled(group, one, Duration.ofSeconds(waited.applyAsLong(one))),
                Link.to("Show the record", nextRecord(request, group, one).orElseThrow())));
  }

  /** Without a commit, the broker cannot tell a failing consumer from one that began at the end. */
  private static String whyStalled(Group group, PartitionLag lag, Duration waited) {
    String position =
        "offset %d of %s partition %d for %s"
            .formatted(
                Lag.position(lag),
                lag.getTopic(),
                lag.getPartition(),
                Cell.duration(Formats.toProto(waited)).label());
    String fact =
        lag.hasCommittedOffset()
            ? "The group has stayed at %s. "
            : "The group has not committed %s. ";
    String cause =
        lag.hasCommittedOffset()
            ? "Its consumer may be failing on that record."
            : "That is normal if its consumer started at the latest offset or does not commit. Otherwise, check that record.";
    return fact.formatted(position)
        + (group.getMemberCount() == 0 ? "No consumer is running." : cause);
  }

  /** The page of the record that the group reads next; empty if there is none to show. */
  private static Optional<Url> nextRecord(Request request, Group group, PartitionLag lag) {
    return lag.getLagRecords() > 0 && request.may(READ, TOPIC, lag.getTopic())
        ? Optional.of(
            Urls.topic(lag.getTopic(), "/records/next")
                .with("partition", lag.getPartition())
                .with("from", Lag.position(lag))
                .with("group", group.getName()))
        : Optional.empty();
  }

  private static Block charts(List<LagSample> history) {
    return Region.row(
        "charts",
        Chart.of("Lag in offsets", "count", history, LagSample::getAt)
            .line("Unread", LagSample::getLagRecords),
        Chart.of("Lag in time", "seconds", history, LagSample::getAt)
            .line("Behind", sample -> sample.getLagTime().getSeconds()));
  }

  private static Table<PartitionLag> partitionTable(
      Request request, GroupServiceDescribeResponse described) {
    Group group = described.getGroup();
    Map<String, String> clients = new HashMap<>();
    described.getMembersList().stream()
        .filter(member -> !member.getClientId().isEmpty())
        .forEach(member -> clients.put(member.getId(), member.getClientId()));
    Table<PartitionLag> table =
        new Table<>("partitions", described.getPartitionsList())
            .text("Topic", one -> Urls.topicLink(one.getTopic()))
            .number("Partition", one -> Cell.id(one.getPartition()))
            .text(
                "Consumer", one -> Cell.text(clients.getOrDefault(one.getOwner(), one.getOwner())))
            .minor()
            .number("Committed", one -> committed(request, group, one))
            .number("High watermark", one -> Cell.id(one.getHighWatermark()))
            .minor()
            .number(
                group.hasQueue() ? "Unfinished" : "Lag",
                one ->
                    one.getOfflineReason().isEmpty()
                        ? Lag.of(group, List.of(one)).records()
                        : Cell.badge("offline", Tone.BAD))
            .number("Behind", one -> Lag.of(group, List.of(one)).time())
            .minor()
            .number("Unread deleted in", one -> Lag.of(group, List.of(one)).untilDeletion())
            .minor();
    if (group.hasTotalInFlightRecords()) {
      table.number("Running", one -> Cell.count(one.getInFlightRecords()));
      table.number("Retrying", one -> Cell.count(one.getDelayedRecords()));
    }
    return table
        .actions(one -> actions(group, one))
        .ifEmpty("They appear when a member subscribes to a topic that you may see.");
  }

  private static Cell committed(Request request, Group group, PartitionLag lag) {
    Cell offset =
        lag.hasCommittedOffset()
            ? Cell.id(lag.getCommittedOffset())
            : Cell.text("no commit").toned(Tone.MUTED);
    return nextRecord(request, group, lag).map(offset::linkedTo).orElse(offset);
  }

  private static Cell actions(Group group, PartitionLag lag) {
    if (!lag.getOfflineReason().isEmpty()) {
      return Cell.actions();
    }
    Link reset =
        Link.action(
            "Reset",
            Urls.group(group.getName(), "reset")
                .with("topic", lag.getTopic())
                .with("partitions", lag.getPartition()));
    return lag.getLagRecords() > 0 && SkipActions.appliesTo(group)
        ? Cell.actions(
            Link.action(
                "Skip record",
                SkipActions.url(group.getName(), lag.getTopic(), lag.getPartition())),
            reset)
        : Cell.actions(reset);
  }

  public static Page members(Request request) {
    GroupServiceDescribeResponse described = describe(request);
    Page page = page(request, described);
    if (described.getGroup().hasQueue()) {
      page.add(QueueViews.addCounts(Facts.tiles(), described.getGroup()));
      page.add(new Alert(Tone.NEUTRAL, "All HTTP workers of a topic share one member."));
    }
    return page.add(
        new Table<>("members", described.getMembersList())
            .text("Client", member -> Cell.text(member.getClientId()))
            .text("State", GroupViews::state)
            .text("Host", member -> Cell.code(member.getHost()))
            .minor()
            .text("Partitions", GroupViews::assignment)
            .text("Member id", member -> Cell.code(member.getId()))
            .minor()
            .text("Instance id", member -> Cell.text(member.getInstanceId()))
            .minor()
            .number("Last seen", member -> Cell.duration(member.getSessionAge()))
            .minor()
            .ifEmpty("No consumer of this group is running. Its offsets are kept.")
            .paged(request.url()));
  }

  /** Such as {@code orders:0-3,7 payments:1}, which {@code group reset --topic} reads. */
  private static Cell assignment(Member member) {
    Map<String, List<Integer>> byTopic = new TreeMap<>();
    for (OwnedPartition owned : member.getOwnedList()) {
      byTopic.computeIfAbsent(owned.getTopic(), _ -> new ArrayList<>()).add(owned.getPartition());
    }
    var text = new StringJoiner(" ");
    byTopic.forEach((topic, numbers) -> text.add(topic + ":" + PartitionRanges.format(numbers)));
    if (member.getPendingCount() > 0) {
      text.add("(waiting for %d more)".formatted(member.getPendingCount()));
    }
    return Cell.code(
        text.length() <= MAX_ASSIGNMENT_CHARS
            ? text.toString()
            : "%s… (%s)"
                .formatted(
                    text.toString().substring(0, MAX_ASSIGNMENT_CHARS),
                    Counted.grouped(member.getOwnedCount(), "partition")));
  }

  private static Cell state(Member member) {
    boolean live = member.getState() == MemberState.MEMBER_STATE_LIVE;
    return Cell.badge(Formats.state(member.getState()), live ? Tone.GOOD : Tone.WARNING);
  }

  public static Page rebalances(Request request) {
    GroupServiceDescribeResponse described = describe(request);
    return page(request, described)
        .add(
            new Table<Rebalance>("rebalances", described.getRebalancesList())
                .text("Started", one -> Cell.time(one.getStartedAt()))
                .text("Reasons", one -> Cell.text(String.join("; ", one.getReasonsList())))
                .number("Generation", one -> Cell.id(one.getGeneration()))
                .minor()
                .number("Members", one -> Cell.count(one.getMemberCount()))
                .minor()
                .number("Moved partitions", one -> Cell.count(one.getMovedPartitionCount()))
                .minor()
                .number("Took", one -> Cell.duration(one.getDuration()).when(one.hasDuration()))
                .ifEmpty("One appears when a member joins or leaves.")
                .paged(request.url()));
  }

  public static Dialog askDelete(Request request) {
    String name = request.query("group");
    GroupServiceDeleteResponse validated = delete(request, true);
    String offsets = Counted.grouped(validated.getOffsetsCount(), "committed offset");
    return new Dialog("Delete group " + name + "?", Urls.group(name, "lag"))
        .text(
            "This deletes %s. %s It cannot be undone."
                .formatted(
                    describe(request).getGroup().hasQueue() ? "the state of its jobs" : offsets,
                    validated.getWarningsCount() == 0
                        ? "Its consumers then start where their reset policy says."
                        : String.join(" ", validated.getWarningsList())))
        .command(new ShellCommand("group delete", name))
        .carry("offsets", validated.getOffsetsDigest())
        .destroy("Delete group");
  }

  public static Response delete(Request request) {
    var _ = delete(request, false);
    return new Response.Redirect(GROUPS, "Deleted group " + request.query("group") + ".");
  }

  private static GroupServiceDeleteResponse delete(Request request, boolean validateOnly) {
    var delete = GroupServiceDeleteRequest.newBuilder().setGroup(request.query("group"));
    if (!validateOnly) {
      delete.setExpectedOffsetsDigest(request.field("offsets"));
    }
    return groups(request).delete(delete.setValidateOnly(validateOnly).build());
  }
}
