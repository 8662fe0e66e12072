package io.minikafka.app.settings.reader;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.BucketSettings;
import io.minikafka.app.settings.ClusterMode;
import io.minikafka.app.settings.DeploymentConfig;
import io.minikafka.app.settings.GroupDefaults;
import io.minikafka.app.settings.ListenerConfig;
import io.minikafka.app.settings.OAuthRules;
import io.minikafka.app.settings.SecuritySettings;
import io.minikafka.app.settings.Setting;
import io.minikafka.app.settings.StartupTopic;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.bucket.BucketLocation;
import io.smallrye.config.SmallRyeConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Checks each setting against its declared range, and then the rules between settings. */
public final class SettingBounds {
  /** Omits the settings whose own checks also refuse an explicit {@code false}. */
  private static final Pattern NEEDS_SECURITY =
      Pattern.compile(
          "minikafka\\.(security\\..*|tls\\.client-ca-password-file"
              + "|console\\.(session-timeout-ms|sso-(user-claim|scopes|ca-file)))");

  private SettingBounds() {}

  /** One line for each violation. The config must have {@link BrokerSettings} mapped. */
  public static List<String> violations(SmallRyeConfig config) {
    List<String> found = new ArrayList<>();
    for (Setting setting : Setting.ALL.values()) {
      if (setting.range().isPresent()) {
        Setting.ValidRange range = setting.range().get();
        long value = config.getValue(setting.name(), Long.class);
        if (!range.contains(value)) {
          found.add(setting.name() + " is " + value + ", must be " + range.text());
        }
      }
    }
    BrokerSettings settings = config.getConfigMapping(BrokerSettings.class);
    if (settings.host().isBlank()) {
      found.add("minikafka.host is blank, must be an address or a host name");
    }
    ListenerConfig.error(settings).ifPresent(found::add);
    StartupTopic.error(settings).ifPresent(found::add);
    GroupDefaults.error(settings).ifPresent(found::add);
    if (settings.cluster().peers().isPresent()) {
      found.addAll(ClusterRules.violations(settings, config));
    }
    if (settings.cluster().peers().isEmpty() || !ClusterMode.isOnBucket(settings)) {
      bucketError(settings.bucket()).ifPresent(found::add);
    }
    if (found.isEmpty()) {
      DeploymentConfig.error(settings).ifPresent(found::add);
    }
    found.addAll(OAuthRules.violations(settings.security()));
    if (found.isEmpty()) {
      missingSecuritySwitch(config).ifPresent(found::add);
    }
    long frameBytes = settings.net().maxFrameBytes();
    long messageBytes = settings.log().maxMessageBytes();
    long limit = frameBytes - BrokerLimits.FRAME_ROOM_BYTES;
    if (found.isEmpty() && messageBytes > limit) {
      found.add(
          ("minikafka.log.max-message-bytes is %s, must be at most %s bytes to fit in"
                  + " minikafka.net.max-frame-bytes (%s)")
              .formatted(messageBytes, limit, frameBytes));
    }
    requireOrder(config, "net.connection-in-flight-bytes", "net.total-in-flight-bytes", found);
    requireOrder(config, "group.min-session-ms", "group.max-session-ms", found);
    return List.copyOf(found);
  }

  /**
   * The closest valid value of a numeric setting. A negative number means "no limit"; empty if the
   * setting has no such value.
   */
  public static OptionalLong nearestValid(String name, long value) {
    Setting.ValidRange range = Objects.requireNonNull(Setting.ALL.get(name)).range().orElseThrow();
    return value < 0
        ? range.special()
        : OptionalLong.of(Math.clamp(value, range.min(), range.max()));
  }

  /** The operator expects a secured broker, and would get an open one. */
  private static Optional<String> missingSecuritySwitch(SmallRyeConfig config) {
    if (SettingsReader.isGiven(config, SecuritySettings.ENABLED)) {
      return Optional.empty();
    }
    return Setting.ALL.keySet().stream()
        .filter(NEEDS_SECURITY.asMatchPredicate())
        .filter(name -> SettingsReader.isGiven(config, name))
        .filter(name -> !config.getConfigValue(name).getValue().isBlank())
        .findFirst()
        .map(
            "%s has no effect without security; set minikafka.security.enabled=true, or minikafka.security.enabled=false for a broker that is open to every client"
                ::formatted);
  }

  private static Optional<String> bucketError(BucketSettings bucket) {
    if (bucket.url().isEmpty() && bucket.requireOwnership()) {
      return Optional.of(
          "minikafka.bucket.require-ownership is true, but there is no bucket; add --bucket");
    }
    if (bucket.url().isEmpty()) {
      return bucket.restore()
          ? Optional.of("minikafka.bucket.restore is true, but there is no bucket; add --bucket")
          : Optional.empty();
    }
    try {
      var _ = BucketLocation.parse(bucket.url().get());
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.of("minikafka.bucket.url is invalid: " + e.getMessage());
    }
  }

  private static void requireOrder(
      SmallRyeConfig config, String lower, String upper, List<String> found) {
    long value = config.getValue("minikafka." + lower, Long.class);
    long limit = config.getValue("minikafka." + upper, Long.class);
    if (found.isEmpty() && value > limit) {
      found.add(
          "minikafka.%s is %d, must be at most minikafka.%s (%d)"
              .formatted(lower, value, upper, limit));
    }
  }
}
