package io.minikafka.broker.schema;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import java.io.IOException;
import java.util.List;

/**
 * Applies an edit to a stored message. JSON shows neither fields that the schema lacks nor bytes
 * that are not UTF-8, so only the fields that differ between the JSON before and after are encoded
 * again. Used once.
 */
final class ProtobufEdit {
  private static final String REPLACEMENT_IN_UTF8 =
      ByteString.copyFromUtf8(PayloadFormat.REPLACEMENT).toString(ISO_8859_1);

  private final ProtobufSchema schema;
  private final Deadline deadline;
  private boolean keptAll = true;

  ProtobufEdit(ProtobufSchema schema, Deadline deadline) {
    this.schema = schema;
    this.deadline = deadline;
  }

  /** False if something that the JSON does not show may be lost. */
  boolean keptAll() {
    return keptAll;
  }

  /** Whether the stored message has nothing but what was parsed from its JSON. */
  static boolean showsAll(ByteString stored, Message shown) throws IOException {
    Message parsed = shown.newBuilderForType().mergeFrom(stored).buildPartial();
    // Parsing replaces bytes that are not UTF-8 with a longer character.
    return parsed.equals(shown)
        && (parsed.getSerializedSize() == stored.size()
            || !parsed.toByteString().toString(ISO_8859_1).contains(REPLACEMENT_IN_UTF8));
  }

  /**
   * @param before parsed from the JSON of {@code stored}
   * @param after parsed from the edited JSON
   */
  ByteString apply(ByteString stored, Message before, Message after) throws IOException {
    deadline.check();
    if (before.equals(after)) {
      return stored;
    }
    Descriptor type = before.getDescriptorForType();
    UnknownFieldSet old = fields(stored);
    UnknownFieldSet.Builder result = old.toBuilder();
    for (FieldDescriptor field : type.getFields()) {
      if (!only(field, before).equals(only(field, after))) {
        result.addField(
            field.getNumber(), changed(field, old.getField(field.getNumber()), before, after));
      }
    }
    boolean hasUnknown =
        old.asMap().keySet().stream().anyMatch(n -> type.findFieldByNumber(n) == null);
    for (OneofDescriptor oneof : type.getRealOneofs()) {
      // An unknown field may be a newer member of the oneof, and then one of the two is lost.
      keptAll &= !hasUnknown || before.hasOneof(oneof) || !after.hasOneof(oneof);
      if (before.hasOneof(oneof)) {
        // A member that a later one overwrote must not come back.
        oneof.getFields().stream()
            .filter(member -> !after.hasField(member))
            .forEach(member -> result.clearField(member.getNumber()));
      }
    }
    return result.build().toByteString();
  }

  private Field changed(FieldDescriptor field, Field old, Message before, Message after)
      throws IOException {
    List<ByteString> parts = old.getLengthDelimitedList();
    boolean isMessage = field.getType() == FieldDescriptor.Type.MESSAGE;
    if (isMessage && field.isRepeated() && parts.size() == before.getRepeatedFieldCount(field)) {
      return elements(field, parts, messages(field, before), messages(field, after));
    }
    if (isMessage && !field.isRepeated() && after.hasField(field)) {
      // The occurrences of a single message are merged, as if they were concatenated.
      ByteString stored = before.hasField(field) ? ByteString.copyFrom(parts) : ByteString.EMPTY;
      return delimited(
          apply(stored, (Message) before.getField(field), (Message) after.getField(field)));
    }
    if (field.getFullName().equals("google.protobuf.Any.value") && !parts.isEmpty()) {
      FieldDescriptor url = field.getContainingType().findFieldByName("type_url");
      Descriptor packed = schema.typeOfUrl((String) after.getField(url));
      if (packed != null && before.getField(url).equals(after.getField(url))) {
        return delimited(
            apply(
                parts.getLast(),
                DynamicMessage.parseFrom(packed, (ByteString) before.getField(field)),
                DynamicMessage.parseFrom(packed, (ByteString) after.getField(field))));
      }
    }
    if (field.isRepeated()
        || field.getType() == FieldDescriptor.Type.GROUP
        || (after.getField(field) instanceof String text
            && text.contains(PayloadFormat.REPLACEMENT))) {
      var stored = UnknownFieldSet.newBuilder().addField(field.getNumber(), old).build();
      keptAll &= showsAll(stored.toByteString(), only(field, before));
    }
    return fields(only(field, after).toByteString()).getField(field.getNumber());
  }

  private Field elements(
      FieldDescriptor field, List<ByteString> stored, List<Message> before, List<Message> after)
      throws IOException {
    var edit =
        new ListEdit(identities(field, before), identities(field, after), !field.isMapField());
    for (int index : edit.uncertain()) {
      keptAll &= showsAll(stored.get(index), before.get(index));
    }
    Field.Builder result = Field.newBuilder();
    for (int i = 0; i < after.size(); i++) {
      int origin = edit.origin(i);
      result.addLengthDelimited(
          origin == ListEdit.NEW
              ? after.get(i).toByteString()
              : apply(stored.get(origin), before.get(origin), after.get(i)));
    }
    return result.build();
  }

  /** The keys of a map, or else the whole elements. */
  private static List<String> identities(FieldDescriptor field, List<Message> elements) {
    FieldDescriptor key = field.getMessageType().findFieldByName("key");
    return elements.stream()
        .map(one ->
            field.isMapField()
                ? one.getField(key).toString()
                : one.toByteString().toString(ISO_8859_1))
        .toList();
  }

  private static List<Message> messages(FieldDescriptor field, Message message) {
    return ((List<?>) message.getField(field)).stream().map(Message.class::cast).toList();
  }

  private static Message only(FieldDescriptor field, Message message) {
    Message.Builder one = message.newBuilderForType();
    if (field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field)) {
      one.setField(field, message.getField(field));
    }
    return one.buildPartial();
  }

  private static Field delimited(ByteString bytes) {
    return Field.newBuilder().addLengthDelimited(bytes).build();
  }

  /** Without aliasing, each level of nesting would hold a copy of the levels below. */
  private static UnknownFieldSet fields(ByteString bytes) throws IOException {
    CodedInputStream in = bytes.newCodedInput();
    in.enableAliasing(true);
    return UnknownFieldSet.parseFrom(in);
  }
}
