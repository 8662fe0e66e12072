package io.minikafka.registry.format;

/**
 * Keeps the stack, memory and time of parsing in proportion to a schema's text. Stored schemas are
 * parsed again, so no limit may ever be lowered.
 */
final class Limits {
  /** An Avro record in an optional field takes four levels. */
  static final int JSON_DEPTH = 200;

  /** protoc allows 32 levels of messages; options nest further. */
  static final int PROTO_DEPTH = 48;

  /** A package or namespace is written once, but is copied into every full name. */
  private static final int NAME_CHARS = 2 << 20;

  private static final int PRINTED_CHARS = 2 << 20;

  private Limits() {}

  static void checkDepth(int depth, int limit) {
    require(depth <= limit, "it is nested more than %s levels deep", limit);
  }

  static void checkNames(long chars) {
    require(chars <= NAME_CHARS, "it has too many long names");
  }

  static void checkPrinted(int chars) {
    require(
        chars <= PRINTED_CHARS, "its canonical text has more than %s characters", PRINTED_CHARS);
  }

  /** {@link InvalidSchemaException#guard} turns the failure into a checked exception. */
  @SuppressWarnings("AnnotateFormatMethod")
  static void require(boolean condition, String message, Object... arguments) {
    if (!condition) {
      throw new IllegalArgumentException(message.formatted(arguments));
    }
  }
}
