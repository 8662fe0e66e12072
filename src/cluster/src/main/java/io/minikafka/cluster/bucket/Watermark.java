package io.minikafka.cluster.bucket;

import io.minikafka.cluster.ledger.RootStore;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.regex.Pattern;

/**
 * What the bucket is known to have stored: a version of the root record, and a number of entries
 * for each open ledger. Without it, a log that has lost its newest objects would look complete. The
 * text form is {@code VERSION,LEDGER:ENTRIES,...}. Thread-safe.
 */
final class Watermark {
  /**
   * A leader writes only two ledgers at a time. A standby does not see every ledger close, so its
   * entries would accumulate without this limit.
   */
  private static final int MAX_LEDGERS = 6;

  private static final Pattern TEXT =
      Pattern.compile("-?\\d{1,18}(,\\d{1,18}:\\d{1,18}){0," + MAX_LEDGERS + "}");

  /** The number of stored entries by ledger ID, with the least recently reported ledger first. */
  private final SequencedMap<Long, Long> entries = new LinkedHashMap<>();

  private long rootVersion = RootStore.ABSENT;

  synchronized long rootVersion() {
    return rootVersion;
  }

  synchronized void raiseRootVersion(long version) {
    rootVersion = Math.max(rootVersion, version);
  }

  /** The number of entries known to be stored. It is always the end of an object, or 0. */
  synchronized long entries(long ledger) {
    return entries.getOrDefault(ledger, 0L);
  }

  synchronized void raise(long ledger, long stored) {
    entries.putLast(ledger, Math.max(entries(ledger), stored));
    if (entries.size() > MAX_LEDGERS) {
      entries.pollFirstEntry();
    }
  }

  /** Call this once the ledger is deleted, or its metadata records its end. */
  synchronized void forget(long ledger) {
    entries.remove(ledger);
  }

  /** Raises this watermark to the one that {@code text} encodes. Unrecognized text is ignored. */
  synchronized void merge(String text) {
    if (TEXT.matcher(text).matches()) {
      String[] numbers = text.split("[,:]", -1);
      raiseRootVersion(Long.parseLong(numbers[0]));
      for (int i = 1; i < numbers.length; i += 2) {
        raise(Long.parseLong(numbers[i]), Long.parseLong(numbers[i + 1]));
      }
    }
  }

  synchronized String encode() {
    StringBuilder text = new StringBuilder().append(rootVersion);
    entries.forEach((ledger, stored) -> text.append(',').append(ledger).append(':').append(stored));
    return text.toString();
  }
}
