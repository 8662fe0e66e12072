package io.minikafka.membership;

import io.minikafka.directory.StoredFormat;
import io.minikafka.membership.BrokerStatus.Role;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/** Brokers for tests in which the profile does not matter. */
public final class TestBrokers {
  public static final BrokerProfile PROFILE =
      new BrokerProfile(
          "0.3.0",
          Map.of(StoredFormat.DIRECTORY, 3, StoredFormat.CATALOG, 3, StoredFormat.LEDGERS, 1),
          Set.of(),
          "",
          0,
          "",
          OptionalInt.empty());

  private TestBrokers() {}

  public static BrokerStatus status(String address, Role role, long lagMs) {
    return new BrokerStatus(address, role, lagMs, "", PROFILE);
  }
}
