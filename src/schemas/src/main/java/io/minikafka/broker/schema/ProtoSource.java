package io.minikafka.broker.schema;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.InvalidProtocolBufferException;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.ProtoType;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Turns the source of a Protobuf file into a descriptor, with Wire's parser, which Confluent's
 * registry uses too. It keeps only what decides how a message is encoded and printed.
 */
final class ProtoSource {
  private static final Pattern WORD_START = Pattern.compile("(?:^_*|_+)(.?)");

  private final boolean proto3;

  /** The source is invalid, or uses groups or editions. */
  static final class SyntaxException extends IOException {
    private static final long serialVersionUID = 1;

    SyntaxException(RuntimeException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private ProtoSource(boolean proto3) {
    this.proto3 = proto3;
  }

  static FileDescriptorProto parse(String text) throws SyntaxException {
    try {
      ProtoFileElement file = ProtoParser.Companion.parse(Location.get("schema"), text);
      return new ProtoSource(file.getSyntax() == Syntax.PROTO_3).file(file);
    } catch (IllegalStateException | IllegalArgumentException e) {
      throw new SyntaxException(e);
    }
  }

  /** Empty unless the text is a descriptor in base64. */
  static Optional<FileDescriptorProto> decode(String text) {
    try {
      return Optional.of(FileDescriptorProto.parseFrom(Base64.getDecoder().decode(text)));
    } catch (IllegalArgumentException | InvalidProtocolBufferException _) {
      return Optional.empty();
    }
  }

  private FileDescriptorProto file(ProtoFileElement source) {
    var file = FileDescriptorProto.newBuilder().setSyntax(proto3 ? "proto3" : "proto2");
    Optional.ofNullable(source.getPackageName()).ifPresent(file::setPackage);
    for (String name : source.getPublicImports()) {
      file.addPublicDependency(file.getDependencyCount()).addDependency(name);
    }
    file.addAllDependency(source.getImports()).addAllDependency(source.getWeakImports());
    for (TypeElement type : source.getTypes()) {
      if (type instanceof MessageElement message) {
        file.addMessageType(message(message));
      } else {
        file.addEnumType(enumeration((EnumElement) type));
      }
    }
    return file.build();
  }

  /** Map entries follow the declared types, because message indexes do not count them. */
  private DescriptorProto message(MessageElement source) {
    if (!source.getGroups().isEmpty()
        || source.getOneOfs().stream().anyMatch(oneOf -> !oneOf.getGroups().isEmpty())) {
      throw new IllegalArgumentException("groups are not supported");
    }
    var message = DescriptorProto.newBuilder().setName(source.getName());
    flag(source.getOptions(), "map_entry")
        .ifPresent(it -> message.getOptionsBuilder().setMapEntry(it));
    for (TypeElement type : source.getNestedTypes()) {
      if (type instanceof MessageElement nested) {
        message.addNestedType(message(nested));
      } else {
        message.addEnumType(enumeration((EnumElement) type));
      }
    }
    for (OneOfElement oneOf : source.getOneOfs()) {
      for (FieldElement field : oneOf.getFields()) {
        addField(message, field).setOneofIndex(message.getOneofDeclCount());
      }
      message.addOneofDeclBuilder().setName(oneOf.getName());
    }
    for (FieldElement field : source.getFields()) {
      FieldDescriptorProto.Builder added = addField(message, field);
      if (proto3 && field.getLabel() == Field.Label.OPTIONAL) {
        added.setProto3Optional(true).setOneofIndex(message.getOneofDeclCount());
        message.addOneofDeclBuilder().setName("_" + field.getName());
      }
    }
    return message.build();
  }

  private static FieldDescriptorProto.Builder addField(
      DescriptorProto.Builder message, FieldElement source) {
    ProtoType type = ProtoType.get(source.getType());
    FieldDescriptorProto.Builder field =
        addField(
            message,
            source.getName(),
            source.getTag(),
            type.isMap() ? ProtoType.get(addMapEntry(message, source.getName(), type)) : type);
    if (type.isMap() || source.getLabel() == Field.Label.REPEATED) {
      field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
    } else if (source.getLabel() == Field.Label.REQUIRED) {
      field.setLabel(FieldDescriptorProto.Label.LABEL_REQUIRED);
    }
    Optional.ofNullable(source.getJsonName()).ifPresent(field::setJsonName);
    flag(source.getOptions(), "packed").ifPresent(it -> field.getOptionsBuilder().setPacked(it));
    return field;
  }

  /** Linking decides whether a named type is a message or an enum. */
  private static FieldDescriptorProto.Builder addField(
      DescriptorProto.Builder message, String name, int number, ProtoType type) {
    FieldDescriptorProto.Builder field = message.addFieldBuilder().setName(name).setNumber(number);
    return type.isScalar()
        ? field.setType(
            FieldDescriptorProto.Type.valueOf("TYPE_" + type.toString().toUpperCase(Locale.ROOT)))
        : field.setTypeName(type.toString());
  }

  /** Returns the name of the entry's type. */
  private static String addMapEntry(DescriptorProto.Builder message, String field, ProtoType map) {
    String name =
        WORD_START.matcher(field).replaceAll(word -> word.group(1).toUpperCase(Locale.ROOT));
    DescriptorProto.Builder entry = message.addNestedTypeBuilder().setName(name + "Entry");
    entry.getOptionsBuilder().setMapEntry(true);
    addField(entry, "key", 1, Objects.requireNonNull(map.getKeyType()));
    addField(entry, "value", 2, Objects.requireNonNull(map.getValueType()));
    return entry.getName();
  }

  private static EnumDescriptorProto enumeration(EnumElement source) {
    var type = EnumDescriptorProto.newBuilder().setName(source.getName());
    source
        .getConstants()
        .forEach(
            value -> type.addValueBuilder().setName(value.getName()).setNumber(value.getTag()));
    return type.build();
  }

  private static Optional<Boolean> flag(List<OptionElement> options, String name) {
    return options.stream()
        .filter(option -> option.getName().equals(name))
        .findFirst()
        .map(option -> option.getValue().toString().equals("true"));
  }
}
