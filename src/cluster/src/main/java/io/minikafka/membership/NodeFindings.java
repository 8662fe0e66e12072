package io.minikafka.membership;

import io.minikafka.membership.node.Certificates.Use;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What is wrong with the nodes' clocks and certificates. Both maps are keyed by names such as
 * "broker a:8080".
 *
 * @param now the cluster's time
 * @param clockOffsetsMs how far each clock is ahead of that
 */
public record NodeFindings(
    Instant now, Map<String, Long> clockOffsetsMs, Map<String, Map<Use, Instant>> certificates) {
  public static final NodeFindings NONE = new NodeFindings(Instant.EPOCH, Map.of(), Map.of());

  /** As in the alerts. Automatic renewals usually happen 30 days ahead. */
  private static final Duration CERTIFICATE_NOTICE = Duration.ofDays(14);

  /** Tokens, new certificates and S3 signatures are checked by a machine's own clock. */
  private static final long HARMFUL_OFFSET_MS = 30_000;

  private record Finding(boolean isProblem, String text) {}

  /** What makes the cluster unhealthy. */
  public List<String> problems() {
    return all().filter(Finding::isProblem).map(Finding::text).toList();
  }

  /** What needs attention, but must not hold up the restart of a node. */
  public List<String> warnings() {
    return all().filter(finding -> !finding.isProblem).map(Finding::text).toList();
  }

  /** The largest offset in either direction. */
  public Optional<Long> clockSkewMs() {
    return clockOffsetsMs.values().stream().map(Math::abs).max(Long::compare);
  }

  /** The earliest expiry that affects the connections between the nodes. */
  public Optional<Instant> clusterCertificateExpiry() {
    return certificates.values().stream()
        .flatMap(ofNode -> ofNode.entrySet().stream())
        .filter(one -> one.getKey() == Use.CLUSTER || one.getKey() == Use.CLUSTER_CA)
        .map(Map.Entry::getValue)
        .min(Instant::compareTo);
  }

  private Stream<Finding> all() {
    List<Finding> found = new ArrayList<>();
    clockOffsetsMs.forEach((node, offsetMs) -> clock(node, offsetMs).ifPresent(found::add));
    for (var node : certificates.entrySet()) {
      new TreeMap<>(node.getValue())
          .forEach((use, expiry) -> certificate(node.getKey(), use, expiry).ifPresent(found::add));
    }
    return found.stream();
  }

  private static Optional<Finding> clock(String node, long offsetMs) {
    long distanceMs = Math.abs(offsetMs);
    if (distanceMs <= ClusterClock.TOLERANCE_MS) {
      return Optional.empty();
    }
    String text =
        "the clock of %s is %d s %s the cluster's time"
            .formatted(node, Math.round(distanceMs / 1000.0), offsetMs > 0 ? "ahead of" : "behind");
    return Optional.of(new Finding(distanceMs > HARMFUL_OFFSET_MS, text));
  }

  private Optional<Finding> certificate(String node, Use use, Instant expiry) {
    if (expiry.isAfter(now.plus(CERTIFICATE_NOTICE))) {
      return Optional.empty();
    }
    boolean expired = now.isAfter(expiry);
    String text =
        "the %s of %s %s at %s".formatted(use.text, node, expired ? "expired" : "expires", expiry);
    // It is unknown whether any client still depends on that CA.
    return Optional.of(new Finding(expired && use != Use.CLIENT_CA, text));
  }
}
