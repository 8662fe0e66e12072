package io.minikafka.membership;

import static io.minikafka.membership.SharedSettings.GROUP_DEFAULTS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.minikafka.text.PropertiesText;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;

/**
 * What a cluster stores about its shared settings, as Java properties.
 *
 * <p>The lines that start with {@code #+} hold the state. The others repeat the settings, because
 * the last release parses them too. Data of releases before 0.6.0 has only those.
 *
 * @param leader the admin address of the broker that took over last; empty in data of releases
 *     before 0.6.0
 * @param singleBroker whether that broker is known to have had no standby
 */
public record StoredSettings(SharedSettings settings, String leader, boolean singleBroker) {
  private static final String COMMENT = "#+";
  private static final String VERSION = "settings-version";
  private static final String LEADER = "leader";
  private static final String SINGLE_BROKER = "single-broker";

  public StoredSettings withSecondBroker() {
    return new StoredSettings(settings, leader, false);
  }

  public byte[] encode() throws IOException {
    Properties current = fields(settings);
    current.setProperty(LEADER, leader);
    current.setProperty(SINGLE_BROKER, Boolean.toString(singleBroker));
    return (lines("", fields(settings)) + lines(COMMENT, current)).getBytes(UTF_8);
  }

  private static Properties fields(SharedSettings settings) {
    Properties fields = new Properties();
    fields.putAll(settings.values());
    fields.setProperty(VERSION, Long.toString(settings.version()));
    return fields;
  }

  private static String lines(String prefix, Properties fields) throws IOException {
    return new String(PropertiesText.encode(fields), UTF_8)
        .lines()
        .filter(line -> !line.startsWith("#"))
        .map(line -> prefix + line + "\n")
        .collect(joining());
  }

  /**
   * @throws IllegalArgumentException if the text is malformed
   */
  public static StoredSettings decode(byte[] bytes) throws IOException {
    String text = new String(bytes, UTF_8);
    SharedSettings visible =
        settingsIn(parse(text.replace("\n#" + GROUP_DEFAULTS, "\n" + GROUP_DEFAULTS)));
    Properties current =
        parse(
            text.lines()
                .filter(line -> line.startsWith(COMMENT))
                .map(line -> line.substring(COMMENT.length()))
                .collect(joining("\n")));
    if (current.isEmpty()) {
      return new StoredSettings(visible, "", false);
    }
    String leader = Objects.toString(current.remove(LEADER), "");
    boolean singleBroker = "true".equals(current.remove(SINGLE_BROKER));
    return new StoredSettings(settingsIn(current), leader, singleBroker);
  }

  private static Properties parse(String text) throws IOException {
    return PropertiesText.decode(text.getBytes(UTF_8));
  }

  private static SharedSettings settingsIn(Properties fields) {
    Map<String, String> values = new HashMap<>();
    fields.stringPropertyNames().forEach(name -> values.put(name, fields.getProperty(name)));
    values.remove(VERSION);
    return new SharedSettings(Long.parseLong(fields.getProperty(VERSION)), values);
  }
}
