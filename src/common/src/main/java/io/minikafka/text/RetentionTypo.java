package io.minikafka.text;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A retention of 1 to 999 without a unit. It is usually meant as days, and would delete every
 * record at once. The tools that take a person's input refuse it. The APIs accept it, because
 * Kafka's clients have no units.
 */
@NullMarked
public final class RetentionTypo {
  public static final String CONFIG = "retention.ms";

  /** The topic configs that are checked. */
  public static final List<String> CONFIGS = List.of(CONFIG, "retention.finished.ms");

  private static final Pattern SMALL_NUMBER = Pattern.compile("\\+?0*([1-9]\\d{0,2})");

  private RetentionTypo() {}

  /** Returns the refusal for a topic config as it was typed. Other configs always pass. */
  public static Optional<String> inConfig(String key, String typed) {
    return CONFIGS.stream()
        .filter(key.strip()::equalsIgnoreCase)
        .findFirst()
        .flatMap(name -> inSetting(name, typed));
  }

  /** Returns the refusal for a retention that has another name, such as the broker's default. */
  public static Optional<String> inSetting(String name, String typed) {
    Matcher number = SMALL_NUMBER.matcher(typed.strip());
    return number.matches()
        ? Optional.of(
            "%1$s is %2$s, which would delete records within a second; add a unit, such as %2$sd for days or %2$sms for milliseconds"
                .formatted(name, number.group(1)))
        : Optional.empty();
  }
}
