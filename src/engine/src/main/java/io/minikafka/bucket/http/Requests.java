package io.minikafka.bucket.http;

import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.BucketException.Kind;
import io.minikafka.bucket.PacedBucket;
import io.minikafka.bucket.RequestCounters;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.bucket.http.HttpExchange.Head;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Signs, sends, counts and retries requests to one bucket. Thread-safe. */
final class Requests<C extends Credential> {
  private static final int MAX_ATTEMPTS = 4;
  private static final int MAX_REDIRECTS = 3;
  private static final long MAX_CLOCK_SAMPLE_MS = 500;

  /**
   * What one call sends.
   *
   * @param subject names the object or prefix in errors
   * @param request called for each attempt
   * @param bytes how many the call may transfer
   */
  record Call(
      Operation operation,
      String subject,
      Supplier<Request> request,
      @Nullable Upload upload,
      int bytes,
      boolean conditional) {
    Call(Operation operation, String subject, Supplier<Request> request, int bytes) {
      this(operation, subject, request, null, bytes, false);
    }
  }

  /** Reads a response with the status 2xx or 416, or without its body, a failed condition. */
  interface Reader<T> {
    T read(Head response, HttpExchange body) throws IOException, RequestFailure;
  }

  private final RequestCounters counters;
  private final StorageApi<C> api;
  private final Credentials<C> credentials;
  private final HttpTransport http;
  private final Clock clock;
  private final Call probe;

  /** The server's wall clock minus this process's monotonic clock. */
  private volatile OptionalLong serverOriginMs = OptionalLong.empty();

  /**
   * @param probe a small listing that tells a slow upload from a stalled server, and rechecks
   *     addresses
   */
  Requests(StorageApi<C> api, HttpTransport http, Call probe, ClientOptions options) {
    this.counters = options.counters();
    this.api = api;
    this.credentials = api.credentials();
    this.http = http;
    this.clock = options.clock();
    this.probe = probe;
  }

  RequestCounters counters() {
    return counters;
  }

  <T> T call(Call call, Reader<T> reader) throws IOException {
    try {
      return callWithRetries(call, reader);
    } catch (RequestFailure e) {
      String message =
          Printable.of("%s %s: %s".formatted(call.operation(), call.subject(), e.getMessage()));
      throw new BucketException(e.kind, message, null, e.detail, e.retryAfter);
    } finally {
      // Not before the call, whose look-up may show that the addresses have changed.
      startRechecks();
    }
  }

  private void startRechecks() {
    List<InetAddress> due = http.connections().takeRechecks(probe.request().get().uri());
    if (!due.isEmpty()) {
      Thread.ofPlatform().daemon().name("bucket-recheck").start(() -> due.forEach(this::recheck));
    }
  }

  /** One attempt, without redirects. Its failure is not counted, because no caller has failed. */
  private void recheck(InetAddress address) {
    Limits limits = http.limits(0);
    try {
      Request signed = api.authorize(probe.request().get(), 0, credentials.get(limits));
      try (HttpExchange exchange = http.recheck(signed, address, limits)) {
        counters.addRequest(probe.operation());
        Response response = exchange.readAll(exchange.send());
        if (response.status() == 200) {
          // Any web server can respond with that status.
          var _ = api.page(response);
          exchange.confirmAddressIf(true);
        }
      }
    } catch (IOException | RequestFailure | IllegalArgumentException _) {
      // The exchange has reported the fault to the choice of addresses.
    }
  }

  private <T> T callWithRetries(Call call, Reader<T> reader) throws IOException, RequestFailure {
    Limits limits = http.limits(call.bytes());
    boolean reloadedKeys = false;
    for (int attempt = 1; ; attempt++) {
      C keys = null;
      try {
        counters.addRequest(call.operation());
        keys = credentials.get(limits);
        // A server that refuses an upload may close the connection before its error can be read.
        // Later attempts do not ask, because some proxies never send 100 Continue.
        return attempt == 2 && call.upload() != null && call.upload().length() > 0
            ? attemptWithExpect(call, reader, keys, limits)
            : attempt(call, reader, keys, limits, Map.of());
      } catch (RequestFailure failure) {
        if (failure.kind != Kind.MISSING) {
          counters.addFailure(call.operation());
        }
        // Only a request whose keys were rejected has certainly had no effect.
        if (call.conditional() && failure.retry != RequestFailure.Retry.WITH_NEW_KEYS) {
          throw failure;
        }
        switch (failure.retry) {
          case NEVER -> throw failure;
          case SOON, WITHOUT_EXPECT -> backOff(failure, attempt, limits.idleNanos() / 100, limits);
          case LATER, THROTTLED -> backOff(failure, attempt, limits.idleNanos() / 10, limits);
          case WITH_NEW_KEYS -> {
            if (reloadedKeys || credentials.replace(keys, limits).equals(keys)) {
              throw failure;
            }
            reloadedKeys = true;
          }
        }
        limits.prepareRetry();
      }
    }
  }

  /** A longer pause than the idle timeout would stop a cluster for longer than a lost request. */
  private Duration retryAfter(Call call, RequestFailure failure, Response error, Limits limits) {
    boolean writes = call.operation() == Operation.PUT || call.operation() == Operation.DELETE;
    // A throttled write may have followed another client's write of the same key.
    boolean busy =
        failure.retry == RequestFailure.Retry.LATER
            || failure.retry == RequestFailure.Retry.THROTTLED;
    long turnMs = writes && busy ? PacedBucket.INTERVAL_MS : 0;
    long askedMs =
        Math.min(
            error.retryAfterMs(serverTimeMs()), TimeUnit.NANOSECONDS.toMillis(limits.idleNanos()));
    return Duration.ofMillis(Math.max(turnMs, askedMs));
  }

