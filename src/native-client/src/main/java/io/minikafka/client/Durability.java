package io.minikafka.client;

/** How durable a record is when the broker acknowledges it. */
public enum Durability {
  /** The topic's flush policy decides. */
  TOPIC_POLICY,
  /** The record is in the page cache. It survives a killed broker, but not a power loss. */
  WRITTEN,
  /** The record is on stable storage. */
  FLUSHED;

  private static final Durability[] BY_CODE = values();

  int code() {
    return ordinal();
  }

  static Durability of(int code) {
    return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : TOPIC_POLICY;
  }
}
