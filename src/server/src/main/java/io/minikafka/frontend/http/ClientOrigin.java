package io.minikafka.frontend.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.net.relay.RelayKey;
import io.minikafka.security.login.Authenticator;
import io.vertx.core.http.HttpServerRequest;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Optional;

/**
 * Where an HTTP request comes from. A standby passes it to the leader in a signed header.
 *
 * @param subject of the verified client certificate
 */
public record ClientOrigin(String host, int port, Optional<String> subject) {
  public static final String HEADER = "minikafka-origin";

  private static final String NO_CERTIFICATE = "-";

  /** Empty if the request has the header without this broker's signature. Any thread. */
  public static Optional<ClientOrigin> of(HttpServerRequest request, BrokerAccess broker) {
    String header = request.getHeader(HEADER);
    if (header != null) {
      return broker
          .routing()
          .flatMap(routing -> routing.ownKey().verify(header))
          .map(ClientOrigin::parse);
    }
    var peer = request.remoteAddress();
    return Optional.of(
        new ClientOrigin(
            peer == null ? "" : String.valueOf(peer.hostAddress()),
            peer == null ? 0 : peer.port(),
            Authenticator.subject(request.sslSession())));
  }

  public InetSocketAddress address() {
    return InetSocketAddress.createUnresolved(host, port);
  }

  /** The value of {@link #HEADER}. */
  public String sign(RelayKey key) {
    return key.sign(
        host
            + " "
            + port
            + " "
            + subject.map(name -> "=" + URLEncoder.encode(name, UTF_8)).orElse(NO_CERTIFICATE));
  }

  private static ClientOrigin parse(String text) {
    String[] fields = text.split(" ", -1);
    return new ClientOrigin(
        fields[0],
        Integer.parseInt(fields[1]),
        fields[2].equals(NO_CERTIFICATE)
            ? Optional.empty()
            : Optional.of(URLDecoder.decode(fields[2].substring(1), UTF_8)));
  }
}
