package io.minikafka.bucket.http;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.bucket.http.AddressChoice.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.ConnectionPool;
import okhttp3.ConnectionSpec;
import okhttp3.Dns;
import okhttp3.HttpUrl;
import okhttp3.Interceptor.Chain;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.RequestBody;
import okhttp3.Route;
import org.jspecify.annotations.Nullable;

/**
 * OkHttp and its pool, set up to send a request exactly as it was signed. Only a GET is ever sent
 * again. No redirect is followed, and no body is decompressed. A {@link Watchdog} applies the time
 * limits. Thread-safe.
 */
final class Connections {
  private static final int MAX_IDLE = 32;
  private static final int MAX_IDLE_SECONDS = 30;

  /** A busy connection would otherwise never follow the host's name to a new address. */
  static final long MAX_AGE_NANOS = MINUTES.toNanos(1);

  private static final String RETRY_AFTER = "Retry-After";
  private static final String HIDDEN_RETRY_AFTER = "Minikafka-Retry-After";
  private static final String PROXY_AUTHORIZATION = "Proxy-Authorization";

  /** HTTP 407. */
  static final class ProxyRefusedException extends IOException {
    private static final long serialVersionUID = 1;
  }

  /** A pooled connection was unusable, and the request has had no effect. */
  private static final class StaleException extends IOException {
    private static final long serialVersionUID = 1;
  }

  private final Proxies proxies;
  private final LongSupplier nanoClock;
  private final Addresses addresses;
  private final Map<String, AddressChoice> choices = new ConcurrentHashMap<>();
  private final Sockets sockets;
  private final ConnectionPool pool = new ConnectionPool(MAX_IDLE, MAX_IDLE_SECONDS, SECONDS);

  /**
   * Each call gets its own client, and they share the pool. A client would try an address last for
   * ever once a new connection's request has failed there, whatever our order says.
   */
  private final OkHttpClient.Builder clients;

  private final Map<Connection, Long> firstUseNanos =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** A moving average of the time until a response. */
  private final AtomicLong usualNanos = new AtomicLong();

  Connections(
      Proxies proxies, SSLContext tls, X509TrustManager trust, Dns dns, LongSupplier nanoClock) {
    this.proxies = proxies;
    this.nanoClock = nanoClock;
    addresses = new Addresses(dns);
    sockets = new Sockets(tls.getSocketFactory());
    ConnectionSpec javaDefaults =
        new ConnectionSpec.Builder(ConnectionSpec.MODERN_TLS)
            .allEnabledTlsVersions()
            .allEnabledCipherSuites()
            .build();
    clients =
        new OkHttpClient.Builder()
            .protocols(List.of(Protocol.HTTP_1_1))
            .connectionPool(pool)
            .retryOnConnectionFailure(false)
            .followRedirects(false)
            .connectTimeout(Duration.ZERO)
            .readTimeout(Duration.ZERO)
            .writeTimeout(Duration.ZERO)
            .eventListenerFactory(CallAddresses::of)
            .connectionSpecs(List.of(javaDefaults, ConnectionSpec.CLEARTEXT))
            .sslSocketFactory(sockets, trust)
            // The handshake of Sockets has checked the name.
            .hostnameVerifier((_, _) -> true)
            .proxyAuthenticator(this::authorizeTunnel)
            .addInterceptor(this::sendOnAnyConnection)
            .addNetworkInterceptor(this::sendOnConnection);
  }

  /**
   * @param recheck one of {@link #takeRechecks}, or null for the usual choice of an address
   */
  Call newCall(Request request, @Nullable RequestBody body, @Nullable InetAddress recheck)
      throws RequestFailure {
    URI uri = request.uri();
    HttpUrl url = HttpUrl.parse(uri.toASCIIString());
    if (url == null) {
      throw RequestFailure.refused(proxies.describe(uri) + " is not a valid address");
    }
    // OkHttp would resolve such a part, and so address another object.
    if (uri.getRawPath().matches("(?i).*/(\\.|%2e){1,2}(/.*)?")) {
      throw RequestFailure.refused("a path must not contain /./ or /../");
    }
    boolean defaultPort = url.port() == HttpUrl.defaultPort(url.scheme());
    Proxy proxy = proxies.select(uri);
    AddressChoice choice =
        choices.computeIfAbsent(
            proxy.address() instanceof InetSocketAddress via ? via.toString() : peer(uri),
            _ -> new AddressChoice(nanoClock));
    AddressChoice.Attempt attempt =
        recheck == null
            ? choice.begin(!request.method().equals("GET"))
            : choice.beginRecheck(recheck);
    var builder =
        new okhttp3.Request.Builder()
            .url(url)
            .method(request.method(), body)
            // OkHttp respells hosts, but signatures and the choice of a proxy use them as written.
            .header("Host", uri.getHost() + (defaultPort ? "" : ":" + url.port()))
            .tag(Proxy.class, proxy)
            .tag(CallAddresses.class, new CallAddresses(choice, attempt, proxy))
            .header("Accept-Encoding", "identity")
            .header("User-Agent", "minikafka");
    for (var header : request.headers().entrySet()) {
      try {
        builder.header(header.getKey(), header.getValue());
      } catch (IllegalArgumentException quotesTheValue) {
        throw RequestFailure.refused(
            "the header %s has a line break or a character outside ASCII"
                .formatted(header.getKey()));
      }
    }
    if (!url.isHttps()) {
      proxies.authorization(uri).ifPresent(value -> builder.header(PROXY_AUTHORIZATION, value));
    }
    return clients.build().newCall(builder.build());
  }

