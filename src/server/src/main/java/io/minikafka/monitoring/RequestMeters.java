package io.minikafka.monitoring;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.Calls;
import io.minikafka.protocol.ErrorCode;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Request latency and errors, by API and version. Meters are created on first use, because most
 * brokers see only one version and a histogram has twenty series. Any thread; {@link #answered}
 * allocates nothing once its meters exist.
 */
final class RequestMeters {
  /** By API and version; never changes. */
  private final Map<String, @Nullable OneCall[]> calls = new HashMap<>();

  private final Map<String, Map<Integer, OneCall>> kafkaCalls = new ConcurrentHashMap<>();
  private final Meters meters;

  RequestMeters(Meters meters) {
    this.meters = meters;
    for (Call<?, ?> call : Calls.ALL) {
      OneCall[] versions =
          calls.computeIfAbsent(call.api().name(), api -> new OneCall[call.api().maxVersion() + 1]);
      versions[call.version()] = new OneCall(meters, call.api().name(), call.version());
    }
  }

  /** A request with an unknown API or version is not counted, because no handler served it. */
  void answered(String api, int version, int error, long nanos) {
    @Nullable OneCall[] versions = calls.get(api);
    OneCall call = versions == null || version >= versions.length ? null : versions[version];
    if (call != null) {
      call.answered(error == 0 ? "" : ErrorCode.of(error).name(), nanos);
    }
  }

  /**
   * Kafka's ListOffsets is labelled kafka_list_offsets, so the native series keep their meaning.
   */
  void kafkaAnswered(String api, int version, String error, long nanos) {
    kafkaCalls
        .computeIfAbsent(api, _ -> new ConcurrentHashMap<>())
        .computeIfAbsent(
            version, _ -> new OneCall(meters, "kafka" + api.replaceAll("[A-Z]", "_$0"), version))
        .answered(error, nanos);
  }

  private static final class OneCall {
    private final Meters meters;
    private final String api;
    private final String version;
    private volatile @Nullable Timer time;

    private final Map<String, Counter> errors = new ConcurrentHashMap<>();

    OneCall(Meters meters, String api, int version) {
      this.meters = meters;
      this.api = label(api);
      this.version = String.valueOf(version);
    }

    void answered(String error, long nanos) {
      Timer timer = time;
      if (timer == null) {
        // A race is harmless: registering again returns the same timer.
        timer = meters.timer(MeterNames.REQUEST, api, version);
        time = timer;
      }
      timer.record(nanos, NANOSECONDS);
      if (!error.isEmpty()) {
        count(error);
      }
    }

    private void count(String error) {
      Counter counter = errors.get(error);
      if (counter == null) {
        // A race is harmless: registering again returns the same counter.
        counter = meters.counter(MeterNames.REQUEST_ERRORS, api, version, label(error));
        errors.put(error, counter);
      }
      counter.increment();
    }

    private static String label(String name) {
      return name.toLowerCase(Locale.ROOT);
    }
  }
}
