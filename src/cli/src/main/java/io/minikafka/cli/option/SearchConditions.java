package io.minikafka.cli.option;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.HeaderMatch;
import io.minikafka.admin.v1.Match;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that say which keys, values and headers match a search. */
public final class SearchConditions {
  @Option(names = "--key", paramLabel = "TEXT", description = "The key must contain this.")
  @Nullable String key;

  @Option(names = "--value", paramLabel = "TEXT", description = "The value must contain this.")
  @Nullable String value;

  @Option(
      names = "--header",
      paramLabel = "NAME[=TEXT]",
      description = "It must have this header, containing TEXT. Repeatable.")
  List<String> headers = new ArrayList<>();

  @Option(names = "--exact", description = "TEXT must match the whole key, value or header.")
  boolean exact;

  @Option(names = "--ignore-case", description = "Ignore letter case in TEXT.")
  boolean ignoreCase;

  @Option(names = "--regex", description = "TEXT is a regular expression (RE2). Much slower.")
  boolean regex;

  @Option(names = "--hex", description = "TEXT is bytes in hexadecimal, such as 00ff.")
  boolean hex;

  @Option(
      names = "--filter",
      paramLabel = "EXPR",
      description =
          "This CEL expression must be true. It can read key, value, headers, partition, offset and"
              + " timestamp.")
  @Nullable String filter;

  /** Whether an option says how a text is compared. */
  public boolean hasModifiers() {
    return exact || ignoreCase || regex || hex;
  }

  public void addTo(
      RecordServiceSearchRequest.Builder request, @Nullable String anywhere, CommandSpec spec) {
    if (hex && (regex || ignoreCase)) {
      throw new ParameterException(
          spec.commandLine(), "--hex cannot be combined with --regex or --ignore-case");
    }
    Optional.ofNullable(anywhere).ifPresent(text -> request.setAnywhere(match(text, spec)));
    Optional.ofNullable(key).ifPresent(text -> request.setKey(match(text, spec)));
    Optional.ofNullable(value).ifPresent(text -> request.setValue(match(text, spec)));
    if (filter != null && filter.isBlank()) {
      throw new ParameterException(spec.commandLine(), "--filter is empty");
    }
    Optional.ofNullable(filter).ifPresent(request::setFilter);
    for (String header : headers) {
      String[] parts = header.split("=", 2);
      HeaderMatch.Builder condition = request.addHeadersBuilder().setKey(parts[0]);
      if (parts.length == 2) {
        condition.setValue(match(parts[1], spec));
      }
    }
  }

  private Match.Builder match(String text, CommandSpec spec) {
    Match.Builder match = Match.newBuilder().setWhole(exact).setIgnoreCase(ignoreCase);
    if (!hex) {
      return regex ? match.setRegex(text) : match.setText(text);
    }
    try {
      String digits = text.replaceFirst("^0[xX]", "").replaceAll("[\\s:]", "");
      return match.setData(ByteString.copyFrom(HexFormat.of().parseHex(digits)));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          spec.commandLine(), "'%s' is not pairs of hexadecimal digits".formatted(text));
    }
  }
}
