package io.minikafka.bucket.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Chooses a request's proxy from {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY}. As
 * in curl, a lower-case name wins. Thread-safe.
 */
public final class Proxies {
  private final Environment settings;
  private final List<String> exceptions;
  private volatile String metadataService = "";

  public Proxies(Environment settings) {
    this.settings = settings;
    exceptions = List.of(variable("NO_PROXY").orElse("").toLowerCase(Locale.ROOT).split("[,\\s]+"));
  }

  /** Through a proxy, a metadata service would return the keys of the proxy's machine. */
  public void bypass(URI service) {
    metadataService = service.getAuthority();
  }

  /** Throws {@link IllegalArgumentException} if the variable that applies is malformed. */
  public void check(URI target) {
    var _ = proxyFor(target);
  }

  /** Names the server and its proxy, for errors. */
  String describe(URI target) {
    return target.getScheme()
        + "://"
        + target.getAuthority()
        + proxyFor(target)
            .map(proxy -> " through the proxy " + proxy.getHost() + ":" + port(proxy))
            .orElse("");
  }

  /** The value of the Proxy-Authorization header. */
  Optional<String> authorization(URI target) {
    return proxyFor(target)
        .map(URI::getUserInfo)
        .map(user -> "Basic " + Base64.getEncoder().encodeToString(user.getBytes(UTF_8)));
  }

  public Proxy select(URI target) {
    if (isDirect(target)) {
      return Proxy.NO_PROXY;
    }
    return proxyFor(target)
        .map(proxy -> InetSocketAddress.createUnresolved(proxy.getHost(), port(proxy)))
        .map(address -> new Proxy(Proxy.Type.HTTP, address))
        // Java's https.proxyHost applies if no variable does.
        .or(() -> ProxySelector.getDefault().select(target).stream().findFirst())
        .filter(proxy -> proxy.type() == Proxy.Type.HTTP)
        .orElse(Proxy.NO_PROXY);
  }

  private Optional<URI> proxyFor(URI target) {
    String name = target.getScheme().toUpperCase(Locale.ROOT) + "_PROXY";
    return variable(name).filter(_ -> !isDirect(target)).map(value -> parse(name, value));
  }

  private boolean isDirect(URI target) {
    return metadataService.equals(target.getAuthority())
        || exceptions.stream().anyMatch(exception -> matches(exception, target));
  }

  private Optional<String> variable(String name) {
    return settings.variable(name.toLowerCase(Locale.ROOT)).or(() -> settings.variable(name));
  }

  private static boolean matches(String exception, URI target) {
    if (exception.isEmpty()) {
      return false;
    }
    String host = "." + target.getHost().toLowerCase(Locale.ROOT);
    String domain = "." + exception.replaceFirst("^\\*?\\.", "");
    return exception.equals("*")
        || host.endsWith(domain)
        || (host + ":" + port(target)).endsWith(domain)
        || isInNetwork(target.getHost(), exception);
  }

  private static boolean isInNetwork(String host, String cidr) {
    try {
      String[] parts = cidr.split("/", 2);
      byte[] network = InetAddress.ofLiteral(parts[0]).getAddress();
      byte[] address = InetAddress.ofLiteral(host).getAddress();
      int hostBits = parts.length == 1 ? 0 : network.length * 8 - Integer.parseInt(parts[1]);
      return network.length == address.length
          && new BigInteger(1, network).xor(new BigInteger(1, address)).bitLength() <= hostBits;
    } catch (IllegalArgumentException notAnAddress) {
      return false;
    }
  }

  private static URI parse(String name, String value) {
    // The value is not quoted, because it may contain a password.
    String problem =
        name + " must be http://[USER:PASSWORD@]HOST:PORT, with the password percent-encoded";
    try {
      URI uri = new URI(value.contains("://") ? value : "http://" + value);
      if (uri.getHost() == null
          || !"http".equalsIgnoreCase(uri.getScheme())
          || uri.getPort() > 65_535) {
        throw new IllegalArgumentException(problem);
      }
      return uri;
    } catch (URISyntaxException quotesTheValue) {
      throw new IllegalArgumentException(problem);
    }
  }

  private static int port(URI uri) {
    return uri.getPort() >= 0 ? uri.getPort() : uri.getScheme().equals("https") ? 443 : 80;
  }
}
