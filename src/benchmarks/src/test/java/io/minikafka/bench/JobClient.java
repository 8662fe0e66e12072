package io.minikafka.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * One blocking connection that sends or takes one job at a time. It does as little as its protocol
 * allows, so that the broker is measured and not a client library.
 */
interface JobClient extends AutoCloseable {
  /** Returns when the job is durable. */
  void send(byte[] job) throws IOException;

  /** Runs and accepts one job. Returns false if none was available within the wait. */
  boolean work(int waitMs, Consumer<ByteBuffer> run) throws IOException;

  @Override
  void close() throws IOException;
}
