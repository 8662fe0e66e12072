package io.minikafka.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UninitializedMessageException;
import com.google.protobuf.util.JsonFormat;
import io.minikafka.result.Echo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Encodes Protobuf's canonical JSON as one message type. */
final class ProtobufWriter implements PayloadWriter {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private final ProtobufSchema schema;
  private final Deadline deadline;
  private final Descriptor type;
  private final JsonFormat.Parser parser;

  /**
   * @param name with or without its package; empty to read {@code indexes}, or for the first type
   */
  ProtobufWriter(ProtobufSchema schema, String name, ByteBuffer indexes, Deadline deadline)
      throws IOException {
    this.schema = schema;
    this.deadline = deadline;
    type = name.isEmpty() && indexes.hasRemaining() ? schema.readType(indexes) : find(schema, name);
    parser = JsonFormat.parser().usingTypeRegistry(schema.types());
  }

  private static Descriptor find(ProtobufSchema schema, String name) throws MismatchException {
    List<Descriptor> all = schema.messages();
    return all.stream()
        .filter(one ->
            name.isEmpty()
                || one.getFullName().equals(name)
                || one.getFullName().equals(one.getFile().getPackage() + "." + name))
        .findFirst()
        .orElseThrow(() ->
            new MismatchException(
                "there is no message type '%s' among %s"
                    .formatted(Echo.of(name), all.stream().map(Descriptor::getFullName).toList())));
  }

  @Override
  public String name() {
    return "Protobuf " + type.getFullName();
  }

  @Override
  public byte[] indexes() throws IOException {
    return ProtobufSchema.indexes(type);
  }

  @Override
  public void write(String text, JsonNode json, JsonOutput out) throws IOException {
    parse(text, json).writeTo(out);
  }

  @Override
  public boolean edit(byte[] original, String text, JsonNode json, JsonOutput out)
      throws IOException {
    var edit = new ProtobufEdit(schema, deadline);
    edit.apply(ByteString.copyFrom(original), shown(original, out.maxBytes()), parse(text, json))
        .writeTo(out);
    return edit.keptAll();
  }

  @Override
  public boolean showsAll(byte[] payload, int maxBytes) throws IOException {
    return ProtobufEdit.showsAll(ByteString.copyFrom(payload), shown(payload, maxBytes));
  }

  /** What remains of a payload after it was decoded to JSON. */
  private Message shown(byte[] payload, int maxBytes) throws IOException {
    var json = new JsonOutput(maxBytes);
    new ProtobufFormat(schema).decode(ByteBuffer.wrap(indexes()), ByteBuffer.wrap(payload), json);
    String text = new String(json.toByteArray(), UTF_8);
    return parse(text, JsonInput.parse(text, maxBytes / JsonInput.BYTES_PER_VALUE));
  }

  private Message parse(String text, JsonNode json) throws MismatchException {
    String input = new ProtobufInput(schema, deadline).prepare(type, text, json);
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    try {
      parser.merge(input, message);
      return new UnknownAny(schema).afterParsing(message.build());
    } catch (InvalidProtocolBufferException | UninitializedMessageException e) {
      throw locate(type, json).orElseGet(() -> new MismatchException(RecordDecoder.describe(e)));
    }
  }

  /** The parser's errors do not say where they are, so this tries each field alone. */
  private Optional<MismatchException> locate(Descriptor message, JsonNode json) {
    // These have JSON forms of their own.
    if (message.getFullName().startsWith("google.protobuf.")) {
      return Optional.empty();
    }
    if (!json.isObject()) {
      return Optional.of(MismatchException.expected("an object", json));
    }
    for (Map.Entry<String, JsonNode> given : json.properties()) {
      String name = given.getKey();
      Optional<MismatchException> failure =
          message.getFields().stream()
              .filter(field -> field.getName().equals(name) || field.getJsonName().equals(name))
              .findFirst()
              .map(field -> locate(field, given.getValue()))
              .orElseGet(() ->
                  Optional.of(new MismatchException(message.getFullName() + " has no such field")));
      if (failure.isPresent()) {
        return Optional.of(failure.get().inField(name));
      }
    }
    return Optional.empty();
  }

  private Optional<MismatchException> locate(FieldDescriptor field, JsonNode json) {
    if (field.isMapField() && json.isObject()) {
      FieldDescriptor values = field.getMessageType().findFieldByName("value");
      for (Map.Entry<String, JsonNode> entry : json.properties()) {
        JsonNode alone = NODES.objectNode().set(entry.getKey(), entry.getValue());
        Optional<MismatchException> failure = check(field, alone, values, entry.getValue());
        if (failure.isPresent()) {
          return Optional.of(failure.get().inField(entry.getKey()));
        }
      }
    } else if (field.isRepeated() && !field.isMapField() && json.isArray()) {
      for (int i = 0; i < json.size(); i++) {
        Optional<MismatchException> failure =
            check(field, NODES.arrayNode().add(json.get(i)), field, json.get(i));
        if (failure.isPresent()) {
          return Optional.of(failure.get().inElement(i));
        }
      }
    } else if (field.isRepeated() && !json.isNull()) {
      return Optional.of(
          MismatchException.expected(field.isMapField() ? "an object" : "an array", json));
    } else {
      return check(field, json, field, json);
    }
    return Optional.empty();
  }

  /**
   * @param alone a value of {@code field} that holds only {@code element}
   */
  private Optional<MismatchException> check(
      FieldDescriptor field, JsonNode alone, FieldDescriptor elementType, JsonNode element) {
    deadline.check();
    try {
      parser.merge(
          NODES.objectNode().set(field.getName(), alone).toString(),
          DynamicMessage.newBuilder(field.getContainingType()));
      return Optional.empty();
    } catch (InvalidProtocolBufferException | UninitializedMessageException e) {
      Optional<MismatchException> inner =
          elementType.getJavaType() == FieldDescriptor.JavaType.MESSAGE
              ? locate(elementType.getMessageType(), element)
              : Optional.empty();
      return inner.or(() -> Optional.of(new MismatchException(RecordDecoder.describe(e))));
    }
  }
}
