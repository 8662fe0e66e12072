package io.minikafka.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.minikafka.broker.schema.RecordEncoder.Encoded;
import io.minikafka.broker.schema.RecordEncoder.Selector;
import io.minikafka.broker.schema.RecordEncoder.Target;
import io.minikafka.codec.Bytes;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Selects the schema of one call and encodes its inputs. Blocks. Used once. */
record EncodeCall(
    SchemaLoader loader, Target target, Selector selector, Deadline deadline, int maxBytes) {
  /**
   * @param schema its text tells apart the schemas that have the same id in different contexts
   * @param prefix empty if a header has the schema id
   */
  private record Encoding(
      String name, RegisteredSchema schema, int version, Bytes prefix, PayloadWriter writer) {}

  /** Writes one input, and returns whether all of the original is kept. */
  private interface Step {
    boolean write(String text, JsonNode json, JsonOutput out) throws IOException;
  }

  Result<Encoded> run(List<String> inputs, List<Bytes> originals) throws IOException {
    return switch (select().flatMap(this::requireNoTransform)) {
      case Result.Done<Encoding>(Encoding how) ->
          encode(how, steps(how, inputs.size(), originals), inputs);
      case Result.Refused<Encoding>(Refusal why) -> Result.refused(why);
    };
  }

  /** Without its rule, a field that serializers encrypt would be stored in clear text. */
  private Result<Encoding> requireNoTransform(Encoding how) {
    Optional<String> rule = how.schema.writeTransform();
    return rule.isEmpty()
        ? Result.done(how)
        : Result.refused(
            BrokerError.NOT_POSSIBLE,
            "the schema (%s) has the rule '%s', which transforms the %s on write, as encryption does; minikafka runs no rules, so write this record with a serializer that does"
                .formatted(how.name, Echo.of(rule.get()), target.role()));
  }

  /** Only the first original may have another schema, so that a call fetches at most two. */
  private List<Step> steps(Encoding how, int count, List<Bytes> originals) throws IOException {
    if (originals.isEmpty()) {
      return Collections.nCopies(count, replacing(how, true));
    }
    List<Step> steps = new ArrayList<>();
    for (Bytes bytes : originals) {
      ByteBuffer original = ByteBuffer.wrap(bytes.toArray());
      if (!steps.isEmpty() && !has(original, how)) {
        break;
      }
      steps.add(step(how, original));
    }
    return steps;
  }

  /** A schema that was selected by its subject may be in another context, whatever its id. */
  private static boolean has(ByteBuffer original, Encoding how) {
    int length = Math.min(how.prefix.length(), original.limit());
    return how.version == 0 && original.slice(0, length).equals(how.prefix.buffer());
  }

  /** An original can be edited only in its own schema. */
  private Step step(Encoding how, ByteBuffer original) throws IOException {
    Encoding own = readEncoding(original, how);
    if (own == null) {
      return replacing(how, false);
    }
    byte[] payload = PayloadFormat.remainingBytes(original);
    return own.name.equals(how.name) && own.schema.text().equals(how.schema.text())
        ? (text, json, out) -> how.writer.edit(payload, text, json, out)
        : (text, json, out) ->
            replacing(how, own.writer.showsAll(payload, maxBytes)).write(text, json, out);
  }

  private static Step replacing(Encoding how, boolean keepsAll) {
    return (text, json, out) -> {
      how.writer.write(text, json, out);
      return keepsAll;
    };
  }

  /** Consumes the original's prefix. Null if that names no schema that the caller may see. */
  private @Nullable Encoding readEncoding(ByteBuffer original, Encoding selected)
      throws IOException {
    if (has(original, selected)) {
      original.position(selected.prefix.length());
      return selected;
    }
    return SchemaId.read(original.duplicate(), "") != null
            && selectById(original) instanceof Result.Done<Encoding>(Encoding own)
        ? own
        : null;
  }

  private Result<Encoding> select() throws IOException {
    Optional<Bytes> header = target.idHeader();
    if (header.isPresent() || selector.sameAs().length() > 0) {
      if (!selector.subject().isEmpty()
          || selector.version() != 0
          || !selector.messageType().isEmpty()) {
        throw new MismatchException(
            (header.isPresent() ? "the header " + target.role().idHeader() : "same_as")
                + " already selects the schema; remove it, or the subject, version and message type");
      }
      return selectById(ByteBuffer.wrap(header.orElse(selector.sameAs()).toArray()));
    }
    String subject =
        selector.subject().isEmpty() ? target.role().subject(target.topic()) : selector.subject();
    RegisteredSchema schema = loader.find(subject, selector.version()).orElse(null);
    if (schema == null) {
      return Result.refused(Subjects.unknown(subject, selector.version()));
    }
    PayloadWriter writer =
        loader.writer(schema, selector.messageType(), ByteBuffer.allocate(0), deadline);
    return Result.done(
        new Encoding(
            writer.name() + ", id " + schema.id(),
            schema,
            schema.version(),
            concat(SchemaId.prefix(schema.id()), writer.indexes()),
            writer));
  }

  private Result<Encoding> selectById(ByteBuffer bytes) throws IOException {
    SchemaId id = SchemaId.read(bytes, target.idSubject());
    if (id == null) {
      throw new MismatchException("the " + target.role() + " has no valid schema id");
    }
    byte[] idBytes = PayloadFormat.remainingBytes(bytes.duplicate().flip());
    RegisteredSchema schema = loader.find(id).orElse(null);
    if (schema == null || !isVisible(schema, id)) {
      String which = selector.visible().test("") ? "" : " in a subject that you may describe";
      return Result.refused(
          BrokerError.UNKNOWN_SCHEMA, "the schema registry has no schema with " + id + which);
    }
    PayloadWriter writer = loader.writer(schema, "", bytes, deadline);
    Bytes prefix = target.idHeader().isPresent() ? Bytes.EMPTY : concat(idBytes, writer.indexes());
    return Result.done(new Encoding(writer.name() + ", " + id, schema, 0, prefix, writer));
  }

  /** Errors name types and fields, so an id must not reach a schema that its subjects hide. */
  private boolean isVisible(RegisteredSchema schema, SchemaId id) throws IOException {
    return selector.visible().test(schema.subject())
        || loader.subjects(id).stream().anyMatch(selector.visible());
  }

  private static Bytes concat(byte[] first, byte[] second) {
    return Bytes.of(
        ByteBuffer.allocate(first.length + second.length).put(first).put(second).array());
  }

  private Result<Encoded> encode(Encoding how, List<Step> steps, List<String> inputs) {
    List<byte[]> results = new ArrayList<>();
    boolean keptAll = true;
    int freeBytes = maxBytes;
    try {
      for (int i = 0; keptAll && i < steps.size(); i++) {
        String given = inputs.get(i);
        boolean bare = how.writer.isText() && !given.startsWith("\"");
        String input = bare ? TextNode.valueOf(given).toString() : given;
        JsonOutput out = new JsonOutput(freeBytes);
        out.write(how.prefix.toArray());
        keptAll =
            steps
                .get(i)
                .write(input, JsonInput.parse(input, maxBytes / JsonInput.BYTES_PER_VALUE), out);
        results.add(out.toByteArray());
        freeBytes -= results.getLast().length;
        deadline.check();
      }
    } catch (IOException | RuntimeException | StackOverflowError e) {
      if (results.isEmpty()) {
        String problem =
            e instanceof MismatchException input ? input.describe() : RecordDecoder.describe(e);
        return Result.refused(
            Refusal.invalid(
                target.role() + "_json",
                "the %s does not fit %s: %s".formatted(target.role(), how.name, problem)));
      }
    }
    String warning =
        "this edit may lose parts of the %s that its JSON does not show, such as fields that its schema lacks or text that is not UTF-8"
            .formatted(target.role());
    return Result.done(
        new Encoded(
            how.name, how.version, results, keptAll ? Optional.empty() : Optional.of(warning)));
  }
}
