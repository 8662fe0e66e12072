package io.minikafka.log.recoverypoint.store;

import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The key of a {@link Head}, which is also its rank. Every head of one writer ranks above, or every
 * one below, those of another, so the order in which PUTs arrive cannot change who wins.
 *
 * @param generation raised by a restore or claim. A restore uses its new leader epoch, which is
 *     {@code LeaderEpochs.RESTORE_STEP} above every epoch that it finds.
 * @param term raised by each broker process that continues a generation
 * @param writer random; separates copies of a directory that start the same term
 * @param sequence raised for each PUT of one writer
 */
public record OwnerKey(int generation, long term, UUID writer, long sequence)
    implements Comparable<OwnerKey> {
  public static final String PREFIX = "owner/";

  private static final Pattern SYNTAX =
      Pattern.compile(PREFIX + "(\\d{10})_(\\d{10})_([0-9a-f-]{36})_(\\d{12})");
  private static final Comparator<OwnerKey> RANK =
      Comparator.comparingInt(OwnerKey::generation)
          .thenComparingLong(OwnerKey::term)
          .thenComparing(key -> key.writer.toString())
          .thenComparingLong(OwnerKey::sequence);

  /** Empty for a key that no broker wrote. */
  public static Optional<OwnerKey> parse(String key) {
    Matcher parts = SYNTAX.matcher(key);
    if (!parts.matches() || Long.parseLong(parts.group(1)) > Integer.MAX_VALUE) {
      return Optional.empty();
    }
    return Prefix.id(parts.group(3))
        .map(writer ->
            new OwnerKey(
                Integer.parseInt(parts.group(1)),
                Long.parseLong(parts.group(2)),
                writer,
                Long.parseLong(parts.group(4))));
  }

  OwnerKey next() {
    return new OwnerKey(generation, term, writer, sequence + 1);
  }

  @Override
  public int compareTo(OwnerKey other) {
    return RANK.compare(this, other);
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT, "%s%010d_%010d_%s_%012d", PREFIX, generation, term, writer, sequence);
  }
}
