package io.minikafka.console.ui;

import io.minikafka.text.Printable;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A message in a colored box, with a link to where it can be dealt with. */
public record Alert(Tone tone, String text, @Nullable Link link) implements Block {
  public Alert {
    text = Printable.of(text);
  }

  public Alert(Tone tone, String text) {
    this(tone, text, null);
  }

  /** Shows a warning of the broker. */
  public static Alert warning(String message) {
    return new Alert(Tone.WARNING, Sentence.of(message));
  }

  /** The first few alerts, and one that counts the others. */
  public static List<Alert> first(int limit, List<Alert> alerts) {
    if (alerts.size() <= limit) {
      return alerts;
    }
    String more = "And %s more like this.".formatted(Cell.count(alerts.size() - limit).label());
    return Stream.concat(alerts.stream().limit(limit), Stream.of(new Alert(Tone.NEUTRAL, more)))
        .toList();
  }

  @Override
  public String template() {
    return "alert";
  }
}
