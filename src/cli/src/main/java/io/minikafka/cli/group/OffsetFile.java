package io.minikafka.cli.group;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.TopicPartition;
import io.minikafka.admin.v1.PartitionOffset;
import io.minikafka.recordjson.RecordJsonReader;
import io.minikafka.text.Spelling;
import io.minikafka.text.TextInput;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the file of {@code group reset --from-file}: a table ({@link OffsetTable}), or the JSON
 * output of any command or GroupService call. In JSON, every object with a topic, a partition and
 * an offset counts, at any depth. If the file covers several groups, only the group being reset is
 * read.
 */
final class OffsetFile {
  /** In order of precedence. */
  private static final List<String> OFFSETS =
      List.of("offset", "newOffset", "new_offset", "committedOffset", "committed_offset");

  /** The broker's limit for one reset. */
  private static final int MAX_PARTITIONS = 10_000;

  private static final Pattern JSON_START = Pattern.compile("\\p{javaWhitespace}*[{\\[]");

  private OffsetFile() {}

  /**
   * One partition in the file.
   *
   * @param group empty if the file does not say
   * @param offset null if the file lists the partition without one
   */
  record Row(String group, TopicPartition partition, @Nullable Long offset) {}

  /** Takes each row as it is parsed. */
  interface RowSink {
    void add(Row row) throws IOException;
  }

  /** Returns the offsets for {@code group}, and warns of partitions listed without one. */
  static List<PartitionOffset> read(Path file, String group, Consumer<String> warn)
      throws IOException {
    boolean stdin = file.toString().equals("-");
    String name = stdin ? "standard input" : file.toString();
    String text = stdin ? TextInput.read(name, System.in) : TextInput.read(file);
    Set<Row> rows = new LinkedHashSet<>();
    Set<TopicPartition> own = new HashSet<>();
    RowSink sink =
        row -> {
          rows.add(row);
          // Stops early: the rows of a huge file would not fit in the heap.
          if (row.offset != null && (row.group.isEmpty() || row.group.equals(group))) {
            own.add(row.partition);
            checkLimit(name, own.size());
          }
        };
    if (JSON_START.matcher(text).lookingAt()) {
      parseJson(name, text, sink);
    } else {
      OffsetTable.parse(name, text, sink);
    }

    Set<String> groups = new TreeSet<>();
    rows.stream().filter(row -> row.offset != null).forEach(row -> groups.add(row.group));
    groups.remove("");
    if (groups.size() > 1 && !groups.contains(group)) {
      throw new IOException(
          "%s has offsets for %d groups, but none for '%s'".formatted(name, groups.size(), group));
    }
    // A single other group is a copy from that group, unless the file also lists this one.
    if (rows.stream().anyMatch(row -> row.group.equals(group))) {
      rows.removeIf(row -> !row.group.isEmpty() && !row.group.equals(group));
      groups.remove(group);
      if (!groups.isEmpty()) {
        warn.accept("skipped the offsets of other groups: " + String.join(", ", groups));
      }
    }
    Map<TopicPartition, PartitionOffset> offsets = merge(name, rows);
    rows.stream()
        .map(Row::partition)
        .filter(partition -> !offsets.containsKey(partition))
        .distinct()
        .forEach(skipped -> warn.accept("%s: skipped, no offset in %s".formatted(skipped, name)));
    return List.copyOf(offsets.values());
  }

  private static Map<TopicPartition, PartitionOffset> merge(String name, Set<Row> rows)
      throws IOException {
    Map<TopicPartition, PartitionOffset> offsets = new LinkedHashMap<>();
    for (Row row : rows) {
      if (row.offset == null) {
        continue;
      }
      PartitionOffset offset =
          PartitionOffset.newBuilder()
              .setTopic(row.partition.topic())
              .setPartition(row.partition.partition())
              .setOffset(row.offset)
              .build();
      PartitionOffset before = offsets.putIfAbsent(row.partition, offset);
      if (before != null && !before.equals(offset)) {
        throw new IOException(
            "%s has two offsets for %s: %d and %d"
                .formatted(name, row.partition, before.getOffset(), offset.getOffset()));
      }
    }
    if (offsets.isEmpty()) {
      throw new IOException(name + " contains no offsets");
    }
    checkLimit(name, offsets.size());
    return offsets;
  }

