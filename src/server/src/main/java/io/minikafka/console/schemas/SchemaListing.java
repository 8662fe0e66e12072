package io.minikafka.console.schemas;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.github.difflib.DiffUtils;
import com.github.difflib.algorithm.myers.MyersDiffWithLinearSpace;
import com.github.difflib.patch.AbstractDelta;
import io.minikafka.Counted;
import io.minikafka.admin.v1.SchemaServiceDescribeResponse;
import io.minikafka.console.ui.Block;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The text of a schema, or how it differs from another version.
 *
 * @param parts runs of lines
 */
record SchemaListing(String title, String summary, List<Part> parts) implements Block {
  private static final JsonFactory JSON = new JsonFactory();

  /** The unchanged lines that are shown around a change. Their first few name an Avro field. */
  private static final int CONTEXT_LINES = 6;

  /**
   * @param style "added", "removed", "omitted" or empty; a CSS class
   */
  record Part(String style, String text) {}

  static SchemaListing of(SchemaServiceDescribeResponse schema) {
    return new SchemaListing("Schema", "", List.of(new Part("", text(schema))));
  }

  static SchemaListing changes(
      SchemaServiceDescribeResponse old, SchemaServiceDescribeResponse now) {
    List<String> before = lines(old);
    List<Part> parts = new ArrayList<>();
    int at = 0;
    int added = 0;
    int removed = 0;
    for (AbstractDelta<String> delta :
        DiffUtils.diff(before, lines(now), new MyersDiffWithLinearSpace<String>()).getDeltas()) {
      int position = delta.getSource().getPosition();
      addUnchanged(
          parts, before.subList(at, position), parts.isEmpty() ? 0 : CONTEXT_LINES, CONTEXT_LINES);
      // The algorithm may report an insertion before the deletion that it replaces.
      boolean replaced = !parts.isEmpty() && parts.getLast().style.equals("added");
      add(
          parts.subList(0, parts.size() - (replaced ? 1 : 0)),
          "removed",
          "- ",
          delta.getSource().getLines());
      add(parts, "added", "+ ", delta.getTarget().getLines());
      at = position + delta.getSource().size();
      added += delta.getTarget().size();
      removed += delta.getSource().size();
    }
    if (!parts.isEmpty()) {
      addUnchanged(parts, before.subList(at, before.size()), CONTEXT_LINES, 0);
    }
    return new SchemaListing(
        "Changes from version " + old.getVersion(),
        parts.isEmpty()
            ? "none in the text or the references"
            : "%s added, %d removed".formatted(Counted.of(added, "line"), removed),
        parts);
  }

  private static void addUnchanged(List<Part> parts, List<String> lines, int first, int last) {
    int omitted = lines.size() - first - last;
    if (omitted <= 1) {
      add(parts, "", "  ", lines);
      return;
    }
    add(parts, "", "  ", lines.subList(0, first));
    add(parts, "omitted", "  ", List.of("… " + omitted + " unchanged lines"));
    add(parts, "", "  ", lines.subList(lines.size() - last, lines.size()));
  }

  private static void add(List<Part> parts, String style, String sign, List<String> lines) {
    if (!lines.isEmpty()) {
      parts.add(new Part(style, sign + String.join("\n" + sign, lines) + "\n"));
    }
  }

  /** A new version may differ only in the version of a reference. */
  private static List<String> lines(SchemaServiceDescribeResponse schema) {
    Stream<String> references =
        schema.getReferencesList().stream()
            .map(it ->
                "Reference %s: %s, version %d"
                    .formatted(it.getName(), it.getSubject(), it.getVersion()));
    return Stream.concat(references, text(schema).lines()).toList();
  }

  /** Registries return Avro and JSON schemas on one line. */
  static String text(SchemaServiceDescribeResponse schema) {
    var indenter = new DefaultIndenter("  ", "\n");
    var layout =
        new DefaultPrettyPrinter(
                Separators.createDefaultInstance()
                    .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                    .withObjectEmptySeparator("")
                    .withArrayEmptySeparator(""))
            .withObjectIndenter(indenter)
            .withArrayIndenter(indenter);
    var text = new StringWriter();
    try (JsonParser in = JSON.createParser(schema.getText());
        JsonGenerator out = JSON.createGenerator(text).setPrettyPrinter(layout)) {
      while (in.nextToken() != null) {
        out.copyCurrentEventExact(in);
      }
    } catch (IOException _) {
      return schema.getText().strip();
    }
    return text.toString();
  }

  @Override
  public String template() {
    return "schema-listing";
  }
}
