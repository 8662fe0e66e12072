package io.minikafka.bench.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * A producer and a consumer of one topic, through which end-to-end latency is measured. One thread
 * sends and another polls. {@link #close} is called after both have finished.
 */
public interface Pipe extends AutoCloseable {
  /** Connects both ends and puts the consumer at the log end. A second call does nothing. */
  void open() throws IOException;

  /** Sends one record and does not wait. */
  void send(byte[] value, Callback callback) throws IOException;

  /** Waits until every record is acknowledged or has failed. */
  void flush() throws IOException, InterruptedException;

  /**
   * Waits up to a second for records, and passes their values to {@code values}.
   *
   * @return false after {@link #wakeup}
   */
  boolean poll(Consumer<ByteBuffer> values);

  /** Ends the current {@link #poll}, or else the next one. Any thread may call it. */
  void wakeup();

  /** The durability that the acknowledgements reported; empty if they reported none. */
  String durability();

  @Override
  void close();

  /** Receives the result of a send, on one of the producer's threads. */
  interface Callback {
    void acknowledged();

    void failed(Exception why);
  }
}
