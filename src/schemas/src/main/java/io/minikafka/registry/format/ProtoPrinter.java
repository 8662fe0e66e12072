package io.minikafka.registry.format;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prints Protobuf source exactly as Confluent's registry does, down to the spaces on blank lines.
 * The text identifies a stored schema and determines its GUID, so the layout must never change.
 */
final class ProtoPrinter {
  private static final Pattern WORD = Pattern.compile("[\\w.-]+");

  private final StringBuilder out = new StringBuilder();

  /** Null unless normalizing. */
  private final @Nullable ProtoNames names;

  private String scope;
  private int indent;

  private ProtoPrinter(ProtoFileElement file, @Nullable ProtoNames names) {
    this.names = names;
    this.scope = Objects.requireNonNullElse(file.getPackageName(), "");
  }

  static String canonical(ProtoFileElement file) {
    return new ProtoPrinter(file, null).file(file);
  }

  /** Also sorts what has no meaningful order, and qualifies names. */
  static String normalized(ProtoFileElement file, ProtoNames names) {
    return new ProtoPrinter(file, names).file(file);
  }

  private String file(ProtoFileElement file) {
    if (file.getSyntax() != null && (names == null || file.getSyntax() == Syntax.PROTO_3)) {
      line("syntax = \"" + file.getSyntax() + "\";");
    }
    if (!scope.isEmpty()) {
      line("package " + scope + ";");
    }
    List<String> imports = new ArrayList<>(imports("import ", file.getImports()));
    imports.addAll(imports("import public ", file.getPublicImports()));
    imports.addAll(imports("import weak ", file.getWeakImports()));
    section(imports, this::line);
    section(options(file.getOptions()), this::optionStatement);
    types(file.getTypes());
    extendBlocks(file.getExtendDeclarations());
    section(file.getServices(), this::service);
    return out.toString();
  }

  private List<String> imports(String keyword, List<String> files) {
    return (names == null ? files.stream() : files.stream().sorted().distinct())
        .map(name -> keyword + ProtoText.quote(name) + ";")
        .toList();
  }

  private void types(List<TypeElement> types) {
    section(
        types.stream()
            .filter(type -> !isReplacedByMap(type))
            .sorted(Comparator.comparing(EnumElement.class::isInstance))
            .toList(),
        type -> {
          if (type instanceof MessageElement message) {
            message(message);
          } else {
            enumeration((EnumElement) type);
          }
        });
  }

  private boolean isReplacedByMap(TypeElement type) {
    return mapEntry(type.getName()) != null;
  }

  private @Nullable Descriptor mapEntry(String name) {
    return names != null
            && names.type(scope, name) instanceof Descriptor type
            && type.getOptions().getMapEntry()
        ? type
        : null;
  }

  private void message(MessageElement message) {
    String outer = scope;
    scope = ProtoNames.join(outer, message.getName());
    open("message " + message.getName());
    section(reserved(message.getReserveds()), this::rangeStatement);
    section(options(message.getOptions()), this::optionStatement);
    fields(message.getFields());
    section(
        sorted(message.getOneOfs(), Comparator.comparingInt(ProtoPrinter::lowestTag)), this::oneOf);
    groups(message.getGroups());
    section(
        ranges(
            message.getExtensions().stream()
                .map(one -> new Ranges("extensions ", one.getValues(), one.getOptions()))),
        this::rangeStatement);
    extendBlocks(message.getExtendDeclarations());
    types(message.getNestedTypes());
    close("");
    scope = outer;
  }

  private static int lowestTag(OneOfElement oneOf) {
    return oneOf.getFields().stream().mapToInt(FieldElement::getTag).min().orElse(0);
  }

  private void oneOf(OneOfElement oneOf) {
    open("oneof " + oneOf.getName());
    section(options(oneOf.getOptions()), this::optionStatement);
    fields(oneOf.getFields());
    groups(oneOf.getGroups());
    close("");
  }

