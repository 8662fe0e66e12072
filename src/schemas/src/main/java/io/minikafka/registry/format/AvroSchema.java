package io.minikafka.registry.format;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.minikafka.result.Echo;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;

/** An Avro schema. Its references define named types. */
final class AvroSchema implements ParsedSchema {
  private final List<SchemaText> references;
  private final Schema schema;
  private final String canonical;

  private interface Rule {
    void check(AvroSchema schema) throws InvalidSchemaException;
  }

  /** Any string may be a name, in the longest namespace. */
  private static final class NameLimit implements JsonText.TokenVisitor {
    private long strings;
    private int longestNamespace;

    @Override
    public void visit(JsonParser in) throws IOException {
      if (in.hasToken(JsonToken.VALUE_STRING)) {
        if ("namespace".equals(in.currentName())) {
          longestNamespace = Math.max(longestNamespace, in.getTextLength());
        } else if ("name".equals(in.currentName())) {
          longestNamespace = Math.max(longestNamespace, in.getText().lastIndexOf('.'));
        }
        Limits.checkNames(++strings * longestNamespace);
      }
    }
  }

  @SuppressWarnings("deprecation") // The replacement of toString cannot leave out referenced types.
  AvroSchema(String text, List<SchemaText> references) {
    this.references = references;
    var names = new NameLimit();
    references.forEach(one -> JsonText.scan(one.text(), true, names));
    JsonText.scan(text, true, names);
    Schema.Parser parser =
        new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
    List<Schema> referenced = references.stream().map(one -> parser.parse(one.text())).toList();
    schema = parse(parser, text);
    canonical = schema.toString(referenced, false);
  }

  private static Schema parse(Schema.Parser parser, String text) {
    try {
      return parser.parse(text);
    } catch (NullPointerException e) {
      // Avro reports an undefined name at the top level this way, without the name.
      throw new IllegalArgumentException("it names an undefined type: " + Echo.of(text), e);
    }
  }

  @Override
  public SchemaType type() {
    return SchemaType.AVRO;
  }

  @Override
  public void checkNew(Supplier<Stream<ParsedSchema>> precedents) throws InvalidSchemaException {
    for (Rule rule : List.<Rule>of(AvroSchema::checkNames, AvroSchema::checkDefaults)) {
      try {
        rule.check(this);
      } catch (InvalidSchemaException e) {
        if (precedents
            .get()
            .noneMatch(one -> one instanceof AvroSchema avro && avro.breaks(rule))) {
          throw e;
        }
      }
    }
  }

  private boolean breaks(Rule rule) {
    try {
      rule.check(this);
      return false;
    } catch (InvalidSchemaException _) {
      return true;
    }
  }

  private void checkNames() throws InvalidSchemaException {
    InvalidSchemaException.guard(() -> {
      Schema.Parser strict = new Schema.Parser().setValidateDefaults(false);
      references.forEach(one -> strict.parse(one.text()));
      return strict.parse(canonical);
    });
  }

  private void checkDefaults() throws InvalidSchemaException {
    InvalidSchemaException.guard(() -> AvroNormalizer.normalize(schema, canonical, true));
  }

  @Override
  public String canonical() {
    return canonical;
  }

  @Override
  public String normalized() throws InvalidSchemaException {
    String sorted =
        InvalidSchemaException.guard(() -> AvroNormalizer.normalize(schema, canonical, false));
    return type().parse(sorted, references).canonical();
  }

  @Override
  public String formatted(String format) {
    return format.equalsIgnoreCase("resolved") ? schema.toString() : canonical;
  }

  @Override
  public List<Incompatibility> incompatibilities(ParsedSchema writer) {
    return writer instanceof AvroSchema other
        ? AvroCompatibility.check(schema, other.schema)
        : Comparison.ofTypes(this, writer);
  }
}
