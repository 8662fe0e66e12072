package io.minikafka.console.records;

import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Url;
import io.minikafka.console.view.Urls;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The form above a list of records. Its fields are the parameters that {@link RecordQuery} reads.
 *
 * @param advanced folded away while all of them are empty
 */
public record SearchForm(
    Url action,
    boolean offersTail,
    String text,
    List<Field> conditions,
    List<Field> scope,
    List<Field> advanced)
    implements Block {

  static SearchForm of(RecordQuery query) {
    List<Field> range =
        List.of(
            Field.select("start", "Start")
                .option("", "Newest first")
                .option("oldest", "Oldest first")
                .option("offset", "From an offset")
                .option("time", "From a time"),
            Field.text("offset", "Offset").onlyIf("start", "offset"),
            Field.time("time", "Time").onlyIf("start", "time"),
            Field.time("until", "Before"),
            Field.text("partition", "Partition").suggesting("All"));
    return of(query, Urls.topic(query.topic(), "/records"), true, range);
  }

  /**
   * @param range the fields that say where to search
   */
  public static SearchForm of(
      RecordQuery query, Url action, boolean offersTail, List<Field> range) {
    List<Field> conditions =
        List.of(
            Field.select("in", "In")
                .option("", "Anywhere")
                .option("key", "Key")
                .option("value", "Value")
                .option("header", "Header name=value"),
            Field.select("match", "Match")
                .option("", "Contains")
                .option("exact", "Equals")
                .option("regex", "Regex")
                .option("hex", "Hex bytes"));
    List<Field> scope = new ArrayList<>(range);
    scope.add(Field.checkbox("case", "Match case"));
    List<Field> advanced =
        List.of(
            Field.text("filter", "Field filter")
                .suggesting("value.customer.id == 273")
                .explained(
                    "CEL with key, value, headers, partition, offset and timestamp, such as"
                        + " value.total > 100 && headers[\"source\"] == \"web\""),
            Field.text("columns", "Columns")
                .suggesting("value.customer.name, value.total")
                .explained("Up to 10 fields, separated by commas"),
            query.formats().keyField(),
            query.formats().valueField());
    Stream.of(conditions, scope, advanced)
        .flatMap(List::stream)
        .forEach(field -> field.filledWith(query.url().get(field.name())));
    return new SearchForm(action, offersTail, query.url().get("q"), conditions, scope, advanced);
  }

  public boolean usesAdvanced() {
    return advanced.stream().anyMatch(field -> !field.value().isEmpty());
  }

  @Override
  public String template() {
    return "record-search";
  }
}
