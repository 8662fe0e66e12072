package io.minikafka.broker.schema;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.util.JsonFormat;
import io.minikafka.registry.format.KnownProtos;
import io.minikafka.registry.format.SchemaText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Protobuf file, linked with its imports. A record names its message type by indexes after the
 * schema id: a count and a path in zigzag varints, where no path means [0]. Immutable.
 */
final class ProtobufSchema {
  private final List<Descriptor> topLevel;
  private final JsonFormat.TypeRegistry types;

  interface Parser {
    FileDescriptorProto parse(String text) throws IOException;
  }

  /**
   * @param texts each after its imports; the last is the root
   */
  ProtobufSchema(List<SchemaText> texts, Parser parser) throws IOException {
    Map<String, FileDescriptor> files = new HashMap<>();
    var all = JsonFormat.TypeRegistry.newBuilder().add(UnknownAny.PLACEHOLDER);
    for (SchemaText text : texts) {
      FileDescriptor file =
          link(parser.parse(text.text()).toBuilder().setName(text.name()).build(), files);
      files.put(text.name(), file);
      all.add(file.getMessageTypes());
    }
    types = all.build();
    FileDescriptor root = Objects.requireNonNull(files.get(texts.getLast().name()));
    // A file may consist of a single public import, whose messages are then meant.
    topLevel =
        root.getMessageTypes().isEmpty() && root.getPublicDependencies().size() == 1
            ? root.getPublicDependencies().getFirst().getMessageTypes()
            : root.getMessageTypes();
  }

  private static FileDescriptor link(FileDescriptorProto file, Map<String, FileDescriptor> files)
      throws IOException {
    List<FileDescriptor> imports = new ArrayList<>();
    for (String name : file.getDependencyList()) {
      Optional.ofNullable(files.get(name)).or(() -> KnownProtos.find(name)).ifPresent(imports::add);
    }
    try {
      // Imports that only declare options, such as confluent/meta.proto, may be missing.
      return FileDescriptor.buildFrom(file, imports.toArray(FileDescriptor[]::new), true);
    } catch (DescriptorValidationException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** What an Any may hold. */
  JsonFormat.TypeRegistry types() {
    return types;
  }

  /** The type that an Any names; null if the schema lacks it. */
  @Nullable Descriptor typeOfUrl(String url) {
    return types.find(url.substring(url.lastIndexOf('/') + 1));
  }

  /** The types that a record can have, the default first. */
  List<Descriptor> messages() {
    return topLevel.stream().flatMap(ProtobufSchema::withNested).toList();
  }

  private static Stream<Descriptor> withNested(Descriptor type) {
    return Stream.concat(
            Stream.of(type), type.getNestedTypes().stream().flatMap(ProtobufSchema::withNested))
        .filter(one -> !one.getOptions().getMapEntry());
  }

  /** Consumes the indexes. */
  Descriptor readType(ByteBuffer indexes) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(indexes.slice());
    List<Descriptor> choices = topLevel;
    int count = in.readSInt32();
    Descriptor type;
    int depth = 0;
    do {
      int index = count == 0 ? 0 : in.readSInt32();
      if (count < 0 || index < 0 || index >= choices.size()) {
        throw new IOException("its message index is not in the schema");
      }
      type = choices.get(index);
      choices = type.getNestedTypes();
    } while (++depth < count);
    indexes.position(indexes.position() + in.getTotalBytesRead());
    return type;
  }

  static byte[] indexes(Descriptor type) throws IOException {
    Deque<Integer> path = new ArrayDeque<>();
    for (Descriptor at = type; at != null; at = at.getContainingType()) {
      path.addFirst(at.getIndex());
    }
    if (path.size() == 1 && path.getFirst() == 0) {
      path.clear();
    }
    var bytes = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    out.writeSInt32NoTag(path.size());
    for (int index : path) {
      out.writeSInt32NoTag(index);
    }
    out.flush();
    return bytes.toByteArray();
  }
}
