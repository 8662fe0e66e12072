package io.minikafka.cli.consume;

import io.minikafka.cli.option.OutputOption;
import io.minikafka.cli.output.StandardOutput;
import io.minikafka.text.DisplayFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** How records are printed, besides {@code --output}. */
final class FormatOption {
  @Option(
      names = "--format",
      paramLabel = "TEMPLATE",
      description = "Record template (default: '%%v\\n'): " + RecordFormat.LEGEND + ".")
  @Nullable String format;

  @Option(names = "--raw", description = "Print only the values, without separators.")
  boolean raw;

  @Option(
      names = "--key-format",
      paramLabel = "FORMAT",
      description = "Show keys as auto, text, json, hex, int32, int64 or uuid.")
  @Nullable DisplayFormat keyFormat;

  @Option(names = "--value-format", paramLabel = "FORMAT", description = "The same for values.")
  @Nullable DisplayFormat valueFormat;

  ShownFormats formats(DisplayFormat byDefault) {
    return new ShownFormats(
        Objects.requireNonNullElse(keyFormat, byDefault),
        Objects.requireNonNullElse(valueFormat, byDefault));
  }

  RecordFormat layout(ShownFormats formats, OutputOption output, CommandSpec spec) {
    RecordFormat exact = exactLayout(formats, output, spec);
    return StandardOutput.reachesTerminal() ? exact.forTerminal() : exact;
  }

  private RecordFormat exactLayout(ShownFormats formats, OutputOption output, CommandSpec spec) {
    if ((raw ? 1 : 0) + (format == null ? 0 : 1) + (output.isJson() ? 1 : 0) > 1) {
      throw new ParameterException(
          spec.commandLine(), "--raw, --format and --output json are mutually exclusive");
    }
    if (raw) {
      return RecordFormat.raw();
    }
    if (output.isJson()) {
      return RecordFormat.json(formats);
    }
    try {
      return RecordFormat.of(format == null ? "%v\\n" : format, formats);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--format: " + e.getMessage());
    }
  }
}