  private static void checkLimit(String name, int partitions) throws IOException {
    if (partitions > MAX_PARTITIONS) {
      throw new IOException(
          "%s has too many offsets; one reset is limited to %d partitions"
              .formatted(name, MAX_PARTITIONS));
    }
  }

  private static void parseJson(String name, String text, RowSink rows) throws IOException {
    try (JsonParser json = new ObjectMapper().createParser(text)) {
      json.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
      while (json.nextToken() != null) {
        // The elements of a top-level array are read one at a time.
        if (json.isExpectedStartObjectToken()) {
          collect(json.readValueAsTree(), "", rows);
        }
      }
    } catch (JsonProcessingException e) {
      String line = e.getLocation() == null ? "" : ", line " + e.getLocation().getLineNr();
      throw new IOException("%s%s: %s".formatted(name, line, RecordJsonReader.problem(e)), e);
    } catch (IllegalArgumentException e) {
      throw new IOException(name + ": " + e.getMessage(), e);
    }
  }

  private static void collect(JsonNode node, String enclosingGroup, RowSink rows)
      throws IOException {
    JsonNode named = node.path("group").isObject() ? node.at("/group/name") : node.path("group");
    String group = named.isTextual() ? named.asText() : enclosingGroup;
    GrpcJson.addZeros(node);
    for (JsonNode child : node) {
      collect(child, group, rows);
    }
    String field = OFFSETS.stream().filter(node::hasNonNull).findFirst().orElse(null);
    if (field == null && !(node.has("topic") && node.has("partition"))) {
      return;
    }
    if (!node.path("topic").isTextual()) {
      throw new IllegalArgumentException("expected a \"topic\" string in %.100s".formatted(node));
    }
    String topic = node.path("topic").asText().strip();
    TopicPartition partition = partition(topic, node.path("partition").asText());
    if (field == null) {
      node.fieldNames().forEachRemaining(other -> rejectMisspelling(partition, other));
      rows.add(new Row(group, partition, null));
    } else {
      rows.add(new Row(group, partition, offset(partition, field, node.path(field).asText())));
    }
  }

  private static void rejectMisspelling(TopicPartition partition, String field) {
    String meant = Spelling.nearest(field.toLowerCase(Locale.ROOT), OFFSETS, 2).orElse(field);
    if (!meant.equals(field) && !OFFSETS.contains(field)) {
      throw new IllegalArgumentException(
          "unknown field '%s' for %s; did you mean %s?".formatted(field, partition, meant));
    }
  }

  static TopicPartition partition(String topic, String text) {
    return new TopicPartition(
        topic, (int) number("partition of topic " + topic, text, Integer.MAX_VALUE));
  }

  static long offset(TopicPartition partition, String field, String text) {
    return number(field + " of " + partition, text, Long.MAX_VALUE);
  }

  /** Accepts a spreadsheet's 17.0 and 17,00, but not the ambiguous 17.000 or a rounded 1.2E+11. */
  private static long number(String what, String text, long max) {
    String digits = text.strip().replaceFirst("[.,]00?$", "");
    if (!digits.matches("[0-9]{1,19}")
        || new BigDecimal(digits).compareTo(BigDecimal.valueOf(max)) > 0) {
      throw new IllegalArgumentException(
          "%s is %s, must be an integer of 0 or more, in plain digits"
              .formatted(what, text.isEmpty() ? "missing" : "'%.60s'".formatted(text)));
    }
    return Long.parseLong(digits);
  }
}