  /** See {@link AddressChoice#takeRechecks}. A host behind a proxy has none. */
  List<InetAddress> takeRechecks(URI uri) {
    AddressChoice choice = choices.get(peer(uri));
    return choice == null ? List.of() : choice.takeRechecks();
  }

  private static String peer(URI uri) {
    return uri.getScheme() + "://" + uri.getRawAuthority();
  }

  /**
   * After this silence, a connection may be dead. A cluster repeats a stalled write a little later,
   * and must not get another dead connection for it.
   */
  long stallNanos() {
    return Math.clamp(2 * usualNanos.get(), MILLISECONDS.toNanos(300), SECONDS.toNanos(2));
  }

  /** Whatever has broken one connection, such as a NAT's restart, has often broken them all. */
  void closeIdle() {
    pool.evictAll();
  }

  private okhttp3.Response sendOnAnyConnection(Chain chain) throws IOException {
    // The builder rejects an SSLSocketFactory as the factory of plain sockets.
    Chain routed =
        chain
            .withProxy(chain.request().tag(Proxy.class))
            .withSocketFactory(sockets)
            .withDns(CallAddresses.of(chain.call()).resolver(addresses));
    while (true) {
      try {
        return rename(routed.proceed(chain.request()), HIDDEN_RETRY_AFTER, RETRY_AFTER);
      } catch (StaleException _) {
        // OkHttp has closed that connection, and a new one is never stale.
      }
    }
  }

  private okhttp3.Response sendOnConnection(Chain chain) throws IOException {
    Connection connection = requireNonNull(chain.connection());
    CallAddresses used = CallAddresses.of(chain.call());
    long now = nanoClock.getAsLong();
    Long firstUse = firstUseNanos.putIfAbsent(connection, now);
    // OkHttp checks a connection only after 10 idle seconds, but many servers close theirs earlier.
    if (firstUse != null
        && (now - firstUse > MAX_AGE_NANOS
            || !used.mayReuseConnection()
            || !Sockets.isOpenAndQuiet(connection.socket()))) {
      throw new StaleException();
    }
    okhttp3.Response response;
    try {
      response = chain.proceed(chain.request());
    } catch (IOException e) {
      if (chain.call().isCanceled() || Thread.currentThread().isInterrupted()) {
        throw e;
      }
      if (firstUse == null) {
        used.report(Outcome.FAILED);
      }
      if (!used.isRecheck()) {
        closeIdle();
      }
      // The server may have closed the connection while the request was on its way.
      throw firstUse != null && chain.request().method().equals("GET") ? new StaleException() : e;
    }
    if (!used.isRecheck()) {
      usualNanos.accumulateAndGet(
          nanoClock.getAsLong() - now, (usual, took) -> usual + (took - usual) / 8);
    }
    if (response.code() == 407) {
      used.report(Outcome.FAILED);
      throw new ProxyRefusedException();
    }
    // After a 503, OkHttp repeats the request if this header is 0, and throws if it exceeds an int.
    return rename(response, RETRY_AFTER, HIDDEN_RETRY_AFTER);
  }

  private static okhttp3.Response rename(okhttp3.Response response, String from, String to) {
    String value = response.header(from);
    if (value == null) {
      return response;
    }
    var headers = response.headers().newBuilder().removeAll(from).addUnsafeNonAscii(to, value);
    return response.newBuilder().headers(headers.build()).build();
  }

  /** OkHttp calls this before each CONNECT, and again if the proxy refuses it. */
  private okhttp3.Request authorizeTunnel(@Nullable Route route, okhttp3.Response challenge)
      throws IOException {
    if (!"OkHttp-Preemptive".equals(challenge.header("Proxy-Authenticate"))) {
      throw new ProxyRefusedException();
    }
    var connect = challenge.request().newBuilder();
    proxies
        .authorization(requireNonNull(route).address().url().uri())
        .ifPresent(value -> connect.header(PROXY_AUTHORIZATION, value));
    return connect.build();
  }
}
