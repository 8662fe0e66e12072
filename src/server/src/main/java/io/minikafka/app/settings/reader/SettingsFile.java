package io.minikafka.app.settings.reader;

import io.minikafka.app.settings.Setting;
import io.minikafka.text.TextInput;
import io.smallrye.config.PropertiesConfigSource;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeSet;

/**
 * {@code config/application.properties}, decoded by {@link TextInput}. The config library, which
 * loads this class as a service, understands only UTF-8 without a byte-order mark. Immutable.
 */
public final class SettingsFile extends PropertiesConfigSource {
  private static final long serialVersionUID = 1;
  private static final Path FILE = Path.of("config", "application.properties");

  /** The rank that the library gives this file. */
  private static final int FILE_ORDINAL = 260;

  public SettingsFile() {
    super(read(), FILE.toAbsolutePath().toString(), FILE_ORDINAL);
  }

  private static Properties read() {
    Properties properties = new Properties();
    try {
      if (Files.isRegularFile(FILE)) {
        properties.load(new StringReader(TextInput.read(FILE)));
      }
    } catch (IOException | IllegalArgumentException e) {
      throw new IllegalArgumentException("cannot read %s: %s".formatted(FILE, e.getMessage()), e);
    }
    return properties;
  }

  /** One line for each name in the file that nothing reads, and each Kafka name given with -D. */
  public static List<String> warnings() {
    Properties file = read();
    String values = file.values().toString();
    List<String> warnings = new ArrayList<>();
    for (String name : new TreeSet<>(file.stringPropertyNames())) {
      if (!SettingNormalizer.canonical(name)
              .matches("(%[^.]+\\.)?(minikafka|quarkus|smallrye|mp)\\..*")
          && !values.contains("${" + name)) {
        warnings.add(warning(name, "in " + FILE));
      }
    }
    for (String name : System.getProperties().stringPropertyNames()) {
      if (name.startsWith("log.")) {
        warnings.add(warning(name, "on the command line"));
      }
    }
    return warnings;
  }

  private static String warning(String name, String where) {
    return "Ignoring unknown setting %s %s; %s"
        .formatted(
            name,
            where,
            equivalent(name)
                .map("did you mean %s?"::formatted)
                .orElse("see docs/reference/settings.md"));
  }

  /** The setting that Kafka's name, or a name without the prefix, corresponds to. */
  static Optional<String> equivalent(String name) {
    String suffix =
        "."
            + name.toLowerCase(Locale.ROOT)
                .replaceAll("[-_]", ".")
                .replaceAll("^log\\.dirs?$", "data.dir")
                .replaceAll("^advertised\\.(listeners|host\\.name)$", "advertised.host")
                .replaceAll("^listeners$", "host")
                .replaceAll("^broker\\.id$", "node.id")
                .replaceAll("^num\\.partitions$", "default.partitions")
                .replaceAll("^message\\.max\\.bytes$", "max.message.bytes")
                .replaceAll("^(auto\\.create\\.topics)\\.enable$", "$1")
                .replaceAll("^(sasl|authorizer)\\..*", "security.enabled")
                .replaceAll("^ssl\\.keystore\\..*", "tls.cert.file")
                .replaceAll("\\.(hours|minutes)$", ".ms");
    return Setting.ALL.keySet().stream()
        .filter(known -> ("." + known.replace('-', '.')).endsWith(suffix))
        .findFirst();
  }
}
