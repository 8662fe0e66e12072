package io.minikafka.bench.load;

import io.minikafka.client.Durability;

/** Converts the durability that an acknowledgement reports to the text of a row's column. */
final class Durabilities {
  private Durabilities() {}

  /** Returns the empty string if the broker did not report a durability. */
  static String text(Durability reached) {
    return switch (reached) {
      case TOPIC_POLICY -> "";
      case WRITTEN -> "written";
      case FLUSHED -> "flushed";
    };
  }

  /** Converts the durability code of a raw produce response. */
  static String text(int code) {
    return switch (code) {
      case 1 -> text(Durability.WRITTEN);
      case 2 -> text(Durability.FLUSHED);
      default -> "";
    };
  }
}
