package io.minikafka.it.cluster.api;

import io.minikafka.it.cli.BrokerCommandLineIT;
import io.minikafka.it.cli.CommandLineIT;
import io.minikafka.it.cli.GroupCommandLineIT;
import io.minikafka.it.cli.GroupResetIT;
import io.minikafka.it.cli.LagCommandLineIT;
import io.minikafka.it.cli.TransactionCommandsIT;
import io.minikafka.it.cluster.OnCluster;
import org.junit.jupiter.api.Nested;

/**
 * The process tests of the commands, and so of the gRPC services behind them, against a cluster.
 */
@OnCluster
class ClusterCommandsIT {
  @Nested
  class Topics extends CommandLineIT {}

  @Nested
  class Brokers extends BrokerCommandLineIT {}

  @Nested
  class Transactions extends TransactionCommandsIT {}

  @Nested
  class Groups extends GroupCommandLineIT {}

  @Nested
  class Resets extends GroupResetIT {}

  @Nested
  class Lag extends LagCommandLineIT {}
}
