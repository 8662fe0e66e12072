package io.minikafka.monitoring;

import java.util.Optional;

/** The broker's lifecycle state. */
public sealed interface NodeState {
  /** The broker is building its components and locking the data directory. */
  record Starting() implements NodeState {}

  /**
   * The broker is recovering partitions; the data port is closed.
   *
   * @param opened the number of partitions recovered so far
   * @param total the number of partitions; 0 until the catalog has been read
   */
  record Recovering(int opened, int total) implements NodeState {}

  /**
   * The data port is open.
   *
   * @param port the data port in use
   */
  record Serving(int port) implements NodeState {}

  /**
   * It is in a cluster and does not serve.
   *
   * @param ready whether it has caught up, and so could take over
   * @param activity what it does or waits for
   * @param leader the leader's admin address
   */
  record Standby(boolean ready, String activity, Optional<String> leader) implements NodeState {}

  /** The broker is shutting down: it finishes requests in flight and accepts no new ones. */
  record Draining() implements NodeState {}

  record Stopped() implements NodeState {}

  /**
   * The broker can no longer meet its guarantees and is exiting.
   *
   * @param reason one line for the operator
   */
  record Failed(String reason) implements NodeState {}
}
