package io.minikafka.cli.apply;

import io.minikafka.text.Units;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * A value of the file, with its position. Scalars stay text, so YAML's implicit types cannot turn a
 * topic named {@code no} or {@code 1e3} into another name.
 *
 * @param label what errors call the value
 */
record YamlValue(String file, int line, String label, Node node) {
  private static final int MAX_MERGE_DEPTH = 8;

  /** The documents that are not empty. Errors quote no line, because it could hold a password. */
  static List<YamlValue> documents(String file, String text) throws IOException {
    LoadSettings settings =
        LoadSettings.builder()
            .setBufferSize(text.length() + 1)
            .setCodePointLimit(Integer.MAX_VALUE)
            .setMaxAliasesForCollections(Integer.MAX_VALUE)
            .build();
    List<YamlValue> documents = new ArrayList<>();
    try {
      for (Node root : new Compose(settings).composeAllFromString(text)) {
        documents.add(new YamlValue(file, lineOf(root.getStartMark()), "the file", root));
      }
    } catch (MarkedYamlEngineException e) {
      throw new LineException(file, lineOf(e.getProblemMark()), "invalid YAML: " + problem(e));
    } catch (ReaderException e) {
      int line = (int) text.substring(0, text.indexOf(e.getCodePoint()) + 1).lines().count();
      throw new LineException(
          file, line, "YAML does not allow the character U+%04X".formatted(e.getCodePoint()));
    } catch (YamlEngineException e) {
      throw new IOException(file + ": invalid YAML: " + e.getMessage(), e);
    } catch (StackOverflowError e) {
      throw new IOException(file + " is nested too deeply", e);
    }
    documents.removeIf(YamlValue::isNull);
    return documents;
  }

  private static String problem(MarkedYamlEngineException e) {
    if (e.getProblem().contains("(TAB)")) {
      return "found a tab; use spaces";
    }
    if ((e.getContext() + e.getProblem()).contains("alias")) {
      return "unknown alias; put a value that starts with * in quotes";
    }
    return e.getContextMark().isEmpty()
        ? e.getProblem()
        : "%s (%s from line %d)"
            .formatted(e.getProblem(), e.getContext(), lineOf(e.getContextMark()));
  }

  private static int lineOf(Optional<Mark> mark) {
    return mark.map(Mark::getLine).orElse(0) + 1;
  }

  LineException error(String problem) {
    return new LineException(file, line, problem);
  }

  boolean isNull() {
    return node instanceof ScalarNode scalar
        && scalar.isPlain()
        && Set.of("", "~", "null", "Null", "NULL").contains(scalar.getValue());
  }

  String text() throws LineException {
    if (!(node instanceof ScalarNode scalar)) {
      throw error(label + " must be a single value");
    }
    if (!node.getTag().getValue().startsWith(Tag.PREFIX) && !node.getTag().equals(Tag.ENV_TAG)) {
      throw error(label + " has a YAML tag; put a value that starts with ! in quotes");
    }
    if (isNull()) {
      throw error(
          label
              + " has no value; write KEY: VALUE, and quote a value that is empty or has a comma");
    }
    return scalar.getValue();
  }

  /** Text that may be a number. YAML 1.1 reads 010 as 8, and YAML 1.2 as 10. */
  String quantity() throws LineException {
    String text = text().strip();
    if (text.matches("[-+]?0[0-9]+")) {
      throw error(
          "%s is '%s', which could be octal; remove the leading zero".formatted(label, text));
    }
    return Units.ungroup(text);
  }

  /** The items of a list. */
  List<YamlValue> items() throws LineException {
    if (!(node instanceof SequenceNode list)) {
      throw error(label + " must be a list; start each item with '- ', or write [] for none");
    }
    return list.getValue().stream()
        .map(item -> new YamlValue(file, lineOf(item.getStartMark()), "an item of " + label, item))
        .toList();
  }

  List<YamlValue> oneOrMore() throws LineException {
    List<YamlValue> values = node instanceof SequenceNode ? items() : List.of(this);
    if (values.isEmpty()) {
      throw error(label + " is an empty list");
    }
    return values;
  }

  /** The entries of a mapping, including those that {@code <<} merges into it. */
  Map<String, YamlValue> entries() throws LineException {
    return entries(0);
  }

  private Map<String, YamlValue> entries(int depth) throws LineException {
    if (!(node instanceof MappingNode mapping)) {
      throw error(label + " must consist of KEY: VALUE pairs");
    }
    if (depth > MAX_MERGE_DEPTH) {
      throw error("<< refers to itself or is nested too deeply");
    }
    Map<String, YamlValue> entries = new LinkedHashMap<>();
    for (NodeTuple pair : mapping.getValue()) {
      int keyLine = lineOf(pair.getKeyNode().getStartMark());
      String key = new YamlValue(file, keyLine, "a key", pair.getKeyNode()).text();
      var value = new YamlValue(file, keyLine, key, pair.getValueNode());
      value.addTo(entries, key);
    }
    YamlValue merge = entries.remove("<<");
    if (merge != null) {
      for (YamlValue source : merge.oneOrMore()) {
        source.entries(depth + 1).forEach(entries::putIfAbsent);
      }
    }
    return entries;
  }

  /** Adds this value under a name that must be new. */
  void addTo(Map<String, YamlValue> seen, String name) throws LineException {
    YamlValue first = seen.putIfAbsent(name, this);
    if (first != null) {
      throw error("'%s' is given twice, first on line %d".formatted(name, first.line));
    }
  }

  /** Rejects other keys, except those that start with x-, which can hold anchors. */
  void allowKeys(String... known) throws LineException {
    List<String> valid = List.of(known);
    for (YamlValue value : entries().values()) {
      if (!valid.contains(value.label) && !value.label.startsWith("x-")) {
        // Without a space after the colon, a password would be part of the key.
        String key = value.label.replaceFirst("(?s)([:= ]).+", "$1...");
        throw value.error(
            "unknown key '%s'; valid keys: %s".formatted(key, String.join(", ", valid)));
      }
    }
  }

  Optional<YamlValue> find(String key) throws LineException {
    return Optional.ofNullable(entries().get(key));
  }

  YamlValue get(String key) throws LineException {
    return find(key).orElseThrow(() -> error("%s needs the key '%s'".formatted(label, key)));
  }

  /** The value of whichever of these keys is present. */
  Optional<YamlValue> atMostOne(String... keys) throws LineException {
    List<YamlValue> found =
        entries().values().stream().filter(value -> List.of(keys).contains(value.label)).toList();
    if (found.size() > 1) {
      throw found.get(1).error("give only one of " + String.join(", ", keys));
    }
    return found.stream().findFirst();
  }

  /** False if the key is absent. */
  boolean flag(String key) throws LineException {
    String text = find(key).isPresent() ? get(key).text() : "false";
    if (!text.matches("(?i)true|false")) {
      throw get(key).error("%s is '%s', must be true or false".formatted(key, text));
    }
    return Boolean.parseBoolean(text);
  }
}
