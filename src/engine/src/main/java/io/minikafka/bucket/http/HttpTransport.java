package io.minikafka.bucket.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.bucket.Bucket.Source;
import io.minikafka.protocol.Pem;
import io.minikafka.text.TextInput;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The connections to a bucket and to the source of its credentials, and the time limits of calls.
 * Thread-safe.
 */
public final class HttpTransport implements AutoCloseable {
  /**
   * The provider's settings, for errors.
   *
   * @param host what to check if the host is unknown
   * @param url what to check if the scheme is wrong
   * @param caBundle the variable that names a file of CAs, which then replace Java's
   */
  public record SettingNames(String host, String url, String caBundle) {}

  /** Not the bucket's timeout, which for a cluster's lease is shorter than a token may take. */
  private static final Duration TOKEN_TIMEOUT = Duration.ofSeconds(10);

  private final Connections connections;
  private final Set<HttpExchange> inFlight = ConcurrentHashMap.newKeySet();
  private final Proxies proxies;
  private final SettingNames names;
  private final AtomicInteger largeTransfers = new AtomicInteger();
  private final Duration idleTimeout;
  private final CountDownLatch closed = new CountDownLatch(1);

  HttpTransport(Environment settings, SettingNames names, ClientOptions options) {
    this.names = names;
    this.idleTimeout = options.idleTimeout();
    this.proxies = new Proxies(settings);
    this.connections =
        openConnections(proxies, options, names.caBundle(), settings.file(names.caBundle()));
  }

  Connections connections() {
    return connections;
  }

  SettingNames names() {
    return names;
  }

  AtomicInteger largeTransfers() {
    return largeTransfers;
  }

  public Proxies proxies() {
    return proxies;
  }

  /** For a call that starts now and transfers up to {@code bytes}. */
  Limits limits(int bytes) {
    return new Limits(idleTimeout, bytes);
  }

  /** Sends a small request once, such as one for a token. The body of a GET is empty. */
  public Response send(Request request, String body) throws RequestFailure {
    return send(request, body, new Limits(TOKEN_TIMEOUT, 0));
  }

  /** Waits half as long, because a metadata service is on this machine or does not exist. */
  public Response sendToMetadataService(Request request, String body) throws RequestFailure {
    return send(request, body, new Limits(TOKEN_TIMEOUT.dividedBy(2), 0));
  }

  private Response send(Request request, String body, Limits limits) throws RequestFailure {
    byte[] bytes = body.getBytes(UTF_8);
    Upload upload =
        request.method().equals("GET") ? null : new Upload(Source.of(bytes), 0, bytes.length);
    try (HttpExchange exchange = exchange(request, upload, limits, () -> {})) {
      Response response = exchange.readAll(exchange.send());
      exchange.confirmAddressIf(response.status() / 100 == 2);
      return response;
    } catch (IOException e) {
      throw new AssertionError("only a source or sink throws this", e);
    }
  }

  HttpExchange exchange(
      Request request, @Nullable Upload upload, Limits limits, Watchdog.Probe probe)
      throws RequestFailure {
    return register(new HttpExchange(this, request, upload, limits, probe, null));
  }

  /** A read from one of {@link Connections#takeRechecks}. */
  HttpExchange recheck(Request request, InetAddress address, Limits limits) throws RequestFailure {
    return register(new HttpExchange(this, request, null, limits, () -> {}, address));
  }

  private HttpExchange register(HttpExchange exchange) throws RequestFailure {
    // Before the check, so that a concurrent close cannot miss it.
    inFlight.add(exchange);
    try {
      pause(0);
    } catch (RequestFailure e) {
      exchange.close();
      throw e;
    }
    return exchange;
  }

  void onEnd(HttpExchange exchange) {
    inFlight.remove(exchange);
    if (closed.getCount() == 0) {
      connections.closeIdle();
    }
  }

  /** Waits before a retry, and fails at once when the transport is closed. */
  void pause(long nanos) throws RequestFailure {
    try {
      if (closed.await(nanos, TimeUnit.NANOSECONDS)) {
        throw closedFailure();
      }
    } catch (InterruptedException e) {
      throw RequestFailure.interrupted();
    }
  }

  @Override
  public void close() {
    closed.countDown();
    inFlight.forEach(exchange -> exchange.abort(closedFailure()));
    connections.closeIdle();
  }

  private static RequestFailure closedFailure() {
    return RequestFailure.aborted("the client is closed");
  }

  private static Connections openConnections(
      Proxies proxies, ClientOptions options, String variable, Optional<Path> bundle) {
    try {
      SSLContext tls;
      TrustManagerFactory trust;
      if (bundle.isPresent()) {
        trust = Pem.read(bundle.get(), TextInput::open).trust();
        tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
      } else {
        trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init((KeyStore) null);
        tls = SSLContext.getDefault();
      }
      return new Connections(
          proxies,
          tls,
          (X509TrustManager) trust.getTrustManagers()[0],
          options.resolver(),
          options.nanoClock());
    } catch (IOException | GeneralSecurityException e) {
      throw Environment.unreadable(bundle.isPresent() ? variable : "Java's trust store", e);
    }
  }
}
