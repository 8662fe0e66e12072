package io.minikafka.frontend.jobs;

import java.util.function.IntConsumer;

/** Measures the requests for jobs. Called on event loops, so it must not block. */
public interface JobObserver {
  /**
   * Returns the callback for the response's status, which is not called if the client disconnects.
   *
   * @param route one of a few fixed names
   */
  IntConsumer onRequest(String route);
}
