package io.minikafka.broker.append;

import io.minikafka.broker.records.keys.KeyPlacement;
import io.minikafka.security.Security;
import java.util.OptionalInt;

/** The destinations of a test's appends and resends. */
public final class Destinations {
  private Destinations() {}

  public static Destination byKey(Security security, String topic) {
    return new Destination(
        topic, OptionalInt.empty(), KeyPlacement.sampling(), false, security.quotas().produce());
  }

  public static Destination at(Security security, String topic, int partition) {
    return at(security, topic, partition, false);
  }

  public static Destination at(Security security, String topic, int partition, boolean dryRun) {
    return new Destination(
        topic,
        OptionalInt.of(partition),
        KeyPlacement.sampling(),
        dryRun,
        security.quotas().produce());
  }
}
