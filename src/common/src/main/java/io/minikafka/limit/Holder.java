package io.minikafka.limit;

import java.util.Locale;
import java.util.Map;

/**
 * The application that holds the most of a limit.
 *
 * @param setting what an operator changes to raise the limit
 * @param label an address or a pattern of names, safe to print
 * @param example that address, or one of those names
 * @param count how many of the {@code total} items it has
 */
public record Holder(
    SharedLimit limit, String setting, String label, String example, long count, long total) {
  /** The client address with the highest count. */
  public static Holder ofAddresses(SharedLimit limit, String setting, Map<String, Long> counts) {
    var most = counts.entrySet().stream().max(Map.Entry.comparingByValue());
    String address = most.map(Map.Entry::getKey).orElse("");
    return new Holder(
        limit,
        setting,
        address,
        address,
        most.map(Map.Entry::getValue).orElse(0L),
        counts.values().stream().mapToLong(Long::longValue).sum());
  }

  public String limitInWords() {
    return "limit for %s (%s)".formatted(limit.noun(), setting);
  }

  /** A whole sentence. */
  public String inWords() {
    return String.format(
        Locale.ROOT,
        "The largest holder is %s, with %,d of %,d %s.",
        label,
        count,
        total,
        limit.unit);
  }
}
