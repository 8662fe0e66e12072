package io.minikafka.registry.format;

import java.util.List;
import org.apache.avro.Schema;

/** An Avro schema. Its references define named types. */
final class AvroSchema implements ParsedSchema {
  private final Schema schema;
  private final List<Schema> referenced;

  AvroSchema(String text, List<SchemaText> references) {
    Schema.Parser parser = new Schema.Parser().setValidateDefaults(false);
    referenced = references.stream().map(one -> parser.parse(one.text())).toList();
    schema = parser.parse(text);
  }

  @Override
  public SchemaType type() {
    return SchemaType.AVRO;
  }

  @Override
  @SuppressWarnings("deprecation") // Its replacement cannot leave out referenced types.
  public String canonical() {
    return schema.toString(referenced, false);
  }

  @Override
  public String normalized() {
    return canonical();
  }

  @Override
  public List<Incompatibility> incompatibilities(ParsedSchema writer) {
    return writer instanceof AvroSchema other
        ? AvroCompatibility.check(schema, other.schema)
        : Comparison.ofTypes(this, writer);
  }
}
