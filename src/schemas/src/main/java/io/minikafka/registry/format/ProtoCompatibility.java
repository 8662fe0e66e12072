package io.minikafka.registry.format;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Compares Protobuf files: messages by their names, and fields by their numbers. */
final class ProtoCompatibility {
  private final Comparison comparison = new Comparison();
  private final Set<List<Descriptor>> seen = new HashSet<>();

  /** Pairs of a reader's and a writer's message. A chain of imported types may be long. */
  private final Deque<List<Descriptor>> pending = new ArrayDeque<>();

  private ProtoCompatibility() {}

  static List<Incompatibility> check(FileDescriptor reader, FileDescriptor writer) {
    var rules = new ProtoCompatibility();
    return rules.comparison.run(() -> rules.compareFiles(reader, writer));
  }

  private void compareFiles(FileDescriptor reader, FileDescriptor writer) {
    if (!reader.getPackage().equals(writer.getPackage())) {
      comparison.differs(
          "", "the package", "'" + reader.getPackage() + "'", "'" + writer.getPackage() + "'");
    }
    pair(reader.getMessageTypes(), writer.getMessageTypes());
    while (!pending.isEmpty()) {
      List<Descriptor> pair = pending.remove();
      compareMessages(pair.getFirst(), pair.getLast());
    }
  }

  private void pair(List<Descriptor> readers, List<Descriptor> writers) {
    Map<String, Descriptor> byName =
        readers.stream().collect(Collectors.toMap(Descriptor::getName, type -> type));
    for (Descriptor writer : writers) {
      Descriptor reader = byName.get(writer.getName());
      if (isDeclaredByField(writer)) {
        continue;
      }
      if (reader == null) {
        comparison.report(
            writer.getFullName(), "the writer has this message, but the reader does not");
      } else {
        schedule(reader, writer);
      }
    }
  }

  /** The type of a map or a group is compared with its field, and may be removed with it. */
  private static boolean isDeclaredByField(Descriptor type) {
    Descriptor parent = type.getContainingType();
    FieldDescriptor field =
        parent == null ? null : parent.findFieldByName(type.getName().toLowerCase(Locale.ROOT));
    return type.getOptions().getMapEntry()
        || (field != null && field.getType() == FieldDescriptor.Type.GROUP);
  }

  private void schedule(Descriptor reader, Descriptor writer) {
    if (!reader.equals(writer) && seen.add(List.of(reader, writer))) {
      pending.add(List.of(reader, writer));
    }
  }

  private void compareMessages(Descriptor reader, Descriptor writer) {
    pair(reader.getNestedTypes(), writer.getNestedTypes());
    for (FieldDescriptor field : reader.getFields()) {
      FieldDescriptor written = writer.findFieldByNumber(field.getNumber());
      if (written != null) {
        compareFields(field.getFullName(), field, written);
      }
      if (field.isRequired() && (written == null || !oneOf(written).isEmpty())) {
        comparison.report(
            field.getFullName(),
            "the field is required in the reader, but the writer does not always set it");
      }
    }
    Set<String> oneOfs =
        reader.getRealOneofs().stream().map(OneofDescriptor::getName).collect(Collectors.toSet());
    for (FieldDescriptor written : writer.getFields()) {
      FieldDescriptor field = reader.findFieldByNumber(written.getNumber());
      if (field == null && written.isRequired()) {
        comparison.report(
            written.getFullName(),
            "the field is required in the writer, but missing from the reader");
      }
      String oneOf = oneOf(written);
      if (oneOfs.contains(oneOf) && (field == null || !oneOf(field).equals(oneOf))) {
        comparison.report(
            written.getFullName(),
            "the field is part of the oneof '" + oneOf + "' in the writer, but not in the reader");
      }
    }
    reader.getRealOneofs().forEach(oneOf -> compareOneOf(oneOf, writer));
  }

  /** Of the fields that a writer sets together, a reader's oneof keeps only the last. */
  private void compareOneOf(OneofDescriptor oneOf, Descriptor writer) {
    List<FieldDescriptor> written =
        oneOf.getFields().stream()
            .map(field -> writer.findFieldByNumber(field.getNumber()))
            .filter(Objects::nonNull)
            .toList();
    if (written.size() > 1 && written.stream().anyMatch(field -> oneOf(field).isEmpty())) {
      comparison.report(
          oneOf.getFullName(),
          "the oneof in the reader has fields that the writer can set together: "
              + written.stream().map(FieldDescriptor::getName).collect(Collectors.joining(", ")));
    }
  }

  private static String oneOf(FieldDescriptor field) {
    OneofDescriptor oneOf = field.getRealContainingOneof();
    return oneOf == null ? "" : oneOf.getName();
  }

  private void compareFields(String path, FieldDescriptor reader, FieldDescriptor writer) {
    comparison.step();
    if (!encoding(reader).equals(encoding(writer))) {
      comparison.differs(
          path, "the type of field " + reader.getNumber(), describe(reader), describe(writer));
    } else if (reader.isMapField()) {
      for (FieldDescriptor part : reader.getMessageType().getFields()) {
        compareFields(
            path + "." + part.getName(),
            part,
            writer.getMessageType().findFieldByNumber(part.getNumber()));
      }
    } else if (reader.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      schedule(reader.getMessageType(), writer.getMessageType());
    } else if (reader.getLiteType().isPackable()
        && !label(reader).isEmpty()
        && !label(writer).isEmpty()
        && !label(reader).equals(label(writer))) {
      comparison.differs(path, "the field", label(reader), label(writer));
    }
  }

  /** As it is written in the source. */
  private static String label(FieldDescriptor field) {
    if (field.isRepeated()) {
      return "repeated";
    }
    if (field.isRequired()) {
      return "required";
    }
    return field.hasPresence() && oneOf(field).isEmpty() ? "optional" : "";
  }

  /** Equal for types that can read each other's values. */
  private static String encoding(FieldDescriptor field) {
    return switch (field.getType()) {
      case INT32, INT64, UINT32, UINT64, BOOL, ENUM -> "varint";
      case SINT32, SINT64 -> "zigzag";
      case FIXED32, SFIXED32 -> "fixed32";
      case FIXED64, SFIXED64 -> "fixed64";
      case STRING, BYTES -> "bytes";
      case FLOAT, DOUBLE, GROUP -> describe(field);
      case MESSAGE ->
          field.isMapField() ? "map" : "message " + nameInPackage(field.getMessageType());
    };
  }

  private static String nameInPackage(Descriptor type) {
    String prefix = type.getFile().getPackage();
    return type.getFullName().substring(prefix.isEmpty() ? 0 : prefix.length() + 1);
  }

  private static String describe(FieldDescriptor field) {
    String group = field.getType() == FieldDescriptor.Type.GROUP ? "group " : "";
    return field.isMapField() ? "a map" : group + ProtoPrinter.typeOf(field);
  }
}
