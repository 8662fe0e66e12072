package io.minikafka.registry.format;

import io.minikafka.registry.format.Subschema.Kind;
import java.util.List;

/**
 * Decides whether a reader's JSON Schema allows what a writer's allows. Like Confluent's registry,
 * it compares their structure keyword by keyword, so it refuses some schemas that mean the same.
 */
final class JsonCompatibility {
  private final Comparison comparison = new Comparison();
  private final JsonValueRules values = new JsonValueRules(comparison);
  private final JsonContainerRules containers =
      new JsonContainerRules(comparison, values, this::compare);

  private JsonCompatibility() {}

  static List<Incompatibility> check(Subschema reader, Subschema writer) {
    var rules = new JsonCompatibility();
    return rules.comparison.run(() -> rules.compare("", reader, writer));
  }

  private void compare(String path, Subschema reader, Subschema writer) {
    attempt(path, reader, writer).forEach(comparison::report);
  }

  private List<Incompatibility> attempt(String path, Subschema reader, Subschema writer) {
    return comparison.attempt(() -> {
      if (reader.kind() == Kind.REF || writer.kind() == Kind.REF) {
        Subschema read = reader.resolve();
        Subschema written = writer.resolve();
        comparison.once(List.of(read, written), () -> compareResolved(path, read, written));
      } else {
        compareResolved(path, reader, writer);
      }
    });
  }

  private void compareResolved(String path, Subschema reader, Subschema writer) {
    if (reader.kind() == Kind.ANYTHING || writer.kind() == Kind.NOTHING) {
      return;
    }
    if (reader.isCompoundTypeList() != writer.isCompoundTypeList()) {
      comparison.report(
          path,
          "only one of the reader and the writer has a list of types with both a limit and another constraint, such as format, const or oneOf");
    } else if (reader.isCombination() && writer.isCombination()) {
      comparison.once(
          List.of("parts", reader, writer), () -> compareCombinations(path, reader, writer));
    } else if (reader.isCombination() && (reader.kind() != Kind.ALL_OF || reader.hasOnePart())) {
      if (reader.parts().stream().noneMatch(part -> attempt(path, part, writer).isEmpty())) {
        explain(path, reader, writer, reader.parts(), List.of(writer));
      }
    } else if (writer.isCombination() && (writer.kind() == Kind.ALL_OF || writer.hasOnePart())) {
      if (writer.parts().stream().noneMatch(part -> attempt(path, reader, part).isEmpty())) {
        explain(path, reader, writer, List.of(reader), writer.parts());
      }
    } else if (!comparable(reader, writer)) {
      mismatch(path, reader, writer);
    } else {
      switch (reader.kind()) {
        case STRING -> values.strings(path, reader, writer);
        case INTEGER, NUMBER -> values.numbers(path, reader, writer);
        case ENUM, CONST -> values.enums(path, reader, writer);
        case OBJECT -> containers.objects(path, reader, writer);
        case ARRAY -> containers.arrays(path, reader, writer);
        case REF -> compare(path, reader, writer);
        case NOT -> {
          if (!attempt(path, writer.child(writer.get("not")), reader.child(reader.get("not")))
              .isEmpty()) {
            comparison.report(path, "'not' excludes more in the reader than in the writer");
          }
        }
        default -> {}
      }
    }
  }

  private static boolean comparable(Subschema reader, Subschema writer) {
    return reader.kind() == writer.kind()
        || (reader.kind() == Kind.NUMBER && writer.kind() == Kind.INTEGER);
  }

  private void compareCombinations(String path, Subschema reader, Subschema writer) {
    List<Subschema> read = reader.parts();
    List<Subschema> written = writer.parts();
    if (reader.isRecent()
        && reader.kind() == Kind.ANY_OF
        && writer.kind() == Kind.ALL_OF
        && read.stream().anyMatch(part -> attempt(path, part, writer).isEmpty())) {
      // One alternative reads all that the writer allows, so only Confluent's count can object.
      compareParts(path, reader, writer, reader.flatParts(), writer.flatParts());
      return;
    }
    List<Incompatibility> problems =
        comparison.attempt(() -> compareParts(path, reader, writer, read, written));
    problems.forEach(comparison::report);
    // Confluent's count alone would accept an alternative that has gained a constraint.
    if (problems.isEmpty()
        && !(reader.flatParts().equals(read) && writer.flatParts().equals(written))) {
      compareParts(path, reader, writer, reader.flatParts(), writer.flatParts());
    }
  }

  private void compareParts(
      String path,
      Subschema reader,
      Subschema writer,
      List<Subschema> read,
      List<Subschema> written) {
    comparison.step(read.size() + written.size());
    boolean widens =
        reader.kind() == writer.kind()
            || reader.kind() == Kind.ANY_OF
            || (writer.hasOnePart() && (reader.hasOnePart() || reader.kind() == Kind.ONE_OF))
            || (reader.hasOnePart() && writer.kind() == Kind.ALL_OF);
    if (!widens) {
      mismatch(path, reader, writer);
    } else if (reader.kind() == Kind.ALL_OF && read.size() > written.size()) {
      comparison.report(path, "the reader combines more constraints than the writer");
    } else if (writer.kind() != Kind.ALL_OF && read.size() < written.size()) {
      comparison.report(path, "the reader has fewer alternatives than the writer");
    } else {
      var matching =
          new Matching(
              read.size(),
              written.size(),
              (r, w) -> attempt(path, read.get(r), written.get(w)).isEmpty());
      if (!matching.isComplete()) {
        explain(
            path, reader, writer, matching.unmatchedLeft(read), matching.unmatchedRight(written));
      }
    }
  }

  /** Reports the problems of two parts of the same kind, which are likely the ones that changed. */
  private void explain(
      String path,
      Subschema reader,
      Subschema writer,
      List<Subschema> read,
      List<Subschema> written) {
    for (Subschema from : written) {
      for (Subschema to : read) {
        comparison.step();
        List<Incompatibility> problems =
            comparable(to.resolve(), from.resolve()) ? attempt(path, to, from) : List.of();
        if (!problems.isEmpty()) {
          problems.forEach(comparison::report);
          return;
        }
      }
    }
    if (reader.kind() == writer.kind()) {
      mismatch(path, read.getFirst().resolve(), written.getFirst().resolve());
    } else {
      mismatch(path, reader, writer);
    }
  }

  private void mismatch(String path, Subschema reader, Subschema writer) {
    comparison.report(
        path,
        "the writer allows " + writer.describe() + ", but the reader expects " + reader.describe());
  }
}
