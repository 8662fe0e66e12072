package io.minikafka.client;

import io.minikafka.Timers;
import java.time.InstantSource;
import java.util.concurrent.ThreadFactory;

/**
 * A client's timers, wall clock and threads, which tests can replace.
 *
 * @param timers for short, non-blocking work only
 * @param threads creates daemon threads, so that an unclosed client does not keep the JVM alive
 */
record ClientRuntime(Timers timers, InstantSource clock, ThreadFactory threads, Runnable onClose)
    implements AutoCloseable {
  static ClientRuntime real(String name) {
    ThreadFactory threads = Thread.ofPlatform().daemon().name(name + "-", 0).factory();
    DaemonTimers timers = new DaemonTimers(threads);
    return new ClientRuntime(timers, InstantSource.system(), threads, timers::close);
  }

  @Override
  public void close() {
    onClose.run();
  }
}
