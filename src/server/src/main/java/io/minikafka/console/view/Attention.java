package io.minikafka.console.view;

import com.google.protobuf.Duration;
import io.minikafka.Counted;
import io.minikafka.admin.v1.BrokerServiceDescribeResponse;
import io.minikafka.admin.v1.BucketServiceDescribeResponse;
import io.minikafka.admin.v1.ClusterServiceDescribeResponse;
import io.minikafka.admin.v1.Connection;
import io.minikafka.admin.v1.Topic;
import io.minikafka.admin.v1.Transaction;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Collects what an operator should look at. */
final class Attention {
  // These two match the alerts in deploy/k8s.
  private static final int DISK_LOW_PERCENT = 20;
  private static final long CERTIFICATE_WARNING_S = 14 * 86_400;

  private static final int DISK_FULL_PERCENT = 5;

  /** The default timeout of a transaction. */
  static final long BLOCKING_TRANSACTION_S = 60;

  private static final int MAX_PER_KIND = 3;

  private final List<Alert> alerts = new ArrayList<>();

  /** The worst first. */
  List<Alert> alerts() {
    return alerts.stream().sorted(Comparator.comparing(Alert::tone).reversed()).toList();
  }

  Attention broker(BrokerServiceDescribeResponse broker, Instant now) {
    if (!broker.getCounts().hasGroups()) {
      String reason =
          broker.getGroups().getServed()
              ? "the coordinator does not respond; check the disk"
              : broker.getGroups().getReason();
      alerts.add(new Alert(Tone.BAD, "Groups are unavailable: " + reason));
    }
    String held = broker.getRetentionHold().getWarning();
    if (!held.isEmpty()) {
      alerts.add(
          new Alert(
              Tone.WARNING,
              "Retention is on hold: %s. To delete now, run 'minikafka broker resume-retention'."
                  .formatted(held)));
    }
    long left = broker.getCertificateExpiresAt().getSeconds() - now.getEpochSecond();
    if (broker.hasCertificateExpiresAt() && left < CERTIFICATE_WARNING_S) {
      String expires = Cell.duration(Duration.newBuilder().setSeconds(left).build()).label();
      alerts.add(
          new Alert(
              left > 0 ? Tone.WARNING : Tone.BAD,
              "The TLS certificate %s. Replace its files; the broker reloads them."
                  .formatted(left > 0 ? "expires in " + expires : "has expired")));
    }
    return this;
  }

  /** For a single node, the cluster's space is that of its disk. */
  Attention cluster(ClusterServiceDescribeResponse cluster) {
    Link details = Link.to("Broker", Url.of("broker"));
    if (cluster.getClustered()) {
      Stream.concat(cluster.getProblemsList().stream(), cluster.getWarningsList().stream())
          .forEach(text -> alerts.add(new Alert(Tone.WARNING, "Cluster: " + text, details)));
    }
    long capacity = cluster.getCapacityBytes();
    long percent = capacity > 0 ? (long) (100.0 * cluster.getUsableBytes() / capacity) : 100;
    if (percent < DISK_LOW_PERCENT) {
      alerts.add(
          new Alert(
              percent < DISK_FULL_PERCENT ? Tone.BAD : Tone.WARNING,
              "Only %s (%d%%) of the disk is free. Producers fail when it is full: shorten retention or add space."
                  .formatted(Cell.bytes(cluster.getUsableBytes()).label(), percent),
              Link.to("Largest topics", Url.of("topics").with("sort", "-size"))));
    }
    return this;
  }

  /** A broker without a bucket needs no attention. */
  Attention bucket(BucketServiceDescribeResponse bucket) {
    if (!bucket.getUrl().isEmpty()) {
      Link details = Link.to("Bucket", Url.of("bucket"));
      bucket
          .getProblemsList()
          .forEach(text -> alerts.add(new Alert(Tone.WARNING, "Bucket: " + text, details)));
    }
    return this;
  }

  Attention topics(List<Topic> topics, boolean mayRepair) {
    some(
        topics,
        topic -> topic.getUsage().getOfflinePartitionCount() > 0,
        topic ->
            new Alert(
                Tone.BAD,
                "Topic %s has %s."
                    .formatted(
                        topic.getName(),
                        Counted.of(
                            topic.getUsage().getOfflinePartitionCount(), "offline partition")),
                Link.to("Partitions", Urls.topic(topic.getName(), ""))));
    some(
        topics,
        topic -> topic.getUsage().getDamagedRangeCount() > 0,
        topic ->
            new Alert(
                Tone.BAD,
                "Topic %s has %s. Consumers stop there until it is repaired."
                    .formatted(
                        topic.getName(),
                        Counted.of(topic.getUsage().getDamagedRangeCount(), "corrupt range")),
                Link.to(mayRepair ? "Repair" : "Details", Url.of("verify"))));
    return this;
  }

  Attention groups(List<Lag> groups) {
    some(
        groups,
        lag -> lag.deletedUnread() > 0 || lag.isCloseToDeletion(),
        lag ->
            new Alert(
                Tone.WARNING,
                lag.deletedUnread() > 0
                    ? "Group %s missed %s, deleted before it read them."
                        .formatted(lag.name(), RecordCount.upTo(lag.deletedUnread()))
                    : "Group %s has unread records that retention may delete in %s."
                        .formatted(lag.name(), lag.untilDeletion().label()),
                Link.to("Lag", Urls.group(lag.name(), "lag"))));
    return this;
  }

  Attention transactions(List<Transaction> open) {
    some(
        open,
        one -> one.getDuration().getSeconds() >= BLOCKING_TRANSACTION_S,
        one ->
            new Alert(
                Tone.WARNING,
                "Transaction %s has been open for %s and blocks read_committed consumers."
                    .formatted(one.getTransactionalId(), Cell.duration(one.getDuration()).label()),
                Link.to("Transaction", Urls.transaction(one.getTransactionalId(), "detail"))));
    return this;
  }

  Attention connections(List<Connection> open) {
    some(
        open,
        one -> !one.getWarning().isEmpty(),
        one ->
            new Alert(
                Tone.WARNING,
                "Client '%s' at %s %s."
                    .formatted(one.getClientName(), one.getPeer(), one.getWarning())));
    return this;
  }

  private <T> void some(List<T> all, Predicate<T> affected, Function<T, Alert> alert) {
    List<T> found = all.stream().filter(affected).toList();
    found.stream().limit(MAX_PER_KIND).map(alert).forEach(alerts::add);
    if (found.size() > MAX_PER_KIND) {
      Alert last = alerts.removeLast();
      String more = " There are %d more like this.".formatted(found.size() - MAX_PER_KIND);
      alerts.add(new Alert(last.tone(), last.text() + more, last.link()));
    }
  }
}
