package io.minikafka.serde;

import java.util.Locale;

/** The two parts of a record that can have a schema. */
public enum Role {
  KEY,
  VALUE;

  /** Its subject under the serializers' default naming strategy. */
  public String subject(String topic) {
    return topic + "-" + this;
  }

  /** The header that holds the schema id if the bytes do not begin with it. */
  public String idHeader() {
    return "__" + this + "_schema_id";
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
