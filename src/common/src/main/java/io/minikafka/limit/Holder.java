package io.minikafka.limit;

import java.util.Locale;
import java.util.Map;

/**
 * What fills a limit, for warnings.
 *
 * @param setting what an operator changes to raise the limit
 * @param example the address or one of the names that {@code inWords} blames; empty if it blames
 *     none
 * @param inWords whole sentences, safe to print
 */
public record Holder(SharedLimit limit, String setting, String example, String inWords) {
  /**
   * @param label an address or a pattern of names, safe to print
   * @param count how many of the {@code total} items it has
   */
  static Holder largest(
      SharedLimit limit, String setting, String label, String example, long count, long total) {
    String words =
        String.format(
            Locale.ROOT,
            "The largest holder is %s, with %,d of %,d %s.",
            label,
            count,
            total,
            limit.unit);
    return new Holder(limit, setting, example, words);
  }

  /** The client address with the highest count. */
  public static Holder ofAddresses(SharedLimit limit, String setting, Map<String, Long> counts) {
    var most = counts.entrySet().stream().max(Map.Entry.comparingByValue());
    String address = most.map(Map.Entry::getKey).orElse("");
    return largest(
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
}
