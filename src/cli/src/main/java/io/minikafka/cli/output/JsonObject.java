package io.minikafka.cli.output;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One object of {@code --output json}, built as a Jackson tree. Fields keep their insertion order.
 * It avoids {@code ObjectMapper}, whose initialization would slow the start of every command.
 */
public final class JsonObject {
  private final ObjectNode node = JsonNodeFactory.instance.objectNode();

  /** Starts an object that describes a partition. */
  public static JsonObject of(String topic, int partition) {
    return new JsonObject().put("topic", topic).put("partition", partition);
  }

  /**
   * Every field under its gRPC name, including zeros, false and empty lists. Absent fields and
   * empty strings are omitted. {@code BROKER_ROLE_TAKING_OVER} becomes {@code taking-over}.
   */
  public static JsonObject of(Message message) {
    JsonObject json = new JsonObject();
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      Object value = message.getField(field);
      json.putIf(
          field.hasPresence() ? message.hasField(field) : !value.equals(""),
          field.getJsonName(),
          value);
    }
    return json;
  }

  /** An enum value without the name of its type, in lower case. */
  private static String word(EnumValueDescriptor value) {
    String prefix = value.getType().getName().replaceAll("\\B[A-Z]", "_$0") + "_";
    return value
        .getName()
        .replaceFirst("(?i)^" + prefix, "")
        .toLowerCase(Locale.ROOT)
        .replace('_', '-');
  }

  /** A protobuf timestamp becomes RFC 3339, a duration becomes seconds, and bytes become base64. */
  public JsonObject put(String name, @Nullable Object value) {
    node.set(name, toNode(value));
    return this;
  }

  public <T> JsonObject put(String name, Collection<T> items, Function<T, JsonObject> toJson) {
    return put(name, items.stream().map(toJson).toList());
  }

  public JsonObject putIf(boolean present, String name, @Nullable Object value) {
    return present ? put(name, value) : this;
  }

  public JsonObject putNonEmpty(String name, String text) {
    return putIf(!text.isEmpty(), name, text);
  }

  /** Adds the first and last offset of {@code [from, to)}, unless it is empty. */
  public JsonObject putRange(long from, long to) {
    return putIf(to > from, "firstOffset", from).putIf(to > from, "lastOffset", to - 1);
  }

  public JsonObject putAll(JsonObject other) {
    node.setAll(other.node);
    return this;
  }

  private JsonNode toNode(@Nullable Object value) {
    return switch (value) {
      case null -> node.nullNode();
      case String text -> node.textNode(text);
      case Integer number -> node.numberNode(number);
      case Long number -> node.numberNode(number);
      case Boolean flag -> node.booleanNode(flag);
      case byte[] bytes -> node.binaryNode(bytes);
      case JsonObject object -> object.node;
      case List<?> items -> node.arrayNode().addAll(items.stream().map(this::toNode).toList());
      case Timestamp time -> node.textNode(Formats.instant(time).toString());
      case Duration duration -> node.numberNode(Formats.seconds(duration));
      case Message message -> of(message).node;
      case EnumValueDescriptor choice -> node.textNode(word(choice));
      case ByteString bytes -> node.binaryNode(bytes.toByteArray());
      case Double number -> node.numberNode(number);
      default -> throw new IllegalArgumentException("no JSON form for " + value.getClass());
    };
  }

  /** Prints one line to standard output, in UTF-8 whatever the locale. */
  public void print() {
    System.out.writeBytes(toLine());
    System.out.flush();
  }

  @Override
  public String toString() {
    return new String(toLine(), StandardCharsets.UTF_8).strip();
  }

  private byte[] toLine() {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try (JsonParser tree = node.traverse()) {
      tree.nextToken();
      Json.Body fields =
          json -> {
            while (tree.nextFieldName() != null) {
              json.copyCurrentStructure(tree);
            }
          };
      // JSON itself allows C1 controls, with which a user's text could control a terminal.
      EscapingOutput.print(line, true, out -> Json.line(out, fields));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return line.toByteArray();
  }
}
