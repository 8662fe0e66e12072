package io.minikafka.app.listener;

import io.minikafka.app.process.DataDirectory;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ListenerConfig;
import io.minikafka.disk.LocalDisk;
import io.minikafka.text.HostPort;
import io.quarkus.runtime.LaunchMode;
import io.smallrye.config.SmallRyeConfig;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * The address of the HTTP port. It is checked before Quarkus boots, because Quarkus opens it during
 * recovery and its error would be lost among the startup messages. May block on name resolution.
 *
 * @param port 0 lets the system choose a free one
 */
public record HttpAddress(String host, int port) {
  private static final int MAX_PORT = 65_535;

  /** Empty if the port is invalid, which Quarkus reports. */
  public static Optional<HttpAddress> of(SmallRyeConfig config, BrokerSettings settings) {
    try {
      int port = config.getOptionalValue("quarkus.http.port", Integer.class).orElse(8080);
      return port >= 0 && port <= MAX_PORT
          ? Optional.of(
              new HttpAddress(
                  config
                      .getOptionalValue("quarkus.http.host", String.class)
                      .orElse(settings.host()),
                  port))
          : Optional.empty();
    } catch (IllegalArgumentException | NoSuchElementException e) {
      return Optional.empty();
    }
  }

  /** The host that the running broker's HTTP port is bound to. */
  public static String configuredHost() {
    return ConfigProvider.getConfig().getValue("quarkus.http.host", String.class);
  }

  /** The error if a data port has the same address. */
  public Optional<String> clash(BrokerSettings settings) {
    return ListenerConfig.all(settings).stream()
        .filter(one -> port != 0 && port == one.bind().port() && overlap(host, one.bind().host()))
        .findFirst()
        .map(one ->
            "the data port and the HTTP port are both %d (change %s or --http-port)"
                .formatted(port, one.isDefault() ? "--port" : "the listener " + one.name()));
  }

  /** Why it cannot be opened now; empty if it can, or if that is not known yet. */
  public Optional<String> error(Path dataDir) {
    if (LaunchMode.current().isDev()) {
      // Quarkus keeps the port open across reloads.
      return Optional.empty();
    }
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(new InetSocketAddress(host, port));
      return Optional.empty();
    } catch (BindException e) {
      return Optional.of(refused(e, dataDir));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** The address of the console for a browser on this machine. */
  public String consoleUrl(boolean tls) {
    boolean wildcard = host.matches("\\[?[0.:]+]?");
    return "%s://%s/ui/"
        .formatted(tls ? "https" : "http", HostPort.format(wildcard ? "localhost" : host, port));
  }

  /** The error for the operator. */
  public String refused(IOException why, Path dataDir) {
    return "the HTTP port %s:%d cannot be opened: %s (change it with --http-port or --host)%s"
        .formatted(
            host, port, DataPorts.reason(why), DataDirectory.alsoInUse(new LocalDisk(), dataDir));
  }

  /** Whether the hosts share an address. */
  private static boolean overlap(String one, String other) {
    try {
      InetAddress first = InetAddress.getByName(one);
      InetAddress second = InetAddress.getByName(other);
      // Java opens 0.0.0.0 for IPv6 too.
      return first.equals(second) || first.isAnyLocalAddress() || second.isAnyLocalAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
