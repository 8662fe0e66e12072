package io.minikafka.console.ui;

import java.util.Locale;

/** The color of a badge, number or alert. It prints as its CSS class. */
public enum Tone {
  MUTED,
  NEUTRAL,
  GOOD,
  WARNING,
  BAD;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
