package io.minikafka.it.week;

import java.io.IOException;
import java.util.concurrent.Future;

/** Runs the clients of one library. */
interface ClientRunner extends AutoCloseable {
  /**
   * Creates the client, with its user's current password. The future completes when it has ended.
   */
  Future<?> start(Client client) throws IOException;

  /** Asks the client to close, and does not wait. */
  void stop(Client client) throws IOException;

  @Override
  void close();
}
