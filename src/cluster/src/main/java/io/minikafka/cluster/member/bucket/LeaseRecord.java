package io.minikafka.cluster.member.bucket;

import io.minikafka.text.PropertiesText;
import java.io.IOException;
import java.util.Optional;
import java.util.Properties;

/**
 * The content of the lease object.
 *
 * @param holder a process's token, {@link #RELEASED} or {@link #UNKNOWN}
 * @param timeoutMs how long others must see this version before they replace it
 * @param route empty unless the holder serves
 * @param watermark how much of the log is known to be stored
 */
record LeaseRecord(String holder, String address, long timeoutMs, String route, String watermark) {
  static final String RELEASED = "released";

  /** The object was deleted or corrupt, so any broker may still hold the lease. */
  static final String UNKNOWN = "unknown";

  static LeaseRecord released(String watermark) {
    return new LeaseRecord(RELEASED, "", 0, "", watermark);
  }

  static LeaseRecord unknown(long timeoutMs) {
    return new LeaseRecord(UNKNOWN, "", timeoutMs, "", "");
  }

  /**
   * @param nonce differs for each write, so that no ETag returns
   */
  byte[] encode(String nonce) throws IOException {
    Properties fields = new Properties();
    fields.setProperty("holder", holder);
    fields.setProperty("address", address);
    fields.setProperty("timeout-ms", Long.toString(timeoutMs));
    fields.setProperty("route", route);
    fields.setProperty("watermark", watermark);
    fields.setProperty("nonce", nonce);
    return PropertiesText.encode(fields);
  }

  /** Empty if the object is corrupt. */
  static Optional<LeaseRecord> decode(byte[] object) throws IOException {
    try {
      Properties fields = PropertiesText.decode(object);
      return Optional.of(
          new LeaseRecord(
              fields.getProperty("holder", UNKNOWN),
              fields.getProperty("address", ""),
              Long.parseLong(fields.getProperty("timeout-ms")),
              fields.getProperty("route", ""),
              fields.getProperty("watermark", "")));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
