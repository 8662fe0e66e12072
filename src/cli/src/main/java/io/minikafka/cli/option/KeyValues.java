package io.minikafka.cli.option;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.text.RetentionTypo;
import io.minikafka.text.Units;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * Reads {@code --config key=value} options. As people write them: a time may have units and so may
 * a size, which the broker takes as numbers alone.
 */
public final class KeyValues {
  private KeyValues() {}

  /**
   * @throws ParameterException if one has no '=' or a key comes twice
   */
  public static Map<String, String> parse(List<String> options, CommandSpec spec) {
    Map<String, String> values = new LinkedHashMap<>();
    for (String option : options) {
      int equals = option.indexOf('=');
      if (equals < 1) {
        throw new ParameterException(
            spec.commandLine(), "--config is '%s', must be KEY=VALUE".formatted(option));
      }
      String key = key(option.substring(0, equals));
      if (values.put(key, Units.normalize(key, option.substring(equals + 1))) != null) {
        throw new ParameterException(
            spec.commandLine(), "--config %s is given twice".formatted(key));
      }
    }
    return values;
  }

  /** Returns the {@link RetentionTypo} among options that {@link #parse} has accepted. */
  public static Optional<String> retentionTypo(List<String> options) {
    return options.stream()
        .map(option -> option.split("=", 2))
        .flatMap(parts -> RetentionTypo.inConfig(parts[0], parts[1]).stream())
        .findAny();
  }

  /** Parses one {@code --header NAME=VALUE}. */
  public static Map.Entry<String, byte[]> header(String option, CommandSpec spec) {
    int equals = option.indexOf('=');
    if (equals < 0) {
      throw new ParameterException(
          spec.commandLine(), "--header is '%s', must be NAME=VALUE".formatted(option));
    }
    return Map.entry(option.substring(0, equals), option.substring(equals + 1).getBytes(UTF_8));
  }

  /** Returns the name of a config as the broker spells it. */
  public static String key(String typed) {
    return typed.strip().toLowerCase(Locale.ROOT);
  }
}
