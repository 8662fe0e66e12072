package io.minikafka.net.relay;

import java.io.IOException;
import java.io.StringReader;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * How standbys reach a serving leader.
 *
 * @param leader its admin address, as the election names it
 * @param publicKey that of its HTTP port's certificate; empty without TLS
 * @param listeners by name, or by {@link #DEFAULT_LISTENER}; not resolved
 */
public record Route(
    String leader,
    RelayKey key,
    long settingsVersion,
    InetSocketAddress http,
    String publicKey,
    Map<String, InetSocketAddress> listeners) {
  /** The default listener's own name changes when another listener is added. */
  public static final String DEFAULT_LISTENER = "";

  private static final String LISTENER = "listener.";

  public static String publicKeyOf(X509Certificate certificate) {
    return Base64.getEncoder().encodeToString(certificate.getPublicKey().getEncoded());
  }

  /** Lines of {@code NAME=VALUE}, in a fixed order. */
  public String encode() {
    Map<String, Object> fields = new TreeMap<>();
    fields.put("leader", leader);
    fields.put("key", key.hex());
    fields.put("settings-version", settingsVersion);
    fields.put("http", text(http));
    fields.put("public-key", publicKey);
    listeners.forEach((name, address) -> fields.put(LISTENER + name, text(address)));
    StringBuilder lines = new StringBuilder();
    fields.forEach((name, value) -> lines.append(name).append('=').append(value).append('\n'));
    return lines.toString();
  }

  /** Ignores the fields of later releases. */
  public static Route decode(String text) throws IOException {
    Properties fields = new Properties();
    fields.load(new StringReader(text));
    Map<String, InetSocketAddress> listeners = new HashMap<>();
    for (String name : fields.stringPropertyNames()) {
      if (name.startsWith(LISTENER)) {
        listeners.put(name.substring(LISTENER.length()), address(fields.getProperty(name)));
      }
    }
    return new Route(
        fields.getProperty("leader"),
        new RelayKey(fields.getProperty("key")),
        Long.parseLong(fields.getProperty("settings-version")),
        address(fields.getProperty("http")),
        fields.getProperty("public-key"),
        listeners);
  }

  /** Parses {@code HOST:PORT}, and does not resolve the host. */
  public static InetSocketAddress address(String text) {
    int colon = text.lastIndexOf(':');
    return InetSocketAddress.createUnresolved(
        text.substring(0, colon).replaceAll("[\\[\\]]", ""),
        Integer.parseInt(text.substring(colon + 1)));
  }

  private static String text(InetSocketAddress address) {
    return address.getHostString() + ":" + address.getPort();
  }
}