  private void groups(List<GroupElement> groups) {
    section(
        sorted(groups, Comparator.comparingInt(GroupElement::getTag)),
        group -> {
          open(label(group.getLabel()) + "group " + group.getName() + " = " + group.getTag());
          fields(group.getFields());
          close("");
        });
  }

  private void fields(List<FieldElement> fields) {
    section(sorted(fields, Comparator.comparingInt(FieldElement::getTag)), this::field);
  }

  private void field(FieldElement field) {
    Descriptor entry = mapEntry(field.getType());
    write(
        entry == null
            ? label(field.getLabel()) + qualify(field.getType())
            : "map<%s, %s>"
                .formatted(typeOf(entry.findFieldByNumber(1)), typeOf(entry.findFieldByNumber(2))));
    write(" " + field.getName() + " = " + field.getTag());
    List<ProtoOption> options = new ArrayList<>(ProtoOption.of(field.getOptions()));
    String value = field.getDefaultValue();
    if (value != null) {
      // Confluent does not quote bytes, and refuses those that it then cannot parse.
      boolean quoted =
          field.getType().equals("string")
              || !WORD.matcher(value).matches()
              || (field.getType().equals("bytes") && !Character.isLetter(value.charAt(0)));
      options.add(ProtoOption.scalar("default", quoted ? ProtoText.quote(value) : value));
    }
    if (field.getJsonName() != null) {
      options.add(ProtoOption.scalar("json_name", ProtoText.quote(field.getJsonName())));
    }
    endField(normalize(options));
  }

