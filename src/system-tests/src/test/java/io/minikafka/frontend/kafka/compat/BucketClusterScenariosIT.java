package io.minikafka.frontend.kafka.compat;

import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.suite.Chaos;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

@Chaos
class BucketClusterScenariosIT extends ClusterScenarioSuite {
  @AutoClose private static Minio minio;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    minio = Minio.start(directory.resolve("minio"));
    Map<String, String> variables = minio.environment();
    // As in the Kustomize component.
    variables.put("MINIKAFKA_CLUSTER_PEERS", "${MINIKAFKA_BUCKET_URL:s3://}");
    variables.put("MINIKAFKA_BUCKET_URL", S3Server.url("scenarios"));
    // The scenarios wait for thousands of writes, one after another.
    variables.put(
        "MINIKAFKA_CLUSTER_WRITE_INTERVAL_MS", System.getProperty("write-interval-ms", "10"));
    variables.put("MINIKAFKA_CLUSTER_CACHE_BYTES", "1MiB");
    variables.put("MINIKAFKA_CLUSTER_SNAPSHOT_INTERVAL_MS", "5000");
    startBrokers(
        S3Server.env(variables), directory.resolve("leader"), directory.resolve("standby"));
    target = target.withBucket();
  }
}
