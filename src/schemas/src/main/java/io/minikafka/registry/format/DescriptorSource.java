package io.minikafka.registry.format;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Turns a descriptor, which most clients send in place of source, into source without any layout.
 * Like Confluent's registry, it keeps Protobuf's and Confluent's options and drops all others.
 */
final class DescriptorSource {
  /** Confluent's order, as far as it differs from that of the field numbers. */
  private static final List<String> FIRST_OPTIONS =
      List.of(
          "java_package",
          "java_outer_classname",
          "java_multiple_files",
          "java_generate_equals_and_hash",
          "java_string_check_utf8",
          "ctype",
          "packed",
          "jstype");

  private final StringBuilder out = new StringBuilder();
  private final boolean proto3;

  private DescriptorSource(boolean proto3) {
    this.proto3 = proto3;
  }

  static String of(FileDescriptorProto file) {
    return new DescriptorSource(file.getSyntax().equals("proto3")).file(file);
  }

  private String file(FileDescriptorProto file) {
    if (proto3 || file.getSyntax().equals("proto2")) {
      line("syntax = \"" + file.getSyntax() + "\";");
    }
    if (!file.getPackage().isEmpty()) {
      line("package " + file.getPackage() + ";");
    }
    Set<Integer> exported = new HashSet<>(file.getPublicDependencyList());
    for (int i = 0; i < file.getDependencyCount(); i++) {
      line(
          "import "
              + (exported.contains(i) ? "public " : "")
              + ProtoText.quote(file.getDependency(i))
              + ";");
    }
    optionStatements(file.getOptions());
    file.getMessageTypeList().forEach(type -> message("message " + type.getName(), type));
    file.getEnumTypeList().forEach(this::enumeration);
    extensions(file.getExtensionList());
    file.getServiceList().forEach(this::service);
    return out.toString();
  }

  private void message(String head, DescriptorProto type) {
    line(head + " {");
    type.getReservedRangeList()
        .forEach(range -> range("reserved", range.getStart(), range.getEnd() - 1));
    type.getReservedNameList().forEach(name -> line("reserved " + ProtoText.quote(name) + ";"));
    type.getExtensionRangeList()
        .forEach(range -> range("extensions", range.getStart(), range.getEnd() - 1));
    optionStatements(type.getOptions());
    Map<String, DescriptorProto> nested = new LinkedHashMap<>();
    for (DescriptorProto one : type.getNestedTypeList()) {
      Limits.require(
          nested.put(one.getName(), one) == null, "'%s' is defined twice", one.getName());
    }
    Map<Integer, List<FieldDescriptorProto>> oneOfs = new TreeMap<>();
    for (FieldDescriptorProto field : type.getFieldList()) {
      if (field.hasOneofIndex() && !field.getProto3Optional()) {
        oneOfs.computeIfAbsent(field.getOneofIndex(), _ -> new ArrayList<>()).add(field);
      } else {
        field(label(field), field, nested);
      }
    }
    oneOfs.forEach((index, fields) -> {
      Limits.require(
          index >= 0 && index < type.getOneofDeclCount(),
          "'%s' has a field in an undefined oneof",
          type.getName());
      line("oneof " + type.getOneofDecl(index).getName() + " {");
      fields.forEach(field -> field("", field, nested));
      line("}");
    });
    extensions(type.getExtensionList());
    nested.forEach((name, one) -> message("message " + name, one));
    type.getEnumTypeList().forEach(this::enumeration);
    line("}");
  }

  private String label(FieldDescriptorProto field) {
    return switch (field.getLabel()) {
      case LABEL_REPEATED -> "repeated ";
      case LABEL_REQUIRED -> "required ";
      case LABEL_OPTIONAL -> !proto3 || field.getProto3Optional() ? "optional " : "";
    };
  }

