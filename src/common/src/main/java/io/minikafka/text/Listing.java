package io.minikafka.text;

import java.util.List;

/** Lists names in a message. */
public final class Listing {
  private Listing() {}

  /** For example {@code a, b and 3 more}. */
  public static String of(List<String> names, int limit) {
    String first = String.join(", ", names.subList(0, Math.min(limit, names.size())));
    return names.size() <= limit ? first : "%s and %d more".formatted(first, names.size() - limit);
  }
}
