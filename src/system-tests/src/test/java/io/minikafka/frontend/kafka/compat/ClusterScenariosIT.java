package io.minikafka.frontend.kafka.compat;

import io.minikafka.it.cluster.OnCluster;
import io.minikafka.it.cluster.SharedStorage;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

@OnCluster
class ClusterScenariosIT extends ClusterScenarioSuite {
  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    SharedStorage.join(directory.resolve("standby"), directory.resolve("leader"));
    startBrokers(List.of(), directory.resolve("leader"), directory.resolve("standby"));
  }
}
