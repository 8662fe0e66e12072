package io.minikafka.security.quota;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;

/** The rates of one principal in bytes per second; 0 means not set. */
public record Quota(String principal, long produceRate, long fetchRate) {
  /** The principal of the quota that applies to each principal without a rate of its own. */
  public static final String DEFAULT = "";

  static final Codec<Quota> CODEC =
      Messages.of(
          Quota::new,
          field("principal", Codecs.STR, Quota::principal),
          field("produce_rate", Codecs.I64, Quota::produceRate),
          field("fetch_rate", Codecs.I64, Quota::fetchRate));

  public boolean isDefault() {
    return principal.equals(DEFAULT);
  }
}
