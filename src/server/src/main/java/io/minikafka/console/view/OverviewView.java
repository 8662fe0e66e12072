package io.minikafka.console.view;

import static io.minikafka.security.acl.Operation.DESCRIBE;

import io.minikafka.Counted;
import io.minikafka.admin.v1.BrokerCounts;
import io.minikafka.admin.v1.BrokerSample;
import io.minikafka.admin.v1.BrokerServiceDescribeRequest;
import io.minikafka.admin.v1.BrokerServiceDescribeResponse;
import io.minikafka.admin.v1.BrokerServiceGrpc;
import io.minikafka.admin.v1.ClusterServiceDescribeResponse;
import io.minikafka.admin.v1.QueueStatus;
import io.minikafka.admin.v1.Topic;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Chart;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Region;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The first page: health, what needs attention, the last hour, and the worst lag. */
public final class OverviewView {
  private static final int ROWS = 8;

  private OverviewView() {}

  public static Page show(Request request) {
    Optional<BrokerServiceDescribeResponse> described = describe(request);
    List<Topic> topics =
        TopicViews.all(request).stream().filter(topic -> !topic.getInternal()).toList();
    // The count is absent if the coordinator is unavailable or stalls. The rest must still appear.
    boolean hasGroups = described.map(broker -> broker.getCounts().hasGroups()).orElse(true);
    List<Lag> groups = hasGroups ? Lag.ofAllGroups(request, _ -> true) : List.of();
    List<Alert> alerts = Attention.alerts(request);
    Block tables = tables(groups, hasGroups, topics);
    var page = new Page("Overview").refreshing();
    if (described.isEmpty()) {
      return page.add(
              new Alert(
                  Tone.NEUTRAL,
                  "You see what your ACLs allow. Health and charts need DESCRIBE on the cluster."))
          .add(Region.stack("attention", alerts))
          .add(tables);
    }
    BrokerServiceDescribeResponse broker = described.get();
    ClusterServiceDescribeResponse cluster = BrokerView.cluster(request);

    return page.add(tiles(broker, cluster, alerts, topics))
        .add(Region.stack("attention", alerts))
        .add(charts(broker.getHistoryList()))
        .add(tables);
  }

  private static Optional<BrokerServiceDescribeResponse> describe(Request request) {
    var describe = BrokerServiceDescribeRequest.newBuilder().setIncludeHistory(true);
    return request.access().allowsCluster(DESCRIBE)
        ? Optional.of(BrokerServiceGrpc.newBlockingStub(request.admin()).describe(describe.build()))
        : Optional.empty();
  }

  private static Facts tiles(
      BrokerServiceDescribeResponse broker,
      ClusterServiceDescribeResponse cluster,
      List<Alert> alerts,
      List<Topic> topics) {
    BrokerCounts counts = broker.getCounts();
    Tone worst = alerts.isEmpty() ? Tone.GOOD : alerts.getFirst().tone();
    long count = alerts.stream().filter(alert -> alert.tone() == worst).count();
    String health =
        switch (worst) {
          case GOOD -> "Healthy";
          case BAD -> Counted.of(count, "problem");
          case WARNING -> Counted.of(count, "warning");
          default -> "Partly checked";
        };
    return Facts.tiles()
        .add(
            "Health",
            Cell.text(health).toned(worst),
            "up " + Cell.duration(broker.getBroker().getUptime()).label())
        .add(
            "Topics",
            Cell.count(topics.size()).linkedTo(Url.of("topics")),
            Counted.grouped(topics.stream().mapToLong(Topic::getPartitionCount).sum(), "partition"))
        .add(
            "Groups",
            Cell.count(counts.getGroups()).linkedTo(Url.of("groups")).when(counts.hasGroups()))
        .add(
            "Connections",
            Cell.count(counts.getConnections()).linkedTo(Url.of("connections")),
            "of " + Cell.count(counts.getConnectionLimit()).label())
        .add(
            "Stored",
            Cell.bytes(broker.getDisk().getLogBytes()),
            cluster.hasUsableBytes() ? Cell.bytes(cluster.getUsableBytes()).label() + " free" : "");
  }

  private static Block charts(List<BrokerSample> history) {
    return Region.row(
        "charts",
        Chart.of("Throughput", "bytes-per-second", history, BrokerSample::getAt)
            .line("In", BrokerSample::getProducedBytesPerSecond)
            .line("Out", BrokerSample::getFetchedBytesPerSecond),
        Chart.of("Records", "per-second", history, BrokerSample::getAt)
            .line("In", BrokerSample::getProducedRecordsPerSecond)
            .line("Out", BrokerSample::getFetchedRecordsPerSecond),
        Chart.of("Disk", "bytes", history, BrokerSample::getAt)
            .line("Logs", BrokerSample::getLogBytes));
  }

  /** Queues with failed jobs come first. Their lag would hide those, so it is not shown. */
  private static Block tables(List<Lag> groups, boolean known, List<Topic> topics) {
    List<Lag> queues =
        Lag.furthestBehindFirst(groups.stream().filter(Lag::isQueue)).stream()
            .sorted(
                Comparator.comparing(lag -> lag.group().getQueue().getCounts().getFailed() == 0))
            .toList();
    List<Lag> others = groups.stream().filter(lag -> !lag.isQueue()).toList();
    List<Block> rows = new ArrayList<>();
    if (!queues.isEmpty()) {
      var table =
          new Table<>("queues", queues)
              .title("Queues")
              .text("Queue", lag -> Urls.groupLink(lag.name()))
              .text("State", lag -> QueueViews.state(lag.group().getQueue()));
      rows.add(QueueViews.addCounts(table, QueueStatus::getCounts).first(ROWS));
    }
    rows.add(Region.row("tables", furthestBehind(others, known), largest(topics)));
    return new Region("lists", "rows", rows);
  }

  private static Block furthestBehind(List<Lag> groups, boolean known) {
    List<Lag> behind =
        Lag.furthestBehindFirst(groups.stream().filter(lag -> lag.records().number() > 0));
    return new Table<>("lagging groups", behind)
        .title("Groups furthest behind")
        .text("Group", lag -> Urls.groupLink(lag.name()))
        .number("Lag", Lag::records)
        .number("Behind", Lag::time)
        .ifEmpty(
            known
                ? whyNoneIsBehind(groups)
                : "The groups are unavailable, so their lag is unknown.")
        .first(ROWS);
  }

  static String whyNoneIsBehind(List<Lag> groups) {
    if (groups.stream().anyMatch(Lag::isIncomplete)) {
      return "The lag in offline partitions is unknown.";
    }
    return groups.isEmpty()
        ? "A group appears when a consumer joins it."
        : "Every group has caught up.";
  }

  private static Block largest(List<Topic> topics) {
    List<Topic> largest =
        topics.stream()
            .sorted(
                Comparator.comparingLong((Topic topic) -> topic.getUsage().getSizeBytes())
                    .reversed())
            .toList();
    return new Table<>("topics", largest)
        .title("Largest topics")
        .text("Topic", topic -> Urls.topicLink(topic.getName()))
        .number("Offsets", topic -> Cell.count(topic.getUsage().getRecordCount()))
        .number("Size", topic -> Cell.bytes(topic.getUsage().getSizeBytes()))
        .ifEmpty("Create one on the Topics page, or produce to one with a Kafka client.")
        .first(ROWS);
  }
}
