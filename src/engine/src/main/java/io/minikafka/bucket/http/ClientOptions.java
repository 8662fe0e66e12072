package io.minikafka.bucket.http;

import io.minikafka.bucket.RequestCounters;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;
import okhttp3.Dns;

/**
 * What a client needs besides its location.
 *
 * @param environment the process's variables
 * @param idleTimeout how long a call's first attempt may go without progress
 * @param nanoClock measures the age of connections and faults
 */
public record ClientOptions(
    Map<String, String> environment,
    Clock clock,
    Duration idleTimeout,
    RequestCounters counters,
    Dns resolver,
    LongSupplier nanoClock) {
  public ClientOptions(
      Map<String, String> environment,
      Clock clock,
      Duration idleTimeout,
      RequestCounters counters) {
    this(environment, clock, idleTimeout, counters, Dns.SYSTEM, System::nanoTime);
  }

  public ClientOptions(Map<String, String> environment, Clock clock, Duration idleTimeout) {
    this(environment, clock, idleTimeout, new RequestCounters());
  }

  /** The variables hold secrets. */
  @Override
  public String toString() {
    return "ClientOptions";
  }
}
