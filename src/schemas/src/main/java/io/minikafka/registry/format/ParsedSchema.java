package io.minikafka.registry.format;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A valid schema. It is many times as large as its text, so do not keep it. One thread. */
public interface ParsedSchema {
  SchemaType type();

  /**
   * Applies the rules for a new version: valid names and defaults in Avro. Other registries hold
   * schemas that break them, and those must be imported, found and evolved all the same.
   *
   * @param precedents the stored schemas that it builds on; a rule that one breaks does not apply
   */
  default void checkNew(Supplier<Stream<ParsedSchema>> precedents) throws InvalidSchemaException {}

  /** The text to store and return. With the type and the references, it identifies the schema. */
  String canonical();

  /** The text to store under {@code normalize=true}. It is its own canonical text. */
  String normalized() throws InvalidSchemaException;

  /**
   * The text for the REST API's {@code format} parameter: Protobuf has {@code serialized}, and Avro
   * has {@code resolved}. Clients send one value for all types, so others give the canonical text.
   */
  default String formatted(String format) {
    return canonical();
  }

  /**
   * The first few reasons why this schema cannot read what {@code writer} wrote; empty if it can. A
   * writer of another type is incompatible, and so is one that is too complex to compare.
   */
  List<Incompatibility> incompatibilities(ParsedSchema writer);
}
