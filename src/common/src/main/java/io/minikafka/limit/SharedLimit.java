package io.minikafka.limit;

import java.util.Locale;

/** A limit that one application can fill. */
public enum SharedLimit {
  CONNECTIONS("connections"),
  PARKED_FETCHES("fetch slots"),
  GROUPS("groups"),
  TRANSACTIONAL_IDS("ids"),
  OPEN_TRANSACTIONS("transactions"),
  PARTITIONS("topics"),
  HISTORY_EVENTS("events");

  /** What a {@link Holder} counts. */
  final String unit;

  SharedLimit(String unit) {
    this.unit = unit;
  }

  /** Its section in the manual, relative to docs/. */
  public String page() {
    return "recover/shared-limits.md#" + noun().replace(' ', '-');
  }

  /** A plural noun for messages. */
  public String noun() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
