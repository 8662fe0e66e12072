package io.minikafka.bench;

import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** A running server in the comparison of job queues. */
@NullMarked
interface JobServer extends AutoCloseable {
  String url();

  /** What a client needs to log in. */
  default Map<String, String> clientEnvironment() {
    return Map.of();
  }

  /** Creates the queue, unless its client does. Closing the result deletes it. */
  default AutoCloseable createQueue(String name) throws Exception {
    return () -> {};
  }

  double cpuNanos();

  @Override
  void close() throws IOException;

  /** Each queue is a topic of one partition. */
  record Minikafka(TrialBroker broker) implements JobServer {
    @Override
    public String url() {
      return (broker.security().isPresent() ? "https://" : "http://") + broker.http();
    }

    @Override
    public Map<String, String> clientEnvironment() {
      return broker
          .security()
          .map(security ->
              Map.of(
                  "BENCH_USER", Security.USER,
                  "BENCH_PASSWORD", security.password(),
                  "BENCH_CA_FILE", security.certificate().cert().toString()))
          .orElse(Map.of());
    }

    @Override
    public AutoCloseable createQueue(String name) throws Exception {
      return TrialTopic.create(broker, name, 1, Map.of());
    }

    @Override
    public double cpuNanos() {
      return broker.cpuNanos();
    }

    @Override
    public void close() throws IOException {
      broker.close();
    }
  }
}
