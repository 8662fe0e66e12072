package io.minikafka.membership.node;

import io.minikafka.membership.node.Certificates.Use;
import io.minikafka.text.PropertiesText;
import java.io.IOException;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/**
 * What a broker or a storage node writes about itself every two seconds.
 *
 * @param writtenMs by the clock of ZooKeeper or of the bucket's server
 * @param reason why the node is not ready; empty if it is
 */
public record NodeReport(
    long writtenMs,
    String reason,
    Optional<ClockSample> clock,
    Map<Certificates.Use, Instant> certificates) {
  private static final long MAX_AGE_MS = 30_000;

  /** A report, and all fields that were stored with it. */
  public record Entry(NodeReport report, Properties fields) {}

  /**
   * Whether the node has stopped reporting, although its session lasts.
   *
   * @param nowMs by ZooKeeper's clock, which can go back when its leader changes
   */
  public boolean isStale(long nowMs) {
    return Math.abs(nowMs - writtenMs) > MAX_AGE_MS;
  }

  /** Why a storage node does not count, as a phrase that follows its address. */
  public Optional<String> problem(long nowMs) {
    return isStale(nowMs)
        ? Optional.of("has stopped reporting its health")
        : Optional.of(reason).filter(text -> !text.isEmpty());
  }

  /** As Java properties, with further fields and without {@link #writtenMs}. */
  public byte[] encode(Properties others) throws IOException {
    Properties fields = new Properties();
    fields.putAll(others);
    fields.setProperty("reason", reason);
    certificates.forEach((use, at) -> fields.setProperty("expiry." + use, at.toString()));
    clock
        .map(one -> one.serverMs() + " " + one.wallMs() + " " + one.monotonicMs())
        .ifPresent(text -> fields.setProperty("clock", text));
    return PropertiesText.encode(fields);
  }

  public static NodeReport decode(Properties fields, long stampMs) {
    Map<Use, Instant> certificates = new EnumMap<>(Use.class);
    for (Use use : Use.values()) {
      Optional.ofNullable(fields.getProperty("expiry." + use))
          .ifPresent(at -> certificates.put(use, Instant.parse(at)));
    }
    Optional<ClockSample> clock =
        Optional.ofNullable(fields.getProperty("clock")).map(NodeReport::decodeSample);
    return new NodeReport(stampMs, fields.getProperty("reason", ""), clock, certificates);
  }

  private static ClockSample decodeSample(String text) {
    String[] ms = text.split(" ", -1);
    return new ClockSample(Long.parseLong(ms[0]), Long.parseLong(ms[1]), Long.parseLong(ms[2]));
  }
}
