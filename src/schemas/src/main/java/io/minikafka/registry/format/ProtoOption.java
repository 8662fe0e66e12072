package io.minikafka.registry.format;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.squareup.wire.schema.internal.parser.OptionElement;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An option in Protobuf source.
 *
 * @param path the parts of its name; that of an extension has its parentheses
 */
record ProtoOption(List<String> path, Value value) {
  private static final Pattern INTEGER =
      Pattern.compile("(-?)(?:0[xX](\\p{XDigit}{1,16})|0([0-7]{1,22}))");
  private static final Pattern FRACTION =
      Pattern.compile("-?(?=.*[.eE])\\d{1,40}\\.?\\d{0,40}([eE]-?\\d{1,2})?");

  sealed interface Value {}

  /** A string has its quotes. */
  record Scalar(String source) implements Value {}

  record Items(List<Value> items) implements Value {}

  record Members(Map<String, Value> members) implements Value {}

  static ProtoOption scalar(String name, String source) {
    return new ProtoOption(List.of(name), new Scalar(source));
  }

  static List<ProtoOption> of(List<OptionElement> options) {
    return options.stream().map(ProtoOption::of).toList();
  }

  private static ProtoOption of(OptionElement option) {
    List<String> path = new ArrayList<>();
    OptionElement at = option;
    while (true) {
      path.addAll(
          at.isParenthesized()
              ? List.of("(" + at.getName() + ")")
              : List.of(at.getName().split("\\.", -1)));
      Limits.checkDepth(path.size(), Limits.PROTO_DEPTH);
      if (!(at.getValue() instanceof OptionElement inner)) {
        return new ProtoOption(path, valueOf(at.getKind(), at.getValue()));
      }
      at = inner;
    }
  }

  private static Value valueOf(OptionElement.Kind kind, Object value) {
    return switch (value) {
      case OptionElement.OptionPrimitive one -> valueOf(one.getKind(), one.getValue());
      case List<?> list ->
          new Items(list.stream().map(item -> valueOf(OptionElement.Kind.STRING, item)).toList());
      case Map<?, ?> map -> {
        Map<String, Value> members = new LinkedHashMap<>();
        map.forEach((key, member) ->
            members.put(key.toString(), valueOf(OptionElement.Kind.STRING, member)));
        yield new Members(members);
      }
      default ->
          new Scalar(
              kind == OptionElement.Kind.STRING
                  ? ProtoText.quote(value.toString())
                  : value.toString());
    };
  }

  /** The first part of the name, without parentheses. */
  String name() {
    return path.getFirst().replace("(", "").replace(")", "");
  }

  boolean isExtension() {
    return path.getFirst().startsWith("(");
  }

  /** Spells {@code (a).b = 1} as {@code (a) = {b: 1}}, and returns that value. */
  private Value nestedValue() {
    Value nested = value;
    for (String part : path.subList(1, path.size()).reversed()) {
      nested = new Members(Map.of(part.replace('(', '[').replace(')', ']'), nested));
    }
    return nested;
  }

  /** As a field of the options message, in Protobuf's text format. */
  String textFormat() {
    return (isExtension() ? "[" + name() + "]" : name()) + ":" + textFormat(nestedValue());
  }

  private static String textFormat(Value value) {
    return switch (value) {
      case Scalar(String source) -> source;
      case Items(var items) ->
          items.stream().map(one -> textFormat(one)).collect(Collectors.joining(",", "[", "]"));
      case Members(var members) ->
          members.entrySet().stream()
              .map(one -> one.getKey() + ":" + textFormat(one.getValue()))
              .collect(Collectors.joining(",", "{", "}"));
    };
  }

  /** Sorts the options. An extension that is known gets its full name, and its parts are merged. */
  static List<ProtoOption> normalize(List<ProtoOption> options, String scope, ProtoNames names) {
    List<ProtoOption> result = new ArrayList<>();
    Map<FieldDescriptor, List<Value>> extensions = new LinkedHashMap<>();
    for (ProtoOption option : options) {
      FieldDescriptor field = option.isExtension() ? names.extension(scope, option.name()) : null;
      if (field == null) {
        result.add(new ProtoOption(option.path, merge(List.of(option.value), null)));
      } else {
        extensions.computeIfAbsent(field, _ -> new ArrayList<>()).add(option.nestedValue());
      }
    }
    extensions.forEach((field, values) -> {
      List<String> path = List.of("(" + field.getFullName() + ")");
      flatten(merge(values, field)).forEach(one -> result.add(new ProtoOption(path, one)));
    });
    result.sort(Comparator.comparing(ProtoOption::name));
    return result;
  }

  private static Stream<Value> flatten(Value value) {
    return value instanceof Items(var items) ? items.stream() : Stream.of(value);
  }

  private static Value merge(List<Value> values, @Nullable FieldDescriptor field) {
    List<Value> all = values.stream().flatMap(ProtoOption::flatten).toList();
    if (all.size() == 1 && all.getFirst() instanceof Scalar(String source)) {
      return new Scalar(normalizeNumber(source));
    }
    boolean single = all.size() == 1 || (field != null && !field.isRepeated());
    if (!single || !all.stream().allMatch(Members.class::isInstance)) {
      return new Items(all.stream().map(one -> merge(List.of(one), field)).toList());
    }
    Map<String, List<Value>> parts = new HashMap<>();
    for (Value one : all) {
      ((Members) one)
          .members()
          .forEach((key, part) -> parts.computeIfAbsent(key, _ -> new ArrayList<>()).add(part));
    }
    Descriptor type =
        field != null && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
            ? field.getMessageType()
            : null;
    Map<String, Value> merged = new TreeMap<>();
    parts.forEach((key, part) ->
        merged.put(key, merge(part, type == null ? null : type.findFieldByName(key))));
    return new Members(merged);
  }

  /** Returns other text unchanged. */
  static String normalizeNumber(String source) {
    Matcher integer = INTEGER.matcher(source);
    if (integer.matches()) {
      String hex = integer.group(2);
      return integer.group(1)
          + (hex != null ? new BigInteger(hex, 16) : new BigInteger(integer.group(3), 8));
    }
    return FRACTION.matcher(source).matches()
        ? new BigDecimal(source).stripTrailingZeros().toPlainString()
        : source;
  }
}
