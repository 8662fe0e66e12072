package io.minikafka.cli.apply;

import io.grpc.Status;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.option.KeyValues;
import io.minikafka.text.RetentionTypo;
import io.minikafka.text.Units;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The {@code config} of a topic or group in the file, with units converted to numbers. */
record DeclaredConfigs(Map<String, String> values, Map<String, YamlValue> positions) {
  /** Sends configs to the broker, and returns the resulting ones. */
  interface Request {
    Configs send(boolean validateOnly) throws IOException;
  }

  static DeclaredConfigs of(YamlValue item) throws LineException {
    var configs = new DeclaredConfigs(new TreeMap<>(), new TreeMap<>());
    Optional<YamlValue> config = item.find("config").filter(value -> !value.isNull());
    if (config.isPresent()) {
      for (YamlValue value : config.get().entries().values()) {
        String key = KeyValues.key(value.label());
        value.addTo(configs.positions, key);
        List<String> parts = new ArrayList<>();
        for (YamlValue part : key.equals("cleanup.policy") ? value.oneOrMore() : List.of(value)) {
          parts.add(
              key.endsWith(".name") || key.endsWith(".topic") ? part.text() : part.quantity());
        }
        configs.values.put(key, Units.normalize(key, String.join(",", parts)));
      }
    }
    return configs;
  }

  /** Adds the configs that a shorthand implies, unless the file gives them. */
  DeclaredConfigs over(Map<String, String> implied) {
    Map<String, String> all = new TreeMap<>(implied);
    all.putAll(values);
    return new DeclaredConfigs(all, positions);
  }

  /**
   * Omits unchanged values, because setting a dead-letter config changes whose ACLs apply to it.
   */
  Map<String, String> toSet(Configs current) {
    Map<String, String> set = new TreeMap<>(values);
    set.entrySet().removeAll(current.own().entrySet());
    return set;
  }

  /** Refuses a {@link RetentionTypo}, unless the topic already has that retention. */
  void checkRetention(Map<String, String> current) throws LineException {
    for (String key : RetentionTypo.CONFIGS) {
      YamlValue value = positions.get(key);
      if (value != null && !value.quantity().equals(current.get(key))) {
        Optional<String> typo = RetentionTypo.inConfig(value.label(), value.quantity());
        if (typo.isPresent()) {
          throw value.error(typo.get());
        }
      }
    }
  }

  List<String> toReset(Configs current) {
    return current.own().keySet().stream().filter(key -> !values.containsKey(key)).toList();
  }

  /** An error gets the line of the first config that the broker's message names. */
  Configs validate(Request request) throws IOException {
    try {
      return request.send(true);
    } catch (CallFailedException e) {
      if (e.code() != Status.Code.INVALID_ARGUMENT) {
        throw e;
      }
      String message = String.valueOf(e.getMessage());
      for (String word : message.split("[\\s']+", -1)) {
        YamlValue position = positions.get(word);
        if (position != null) {
          throw position.error(message);
        }
      }
      throw e;
    }
  }
}
