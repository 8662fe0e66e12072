package io.minikafka.bench;

import io.minikafka.bench.load.Subject;
import io.minikafka.bench.model.Usage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.NewTopic;

/** A cluster whose first broker leads every partition. */
record ClusterSide(String system, LocalCluster cluster) implements Side {
  @Override
  public String bootstrap() {
    return cluster.firstAddress();
  }

  @Override
  public Path dataDirectory() {
    return cluster.firstDataDirectory();
  }

  @Override
  public Usage usage() {
    return cluster.usage();
  }

  @Override
  public List<Subject> subjects() {
    return List.of(cluster.clients().subject(system, this::usage));
  }

  @Override
  public NewTopic newTopic(String name, int partitions) {
    return cluster.topicOnFirstBroker(name, partitions);
  }

  @Override
  public void awaitBackgroundWork() throws InterruptedException {
    cluster.awaitIdle();
  }

  @Override
  public void awaitNoTopics() throws IOException, InterruptedException {
    KafkaSide.awaitNoTopics(dataDirectory());
    cluster.awaitIdle();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
