package io.minikafka.registry.format;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Links a Protobuf file and its references, which checks their names, numbers and types. */
final class ProtoLinker {
  private static final int MAX_NAME_CHARS = 1_000;

  private final Map<String, FileDescriptor> files = new HashMap<>();
  private long nameChars;

  /** The file's imports must have been linked before. */
  FileDescriptor link(String name, ProtoFileElement source) {
    FileDescriptorProto file = ProtoSource.forLinking(source);
    int scope = count(0, file.getPackage(), file.getExtensionCount());
    countTypes(scope, file.getMessageTypeList(), file.getEnumTypeList());
    file.getServiceList()
        .forEach(service -> count(scope, service.getName(), service.getMethodCount()));

    // An import that only declares options may be missing. A missing type fails below.
    var linked = file.toBuilder().setName(name).clearDependency().clearPublicDependency();
    List<FileDescriptor> imports = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    for (String path : new LinkedHashSet<>(file.getDependencyList())) {
      Optional<FileDescriptor> found =
          Optional.ofNullable(files.get(path)).or(() -> KnownProtos.find(path));
      if (found.isEmpty()) {
        missing.add(path);
        continue;
      }
      if (source.getPublicImports().contains(path)) {
        linked.addPublicDependency(imports.size());
      }
      linked.addDependency(path);
      imports.add(found.get());
    }
    try {
      FileDescriptor result =
          FileDescriptor.buildFrom(linked.build(), imports.toArray(FileDescriptor[]::new));
      result.getMessageTypes().forEach(this::check);
      result.getExtensions().forEach(this::countType);
      result.getServices().stream()
          .flatMap(service -> service.getMethods().stream())
          .forEach(rpc ->
              count(
                  rpc.getInputType().getFullName().length(), rpc.getOutputType().getFullName(), 0));
      files.put(name, result);
      return result;
    } catch (DescriptorValidationException e) {
      throw new IllegalArgumentException(
          e.getMessage()
              + (missing.isEmpty()
                  ? ""
                  : " These imports have no reference: " + String.join(", ", missing)),
          e);
    }
  }

  private void check(Descriptor type) {
    Limits.require(
        !type.getOptions().getMapEntry()
            || (type.getFields().size() == 2
                && isNamed(type, 1, "key")
                && isNamed(type, 2, "value")),
        "the map entry '%s' must have the fields key = 1 and value = 2",
        type.getFullName());
    type.getFields().forEach(this::countType);
    type.getExtensions().forEach(this::countType);
    type.getNestedTypes().forEach(this::check);
  }

  private static boolean isNamed(Descriptor type, int number, String name) {
    FieldDescriptor field = type.findFieldByNumber(number);
    return field != null && field.getName().equals(name);
  }

  /** The descriptor for clients has the full name of each field's type. */
  private void countType(FieldDescriptor field) {
    count(0, ProtoPrinter.typeOf(field), 0);
    if (field.isExtension()) {
      count(0, field.getContainingType().getFullName(), 0);
    }
  }

  private void countTypes(
      int scope, List<DescriptorProto> messages, List<EnumDescriptorProto> enums) {
    enums.forEach(type -> count(scope, type.getName(), type.getValueCount()));
    for (DescriptorProto type : messages) {
      int members = type.getFieldCount() + type.getOneofDeclCount() + type.getExtensionCount();
      countTypes(
          count(scope, type.getName(), members), type.getNestedTypeList(), type.getEnumTypeList());
    }
  }

  /** Counts a full name, also as the prefix of its members' names, and returns its length. */
  private int count(int scope, String name, int members) {
    int length = scope + name.length() + 1;
    Limits.require(
        length <= MAX_NAME_CHARS, "a full name has more than %s characters", MAX_NAME_CHARS);
    nameChars += (members + 1L) * length;
    Limits.checkNames(nameChars);
    return length;
  }
}
