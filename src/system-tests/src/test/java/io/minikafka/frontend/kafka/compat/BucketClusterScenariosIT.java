package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.suite.Chaos;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

@Chaos
class BucketClusterScenariosIT extends ClusterScenarioSuite {
  @AutoClose private static Minio minio;
  private ScheduledExecutorService traffic;
  private KafkaProducer<String, String> producer;
  private final List<Exception> failures = new CopyOnWriteArrayList<>();

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    minio = Minio.start(directory.resolve("minio"));
    Map<String, String> variables = minio.environment();
    // As in the Kustomize component.
    variables.put("MINIKAFKA_CLUSTER_PEERS", "${MINIKAFKA_BUCKET_URL:s3://}");
    variables.put("MINIKAFKA_BUCKET_URL", S3Server.url("scenarios"));

    variables.put("MINIKAFKA_CLUSTER_CACHE_BYTES", "1MiB");
    variables.put("MINIKAFKA_CLUSTER_SNAPSHOT_INTERVAL_MS", "5000");
    startBrokers(
        S3Server.env(variables), directory.resolve("leader"), directory.resolve("standby"));
    target = target.withBucket();
    startSteadyTraffic();
  }

  /** Uses up the saved writes, so that each one waits for the default interval. */
  private void startSteadyTraffic() {
    producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", "127.0.0.1:" + target.port()),
            new StringSerializer(),
            new StringSerializer());
    traffic = Executors.newSingleThreadScheduledExecutor();
    var _ =
        traffic.scheduleWithFixedDelay(
            () -> {
              var _ =
                  producer.send(
                      new ProducerRecord<>("steady", "key", "value"),
                      (_, failure) -> {
                        if (failure != null) {
                          failures.add(failure);
                        }
                      });
            },
            0,
            60,
            TimeUnit.MILLISECONDS);
  }

  @AfterAll
  void theSteadyTrafficWasAccepted() {
    traffic.close();
    producer.close();
    assertEquals(List.of(), failures);
  }
}
