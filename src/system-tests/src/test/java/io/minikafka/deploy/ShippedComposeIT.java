package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.suite.Shipped;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the unchanged Compose examples with the manual's commands. */
@Shipped
@Timeout(1800)
class ShippedComposeIT {
  @RegisterExtension final Docker docker = new Docker();

  @BeforeEach
  void requireCompose() throws Exception {
    assumeTrue(docker.attempt("docker compose version").exitCode() == 0, "no Docker Compose");
  }

  @Test
  void theDropInImageServesTheHostAndOtherServices() throws Exception {
    docker.kafkaImage();
    String up = ManualPage.block("develop/testing", "Compose", "sh");
    docker.run(up);
    assertEquals("0", docker.run("docker wait $NAME-client-1"));
    docker.run("docker logs $NAME-client-1 | grep 'PartitionCount: 3'");
    docker.client("echo hello | kcat -b localhost:9092 -P -t orders");
    assertEquals("[]", docker.client("curl -fsS localhost:9080/subjects"));
    docker.client("curl -fsSL localhost:9080/ | grep -i '<html'");

    docker.run("docker compose -f deploy/container/compose.yaml down\n" + up);
    assertEquals("hello", read("localhost:9092"));
  }

  @Test
  void aBrokerRestoresFromItsBucketAndThenKeepsItsVolume() throws Exception {
    follow(ManualPage.block("operate/bucket", "Compose", "sh").replace("trial", docker.name));

    // No recovery point has this record yet.
    docker.client("echo again | kcat -b localhost:9092 -P -t orders");
    docker.run(
        """
        export COMPOSE_FILE=deploy/container/compose-bucket.yaml
        docker compose kill broker
        docker compose down
        docker compose up -d --wait
        """);
    assertEquals("hello\nagain", read("localhost:9092"));
    endAndAwaitRestart("broker", "bucket");
  }

  @Test
  void aClusterOnABucketOutlivesItsBrokers() throws Exception {
    follow(ManualPage.block("operate/bucket-cluster", "With Compose", "sh"));
    assertEquals("hello", read("localhost:9093"));
    endAndAwaitRestart("broker1", "cluster");
    endAndAwaitRestart("broker2", "cluster");
    assertEquals("hello", read("localhost:9092"));
  }

  private void follow(String steps) throws Exception {
    docker.brokerImage();
    // The shell would ignore a failure before &&.
    String output = docker.run(steps.replace(" && docker", "\ndocker"));
    assertTrue(output.endsWith("\nhello"), output);
  }

  /** The signal comes from inside, because Docker does not restart a container that it stopped. */
  private void endAndAwaitRestart(String service, String check) throws Exception {
    String container = docker.name + "-" + service + "-1";
    String count = "docker inspect -f '{{.RestartCount}}' " + container;
    String before = docker.run(count + "; docker exec -d " + container + " sh -c 'kill 1'");
    docker.await("test $(" + count + ") -gt " + before);
    docker.await("docker exec " + container + " minikafka " + check + " status --check");
  }

  private String read(String address) throws Exception {
    return docker.client("kcat -b " + address + " -C -e -t orders");
  }
}
