package io.minikafka.bench;

import io.minikafka.bench.load.Subject;
import io.minikafka.bench.model.Usage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.NewTopic;

/** A running broker under comparison. {@link #close} stops it and deletes its data. */
interface Side extends AutoCloseable {
  /** Its name in the results. */
  String system();

  String bootstrap();

  Path dataDirectory();

  /** What the broker's process has used so far. */
  Usage usage();

  /** The broker with each client library that it serves, without TLS. */
  List<Subject> subjects();

  /** A topic whose partitions are all led by the broker at {@link #bootstrap}. */
  default NewTopic newTopic(String name, int partitions) {
    return new NewTopic(name, partitions, (short) 1);
  }

  /** Waits for the work that follows acknowledgements, so that its cost is counted. */
  default void awaitBackgroundWork() throws InterruptedException {}

  /** Waits until deleted topics have left the disk, so that their page cache is reused. */
  void awaitNoTopics() throws IOException, InterruptedException;

  @Override
  void close();
}
