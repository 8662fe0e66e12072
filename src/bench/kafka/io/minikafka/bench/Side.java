package io.minikafka.bench;

import io.minikafka.bench.load.Crew;
import io.minikafka.bench.load.Pipe;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.model.Usage;
import java.io.IOException;

/**
 * One of the two brokers that are compared, with its clients. One thread; {@link #close} ends the
 * broker.
 */
interface Side extends AutoCloseable {
  /** As a row's {@code system} has it. */
  String system();

  /** Producers on a fresh topic. */
  Crew producers(Point.Produce point, Effort effort) throws IOException, InterruptedException;

  /** A consumer of a fresh topic that was filled before. */
  Crew consumers(Point.Consume point, Effort effort) throws IOException, InterruptedException;

  /** Through a fresh topic. */
  Pipe pipe(Point.Latency point) throws IOException, InterruptedException;

  /** Deletes the topics that were made. */
  void removeTopics() throws IOException, InterruptedException;

  /** What the broker has used so far. */
  Usage usage() throws IOException;

  /** The broker's heap options, start-up time and memory. */
  Row.Builder processRow();

  @Override
  void close();
}