  /**
   * Waits a random time up to {@code maxNanos} but at least as long as the server asks, or gives
   * the failure to the caller. The maximum doubles with the idle timeout, from 100 ms, or from 1 s
   * after throttling.
   */
  private void backOff(RequestFailure failure, int attempt, long maxNanos, Limits limits)
      throws RequestFailure {
    long minNanos = failure.retryAfter == null ? 0 : failure.retryAfter.toNanos();
    if (attempt >= MAX_ATTEMPTS || Math.max(minNanos, maxNanos) >= limits.remainingNanos()) {
      throw failure;
    }
    http.pause(Math.max(minNanos, ThreadLocalRandom.current().nextLong(maxNanos)));
  }

  /** OkHttp cannot send the body without 100 Continue, so that takes a new request. */
  private <T> T attemptWithExpect(Call call, Reader<T> reader, C keys, Limits limits)
      throws IOException, RequestFailure {
    try {
      return attempt(call, reader, keys, limits, Map.of("Expect", "100-continue"));
    } catch (RequestFailure e) {
      if (e.retry != RequestFailure.Retry.WITHOUT_EXPECT) {
        throw e;
      }
    }
    counters.addRequest(call.operation());
    return attempt(call, reader, keys, limits, Map.of());
  }

  private <T> T attempt(
      Call call, Reader<T> reader, C keys, Limits limits, Map<String, String> unsignedHeaders)
      throws IOException, RequestFailure {
    Request unsigned = call.request().get();
    Upload upload = call.upload();
    for (int redirects = 0; ; redirects++) {
      Request signed =
          api.authorize(unsigned, upload == null ? 0 : upload.length(), keys).with(unsignedHeaders);
      try (HttpExchange exchange = http.exchange(signed, upload, limits, this::probe)) {
        long sentMs = monotonicMs();
        Head response = exchange.send();
        int status = response.statusCode();
        if (status / 100 == 2 || (status == 416 && call.operation() == Operation.GET)) {
          sampleClock(response, sentMs);
          if (call.operation() == Operation.GET
              || !api.hasErrorDocument(exchange.readAll(response))) {
            T validated = reader.read(response, exchange);
            // Only the status, 202 or 204, tells a deletion from any web server's response.
            exchange.confirmAddressIf(call.operation() != Operation.DELETE || status != 200);
            return validated;
          }
        }
        Response error = exchange.readAll(response);
        if (call.conditional() && api.isFailedCondition(error)) {
          exchange.confirmAddressIf(true);
          return reader.read(response, exchange);
        }
        Optional<URI> target = api.redirect(error);
        if (target.isEmpty() || redirects == MAX_REDIRECTS) {
          RequestFailure failure = explain(call, error, keys);
          if (failure.kind == Kind.UNAVAILABLE) {
            failure.retryAfter = retryAfter(call, failure, error, limits);
          }
          exchange.confirmAddressIf(isNormalError(failure, error));
          throw failure;
        }
        unsigned = unsigned.at(target.get());
      }
    }
  }

  private RequestFailure explain(Call call, Response error, C keys) {
    if (error.status() == 413 && call.upload() != null && api.errorCode(error).isEmpty()) {
      return RequestFailure.refused(
          "a proxy in front of the bucket refuses an upload of %d bytes (HTTP 413); remove its size limit, such as nginx's client_max_body_size"
              .formatted(call.upload().length()));
    }
    return api.failure(call.operation(), call.conditional(), error, keys);
  }

  /** A missing key, throttling or a write conflict, from the service and not from a gateway. */
  private boolean isNormalError(RequestFailure failure, Response error) {
    boolean busy =
        failure.retry == RequestFailure.Retry.THROTTLED
            || (error.status() == 409 && failure.kind == Kind.UNAVAILABLE);
    return failure.kind == Kind.MISSING || (busy && !api.errorCode(error).isEmpty());
  }

  /**
   * Only for a signed request that the server has accepted, which limits how wrong its clock is.
   */
  private void sampleClock(Head response, long sentMs) {
    long tookMs = monotonicMs() - sentMs;
    Optional<String> date = response.headers().firstValue("Date");
    if (date.isPresent() && tookMs <= MAX_CLOCK_SAMPLE_MS) {
      try {
        // The header is rounded down to seconds.
        long serverMs =
            DateTimeFormatter.RFC_1123_DATE_TIME.parse(date.get(), Instant::from).toEpochMilli()
                + 500;
        serverOriginMs = OptionalLong.of(serverMs - sentMs - tookMs / 2);
      } catch (DateTimeParseException _) {
        // The machine's clock is used instead.
      }
    }
  }

  long serverTimeMs() {
    OptionalLong origin = serverOriginMs;
    return origin.isPresent() ? origin.getAsLong() + monotonicMs() : clock.millis();
  }

  private static long monotonicMs() {
    return System.nanoTime() / 1_000_000;
  }

  private void probe() throws IOException, RequestFailure {
    try {
      callWithRetries(probe, (head, body) -> body.readAll(head));
    } catch (RequestFailure e) {
      // A refusal is a response too.
      if (e.kind == Kind.UNAVAILABLE) {
        throw e;
      }
    }
  }
}
