package io.minikafka.frontend.kafka.compat;

import java.util.Map;
import org.apache.kafka.clients.admin.Admin;

/** The broker under test, on a loopback port, and an admin client that all scenarios share. */
record Target(int port, boolean apacheKafka, boolean hasBucket, Admin admin) {
  /** The partition count that the broker must be configured to give auto-created topics. */
  static final int DEFAULT_PARTITIONS = 4;

  static Target connect(int port, boolean apacheKafka) {
    return new Target(
        port, apacheKafka, false, Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port)));
  }

  Target withBucket() {
    return new Target(port, apacheKafka, true, admin);
  }
}
