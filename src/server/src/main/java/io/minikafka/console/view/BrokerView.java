package io.minikafka.console.view;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.Broker;
import io.minikafka.admin.v1.BrokerDisk;
import io.minikafka.admin.v1.BrokerRole;
import io.minikafka.admin.v1.BrokerServiceDescribeRequest;
import io.minikafka.admin.v1.BrokerServiceDescribeResponse;
import io.minikafka.admin.v1.BrokerServiceGrpc;
import io.minikafka.admin.v1.ClusterServiceDescribeRequest;
import io.minikafka.admin.v1.ClusterServiceDescribeResponse;
import io.minikafka.admin.v1.ClusterServiceGrpc;
import io.minikafka.admin.v1.StorageNodeState;
import io.minikafka.broker.health.Check;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Region;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** The broker's identity, disk and settings, and the nodes of its cluster. */
public final class BrokerView {
  private static final int MAX_NODES = 100;
  private static final int CLUSTER_DEADLINE_S = 3;

  private BrokerView() {}

  /** A check that is slow because nodes are down must not hide the rest of the page. */
  static ClusterServiceDescribeResponse cluster(Request request) {
    try {
      return ClusterServiceGrpc.newBlockingStub(request.admin())
          .withDeadlineAfter(CLUSTER_DEADLINE_S, TimeUnit.SECONDS)
          .describe(ClusterServiceDescribeRequest.getDefaultInstance());
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.DEADLINE_EXCEEDED) {
        throw e;
      }
      return ClusterServiceDescribeResponse.newBuilder().setClustered(true).build();
    }
  }

  public static Page show(Request request) {
    BrokerServiceDescribeResponse broker =
        BrokerServiceGrpc.newBlockingStub(request.admin())
            .describe(BrokerServiceDescribeRequest.getDefaultInstance());
    ClusterServiceDescribeResponse cluster = cluster(request);
    Page page =
        new Page("Broker")
            .refreshing()
            .add(
                Region.stack(
                    "attention",
                    Attention.alerts(
                        request,
                        Check.BROKER,
                        Check.CLUSTER,
                        Check.DISK,
                        Check.RETENTION_HOLD,
                        Check.CERTIFICATES)))
            .add(Region.row("facts", identity(broker), storage(broker)));
    if (cluster.getClustered()) {
      page.add(
          cluster.getBucket().isEmpty()
              ? Region.row("cluster", brokers(cluster), storageNodes(cluster))
              : Region.row("cluster", brokers(cluster)));
    }
    return page.add(
        new Table<>("changed settings", broker.getChangedSettingsList())
            .title("Changed settings")
            .text("Setting", setting -> Cell.code(setting.getKey()))
            .text("Value", setting -> Cell.code(setting.getValue()))
            .text("Default", setting -> Cell.code(setting.getDefaultValue()))
            .minor()
            .text(
                "Source",
                setting ->
                    Cell.text(
                        setting.getFile().isEmpty()
                            ? words(setting.getSource(), "SOURCE_")
                            : setting.getFile()))
            .minor()
            .ifEmpty("All have their defaults, or you lack DESCRIBE_CONFIGS on the cluster.")
            .paged(request.url()));
  }

  /** A constant without its prefix, which ends with the given text. */
  private static String words(Enum<?> constant, String prefixEnd) {
    return constant
        .name()
        .replaceFirst(".*" + prefixEnd, "")
        .toLowerCase(Locale.ROOT)
        .replace('_', ' ');
  }

  private static Block identity(BrokerServiceDescribeResponse described) {
    Broker broker = described.getBroker();
    return Facts.list("Process")
        .add("Version", Cell.text(broker.getVersion()))
        .add("Cluster id", Cell.text(broker.getClusterId()))
        .add("Address", Cell.code(broker.getAddress()))
        .add("Java", Cell.text(broker.getJavaVersion()))
        .add("Started", Cell.time(broker.getStartedAt()))
        .add("Startup took", Cell.duration(described.getStart().getDuration()))
        .add(
            "TLS certificate expires",
            Cell.time(described.getCertificateExpiresAt())
                .when(described.hasCertificateExpiresAt()));
  }

  private static Block storage(BrokerServiceDescribeResponse described) {
    BrokerDisk disk = described.getDisk();
    return Facts.list("Storage")
        .add("Data directory", Cell.code(disk.getDataDirectory()))
        .add("Flush policy", Cell.text(described.getFlushPolicy()))
        .add("Logs", Cell.bytes(disk.getLogBytes()))
        .add("Not yet fsynced", Cell.bytes(disk.getUnflushedBytes()))
        .add("Free space", Cell.bytes(disk.getUsableBytes()).when(disk.hasUsableBytes()))
        .add("Volume size", Cell.bytes(disk.getFileSystemBytes()).when(disk.hasFileSystemBytes()))
        .add("Torn writes truncated", Cell.bytes(described.getStart().getCutBytes()));
  }

  private static Block brokers(ClusterServiceDescribeResponse cluster) {
    return new Table<>("brokers", cluster.getBrokersList())
        .title("Brokers")
        .text("Address", one -> Cell.code(one.getAddress()))
        .text(
            "Role",
            one ->
                Cell.badge(
                    words(one.getRole(), "ROLE_"),
                    one.getRole() == BrokerRole.BROKER_ROLE_LEADER ? Tone.GOOD : Tone.NEUTRAL))
        .number("Behind", one -> Cell.duration(one.getLagTime()))
        .ifEmpty("Check that ZooKeeper or the bucket can be reached.")
        .first(MAX_NODES);
  }

  private static Block storageNodes(ClusterServiceDescribeResponse cluster) {
    return new Table<>("storage nodes", cluster.getStorageNodesList())
        .title("Storage nodes")
        .text("Address", one -> Cell.code(one.getAddress()))
        .text(
            "State",
            one ->
                Cell.badge(
                    words(one.getState(), "STATE_"),
                    one.getState() == StorageNodeState.STORAGE_NODE_STATE_UP
                        ? Tone.GOOD
                        : Tone.BAD))
        .number("Free", one -> Cell.bytes(one.getFreeBytes()).when(one.hasFreeBytes()))
        .ifEmpty("Check that ZooKeeper can be reached.")
        .first(MAX_NODES);
  }
}
