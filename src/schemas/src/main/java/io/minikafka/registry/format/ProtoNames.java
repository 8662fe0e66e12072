package io.minikafka.registry.format;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.squareup.wire.schema.ProtoType;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The types and extensions of linked Protobuf files, by the names that source uses for them. */
final class ProtoNames {
  private final Map<String, GenericDescriptor> types = new HashMap<>();
  private final Map<String, FieldDescriptor> extensions = new HashMap<>();
  private final Set<FileDescriptor> files = new HashSet<>();

  ProtoNames(FileDescriptor file) {
    add(file);
    file.getDependencies().forEach(this::add);
    add(KnownProtos.META);
  }

  private void add(FileDescriptor file) {
    if (files.add(file)) {
      add(file.getMessageTypes(), file.getEnumTypes(), file.getExtensions());
      file.getPublicDependencies().forEach(this::add);
    }
  }

  private void add(
      List<Descriptor> messages, List<EnumDescriptor> enums, List<FieldDescriptor> fields) {
    enums.forEach(type -> types.putIfAbsent(type.getFullName(), type));
    fields.forEach(field -> extensions.putIfAbsent(field.getFullName(), field));
    for (Descriptor type : messages) {
      types.putIfAbsent(type.getFullName(), type);
      add(type.getNestedTypes(), type.getEnumTypes(), type.getExtensions());
    }
  }

  static String join(String scope, String name) {
    return scope.isEmpty() ? name : scope + "." + name;
  }

  @Nullable GenericDescriptor type(String scope, String name) {
    return find(types, scope, name);
  }

  @Nullable FieldDescriptor extension(String scope, String name) {
    return find(extensions, scope, name);
  }

  /** The full name with a leading dot. Scalars stay as they are. */
  String qualify(String scope, String name) {
    ProtoType parsed = ProtoType.get(name);
    if (parsed.isMap()) {
      return "map<%s, %s>"
          .formatted(parsed.getKeyType(), qualify(scope, String.valueOf(parsed.getValueType())));
    }
    GenericDescriptor type = parsed.isScalar() ? null : type(scope, name);
    return type == null ? name : "." + type.getFullName();
  }

  private static <T> @Nullable T find(Map<String, T> known, String scope, String name) {
    if (name.startsWith(".")) {
      return known.get(name.substring(1));
    }
    for (int end = scope.length(); end > 0; end = scope.lastIndexOf('.', end - 1)) {
      T found = known.get(scope.substring(0, end) + "." + name);
      if (found != null) {
        return found;
      }
    }
    return known.get(name);
  }
}
