package io.minikafka.console.ui;

import io.minikafka.text.Printable;
import org.jspecify.annotations.Nullable;

/** A message in a colored box, with a link to where it can be dealt with. */
public record Alert(Tone tone, String text, @Nullable Link link) implements Block {
  public Alert {
    text = Printable.of(text);
  }

  public Alert(Tone tone, String text) {
    this(tone, text, null);
  }

  @Override
  public String template() {
    return "alert";
  }
}
