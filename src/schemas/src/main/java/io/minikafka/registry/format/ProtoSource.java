package io.minikafka.registry.format;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.ProtoType;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns the source of a Protobuf file into a descriptor. */
public final class ProtoSource {
  private static final Pattern WORD_START = Pattern.compile("(?:^_*|_+)(.?)");

  private final boolean proto3;

  /** With defaults, extensions and services. Decoding needs none, and each could fail to link. */
  private final boolean complete;

  /** Known only once the file has been linked. */
  private final @Nullable ProtoNames names;

  private String scope;

  /** The source is invalid, or uses editions. */
  public static final class SyntaxException extends IOException {
    private static final long serialVersionUID = 1;

    SyntaxException(RuntimeException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private ProtoSource(ProtoFileElement file, boolean complete, @Nullable ProtoNames names) {
    this.proto3 = file.getSyntax() == Syntax.PROTO_3;
    this.scope = Objects.requireNonNullElse(file.getPackageName(), "");
    this.complete = complete;
    this.names = names;
  }

  /** Keeps only what decides how a message is encoded and printed. */
  public static FileDescriptorProto parse(String text) throws SyntaxException {
    try {
      return forDecoding(ProtoText.parse(text));
    } catch (IllegalStateException | IllegalArgumentException e) {
      throw new SyntaxException(e);
    }
  }

  private static FileDescriptorProto forDecoding(ProtoFileElement file) {
    return new ProtoSource(file, false, null).file(file);
  }

  static FileDescriptorProto forLinking(ProtoFileElement file) {
    return new ProtoSource(file, true, null).file(file);
  }

  /** With options, and with full type names, because not every client resolves relative ones. */
  static FileDescriptorProto forClients(ProtoFileElement file, ProtoNames names) {
    return new ProtoSource(file, true, names).file(file);
  }

  /** Empty unless the text is a descriptor in base64. */
  public static Optional<FileDescriptorProto> decode(String text) {
    try {
      return Optional.of(
          FileDescriptorProto.parseFrom(Base64.getDecoder().decode(text), KnownProtos.OPTIONS));
    } catch (IllegalArgumentException | InvalidProtocolBufferException _) {
      return Optional.empty();
    }
  }

  private FileDescriptorProto file(ProtoFileElement source) {
    var file = FileDescriptorProto.newBuilder();
    Optional.ofNullable(source.getSyntax()).ifPresent(syntax -> file.setSyntax(syntax.toString()));
    Optional.ofNullable(source.getPackageName()).ifPresent(file::setPackage);
    file.addAllDependency(source.getImports()).addAllDependency(source.getWeakImports());
    for (String name : source.getPublicImports()) {
      file.addPublicDependency(file.getDependencyCount()).addDependency(name);
    }
    options(source.getOptions(), file::getOptionsBuilder);
    types(source.getTypes(), file::addMessageType, file::addEnumType);
    if (complete) {
      file.addAllExtension(extensions(source.getExtendDeclarations()));
      source.getServices().forEach(service -> file.addService(service(service)));
    }
    return file.build();
  }

  private void types(
      List<TypeElement> types,
      Consumer<DescriptorProto> messages,
      Consumer<EnumDescriptorProto> enums) {
    for (TypeElement type : types) {
      if (type instanceof MessageElement message) {
        messages.accept(message(message));
      } else {
        enums.accept(enumeration((EnumElement) type));
      }
    }
  }

  /**
   * Map entries and groups follow the declared types, because message indexes do not count them.
   */
  private DescriptorProto message(MessageElement source) {
    String outer = scope;
    scope = ProtoNames.join(outer, source.getName());
    var message = DescriptorProto.newBuilder().setName(source.getName());
    options(source.getOptions(), message::getOptionsBuilder);
    types(source.getNestedTypes(), message::addNestedType, message::addEnumType);
    for (OneOfElement oneOf : source.getOneOfs()) {
      int index = message.getOneofDeclCount();
      oneOf
          .getFields()
          .forEach(field -> message.addField(field(message, field).setOneofIndex(index)));
      oneOf
          .getGroups()
          .forEach(group -> message.addField(group(message, group).setOneofIndex(index)));
      if (!oneOf.getFields().isEmpty() || !oneOf.getGroups().isEmpty()) {
        message.addOneofDeclBuilder().setName(oneOf.getName());
      }
    }
    for (FieldElement field : source.getFields()) {
      FieldDescriptorProto.Builder added = field(message, field);
      if (added.getProto3Optional()) {
        added.setOneofIndex(message.getOneofDeclCount());
        message.addOneofDeclBuilder().setName("_" + field.getName());
      }
      message.addField(added);
    }
    source.getGroups().forEach(group -> message.addField(group(message, group)));
    if (complete) {
      reserved(
          source.getReserveds(),
          message::addReservedName,
          range ->
              message.addReservedRangeBuilder().setStart(range.first()).setEnd(range.last() + 1));
      source.getExtensions().stream()
          .flatMap(statement -> statement.getValues().stream())
          .map(ProtoRange::of)
          .forEach(range ->
              message.addExtensionRangeBuilder().setStart(range.first()).setEnd(range.last() + 1));
      message.addAllExtension(extensions(source.getExtendDeclarations()));
    }
    scope = outer;
    return message.build();
  }

  /** Adds the entry type of a map to the message. */
  private FieldDescriptorProto.Builder field(DescriptorProto.Builder message, FieldElement source) {
    ProtoType type = ProtoType.get(source.getType());
    FieldDescriptorProto.Builder field =
        type.isMap()
            ? field(
                source.getName(),
                source.getTag(),
                addMapEntry(message, source.getName(), type),
                Field.Label.REPEATED)
            : field(source.getName(), source.getTag(), type, source.getLabel());
    Optional.ofNullable(source.getJsonName()).ifPresent(field::setJsonName);
    String value = source.getDefaultValue();
    if (complete && value != null) {
      field.setDefaultValue(
          switch (source.getType()) {
            case "string" -> value;
            case "bytes" -> TextFormat.escapeBytes(value.getBytes(StandardCharsets.ISO_8859_1));
            default -> ProtoOption.normalizeNumber(value);
          });
    }
    options(source.getOptions(), field::getOptionsBuilder);
    return field;
  }

  private FieldDescriptorProto.Builder field(
      String name, int number, ProtoType type, Field.@Nullable Label label) {
    var field = FieldDescriptorProto.newBuilder().setName(name).setNumber(number);
    field.setLabel(
        switch (label) {
          case REPEATED -> FieldDescriptorProto.Label.LABEL_REPEATED;
          case REQUIRED -> FieldDescriptorProto.Label.LABEL_REQUIRED;
          case null, default -> FieldDescriptorProto.Label.LABEL_OPTIONAL;
        });
    if (proto3 && label == Field.Label.OPTIONAL) {
      field.setProto3Optional(true);
    }
    if (type.isScalar()) {
      return field.setType(
          FieldDescriptorProto.Type.valueOf("TYPE_" + type.toString().toUpperCase(Locale.ROOT)));
    }
    if (names != null) {
      field.setType(
          names.type(scope, type.toString()) instanceof EnumDescriptor
              ? FieldDescriptorProto.Type.TYPE_ENUM
              : FieldDescriptorProto.Type.TYPE_MESSAGE);
    }
    return field.setTypeName(qualify(type.toString()));
  }

  /** Returns the entry's type. */
  private ProtoType addMapEntry(DescriptorProto.Builder message, String field, ProtoType map) {
    String name =
        WORD_START.matcher(field).replaceAll(word -> word.group(1).toUpperCase(Locale.ROOT));
    var entry = DescriptorProto.newBuilder().setName(name + "Entry");
    entry.getOptionsBuilder().setMapEntry(true);
    entry.addField(field("key", 1, Objects.requireNonNull(map.getKeyType()), null));
    entry.addField(field("value", 2, Objects.requireNonNull(map.getValueType()), null));
    message.addNestedType(entry);
    return ProtoType.get(entry.getName());
  }

  private FieldDescriptorProto.Builder group(DescriptorProto.Builder message, GroupElement source) {
    String name = source.getName();
    String outer = scope;
    scope = ProtoNames.join(outer, name);
    var type = DescriptorProto.newBuilder().setName(name);
    source.getFields().forEach(field -> type.addField(field(type, field)));
    message.addNestedType(type);
    scope = outer;
    return field(
            name.toLowerCase(Locale.ROOT), source.getTag(), ProtoType.get(name), source.getLabel())
        .setType(FieldDescriptorProto.Type.TYPE_GROUP);
  }

  private List<FieldDescriptorProto> extensions(List<ExtendElement> blocks) {
    List<FieldDescriptorProto> fields = new ArrayList<>();
    for (ExtendElement block : blocks) {
      for (FieldElement field : block.getFields()) {
        fields.add(
            field(DescriptorProto.newBuilder(), field)
                .setExtendee(qualify(block.getName()))
                .build());
      }
    }
    return fields;
  }

  private EnumDescriptorProto enumeration(EnumElement source) {
    var type = EnumDescriptorProto.newBuilder().setName(source.getName());
    options(source.getOptions(), type::getOptionsBuilder);
    reserved(
        source.getReserveds(),
        type::addReservedName,
        range -> type.addReservedRangeBuilder().setStart(range.first()).setEnd(range.last()));
    List<EnumConstantElement> constants = new ArrayList<>(source.getConstants());
    if (proto3 && names != null) {
      // Normalizing puts negative values first, but clients refuse an enum that does not start at
      // 0.
      constants.stream()
          .filter(one -> one.getTag() == 0)
          .findFirst()
          .ifPresent(zero -> constants.addFirst(constants.remove(constants.indexOf(zero))));
    }
    for (EnumConstantElement constant : constants) {
      var value = type.addValueBuilder().setName(constant.getName()).setNumber(constant.getTag());
      options(constant.getOptions(), value::getOptionsBuilder);
    }
    return type.build();
  }

  private ServiceDescriptorProto service(ServiceElement source) {
    var service = ServiceDescriptorProto.newBuilder().setName(source.getName());
    options(source.getOptions(), service::getOptionsBuilder);
    for (RpcElement rpc : source.getRpcs()) {
      var method =
          service
              .addMethodBuilder()
              .setName(rpc.getName())
              .setInputType(qualify(rpc.getRequestType()))
              .setOutputType(qualify(rpc.getResponseType()))
              .setClientStreaming(rpc.getRequestStreaming())
              .setServerStreaming(rpc.getResponseStreaming());
      options(rpc.getOptions(), method::getOptionsBuilder);
    }
    return service.build();
  }

  private void reserved(
      List<ReservedElement> statements, Consumer<String> words, Consumer<ProtoRange> ranges) {
    if (names == null) {
      return;
    }
    for (ReservedElement statement : statements) {
      for (Object value : statement.getValues()) {
        if (value instanceof String word) {
          words.accept(word);
        } else {
          ranges.accept(ProtoRange.of(value));
        }
      }
    }
  }

  private String qualify(String type) {
    return names == null ? type : names.qualify(scope, type);
  }

  private void options(List<OptionElement> options, Supplier<Message.Builder> target) {
    for (ProtoOption option : ProtoOption.of(options)) {
      String name = option.name();
      // Clients refuse features in a file without an edition.
      boolean kept =
          names == null
              ? name.equals("packed") || name.equals("map_entry")
              : !name.equals("features");
      if (kept) {
        mergeOption(option, target.get());
      }
    }
  }

  private static void mergeOption(ProtoOption option, Message.Builder options) {
    Message.Builder parsed = options.getDefaultInstanceForType().newBuilderForType();
    try {
      TextFormat.merge(option.textFormat(), KnownProtos.OPTIONS, parsed);
      if (parsed.isInitialized()) {
        options.mergeFrom(parsed.build().toByteString(), KnownProtos.OPTIONS);
      }
    } catch (IOException _) {
      // As in Confluent's registry, an unknown option is kept only in the source.
    }
  }
}
