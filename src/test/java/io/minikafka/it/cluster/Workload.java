package io.minikafka.it.cluster;

import java.util.function.BooleanSupplier;

/** Traffic that runs on its own threads and checks what it reads. */
interface Workload extends AutoCloseable {
  /** Becomes true once a record that is sent after this call has been acknowledged and read. */
  BooleanSupplier progress();

  /** Throws what has failed so far. */
  void check();

  /** Stops sending. The result becomes true once everything has been acknowledged and read. */
  BooleanSupplier finish();

  /** After {@link #finish}, reads and checks everything again. Returns the counts. */
  String verify() throws Exception;

  @Override
  void close();
}
