package io.minikafka.frontend.grpc.http;

import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.net.http.HttpLimits;
import io.minikafka.net.relay.RelayKey;
import io.minikafka.net.relay.Route;
import io.minikafka.net.relay.Routing;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.TrustOptions;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.X509TrustManager;

/**
 * A standby's HTTP/2 connection to the leader, for one connection of a client. So the leader's
 * limits per connection apply to each client, and a slow client delays no other. Runs on that
 * client's event loop.
 */
final class LeaderConnection {
  private static final Map<HttpConnection, LeaderConnection> OPEN = new ConcurrentHashMap<>();
  private static final int CONNECT_TIMEOUT_MS = 2_000;
  private static final long CHECK_INTERVAL_MS = 250;
  private static final int MAX_HEADER_BYTES = 64 << 10;

  private final HttpConnection downstream;
  private final Vertx vertx;
  private final BrokerAccess broker;
  private final Optional<RelayKey> leader;
  private final HttpClient client;
  private final long checkTimer;

  private LeaderConnection(HttpServerRequest request, Vertx vertx, BrokerAccess broker) {
    this.downstream = request.connection();
    this.vertx = vertx;
    this.broker = broker;
    this.leader = route().map(Route::key);
    var options =
        new HttpClientOptions()
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setHttp2ClearTextUpgrade(false)
            .setConnectTimeout(CONNECT_TIMEOUT_MS);
    options.getInitialSettings().setMaxHeaderListSize(MAX_HEADER_BYTES);
    if (request.isSSL()) {
      options
          .setSsl(true)
          .setUseAlpn(true)
          .setVerifyHost(false)
          .setTrustOptions(TrustOptions.wrap(new PinnedKey()));
    }
    this.client = vertx.createHttpClient(options);
    // A leader whose machine is lost does not end its streams.
    this.checkTimer = vertx.setPeriodic(CHECK_INTERVAL_MS, _ -> closeIfReplaced());
  }

  static LeaderConnection of(HttpServerRequest request, Vertx vertx, BrokerAccess broker) {
    Optional.ofNullable(OPEN.get(request.connection()))
        .ifPresent(LeaderConnection::closeIfReplaced);
    LeaderConnection connection = OPEN.get(request.connection());
    if (connection == null) {
      connection = new LeaderConnection(request, vertx, broker);
      OPEN.put(request.connection(), connection);
      HttpLimits.onClose(request.connection(), connection::close);
    }
    return connection;
  }

  /** Sends nothing yet. */
  Future<HttpClientRequest> open(HttpServerRequest request, InetSocketAddress address) {
    return client
        .request(
            new RequestOptions()
                .setMethod(request.method())
                .setHost(address.getHostString())
                .setPort(address.getPort())
                .setURI(request.uri())
                .setConnectTimeout(CONNECT_TIMEOUT_MS))
        // The response reports a failure, which Vert.x would otherwise log too.
        .map(call -> {
          call.connection().exceptionHandler(_ -> {});
          return call.exceptionHandler(_ -> {});
        });
  }

  private Optional<Route> route() {
    return broker.routing().flatMap(Routing::route);
  }

  private void closeIfReplaced() {
    Optional<RelayKey> current = route().map(Route::key);
    if (broker.holdsLease() || (current.isPresent() && !current.equals(leader))) {
      close();
    }
  }

  private void close() {
    if (OPEN.remove(downstream, this)) {
      vertx.cancelTimer(checkTimer);
      var _ = client.close();
    }
  }

  /** The leader's certificate need not name its own address, and brokers need not have its CA. */
  private final class PinnedKey implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      if (!route().map(Route::publicKey).equals(Optional.of(Route.publicKeyOf(chain[0])))) {
        throw new CertificateException("not the key that the leader has published");
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      throw new CertificateException("only for servers");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
