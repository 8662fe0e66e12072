package io.minikafka.cli.consume;

import io.minikafka.admin.v1.FieldFormat;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.RecordServiceGrpc.RecordServiceBlockingStub;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.admin.v1.SearchOrder;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.option.DurationConverter;
import io.minikafka.cli.option.SearchConditions;
import io.minikafka.cli.option.StartPoint;
import io.minikafka.cli.option.TimeConverter;
import io.minikafka.cli.output.EscapingOutput;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.StandardOutput;
import io.minikafka.cli.recordjson.FieldSource;
import io.minikafka.cli.recordjson.FoundRecords;
import io.minikafka.cli.recordjson.RangeList;
import io.minikafka.cli.recordjson.RecordJson;
import io.minikafka.text.DisplayFormat;
import io.minikafka.text.Units;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a search in the broker and prints the results as {@code consume} does. */
@Command(
    name = "search",
    description = "Find records by key, value, field, header or time. The broker does the scan.",
    footer = {
      "",
      "A record must meet all conditions. If the broker has a schema registry, records are searched"
          + " and printed as compact JSON; --raw and --output json keep the stored bytes.",
      "",
      "Records for which --filter has no result are counted on standard error. The command exits"
          + " with 1 if it left out records that are corrupt, undecodable or too costly to match.",
      "",
      "Examples:",
      "  minikafka search orders A-1042",
      "  minikafka search orders --key ada --exact --newest-first --max 1",
      "  minikafka search access --value ' 5[0-9]{2} ' --regex --from 2h",
      "  minikafka search orders --header source=web --format '%%p/%%o %%v\\n'",
      "  minikafka search orders --filter 'value.customer.id == 273'",
      "  minikafka search orders --column offset --column value.total",
      "  minikafka search orders-dlq timeout --output json > retry.jsonl",
      "  minikafka search orders-dlq timeout --resend-to orders"
    })
public final class SearchCommand extends AdminCommand {
  /** Larger records take a second call each. */
  private static final int PAYLOAD_BYTES = 32 << 10;

