package io.minikafka.app.settings.reader;

import io.minikafka.TransferLimits;
import io.minikafka.app.settings.ClusterMode;
import io.minikafka.app.settings.SecuritySettings;
import io.minikafka.app.settings.TextSettings;
import io.minikafka.text.Units;
import io.minikafka.text.UserPath;
import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.EnvConfigSource;
import java.io.File;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Accepts units, any letter case and surrounding spaces or quotes in {@code minikafka.} settings
 * from every config source, and {@code ~} in paths. Loaded as a service by the config library.
 * Thread-safe.
 */
public final class SettingNormalizer implements ConfigSourceInterceptor {
  public static final String DATA_DIR = "minikafka.data-dir";

  /**
   * Set by the images and the systemd unit. Unlike MINIKAFKA_DATA_DIR, it does not override the
   * file.
   */
  public static final String IMAGE_DATA_DIR = "MINIKAFKA_DEFAULT_DATA_DIR";

  static final String PREFIX = "minikafka.";
  private static final Pattern QUOTED = Pattern.compile("^([\"'])(.*)\\1$");
  private static final long serialVersionUID = 1;

  /** Names as they were written, by canonical name, where the two differ. */
  private transient volatile @Nullable Map<String, String> spellings;

  @Override
  public Iterator<String> iterateNames(ConfigSourceInterceptorContext context) {
    Set<String> names = new HashSet<>();
    context.iterateNames().forEachRemaining(name -> names.add(canonical(name)));
    return names.iterator();
  }

  @Override
  public @Nullable ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
    ConfigValue found = context.proceed(name);
    if (found != null && followsHost(found)) {
      // The library expands an expression from the sources, which lack the computed default.
      String host = text(getValue(context, DefaultHost.SETTING));
      found = host.isEmpty() ? found : found.withValue(host);
    }
    if (!name.startsWith(PREFIX)) {
      return found;
    }
    String spelling = spellings(context).get(name);
    ConfigValue other = spelling == null ? null : context.proceed(spelling);
    if (other != null && (found == null || other.getSourceOrdinal() > found.getSourceOrdinal())) {
      found = other.withName(name);
    }
    if (name.equals(ClusterMode.BUCKET_URL) && found != null) {
      found = bucketUrl(found);
    }
    if (name.equals(DATA_DIR) && found != null && isDefault(found)) {
      ConfigValue image = context.proceed(IMAGE_DATA_DIR);
      found = image == null ? found : found.withValue(image.getValue());
    }
    if (name.equals(DefaultHost.SETTING) && found != null && isDefault(found)) {
      boolean secured = Boolean.parseBoolean(text(getValue(context, SecuritySettings.ENABLED)));
      found =
          found.withValue(
              DefaultHost.of(text(context.proceed(DefaultHost.IMAGE_VARIABLE)), secured));
    }
    if (found != null
        && (name.startsWith("minikafka.cluster.") || name.equals(ClusterMode.BUCKET_URL))
        && !name.equals(ClusterMode.PEERS)
        && (isDefault(found) || "".equals(found.getValue()))) {
      found = withClusterDefault(found, getValue(context, ClusterMode.PEERS));
    }
    if (found != null && isDefault(found)) {
      String sized =
          SizedDefaults.of(
              name, TransferLimits.ofThisProcess(), key -> text(getValue(context, key)));
      found = sized == null ? found : found.withValue(sized);
    }
    if (found == null || text(found).isBlank()) {
      return found;
    }
    String value = normalize(name, found.getValue());
    return found.withValue(
        name.equals(ClusterMode.SESSION_TIMEOUT)
                && ClusterMode.isBucket(text(getValue(context, ClusterMode.PEERS)))
            ? ClusterMode.sessionTimeoutOnBucket(value)
            : value);
  }

  /**
   * Only "none" counts as the decision to stop backing up. An empty value counts as the default,
   * because it is also what an unset variable becomes in a shell or a Compose file.
   */
  private static ConfigValue bucketUrl(ConfigValue given) {
    String url = normalize(ClusterMode.BUCKET_URL, text(given));
    if (url.isBlank()) {
      return given.from().withValue("").withConfigSourceOrdinal(Integer.MIN_VALUE).build();
    }
    return url.equalsIgnoreCase("none") ? given.withValue("") : given;
  }

  /** The defaults of the advertised host and the HTTP host. */
  private static boolean followsHost(ConfigValue value) {
    return "${minikafka.host}".equals(value.getRawValue())
        || "${minikafka.host:localhost}".equals(value.getRawValue());
  }

  private static String text(@Nullable ConfigValue value) {
    return value == null || value.getValue() == null ? "" : value.getValue();
  }

  private static ConfigValue withClusterDefault(ConfigValue usual, @Nullable ConfigValue peers) {
    String value =
        peers != null && peers.getValue() != null && ClusterMode.isBucket(peers.getValue())
            ? ClusterMode.defaultOnBucket(usual.getName(), peers.getValue())
            : null;
    return value == null ? usual : usual.withValue(value);
  }

  /** Whether no flag, variable or file gave the value. */
  public static boolean isDefault(ConfigValue value) {
    return value.getSourceOrdinal() < 0;
  }

  /** False for a default, a flag and a value that was derived from Kafka's variables. */
  public static boolean isFromEnvironmentOrFile(ConfigValue value) {
    return value.getSourceOrdinal() > DerivedSettings.ORDINAL
        && value.getSourceOrdinal() <= EnvConfigSource.ORDINAL;
  }

  /** The operator's text, before its unit is converted. Empty for a default or a derived value. */
  public static Optional<String> typed(ConfigValue value) {
    return Optional.ofNullable(value.getRawValue())
        .filter(_ -> value.getSourceOrdinal() > DerivedSettings.ORDINAL)
        .map(raw -> QUOTED.matcher(raw.strip()).replaceAll("$2"));
  }

  private Map<String, String> spellings(ConfigSourceInterceptorContext context) {
    Map<String, String> known = spellings;
    if (known == null) {
      known = new HashMap<>();
      for (Iterator<String> names = context.iterateNames(); names.hasNext(); ) {
        String name = names.next();
        if (!canonical(name).equals(name)) {
          known.put(canonical(name), name);
        }
      }
      spellings = known;
    }
    return known;
  }

  static String canonical(String name) {
    // The library reads a file's byte-order mark as part of the first name.
    String lower = name.replace("\uFEFF", "").toLowerCase(Locale.ROOT);
    return lower.startsWith(PREFIX) ? lower : name;
  }

  private static String normalize(String name, String value) {
    if (name.equals(DATA_DIR) && new File(value).isDirectory()) {
      // Stripping a space from the name of an existing directory would hide its data.
      return value;
    }
    String unquoted = QUOTED.matcher(value.strip()).replaceAll("$2");
    if (TextSettings.isPath(name)) {
      return UserPath.expand(unquoted);
    }
    String plain = Units.normalize(name.replace("-per-second", ""), unquoted);
    return name.endsWith("-policy") ? plain.toLowerCase(Locale.ROOT) : plain;
  }
}