  static String typeOf(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case MESSAGE -> "." + field.getMessageType().getFullName();
      case ENUM -> "." + field.getEnumType().getFullName();
      default -> field.getType().name().toLowerCase(Locale.ROOT);
    };
  }

  private static String label(Field.@Nullable Label label) {
    return label == null || label == Field.Label.ONE_OF
        ? ""
        : label.name().toLowerCase(Locale.ROOT) + " ";
  }

  private void endField(List<ProtoOption> options) {
    if (options.size() == 1) {
      write(" [");
      option(options.getFirst());
      write("]");
    } else if (!options.isEmpty()) {
      list(" [", options, this::option, "]");
    }
    line(";");
  }

  private void enumeration(EnumElement type) {
    open("enum " + type.getName());
    line("");
    reserved(type.getReserveds()).forEach(this::rangeStatement);
    options(type.getOptions()).forEach(this::optionStatement);
    var order =
        Comparator.comparingInt(EnumConstantElement::getTag)
            .thenComparing(EnumConstantElement::getName);
    for (EnumConstantElement constant : sorted(type.getConstants(), order)) {
      write(constant.getName() + " = " + constant.getTag());
      endField(options(constant.getOptions()));
    }
    close("");
  }

  /**
   * @param values numbers, ranges or reserved names
   */
  private record Ranges(String keyword, List<Object> values, List<OptionElement> options) {
    Stream<Ranges> split() {
      return values.stream().map(value -> new Ranges(keyword, List.of(value), options));
    }
  }

  private List<Ranges> reserved(List<ReservedElement> statements) {
    return ranges(
        statements.stream().map(one -> new Ranges("reserved ", one.getValues(), List.of())));
  }

  private List<Ranges> ranges(Stream<Ranges> statements) {
    if (names == null) {
      return statements.toList();
    }
    Comparator<Object> order =
        Comparator.<Object, String>comparing(value -> value instanceof String name ? name : "")
            .thenComparingInt(value -> value instanceof String ? 0 : ProtoRange.of(value).first());
    return statements
        .flatMap(Ranges::split)
        .sorted(Comparator.comparing(one -> one.values().getFirst(), order))
        .toList();
  }

  private void rangeStatement(Ranges ranges) {
    write(
        ranges.keyword()
            + ranges.values().stream().map(this::range).collect(Collectors.joining(", ")));
    endField(options(ranges.options()));
  }

  private String range(Object value) {
    if (value instanceof String name) {
      return ProtoText.quote(name);
    }
    ProtoRange range = ProtoRange.of(value);
    return names == null && !(value instanceof Integer) ? range.withBothEnds() : range.source();
  }

  private void extendBlocks(List<ExtendElement> blocks) {
    if (names == null) {
      section(blocks, block -> extend(block.getName(), block.getFields()));
      return;
    }
    Map<String, List<FieldElement>> merged = new LinkedHashMap<>();
    for (ExtendElement block : blocks) {
      merged
          .computeIfAbsent(qualify(block.getName()), _ -> new ArrayList<>())
          .addAll(block.getFields());
    }
    section(List.copyOf(merged.entrySet()), block -> extend(block.getKey(), block.getValue()));
  }

  private void extend(String type, List<FieldElement> fields) {
    open("extend " + type);
    fields(fields);
    close("");
  }

  private void service(ServiceElement service) {
    open("service " + service.getName());
    section(options(service.getOptions()), this::optionStatement);
    section(service.getRpcs(), this::rpc);
    close("");
  }

  private void rpc(RpcElement rpc) {
    String request = (rpc.getRequestStreaming() ? "stream " : "") + qualify(rpc.getRequestType());
    String response =
        (rpc.getResponseStreaming() ? "stream " : "") + qualify(rpc.getResponseType());
    String head = "rpc %s (%s) returns (%s)".formatted(rpc.getName(), request, response);
    if (rpc.getOptions().isEmpty()) {
      line(head + ";");
    } else {
      open(head);
      section(options(rpc.getOptions()), this::optionStatement);
      close(";");
    }
  }

  private void optionStatement(ProtoOption option) {
    write("option ");
    option(option);
    line(";");
  }

  private void option(ProtoOption option) {
    write(String.join(".", option.path()) + " = ");
    value(option.value());
  }

  private void value(ProtoOption.Value value) {
    switch (value) {
      case ProtoOption.Scalar(String source) -> write(source);
      case ProtoOption.Items(var items) -> list("[", items, this::value, "]");
      case ProtoOption.Members(var members) ->
          list("{", List.copyOf(members.entrySet()), this::member, "}");
    }
  }

  private void member(Map.Entry<String, ProtoOption.Value> member) {
    write(member.getKey() + ": ");
    value(member.getValue());
  }

  private List<ProtoOption> options(List<OptionElement> options) {
    return normalize(ProtoOption.of(options));
  }

  private List<ProtoOption> normalize(List<ProtoOption> options) {
    return names == null ? options : ProtoOption.normalize(options, scope, names);
  }

  private String qualify(String type) {
    return names == null ? type : names.qualify(scope, type);
  }

  private <T> List<T> sorted(List<T> items, Comparator<T> order) {
    return names == null ? items : items.stream().sorted(order).toList();
  }

  private <T> void list(String start, List<T> items, Consumer<T> print, String end) {
    line(start);
    indent++;
    for (int i = 0; i < items.size(); i++) {
      print.accept(items.get(i));
      line(i + 1 < items.size() ? "," : "");
    }
    indent--;
    write(end);
  }

  /** The first section of a block ends the line of its brace; the others follow a blank line. */
  private <T> void section(List<T> items, Consumer<T> print) {
    if (!items.isEmpty()) {
      indent--;
      line("");
      indent++;
      items.forEach(print);
    }
  }

  private void open(String head) {
    write(head + " {");
    indent++;
  }

  private void close(String suffix) {
    indent--;
    line("}" + suffix);
  }

  private void line(String text) {
    write(text);
    out.append('\n');
  }

  private void write(String text) {
    if (indent > 0 && out.charAt(out.length() - 1) == '\n') {
      out.repeat("  ", indent);
    }
    Limits.checkPrinted(out.append(text).length());
  }
}
