package io.minikafka.registry.format;

import java.util.List;

/** The formats of schemas, named as in the REST API. */
public enum SchemaType {
  AVRO,
  PROTOBUF,
  JSON;

  /** The most schemas that one schema may refer to, directly or not. */
  public static final int MAX_REFERENCES = 100;

  /**
   * @param text for Protobuf, source or a descriptor in base64
   * @param references all that the schema refers to, directly or not: each name once, and each
   *     schema after those that it refers to
   */
  public ParsedSchema parse(String text, List<SchemaText> references)
      throws InvalidSchemaException {
    if (text.isBlank()) {
      throw new InvalidSchemaException("it is empty");
    }
    if (references.size() > MAX_REFERENCES) {
      throw new InvalidSchemaException("it has more than " + MAX_REFERENCES + " references");
    }
    try {
      return switch (this) {
        case AVRO -> new AvroSchema(text, references);
        case PROTOBUF, JSON -> throw new InvalidSchemaException(this + " is not supported");
      };
    } catch (RuntimeException e) {
      // The parsers report bad input with many kinds of unchecked exception.
      throw new InvalidSchemaException(String.valueOf(e.getMessage()));
    }
  }
}
