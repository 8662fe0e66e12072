package io.minikafka.suite;

/**
 * Chooses between the short form of a test, which every build runs, and the long form of {@code
 * -Plong}. The test must be {@link Scaled}, or a release would not run the long form.
 */
public final class Scale {
  private static final boolean LONG = Boolean.getBoolean("long");

  private Scale() {}

  public static <T> T of(T shortForm, T longForm) {
    return LONG ? longForm : shortForm;
  }
}
