package io.minikafka.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.path.NodePath;
import com.networknt.schema.regex.RegularExpression;
import com.networknt.schema.resource.InputStreamSource;
import com.networknt.schema.resource.ResourceLoader;
import io.minikafka.registry.format.SchemaText;
import io.minikafka.result.Echo;
import io.minikafka.text.CountedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Validates JSON against a JSON Schema, and writes it without white space. A {@code $ref} can reach
 * only the schema's registered references and the built-in meta-schemas, never the network.
 */
final class JsonSchemaWriter implements PayloadWriter {
  /** What relative references are resolved against if the schema has no {@code $id}. */
  private static final String BASE = "registry://schema/";

  /** Each alternative that fails holds its errors until all have been tried. */
  private static final int MAX_ERRORS = 10_000;

  private final Schema schema;
  private final Deadline deadline;

  /**
   * @param texts the last is the root
   */
  JsonSchemaWriter(List<SchemaText> texts, Deadline deadline) throws IOException {
    this.deadline = deadline;
    var config =
        SchemaRegistryConfig.builder()
            .failFast(true)
            .locale(Locale.ENGLISH)
            .regularExpressionFactory(this::regex)
            .build();
    List<SchemaText> references = List.copyOf(texts.subList(0, texts.size() - 1));
    ResourceLoader onlyReferences = iri -> find(references, iri);
    // Registries take a schema without $schema as draft 7.
    schema =
        SchemaRegistry.withDefaultDialect(
                SpecificationVersion.DRAFT_7,
                builder ->
                    builder
                        .schemaRegistryConfig(config)
                        .schemaLoader(
                            new com.networknt.schema.resource.SchemaLoader(onlyReferences)))
            .getSchema(
                SchemaLocation.of(BASE + "root"),
                JsonInput.parse(texts.getLast().text(), Integer.MAX_VALUE));
  }

  private static InputStreamSource find(List<SchemaText> references, AbsoluteIri iri) {
    SchemaText found =
        SchemaText.forUri(references, iri.toString())
            .orElseThrow(() ->
                new SchemaException(
                    "the schema refers to '%s', which is not one of its references in the registry"
                        .formatted(iri.toString().replace(BASE, ""))));
    return () -> new ByteArrayInputStream(found.text().getBytes(UTF_8));
  }

  /** Patterns may look ahead, which RE2 cannot, so backtracking needs a limit. */
  private RegularExpression regex(String source) {
    Pattern pattern = Pattern.compile(source);
    return value ->
        pattern.matcher(new CountedText(value, new ReadLimit(value, source)::onRead)).find();
  }

  private final class ReadLimit {
    private static final int READS_PER_CHARACTER = 1_000;

    private final String pattern;
    private long readsLeft;

    ReadLimit(String text, String pattern) {
      this.pattern = pattern;
      this.readsLeft = READS_PER_CHARACTER * (text.length() + 1L);
    }

    void onRead() {
      if (--readsLeft < 0) {
        throw new SchemaException("the pattern " + Echo.of(pattern) + " takes too long to match");
      }
      if (readsLeft % READS_PER_CHARACTER == 0) {
        deadline.check();
      }
    }
  }

  /** Alternatives that refer to their own schema take exponential time in the depth of a value. */
  private final class LimitedContext extends ExecutionContext {
    LimitedContext() {
      super(schema.createExecutionContext().getExecutionConfig());
    }

    /** Called before each keyword. */
    @Override
    public void evaluationPathAddLast(String keyword) {
      deadline.check();
      super.evaluationPathAddLast(keyword);
    }

    /** Called after each keyword, when the errors of its alternatives have been joined. */
    @Override
    public void evaluationPathRemoveLast() {
      super.evaluationPathRemoveLast();
      if (getErrors().size() > MAX_ERRORS) {
        throw new SchemaException("it has more than " + MAX_ERRORS + " errors");
      }
    }
  }

  @Override
  public String name() {
    return "JSON Schema";
  }

  @Override
  public void write(String text, JsonNode json, JsonOutput out) throws IOException {
    // Among the errors of several alternatives, the deepest is closest to what was meant.
    var error =
        schema.validate(new LimitedContext(), json, OutputFormat.DEFAULT).stream()
            .max(Comparator.comparingInt(one -> one.getInstanceLocation().getNameCount()));
    if (error.isPresent()) {
      throw at(error.get().getInstanceLocation(), error.get().getMessage());
    }
    out.copy(text.getBytes(UTF_8));
  }

  private static MismatchException at(NodePath path, String problem) {
    MismatchException failure = new MismatchException(problem);
    for (int i = path.getNameCount() - 1; i >= 0; i--) {
      failure =
          path.getElement(i) instanceof Integer index
              ? failure.inElement(index)
              : failure.inField(path.getName(i));
    }
    return failure;
  }
}
