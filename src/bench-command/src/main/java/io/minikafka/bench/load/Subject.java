package io.minikafka.bench.load;

import java.io.IOException;
import java.util.function.Supplier;

/** A broker and a client library, both at their default settings, for the keyed workload. */
public record Subject(String system, String client, Topics topics, Throughput.BrokerUsage usage) {
  /** Creates topics with new names. */
  public interface Topics {
    Topic create(int partitions) throws IOException, InterruptedException;
  }

  /** Deletes a topic. */
  public interface Deletion {
    void run() throws IOException, InterruptedException;
  }

  /** A topic whose pipes send keyed records and read every partition. */
  public record Topic(Supplier<Pipe> pipes, Deletion deletion) {}
}
