package io.minikafka.app.settings.reader;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ClusterMode;
import io.minikafka.app.settings.ClusterSettings;
import io.minikafka.app.settings.ListenerConfig;
import io.minikafka.app.settings.SecuritySettings;
import io.minikafka.bookkeeper.peer.Peer;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.SmallRyeConfig;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Where the broker listens if {@code minikafka.host} is not set.
 *
 * <ol>
 *   <li>In our images, on all addresses: the container's published ports decide who can connect. A
 *       new deployment must confirm that; see {@link #isOpenByDefault}.
 *   <li>With security, on all addresses.
 *   <li>Otherwise on {@code localhost}, because every client has full access. If other settings
 *       expect other machines, the broker refuses to start rather than be unreachable.
 * </ol>
 */
public final class DefaultHost {
  static final String SETTING = "minikafka.host";
  private static final String LOCALHOST = "localhost";

  /** Set by the images. Unlike MINIKAFKA_HOST, it does not override the settings file. */
  static final String IMAGE_VARIABLE = "MINIKAFKA_DEFAULT_HOST";

  /** What to set so that other machines can connect. */
  public static final String HOW_TO_OPEN =
      "set MINIKAFKA_SECURITY_ENABLED=true and MINIKAFKA_SECURITY_ADMIN_PASSWORD_FILE=FILE (see docs/operate/security.md), or set MINIKAFKA_HOST=0.0.0.0 to give the whole network full access";

  /** Other names are not resolved: one that is loopback here may not be so for the clients. */
  private static final Pattern NAME_OF_LOCALHOST =
      Pattern.compile("(?i)(.+\\.)?localhost|127\\.0\\.0\\.1|\\[?::1]?");

  private DefaultHost() {}

  /**
   * @param imageHost the value of {@link #IMAGE_VARIABLE}; empty outside an image
   */
  static String of(String imageHost, boolean secured) {
    if (!imageHost.isBlank()) {
      return imageHost;
    }
    return secured ? "0.0.0.0" : LOCALHOST;
  }

  /** Whether the broker listens on localhost because its host is not set. */
  public static boolean isLocalhostByDefault(SmallRyeConfig config) {
    ConfigValue host = config.getConfigValue(SETTING);
    return SettingNormalizer.isDefault(host) && LOCALHOST.equals(host.getValue());
  }

  /** Whether an image lets every client in, although neither the host nor security is set. */
  public static boolean isOpenByDefault(SmallRyeConfig config) {
    return config.getOptionalValue(IMAGE_VARIABLE, String.class).isPresent()
        && Stream.of(SETTING, SecuritySettings.ENABLED)
            .noneMatch(name -> SettingsReader.isGiven(config, name));
  }

  /** Why the default does not suit the other settings. */
  public static Optional<String> error(BrokerSettings settings, SmallRyeConfig config) {
    if (!isLocalhostByDefault(config)) {
      return Optional.empty();
    }
    return remoteClients(settings)
        .or(() -> remoteBrokers(settings))
        .map(cause ->
            "%s, but without security the broker listens only on localhost; %s. If everything runs on this machine, set MINIKAFKA_HOST=localhost"
                .formatted(cause, HOW_TO_OPEN));
  }

  private static Optional<String> remoteClients(BrokerSettings settings) {
    return ListenerConfig.all(settings).stream()
        .filter(one -> one.bind().host().equals(LOCALHOST))
        .filter(one -> !one.advertised().isWildcard() && !isLocalhost(one.advertised().host()))
        // This setting is for clients that arrive through a proxy on the broker's machine.
        .filter(one -> !one.isDefault() || settings.kafka().advertiseLoopback())
        .findFirst()
        .map(one ->
            one.isDefault()
                ? "minikafka.advertised-host is " + one.advertised().host()
                : "the listener %s is advertised as %s".formatted(one.name(), one.advertised()));
  }

  /** May ask the name service. */
  private static Optional<String> remoteBrokers(BrokerSettings settings) {
    ClusterSettings cluster = settings.cluster();
    if (cluster.peers().isEmpty()) {
      return Optional.empty();
    }
    boolean isOnThisMachine =
        !ClusterMode.isOnBucket(settings)
            && Peer.parseAll(cluster.peers().get()).stream().allMatch(Peer::isLoopback)
            && isLocalhost(cluster.adminAddress().orElse(LOCALHOST).replaceFirst(":\\d+$", ""));
    return isOnThisMachine
        ? Optional.empty()
        : Optional.of("the brokers of a cluster must reach each other");
  }

  private static boolean isLocalhost(String host) {
    return NAME_OF_LOCALHOST.matcher(host).matches();
  }
}
