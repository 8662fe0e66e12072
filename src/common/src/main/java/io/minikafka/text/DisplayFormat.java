package io.minikafka.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.minikafka.Counted;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How a key or value is interpreted for people. {@code FieldFormat} in the gRPC API has details.
 */
public enum DisplayFormat {
  AUTO,
  TEXT,
  JSON,
  HEX,
  INT32,
  INT64,
  UUID;

  private static final int UUID_BYTES = 16;

  /** Kafka's UUIDSerializer writes the text form. */
  private static final int UUID_CHARACTERS = 36;

  private static final Pattern UUID_TEXT =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  /** Whether stored JSON is shown and searched as {@link JsonEscapes} leaves it. */
  public boolean unescapesJson() {
    return this == AUTO || this == JSON;
  }

  /** Whether it is a number or UUID, which {@link #decode} converts. */
  public boolean isScalar() {
    return this == INT32 || this == INT64 || this == UUID;
  }

  /**
   * The number or UUID in the remaining bytes, as JSON. Empty if they do not fit this format, or if
   * it is not a scalar one.
   */
  public Optional<String> decode(ByteBuffer bytes) {
    ByteBuffer in = bytes.slice();
    int length = in.remaining();
    return switch (this) {
      case INT32 ->
          length == Integer.BYTES ? Optional.of(Integer.toString(in.getInt())) : Optional.empty();
      case INT64 ->
          length == Long.BYTES ? Optional.of(Long.toString(in.getLong())) : Optional.empty();
      case UUID -> uuid(in).map(id -> "\"" + id + "\"");
      case AUTO, TEXT, JSON, HEX -> Optional.empty();
    };
  }

  private static Optional<java.util.UUID> uuid(ByteBuffer in) {
    return switch (in.remaining()) {
      case UUID_BYTES -> Optional.of(new java.util.UUID(in.getLong(), in.getLong()));
      case UUID_CHARACTERS ->
          Optional.of(ISO_8859_1.decode(in).toString())
              .filter(UUID_TEXT.asMatchPredicate())
              .map(java.util.UUID::fromString);
      default -> Optional.empty();
    };
  }

  /** Why {@link #decode} has failed for a field of this size. */
  public String mismatch(int length) {
    String size = "it has " + Counted.grouped(length, "byte");
    return switch (this) {
      case INT32 -> size + ", but a 32-bit integer has 4";
      case INT64 -> size + ", but a 64-bit integer has 8";
      default -> size + ", but a UUID has 16, or 32 hexadecimal digits and 4 hyphens";
    };
  }

  /** As the command line spells it. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
