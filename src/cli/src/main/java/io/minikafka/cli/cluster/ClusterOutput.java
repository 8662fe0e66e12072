package io.minikafka.cli.cluster;

import io.minikafka.Counted;
import io.minikafka.admin.v1.ClusterBroker;
import io.minikafka.admin.v1.ClusterServiceDescribeResponse;
import io.minikafka.admin.v1.LedgerTotal;
import io.minikafka.admin.v1.StorageNode;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.io.PrintWriter;
import java.util.Locale;

/** A cluster's status as tables and as JSON. */
final class ClusterOutput {
  private ClusterOutput() {}

  static void print(ClusterServiceDescribeResponse status, PrintWriter out) {
    facts(status).print(out);
    if (status.getBrokersCount() > 0) {
      Table brokers = new Table("BROKER", "ROLE", "LAG-SECONDS", "VERSION");
      for (ClusterBroker one : status.getBrokersList()) {
        brokers.row(
            one.getAddress(),
            role(one),
            Formats.seconds(one.getLagTime()),
            Formats.orDash(!one.getVersion().isEmpty(), one.getVersion()));
      }
      out.println();
      brokers.print(out);
    }
    if (status.getStorageNodesCount() > 0) {
      Table nodes = new Table("STORAGE-NODE", "STATE", "ZOOKEEPER", "FREE", "CAPACITY");
      for (StorageNode one : status.getStorageNodesList()) {
        nodes.row(
            one.getAddress(),
            state(one),
            one.getZookeeper() ? "yes" : "no",
            Formats.orDash(one.hasFreeBytes(), Formats.size(one.getFreeBytes())),
            Formats.orDash(one.hasCapacityBytes(), Formats.size(one.getCapacityBytes())));
      }
      out.println();
      nodes.print(out);
    }
  }

  private static Table facts(ClusterServiceDescribeResponse status) {
    Table facts = new Table("CLUSTER", status.getClusterId());
    if (!status.getClustered()) {
      facts.row("state", "single node; its disk has the only copy");
    } else if (status.getHealthy()) {
      facts.row("state", "healthy; any one node may be stopped");
    }
    status.getProblemsList().forEach(problem -> facts.row("problem", problem));
    status.getWarningsList().forEach(warning -> facts.row("warning", warning));
    String space =
        "%s of %s"
            .formatted(
                Formats.size(status.getUsableBytes()), Formats.size(status.getCapacityBytes()));
    boolean onBucket = !status.getBucket().isEmpty();
    if (onBucket) {
      facts.row("bucket", status.getBucket());
    } else {
      facts.row("usable space", Formats.orDash(status.hasUsableBytes(), space));
    }
    if (status.getClustered() && !onBucket) {
      facts
          .row("copies", status.getReplicas())
          .row(
              "too few copies",
              Formats.orDash(status.hasUnderReplicated(), text(status.getUnderReplicated())));
    }
    if (status.getClustered()) {
      facts
          .row("failovers", Formats.orDash(status.hasFailoverCount(), status.getFailoverCount()))
          .row(
              "last snapshot",
              Formats.orDash(status.hasSnapshotAt(), Formats.time(status.getSnapshotAt())));
    }
    if (status.getOtherClusterIdsCount() > 0) {
      facts.row("other cluster IDs", String.join(", ", status.getOtherClusterIdsList()));
    }
    return facts;
  }

  static String text(LedgerTotal total) {
    return total.getLedgerCount() == 0
        ? "none"
        : Counted.of(total.getLedgerCount(), "ledger") + ", " + Formats.size(total.getSizeBytes());
  }

  static JsonObject json(ClusterServiceDescribeResponse status) {
    return JsonObject.of(status).put("brokers", status.getBrokersList(), ClusterOutput::json);
  }

  private static JsonObject json(ClusterBroker broker) {
    return new JsonObject()
        .put("address", broker.getAddress())
        .put("role", role(broker))
        .put("lagSeconds", broker.getLagTime())
        .putIf(!broker.getVersion().isEmpty(), "version", broker.getVersion())
        .putIf(!broker.getReason().isEmpty(), "reason", broker.getReason());
  }

  private static String role(ClusterBroker broker) {
    return word(broker.getRole(), "BROKER_ROLE_");
  }

  private static String state(StorageNode node) {
    return word(node.getState(), "STORAGE_NODE_STATE_");
  }

  private static String word(Enum<?> value, String prefix) {
    return value.name().replace(prefix, "").toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
