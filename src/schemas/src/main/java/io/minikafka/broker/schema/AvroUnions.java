package io.minikafka.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/**
 * How a union appears in JSON. A bare value means the first branch that it fits; an object fits a
 * record by its field names. Any value may name its branch as in Avro's own JSON encoding, {@code
 * {"shop.Cancelled": {...}}}, and it is printed so if it would otherwise mean another branch.
 */
final class AvroUnions {
  private AvroUnions() {}

  record Choice(Schema branch, JsonNode value) {}

  /** The branch that is meant, or else the one whose error helps most. */
  static Choice choose(Schema union, JsonNode json) throws IOException {
    Schema bare = bareBranch(union, json);
    if (json.isObject()
        && json.size() == 1
        && (bare == null || bare.getType() == Schema.Type.MAP)) {
      Map.Entry<String, JsonNode> only = json.properties().iterator().next();
      Integer index = union.getIndexNamed(only.getKey());
      Schema named = index == null ? null : union.getTypes().get(index);
      // A map's key may happen to be the name of a branch.
      if (named != null && (bare == null || needsName(union, named, only.getValue()))) {
        return new Choice(named, only.getValue());
      }
    }
    return new Choice(bare != null ? bare : closest(union, json), json);
  }

  private static Schema closest(Schema union, JsonNode json) throws MismatchException {
    List<Schema> candidates =
        union.getTypes().stream().filter(branch -> branch.getType() != Schema.Type.NULL).toList();
    if (candidates.size() == 1) {
      return candidates.getFirst();
    }
    return candidates.stream()
        .filter(branch -> branch.getType() == Schema.Type.RECORD && json.isObject())
        .max(
            Comparator.comparingLong(
                record -> record.getFields().stream().filter(f -> json.has(f.name())).count()))
        .orElseThrow(() ->
            MismatchException.expected(
                union.getTypes().stream()
                    .map(Schema::getFullName)
                    .collect(Collectors.joining(" or ")),
                json));
  }

  private static @Nullable Schema bareBranch(Schema union, JsonNode json) throws IOException {
    if (json.isObject()) {
      Schema record = firstRecord(union, json.propertyStream().map(Map.Entry::getKey).toList());
      return record != null ? record : first(union, Schema.Type.MAP);
    }
    if (json.isArray()) {
      return first(union, Schema.Type.ARRAY);
    }
    for (Schema branch : union.getTypes()) {
      if (AvroWriter.fits(branch, json)) {
        return branch;
      }
    }
    return null;
  }

  private static @Nullable Schema first(Schema union, Schema.Type type) {
    return union.getTypes().stream().filter(one -> one.getType() == type).findFirst().orElse(null);
  }

  private static @Nullable Schema firstRecord(Schema union, List<String> names) {
    for (Schema branch : union.getTypes()) {
      if (branch.getType() == Schema.Type.RECORD
          && names.stream().allMatch(name -> branch.getField(name) != null)
          && branch.getFields().stream()
              .allMatch(field -> field.hasDefaultValue() || names.contains(field.name()))) {
        return branch;
      }
    }
    return null;
  }

  /** Whether it depends on the value if this branch needs its name. */
  static boolean followsScalar(Schema union, Schema branch) {
    if (isScalar(branch)) {
      for (Schema earlier : union.getTypes()) {
        if (isScalar(earlier)) {
          return !earlier.equals(branch);
        }
      }
    }
    return false;
  }

  private static boolean isScalar(Schema type) {
    return switch (type.getType()) {
      case NULL, RECORD, MAP, ARRAY, UNION -> false;
      default -> true;
    };
  }

  /** Whether this value, without its name, would mean another branch. */
  static boolean needsName(Schema union, Schema branch, JsonNode value) throws IOException {
    if (!isScalar(branch)) {
      return needsName(union, branch);
    }
    Schema bare = bareBranch(union, value);
    return bare != null && !bare.equals(branch) && AvroWriter.fits(branch, value);
  }

  /** The same for any value of a branch that does not {@link #followsScalar follow a scalar}. */
  static boolean needsName(Schema union, Schema branch) {
    return switch (branch.getType()) {
      case MAP -> first(union, Schema.Type.RECORD) != null;
      case RECORD ->
          !branch.equals(first(union, Schema.Type.RECORD))
              && !branch.equals(
                  firstRecord(union, branch.getFields().stream().map(Schema.Field::name).toList()));
      default -> false;
    };
  }
}
