package io.minikafka.cluster.bucket;

import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** The keys of a cluster's storage, relative to its prefix. */
final class ObjectKeys {
  static final String ROOT = "root";
  static final String SCRUB = "scrub";
  static final String LEDGERS = "ledgers/";

  /**
   * The key of the write test. It lies beside the log's objects, so that the same access policy
   * applies to it. A standby whose leader cannot write stores zeros there, and deletes them.
   */
  static final String WRITE_TEST = "entries/test";

  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

  private ObjectKeys() {}

  static String metadata(long ledger) {
    return LEDGERS + ledger;
  }

  /**
   * The prefix of a ledger's objects. It is outside {@link #LEDGERS}, so that the seals of deleted
   * ledgers do not appear when ledgers are listed.
   */
  static String entries(long ledger) {
    return "entries/" + ledger + "/";
  }

  static String entries(long ledger, long firstEntry) {
    return entries(ledger) + String.format(Locale.ROOT, "%012d", firstEntry);
  }

  /** The number that follows a prefix; empty for an unrecognized key. */
  static OptionalLong numberAfter(String prefix, String key) {
    String rest = key.substring(prefix.length());
    return NUMBER.matcher(rest).matches()
        ? OptionalLong.of(Long.parseLong(rest))
        : OptionalLong.empty();
  }
}
