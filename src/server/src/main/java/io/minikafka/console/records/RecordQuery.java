package io.minikafka.console.records;

import com.google.protobuf.Timestamp;
import io.minikafka.admin.v1.HeaderMatch;
import io.minikafka.admin.v1.Match;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.cli.option.TimeConverter;
import io.minikafka.cli.output.Formats;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Url;
import io.minikafka.console.view.Urls;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The search that the parameters of a URL describe. */
public record RecordQuery(String topic, Url url) {
  /** A quoted string, a bracket or a comma. */
  private static final Pattern COLUMN_TOKEN =
      Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]++|\\\\.)*+'|[()\\[\\]{},]");

  public static RecordQuery of(Request request) {
    return new RecordQuery(request.name(), request.url());
  }

  boolean isLive() {
    return !url.get("live").isEmpty();
  }

  boolean isNewestFirst() {
    return !List.of("oldest", "offset", "time").contains(url.get("start"));
  }

  /** Whether it can leave out records. */
  boolean isFiltered() {
    return List.of("offset", "time").contains(url.get("start"))
        || !url.get("partition").isBlank()
        || hasConditions();
  }

  /** Whether it scans records that it does not show. */
  boolean hasConditions() {
    return !url.get("q").isEmpty() || !url.get("filter").isBlank() || !url.get("until").isBlank();
  }

  OptionalInt partition() {
    return url.get("partition").isBlank()
        ? OptionalInt.empty()
        : OptionalInt.of(Request.smallNumber("The partition", url.get("partition")));
  }

  FieldFormats formats() {
    return FieldFormats.of(url);
  }

  /** The expressions of the columns. A comma within brackets or quotes belongs to one of them. */
  public List<String> columns() {
    String text = url.get("columns");
    List<String> columns = new ArrayList<>();
    int start = 0;
    int depth = 0;
    for (Matcher token = COLUMN_TOKEN.matcher(text); token.find(); ) {
      switch (token.group()) {
        case "(", "[", "{" -> depth++;
        case ")", "]", "}" -> depth--;
        case "," -> {
          if (depth == 0) {
            columns.add(text.substring(start, token.start()));
            start = token.end();
          }
        }
        default -> {}
      }
    }
    columns.add(text.substring(start));
    return columns.stream().map(String::strip).filter(column -> !column.isEmpty()).toList();
  }

  /** The plain text that it looks for in the key or the value; may be empty. */
  String textIn(String field) {
    boolean plain = List.of("", "exact").contains(url.get("match"));
    return plain && List.of("", field).contains(url.get("in")) ? url.get("q") : "";
  }

  /** The same parameters at a path below the records, such as {@code /download}. */
  Url at(String view) {
    return new Url(Urls.topic(topic, "/records" + view).path(), url.query());
  }

  /** The conditions on the content of a record, and the formats. */
  public RecordServiceSearchRequest.Builder conditions() {
    var request =
        RecordServiceSearchRequest.newBuilder()
            .setTopic(topic)
            .setFilter(url.get("filter").strip())
            .setKeyFormat(formats().key())
            .setValueFormat(formats().value());
    addText(request, url.get("q"));
    return request;
  }

  /** The conditions and the start, without order and limits. */
  RecordServiceSearchRequest.Builder request() {
    var request = conditions();
    partition().ifPresent(number -> request.addRangesBuilder().setPartition(number));
    if (isLive()) {
      return request.setFollow(true).setLastOffsets(0);
    }
    if (!url.get("until").isBlank()) {
      request.setToTime(time("until"));
    }
    return switch (url.get("start")) {
      case "offset" -> request.setFromOffset(Request.number("The offset", url.get("offset")));
      case "time" -> request.setFromTime(time("time"));
      default -> request;
    };
  }

  private void addText(RecordServiceSearchRequest.Builder request, String text) {
    if (text.isEmpty()) {
      return;
    }
    switch (url.get("in")) {
      case "key" -> request.setKey(match(text));
      case "value" -> request.setValue(match(text));
      case "header" -> {
        String[] parts = text.split("=", 2);
        HeaderMatch.Builder header = request.addHeadersBuilder().setKey(parts[0]);
        if (parts.length == 2) {
          header.setValue(match(parts[1]));
        }
      }
      default -> request.setAnywhere(match(text));
    }
  }

  private Match.Builder match(String text) {
    Match.Builder match = Match.newBuilder().setIgnoreCase(url.get("case").isEmpty());
    return switch (url.get("match")) {
      case "exact" -> match.setText(text).setWhole(true);
      case "regex" -> match.setRegex(text);
      case "hex" -> match.setData(FieldText.parseHex("The search text", text));
      default -> match.setText(text);
    };
  }

  private Timestamp time(String parameter) {
    String text = url.get(parameter).strip();
    return TimeConverter.read(text)
        .map(Formats::toProto)
        .orElseThrow(() ->
            Request.invalid("'%s' is not a time; %s".formatted(text, TimeConverter.ACCEPTED)));
  }
}
