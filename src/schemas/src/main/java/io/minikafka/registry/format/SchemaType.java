package io.minikafka.registry.format;

import java.util.List;

/** The formats of schemas, named as in the REST API. */
public enum SchemaType {
  AVRO,
  PROTOBUF,
  JSON;

  /** The most schemas that one schema may refer to, directly or not. */
  public static final int MAX_REFERENCES = 100;

  private static final int CHARS_PER_SYMBOL = 16;

  /**
   * The length of a text, or more if it is dense: parsing takes memory for each element, however
   * short. Parsing and comparing two schemas takes up to about 60 bytes of heap per unit of weight.
   */
  public static long weight(String text) {
    long symbols = text.chars().filter(c -> "{}[<>,;=".indexOf(c) >= 0).count();
    // A descriptor in base64 has none but its padding.
    return symbols <= 2 && !text.contains("{")
        ? 2L * text.length()
        : Math.max(text.length(), CHARS_PER_SYMBOL * symbols);
  }

  /**
   * @param text for Protobuf, source or a descriptor in base64
   * @param references all that the schema refers to, directly or not: each name once, and each
   *     schema after those that it refers to
   */
  public ParsedSchema parse(String text, List<SchemaText> references)
      throws InvalidSchemaException {
    return InvalidSchemaException.guard(() -> {
      Limits.require(
          references.size() <= MAX_REFERENCES, "it has more than %s references", MAX_REFERENCES);
      // Editors on Windows start a file with a byte order mark.
      String source = text.startsWith("\uFEFF") ? text.substring(1) : text;
      ParsedSchema schema = read(source, references);
      String canonical = schema.canonical();
      Limits.checkPrinted(canonical.length());
      Limits.require(
          canonical.codePoints().noneMatch(c -> Character.getType(c) == Character.SURROGATE),
          "it has a string that is not valid Unicode");
      // Parsing the canonical text proves that the stored schema can be read again.
      return canonical.equals(source) ? schema : read(canonical, references);
    });
  }

  private ParsedSchema read(String text, List<SchemaText> references) {
    Limits.require(!text.isBlank(), "it is empty");
    return switch (this) {
      case AVRO -> new AvroSchema(text, references);
      case PROTOBUF -> new ProtoSchema(text, references);
      case JSON -> new JsonSchema(text, references);
    };
  }
}