  @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic to search.")
  String topic = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TEXT",
      description = "The key, the value or a header must contain this.")
  @Nullable String text;

  @Mixin SearchConditions conditions;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Only records before this time, written as for --from.")
  @Nullable Instant until;

  @Mixin SelectionOptions selection;

  @Option(names = "--newest-first", description = "Search backward, merging partitions by time.")
  boolean newestFirst;

  @Option(
      names = "--uncommitted",
      description = "Include aborted and open transactions; --output json marks them.")
  boolean uncommitted;

  @Option(names = "--no-decode", description = "Ignore the schema registry.")
  boolean noDecode;

  @Option(
      names = "--max-scan",
      paramLabel = "SIZE",
      description = "Stop after scanning this (1GB).")
  @Nullable String maxScan;

  @Option(
      names = "--max-time",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Stop after this time (30s).")
  @Nullable Duration maxTime;

  @Option(
      names = "--resume",
      paramLabel = "RANGES",
      description = "Continue a search that stopped at a limit, with the ranges that it printed.")
  @Nullable String resume;

  @Option(
      names = "--column",
      paramLabel = "EXPR",
      description = "Print this field or expression instead of the record. Repeatable.")
  List<String> columns = new ArrayList<>();

  @Mixin ResendOption resend;

  @Mixin FormatOption format;

  @Override
  public Integer call() throws IOException {
    ShownFormats formats = format.formats(DisplayFormat.AUTO);
    if (resend.isSet()) {
      resend.run(request(formats), admin, spec.commandLine(), output.isJson());
      return 0;
    }
    var run =
        new Run(
            request(formats),
            format.layout(formats, output, spec),
            new RecordOutput(new FileOutputStream(FileDescriptor.out)),
            new SearchReport(err()));
    try {
      admin.stream(RecordServiceGrpc::newBlockingStub, run::start, run::print);
    } catch (UncheckedIOException e) {
      IOException cause = Objects.requireNonNull(e.getCause());
      if (StandardOutput.isBrokenPipe(cause)) {
        return 0;
      }
      throw cause;
    } finally {
      run.report.eraseProgress();
    }
    run.report.finish();
    return 0;
  }

  private RecordServiceSearchRequest request(ShownFormats formats) {
    if (selection.follow && newestFirst) {
      throw usageError("--follow cannot be combined with --newest-first");
    }
    if (!columns.isEmpty() && (format.raw || format.format != null)) {
      throw usageError("--column cannot be combined with --raw or --format");
    }
    RecordServiceSearchRequest.Builder request =
        RecordServiceSearchRequest.newBuilder()
            .setTopic(topic)
            .setFollow(selection.follow)
            .setOrder(
                newestFirst
                    ? SearchOrder.SEARCH_ORDER_NEWEST_FIRST
                    : SearchOrder.SEARCH_ORDER_UNSPECIFIED)
            .setIncludeAborted(uncommitted)
            .setIncludePending(uncommitted)
            .setSkipDecoding(noDecode)
            .setKeyFormat(toProto(formats.key()))
            .setValueFormat(toProto(formats.value()))
            .addAllColumns(columns)
            .setMaxRecords(Objects.requireNonNullElse(selection.max, 0L))
            .setMaxScannedBytes(maxScan == null ? 0 : size(maxScan))
            .setMaxPayloadBytes(PAYLOAD_BYTES);
    Optional.ofNullable(maxTime).map(Formats::toProto).ifPresent(request::setMaxDuration);
    conditions.addTo(request, text, spec);
    Optional.ofNullable(until).map(Formats::toProto).ifPresent(request::setToTime);
    switch (selection.from) {
      case StartPoint.Beginning() -> {}
      case StartPoint.End() -> request.setLastOffsets(0);
      case StartPoint.Newest(long count) -> request.setLastOffsets(count);
      case StartPoint.Offset(long offset) -> request.setFromOffset(offset);
      case StartPoint.Time(long ms) ->
          request.setFromTime(Formats.toProto(Instant.ofEpochMilli(ms)));
    }
    if (resume == null) {
      selection.partitions.stream()
          .distinct()
          .forEach(n -> request.addRangesBuilder().setPartition(n));
      return request.build();
    }
    try {
      return request.clearLastOffsets().addAllRanges(RangeList.parse(resume)).build();
    } catch (IllegalArgumentException e) {
      throw usageError("--resume: " + e.getMessage());
    }
  }

  private static FieldFormat toProto(DisplayFormat format) {
    return format == DisplayFormat.AUTO
        ? FieldFormat.FIELD_FORMAT_UNSPECIFIED
        : FieldFormat.valueOf("FIELD_FORMAT_" + format.name());
  }

  private long size(String given) {
    long bytes = given.matches("\\d{1,18}") ? Long.parseLong(given) : Units.bytes(given).orElse(0);
    if (bytes <= 0) {
      throw usageError("--max-scan is '%s', must be a size such as 500MB or 2GiB".formatted(given));
    }
    return bytes;
  }

  /** One call, and the printing of its results. */
  private final class Run {
    private final RecordServiceSearchRequest request;
    private final RecordFormat layout;
    private final RecordOutput out;
    private final SearchReport report;
    private final boolean terminal = StandardOutput.reachesTerminal();
    private @Nullable RecordServiceBlockingStub stub;

    Run(
        RecordServiceSearchRequest request,
        RecordFormat layout,
        RecordOutput out,
        SearchReport report) {
      this.request = request;
      this.layout = layout;
      this.out = out;
      this.report = report;
    }

    Iterator<RecordServiceSearchResponse> start(RecordServiceBlockingStub connected) {
      stub = connected;
      return connected.search(request);
    }

    boolean print(RecordServiceSearchResponse response) {
      report.eraseProgress();
      try {
        for (FoundRecord found : response.getRecordsList()) {
          if (columns.isEmpty()) {
            print(found);
          } else {
            printColumns(found);
          }
        }
        out.flush();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      report.update(response);
      return true;
    }

    private void printColumns(FoundRecord found) throws IOException {
      report.checkColumns(found);
      if (output.isJson()) {
        EscapingOutput.print(
            out, terminal, to -> ColumnOutput.writeJson(topic, columns, found, to));
      } else {
        ColumnOutput.writeText(found, out);
      }
    }

    private void print(FoundRecord found) throws IOException {
      FieldSource fields =
          FoundRecords.whole(request, found, !format.raw, Objects.requireNonNull(stub)::read)
              .orElse(null);
      if (fields == null) {
        report.deleted(found);
        return;
      }
      if (!format.raw) {
        report.checkDecoding(found);
      }
      if (output.isJson()) {
        EscapingOutput.print(
            out,
            terminal,
            to -> RecordJson.write(to, RecordJson.Metadata.of(topic, found), fields));
      } else {
        layout.write(PrintedRecord.of(topic, found, fields), out);
      }
    }
  }
}
