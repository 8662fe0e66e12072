package io.minikafka.text;

import java.util.Locale;

/**
 * Libraries use the default locale for what they store and send. For example, BookKeeper names its
 * ledgers in ZooKeeper with that locale's digits.
 */
public final class ProcessLocale {
  private ProcessLocale() {}

  /** Replaces the machine's locale. Call it first in each {@code main}. */
  public static void install() {
    Locale.setDefault(Locale.US);
  }
}
