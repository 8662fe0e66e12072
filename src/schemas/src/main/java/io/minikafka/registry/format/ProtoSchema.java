package io.minikafka.registry.format;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import java.util.Base64;
import java.util.List;

/** A Protobuf file. Its references are the files that it imports. */
final class ProtoSchema implements ParsedSchema {
  private final List<SchemaText> references;
  private final FileDescriptor file;
  private final String canonical;

  ProtoSchema(String text, List<SchemaText> references) {
    this.references = references;
    var linker = new ProtoLinker();
    references.forEach(one -> linker.link(one.name(), parse(one.text())));
    ProtoFileElement source = parse(text);
    // Confluent's registry gives every file this name.
    file = linker.link("default", source);
    canonical = ProtoPrinter.canonical(source);
  }

  private static ProtoFileElement parse(String text) {
    return ProtoText.parse(ProtoSource.decode(text.strip()).map(DescriptorSource::of).orElse(text));
  }

  @Override
  public SchemaType type() {
    return SchemaType.PROTOBUF;
  }

  @Override
  public String canonical() {
    return canonical;
  }

  @Override
  public String normalized() throws InvalidSchemaException {
    String text =
        InvalidSchemaException.guard(
            () -> ProtoPrinter.normalized(ProtoText.parse(canonical), new ProtoNames(file)));
    return type().parse(text, references).canonical();
  }

  @Override
  public String formatted(String format) {
    if (!format.equalsIgnoreCase("serialized")) {
      return canonical;
    }
    FileDescriptorProto linked = file.toProto();
    FileDescriptorProto descriptor =
        ProtoSource.forClients(ProtoText.parse(canonical), new ProtoNames(file)).toBuilder()
            .setName(linked.getName())
            .clearDependency()
            .addAllDependency(linked.getDependencyList())
            .clearPublicDependency()
            .addAllPublicDependency(linked.getPublicDependencyList())
            .build();
    return Base64.getEncoder().encodeToString(descriptor.toByteArray());
  }

  @Override
  public List<Incompatibility> incompatibilities(ParsedSchema writer) {
    return writer instanceof ProtoSchema other
        ? ProtoCompatibility.check(file, other.file)
        : Comparison.ofTypes(this, writer);
  }
}
