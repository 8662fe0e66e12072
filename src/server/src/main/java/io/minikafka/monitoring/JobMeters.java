package io.minikafka.monitoring;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.minikafka.frontend.jobs.JobObserver;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;

/** Counts and times the HTTP requests for jobs. Any thread. */
public final class JobMeters implements JobObserver {
  private final MeterRegistry registry;
  private final Meters meters;

  /** By route. Registering a histogram again would allocate its buckets' configuration. */
  private final Map<String, Timer> timers = new ConcurrentHashMap<>();

  /** By route and status. */
  private final Map<String, Counter> counters = new ConcurrentHashMap<>();

  public JobMeters(MeterRegistry registry) {
    this.registry = registry;
    this.meters = new Meters(registry);
  }

  @Override
  public IntConsumer onRequest(String route) {
    Timer.Sample started = Timer.start(registry);
    return status -> {
      started.stop(timers.computeIfAbsent(route, _ -> meters.timer(MeterNames.JOB_REQUEST, route)));
      counters
          .computeIfAbsent(
              route + status, _ -> meters.counter(MeterNames.JOB_RESPONSES, route, "" + status))
          .increment();
    };
  }
}
