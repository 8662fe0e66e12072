package io.minikafka.bench;

import io.minikafka.bench.load.Subject;
import io.minikafka.bench.model.Usage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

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

  /** Waits until deleted topics have left the disk, so that their page cache is reused. */
  void awaitNoTopics() throws IOException, InterruptedException;

  @Override
  void close();
}
