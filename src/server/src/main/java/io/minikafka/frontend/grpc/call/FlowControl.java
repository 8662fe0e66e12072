package io.minikafka.frontend.grpc.call;

/** Paces a response to the rate at which the client reads. Any thread. */
interface FlowControl {
  /**
   * Runs {@code work} on the call's event loop once the client has read enough of the earlier
   * messages, and never if the call is cancelled. Only one task may wait at a time.
   */
  void whenReady(Runnable work);
}
