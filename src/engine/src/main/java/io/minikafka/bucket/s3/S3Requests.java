package io.minikafka.bucket.s3;

import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.BucketException.Kind;
import io.minikafka.bucket.RequestCounters;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.ResponseInfo;
import java.time.Clock;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;

/** Signs, sends, counts and retries requests to one bucket. Thread-safe. */
final class S3Requests {
  private static final int MAX_ATTEMPTS = 4;
  private static final int MAX_REDIRECTS = 3;
  private static final long MAX_CLOCK_SAMPLE_MS = 500;

  /**
   * What one call sends.
   *
   * @param subject names the object or prefix in errors
   * @param target the encoded path and query, after the bucket's URL
   * @param headers called for each attempt
   * @param bytes how many the call may transfer
   */
  record Request(
      Operation operation,
      String subject,
      String target,
      Supplier<Map<String, String>> headers,
      @Nullable Upload upload,
      int bytes) {
    static final String IF_MATCH = "If-Match";
    static final String IF_NONE_MATCH = "If-None-Match";

    boolean isConditional() {
      Map<String, String> sent = headers.get();
      return sent.containsKey(IF_MATCH) || sent.containsKey(IF_NONE_MATCH);
    }
  }

  /** Reads a response with the status 2xx or 416, or without its body, a failed condition. */
  interface Reader<T> {
    T read(ResponseInfo response, HttpExchange body) throws IOException, RequestFailure;
  }

  private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();
  private final RequestCounters counters;
  private final S3Endpoint endpoint;
  private final S3Errors errors;
  private final Credentials credentials;
  private final HttpTransport http;
  private final Clock clock;
  private final Request probe;

  /** The server's wall clock minus this process's monotonic clock. */
  private volatile OptionalLong serverOriginMs = OptionalLong.empty();

  /**
   * @param probe a small request that tells a slow upload from a stalled server
   */
  S3Requests(
      S3Errors errors,
      Credentials credentials,
      HttpTransport http,
      Clock clock,
      Request probe,
      RequestCounters counters) {
    this.counters = counters;
    this.probe = probe;
    this.endpoint = errors.endpoint();
    this.errors = errors;
    this.credentials = credentials;
    this.http = http;
    this.clock = clock;
  }

  RequestCounters counters() {
    return counters;
  }

  <T> T call(Request request, Reader<T> reader) throws IOException {
    try {
      return callWithRetries(request, reader);
    } catch (RequestFailure e) {
      String message =
          Printable.of(
              "%s %s: %s".formatted(request.operation(), request.subject(), e.getMessage()));
      throw e.badEndpoint
          ? BucketException.badEndpoint(message)
          : new BucketException(e.kind, message);
    }
  }

  private <T> T callWithRetries(Request request, Reader<T> reader)
      throws IOException, RequestFailure {
    Limits limits = http.limits(request.bytes());
    boolean reloadedKeys = false;
    for (int attempt = 1; ; attempt++) {
      Keys keys = null;
      try {
        counters.addRequest(request.operation());
        keys = credentials.get(limits);
        return attempt(request, reader, keys, limits, attempt > 1);
      } catch (RequestFailure failure) {
        if (failure.kind != Kind.MISSING) {
          counters.addFailure(request.operation());
        }
        // Only a request whose keys were rejected has certainly had no effect.
        if (request.isConditional() && failure.retry != RequestFailure.Retry.WITH_NEW_KEYS) {
          throw failure;
        }
        switch (failure.retry) {
          case NEVER -> throw failure;
          case SOON -> backOff(failure, attempt, limits.idleNanos() / 100, limits);
          case LATER -> backOff(failure, attempt, limits.idleNanos() / 10, limits);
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

  /**
   * Waits a random time up to {@code maxNanos}, or gives the failure to the caller. The maximum
   * doubles with the idle timeout, from 100 ms, or from 1 s after throttling.
   */
  private void backOff(RequestFailure failure, int attempt, long maxNanos, Limits limits)
      throws RequestFailure {
    if (attempt >= MAX_ATTEMPTS || maxNanos >= limits.remainingNanos()) {
      throw failure;
    }
    http.pause(ThreadLocalRandom.current().nextLong(maxNanos));
  }

  private <T> T attempt(Request request, Reader<T> reader, Keys keys, Limits limits, boolean retry)
      throws IOException, RequestFailure {
    URI uri = URI.create(endpoint.base() + request.target());
    for (int redirects = 0; ; redirects++) {
      try (HttpExchange exchange = http.exchange(limits)) {
        HttpRequest.Builder signed = sign(request, uri, keys);
        Upload upload = request.upload();
        signed.method(
            method(request).name(),
            upload == null ? BodyPublishers.noBody() : exchange.publisher(upload, this::probe));
        // A server that refuses an upload may close the connection before its error can be read.
        signed.expectContinue(retry && upload != null && upload.length() > 0);
        long sentMs = monotonicMs();
        ResponseInfo response = exchange.send(signed);
        int status = response.statusCode();
        if (status / 100 == 2 || (status == 416 && request.operation() == Operation.GET)) {
          sampleClock(response, sentMs);
          return reader.read(response, exchange);
        }
        Xml error = Xml.parse(exchange.readAll());
        if (request.isConditional() && S3Errors.isFailedCondition(status, error)) {
          return reader.read(response, exchange);
        }
        if (request.isConditional() && (status == 409 || status == 501)) {
          throw S3Errors.ofCondition(status, error);
        }
        Optional<URI> target =
            response.headers().firstValue("Location").flatMap(endpoint::redirect);
        if (status != 307 || target.isEmpty() || redirects == MAX_REDIRECTS) {
          throw errors.of(request.operation(), response, error, keys);
        }
        uri = target.get();
      }
    }
  }

  /**
   * Only for a signed request that the server has accepted, which limits how wrong its clock is.
   */
  private void sampleClock(ResponseInfo response, long sentMs) {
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
      callWithRetries(probe, (_, body) -> body.readAll());
    } catch (RequestFailure e) {
      // A refusal is a response too.
      if (e.kind == Kind.UNAVAILABLE) {
        throw RequestFailure.aborted(String.valueOf(e.getMessage()));
      }
    }
  }

  /** The signature covers an upload through its Content-MD5, which saves a pass with SHA-256. */
  private HttpRequest.Builder sign(Request request, URI uri, Keys keys) {
    SdkHttpRequest.Builder unsigned = SdkHttpRequest.builder().uri(uri).method(method(request));
    request.headers().get().forEach(unsigned::putHeader);
    SdkHttpRequest signed =
        signer
            .sign(
                signing ->
                    signing
                        .identity(keys.identity())
                        .request(unsigned.build())
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, endpoint.region())
                        .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, clock)
                        .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
                        .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false)
                        .putProperty(AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED, false))
            .request();
    HttpRequest.Builder builder = HttpRequest.newBuilder(uri).header("User-Agent", "minikafka");
    signed.forEachHeader(
        (name, values) -> {
          // The client sets it, to the same value.
          if (!name.equalsIgnoreCase("Host")) {
            values.forEach(value -> builder.header(name, value));
          }
        });
    return builder;
  }

  private static SdkHttpMethod method(Request request) {
    return switch (request.operation()) {
      case PUT -> SdkHttpMethod.PUT;
      case GET, LIST -> SdkHttpMethod.GET;
      case DELETE -> SdkHttpMethod.DELETE;
    };
  }
}