  /** A group declares its own type, and so removes it from {@code nested}. */
  private void field(
      String label, FieldDescriptorProto field, Map<String, DescriptorProto> nested) {
    String type =
        field.getTypeName().isEmpty()
            ? field.getType().name().substring("TYPE_".length()).toLowerCase(Locale.ROOT)
            : field.getTypeName();
    if (field.getType() == FieldDescriptorProto.Type.TYPE_GROUP) {
      DescriptorProto group = nested.remove(type.substring(type.lastIndexOf('.') + 1));
      if (group == null) {
        throw new IllegalArgumentException(
            "the group '" + type + "' is not a field of the message that defines it");
      }
      message(label + "group " + group.getName() + " = " + field.getNumber(), group);
      return;
    }
    List<String> options = new ArrayList<>(options(field.getOptions()));
    if (field.hasDefaultValue()) {
      // A descriptor holds bytes with their escapes.
      String value = field.getDefaultValue();
      options.add(
          "default = " + (type.equals("bytes") ? '"' + value + '"' : ProtoText.quote(value)));
    }
    if (field.hasJsonName()) {
      options.add("json_name = " + ProtoText.quote(field.getJsonName()));
    }
    numbered(label + type + " " + field.getName(), field.getNumber(), options);
  }

  private void numbered(String head, int number, List<String> options) {
    line(
        head
            + " = "
            + number
            + (options.isEmpty() ? "" : " [" + String.join(", ", options) + "]")
            + ";");
  }

  private void enumeration(EnumDescriptorProto type) {
    line("enum " + type.getName() + " {");
    type.getReservedRangeList()
        .forEach(range -> range("reserved", range.getStart(), range.getEnd()));
    type.getReservedNameList().forEach(name -> line("reserved " + ProtoText.quote(name) + ";"));
    optionStatements(type.getOptions());
    type.getValueList()
        .forEach(
            value -> numbered(value.getName(), value.getNumber(), options(value.getOptions())));
    line("}");
  }

  private void extensions(List<FieldDescriptorProto> all) {
    all.stream()
        .collect(
            Collectors.groupingBy(
                FieldDescriptorProto::getExtendee, LinkedHashMap::new, Collectors.toList()))
        .forEach((type, fields) -> {
          line("extend " + type + " {");
          fields.forEach(field -> field(label(field), field, new HashMap<>()));
          line("}");
        });
  }

  private void service(ServiceDescriptorProto service) {
    line("service " + service.getName() + " {");
    optionStatements(service.getOptions());
    for (var rpc : service.getMethodList()) {
      String request = (rpc.getClientStreaming() ? "stream " : "") + rpc.getInputType();
      String response = (rpc.getServerStreaming() ? "stream " : "") + rpc.getOutputType();
      line("rpc %s (%s) returns (%s) {".formatted(rpc.getName(), request, response));
      optionStatements(rpc.getOptions());
      line("}");
    }
    line("}");
  }

  private void range(String keyword, int first, int last) {
    line(keyword + " " + new ProtoRange(first, last).source() + ";");
  }

  private void optionStatements(Message options) {
    options(options).forEach(option -> line("option " + option + ";"));
  }

  private static List<String> options(Message options) {
    return options.getAllFields().keySet().stream()
        .sorted(Comparator.comparingInt(DescriptorSource::rank))
        .map(field ->
            (field.isExtension() ? "(" + field.getFullName() + ")" : field.getName())
                + " = "
                + value(options.getField(field)))
        .toList();
  }

  private static int rank(FieldDescriptor option) {
    int rank = FIRST_OPTIONS.indexOf(option.getName());
    return rank < 0 ? FIRST_OPTIONS.size() : rank;
  }

  private static String value(Object value) {
    return switch (value) {
      case String text -> ProtoText.quote(text);
      case ByteString bytes -> '"' + TextFormat.escapeBytes(bytes) + '"';
      case List<?> items ->
          items.stream().map(DescriptorSource::value).collect(Collectors.joining(", ", "[", "]"));
      case Message message -> {
        var fields = List.copyOf(message.getAllFields().keySet());
        // Confluent prints a map entry's value before its key.
        yield (message.getDescriptorForType().getOptions().getMapEntry()
                ? fields.reversed()
                : fields)
            .stream()
                .map(field -> field.getName() + ": " + value(message.getField(field)))
                .collect(Collectors.joining(", ", "{", "}"));
      }
      default -> value.toString();
    };
  }

  private void line(String text) {
    Limits.checkPrinted(out.append(text).append('\n').length());
  }
}
