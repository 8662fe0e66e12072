package io.minikafka.it.cluster;

import java.util.Map;
import java.util.function.BooleanSupplier;

/** Traffic that runs on its own threads and checks what it reads. */
public interface Workload extends AutoCloseable {
  /** For Kafka clients that notice a silent broker soon, and never give up. */
  static Map<String, Object> clientConfig(String servers) {
    return Map.of(
        "bootstrap.servers", servers,
        "request.timeout.ms", 3_000,
        "socket.connection.setup.timeout.ms", 1_000,
        "socket.connection.setup.timeout.max.ms", 1_000,
        "reconnect.backoff.max.ms", 300,
        "retry.backoff.max.ms", 300,
        "delivery.timeout.ms", Integer.MAX_VALUE,
        "max.block.ms", Integer.MAX_VALUE);
  }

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
