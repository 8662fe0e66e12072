package io.minikafka.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Any;
import com.google.protobuf.BytesValue;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;

/**
 * Gives an Any whose type the schema lacks the JSON form <code>{"@type":URL,"@bytes":BASE64}</code>
 * . Protobuf's printer and parser refuse unknown types, so for them the payload is wrapped in a
 * placeholder type, whose name is appended to the URL.
 */
record UnknownAny(ProtobufSchema schema) {
  static final String BYTES = "@bytes";

  private static final String ANY = "google.protobuf.Any";
  private static final String NAME = "__minikafka_unknown_any";
  private static final String SUFFIX = "/" + NAME;
  private static final int MAX_DEPTH = 100;

  /** Has the wire format of {@link BytesValue}. */
  static final Descriptor PLACEHOLDER = placeholder();

  private static Descriptor placeholder() {
    var file = FileDescriptorProto.newBuilder().setName(NAME).setSyntax("proto3");
    file.addMessageTypeBuilder()
        .setName(NAME)
        .addFieldBuilder()
        .setName(NAME)
        .setJsonName(BYTES)
        .setNumber(1)
        .setType(FieldDescriptorProto.Type.TYPE_BYTES);
    try {
      return FileDescriptor.buildFrom(file.build(), new FileDescriptor[0])
          .getMessageTypes()
          .getFirst();
    } catch (DescriptorValidationException e) {
      throw new AssertionError(e);
    }
  }

  boolean isPossible() {
    return schema.typeOfUrl(ANY) != null;
  }

  Message beforePrinting(Message message) throws InvalidProtocolBufferException {
    return isPossible() ? convert(message, true, 0) : message;
  }

  static String afterPrinting(String json) {
    return json.replace(SUFFIX + "\",\"" + NAME + "\":", "\",\"" + BYTES + "\":");
  }

  /** Changes the JSON of an Any in place if it has this form, and returns whether it does. */
  static boolean beforeParsing(JsonNode json) {
    if (json instanceof ObjectNode any && any.path("@type").isTextual() && any.has(BYTES)) {
      any.put("@type", any.path("@type").asText() + SUFFIX);
      return true;
    }
    return false;
  }

  Message afterParsing(Message message) throws InvalidProtocolBufferException {
    return isPossible() ? convert(message, false, 0) : message;
  }

  private Message convert(Message message, boolean wrap, int depth)
      throws InvalidProtocolBufferException {
    if (depth > MAX_DEPTH) {
      throw new InvalidProtocolBufferException("it is nested too deeply");
    }
    if (message.getDescriptorForType().getFullName().equals(ANY)) {
      Any any = convertAny(Any.parseFrom(message.toByteString()), wrap, depth);
      return DynamicMessage.parseFrom(message.getDescriptorForType(), any.toByteString());
    }
    Message.Builder result = message.toBuilder();
    for (FieldDescriptor field : message.getAllFields().keySet()) {
      if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
        continue;
      }
      if (field.isRepeated()) {
        for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
          result.setRepeatedField(
              field, i, convert((Message) message.getRepeatedField(field, i), wrap, depth + 1));
        }
      } else {
        result.setField(field, convert((Message) message.getField(field), wrap, depth + 1));
      }
    }
    return result.buildPartial();
  }

  private Any convertAny(Any any, boolean wrap, int depth) throws InvalidProtocolBufferException {
    String url = any.getTypeUrl();
    Descriptor type = url.contains("/") && !url.endsWith(SUFFIX) ? schema.typeOfUrl(url) : null;
    Any.Builder result = any.toBuilder();
    if (type != null) {
      result.setValue(
          convert(DynamicMessage.parseFrom(type, any.getValue()), wrap, depth + 1).toByteString());
    } else if (wrap && !any.equals(Any.getDefaultInstance())) {
      result.setTypeUrl(url + SUFFIX).setValue(BytesValue.of(any.getValue()).toByteString());
    } else if (url.endsWith(SUFFIX)) {
      result
          .setTypeUrl(url.substring(0, url.length() - SUFFIX.length()))
          .setValue(BytesValue.parseFrom(any.getValue()).getValue());
    }
    return result.build();
  }
}
