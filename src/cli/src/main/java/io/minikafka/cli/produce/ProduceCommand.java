package io.minikafka.cli.produce;

import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.command.BaseCommand;
import io.minikafka.cli.command.Change;
import io.minikafka.cli.command.Failures;
import io.minikafka.cli.option.BrokerOption;
import io.minikafka.cli.option.DueTimeConverter;
import io.minikafka.cli.option.KeyValues;
import io.minikafka.cli.option.OutputOption;
import io.minikafka.cli.option.PartitionerOption;
import io.minikafka.cli.option.WantedDurability;
import io.minikafka.cli.option.WholeNumber;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.client.MinikafkaException;
import io.minikafka.client.NotSentException;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.record.Header;
import io.minikafka.text.TextInput;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends the lines of a file or of standard input, each a record. */
@Command(
    name = "produce",
    description = "Produce records from a file or standard input.",
    footer = {
      "",
      "Records without a key fill a batch for one partition, then move to the next.",
      "A record is limited to 16777216 bytes (16 MiB), including its key, its headers"
          + " and at least 12 bytes of overhead.",
      "If the broker restarts within --timeout, batches are resent without duplicates.",
      "Reading stops at the first failure or on interrupt. The summary shows how many"
          + " records were acknowledged.",
      "",
      "Examples:",
      "  echo hello | minikafka produce greetings",
      "  minikafka produce access --file access.log --batch 1000",
      "  printf 'ada:1\\nbob:2\\n' | minikafka produce users --key-separator :",
      "  echo remind | minikafka produce jobs.later --key order-17 --at +30d",
      "  echo digest | minikafka produce jobs.later --key digest --cron '0 6 * * *'",
      "  minikafka consume users --output json | minikafka produce copy --input json",
      "  minikafka produce orders --file orders.jsonl --value-schema latest",
      "  minikafka produce blobs --raw --file any.bin --partition 0",
      "  minikafka produce access --file access.log --output json"
    })
public final class ProduceCommand extends BaseCommand implements Change {
  private static final int MAX_BUFFERED_BYTES = 32 << 20;

  @Parameters(paramLabel = "TOPIC", description = "Topic name. The topic must exist.")
  String topic = "";

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Read this file instead of standard input.")
  @Nullable Path file;

  @Option(
      names = "--input",
      paramLabel = "text|json",
      description =
          "Input format: text (one record per line) or json (as printed by consume --output json; keeps key, value, headers, timestamp and partition; a key or value may be an object). Default: text.")
  OutputOption.Kind input = OutputOption.Kind.TEXT;

  @Option(
      names = "--repartition",
      description = "With --input json: ignore the partitions in the input and partition by key.")
  boolean repartition;

  @Option(
      names = "--set",
      paramLabel = "FIELD=JSON",
      converter = FieldAssignment.Converter.class,
      description =
          "With --input json: set a field of each value, such as 'items[0].count=2', and keep the rest and its schema. Repeatable.")
  List<FieldAssignment> assignments = new ArrayList<>();

  @Option(names = "--key", paramLabel = "KEY", description = "The key of every record.")
  @Nullable String key;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      converter = DueTimeConverter.class,
      description =
          "The timestamp of every record: now, a duration after now (+30d) or a time with a zone. Only a topic with schedule.target.topic delays records until then.")
  @Nullable Long timestamp;

  @Option(
      names = "--cron",
      paramLabel = "EXPRESSION",
      description =
          "Register each record as a recurring job of a schedule, under its key: five fields, such as '0 6 * * mon-fri', or a name such as @daily.")
  @Nullable String cron;

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "The time zone of --cron, such as Europe/Berlin. Default: UTC.")
  @Nullable String zone;

  @Option(
      names = "--key-separator",
      paramLabel = "TEXT",
      description =
          "Split each line into key and value at the first TEXT (\\t is a tab). Blank lines are skipped; any other line without TEXT is an error.")
  @Nullable String keySeparator;

  @Option(
      names = "--null-value",
      paramLabel = "TEXT",
      description = "Send a value equal to TEXT as null (a tombstone).")
  @Nullable String nullValue;

  @Option(
      names = "--header",
      paramLabel = "NAME=VALUE",
      description = "Add a header to every record. Repeatable.")
  List<String> headers = new ArrayList<>();

  @Option(
      names = "--partition",
      paramLabel = "N",
      converter = WholeNumber.Partition.class,
      description = "Send every record to this partition.")
  @Nullable Integer partition;

  @Option(
      names = "--batch",
      paramLabel = "RECORDS",
      defaultValue = "10000",
      converter = WholeNumber.BatchRecords.class,
      description =
          "Maximum records per batch, 1 to 1000000. A batch is also full at 128 KiB, or at up to 512 KiB for a file over 128 MiB."
              + " Default: 10000.")
  int batch;

  @Option(
      names = "--linger-ms",
      paramLabel = "MS",
      converter = WholeNumber.LingerMs.class,
      description =
          "Time to wait for a batch to fill, 0 to 86400000 ms or with a unit (2s). Default: 0, or 1s for a file over 128 MiB.")
  @Nullable Integer lingerMs;

  @Option(
      names = "--durability",
      paramLabel = "topic|written|flushed",
      defaultValue = "topic",
      description =
          "When to acknowledge: topic (per the topic's flush.policy), written (in the page"
              + " cache) or flushed (after fsync). Default: topic.")
  WantedDurability durability = WantedDurability.TOPIC;

  @Option(
      names = "--raw",
      description =
          "Keep every byte, including line endings and a byte-order mark, so that consume --raw reproduces the input.")
  boolean raw;

  @Option(
      names = "--no-idempotence",
      description = "Fail instead of resending batches that got no response.")
  boolean noIdempotence;

  @Mixin SchemaOptions schemas;

  @Mixin PartitionerOption partitioner;

  @Mixin BrokerOption broker;

  private final ProduceOutcome outcome = new ProduceOutcome();

  /** Null without --cron. */
  private @Nullable RecurringSink recurring;

  /** Null until a record needs it, so that input without keys never asks the broker. */
  private @Nullable TopicHash keyHash;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (input == OutputOption.Kind.JSON
        && (raw || key != null || keySeparator != null || nullValue != null)) {
      throw usageError(
          "--input json cannot be combined with --raw, --key, --key-separator or --null-value");
    }
    checkSchemaOptions();
    checkCronOptions();
    ProducerSettings settings = settings();
    LineRecords records =
        new LineRecords(
            topic,
            partition,
            key,
            keySeparator,
            nullValue,
            headers.stream().map(this::header).toList());
    // Whoever types the records needs the line for them.
    Progress progress = new Progress(err(), "produced", namedFile() != null);
    try (InputStream in = open();
        Producer producer = Producer.open(settings)) {
      // Report an unknown topic before reading any input.
      int partitionCount = producer.partitionCount(topic);
      checkPartition(partitionCount);
      var guard = new ScheduleGuard(topic, producer, this::optionalAdmin);
      if (timestamp != null) {
        guard.checkDueTime(timestamp, err());
      }
      try (ProduceEnd end = new ProduceEnd(producer, () -> interrupted(progress))) {
        AdminOption admin = schemas.encodes() || cron != null ? admin().orElseThrow() : null;
        try (var _ = admin == null ? null : admin.keepConnections()) {
          RecordSink sink = sink(producer, guard, progress, admin);
          if (input == OutputOption.Kind.JSON) {
            sendJson(in, records, partitionCount, guard, sink);
          } else {
            send(lines(admin == null ? in : flushing(in, sink), records), sink);
          }
        } finally {
          producer.flush();
          end.take();
          summary(progress);
        }
      }
    }
    MinikafkaException failure = outcome.failure();
    if (failure != null) {
      throw failure;
    }
    return 0;
  }

  /** Returns null at the end of the input. */
  private interface Source {
    @Nullable ProducerRecord next() throws IOException;
  }

  private void sendJson(
      InputStream in, LineRecords records, int partitionCount, ScheduleGuard guard, RecordSink sink)
      throws IOException {
    EditingSink editor = assignments.isEmpty() ? null : new EditingSink(assignments, admin(), sink);
    var jobs =
        editor == null
            ? new WaitingJobSink(guard, sink, _ -> {}, err())
            : new WaitingJobSink(guard, editor, editor::setDecodedValue, err());
    boolean keepPartitions = !repartition && partition == null;
    var source =
        new JsonRecords(
            flushing(in, jobs),
            records,
            keepPartitions ? partitionCount : null,
            editor == null ? null : jobs::setDecodedValue);
    send(source.reportingOrigins(jobs::setOrigin)::next, jobs);
    jobs.printOmitted();
  }

  private Source lines(InputStream in, LineRecords records) throws IOException {
    LineSource lines = new LineSource(in, raw, records.maxLineBytes());
    return () -> {
      ProducerRecord record = records.next(lines);
      if (record != null && lines.isCrOnly()) {
        err().println("warning: the input has CR but no LF; sending it as one record");
      }
      return record;
    };
  }

  private void checkSchemaOptions() {
    if (schemas.hasMessageWithoutSchema()) {
      throw usageError("--value-message needs --value-schema, and --key-message --key-schema");
    }
    if (!assignments.isEmpty() && (input != OutputOption.Kind.JSON || schemas.encodes())) {
      throw usageError(
          "--set needs --input json, and cannot be combined with --value-schema or --key-schema");
    }
    if (schemas.encodes() && raw) {
      throw usageError("--raw cannot be combined with --value-schema or --key-schema");
    }
    if (schemas.encodes() && admin().isEmpty()) {
      throw usageError(SchemaOptions.NEEDS_ADMIN);
    }
  }

  private void checkCronOptions() {
    if (cron == null) {
      if (zone != null) {
        throw usageError("--zone needs --cron");
      }
    } else if (timestamp != null) {
      throw usageError("--cron cannot be combined with --at");
    } else if (key == null && keySeparator == null && input != OutputOption.Kind.JSON) {
      throw usageError("--cron needs --key, which names the job");
    } else if (admin().isEmpty()) {
      throw usageError("with --broker, --cron needs --admin: the same broker's HTTP port");
    }
  }

  private Optional<AdminOption> admin() {
    return schemas.admin(broker).map(address -> AdminOption.beside(broker, address));
  }

  private RecordSink sink(
      Producer producer, ScheduleGuard guard, Progress progress, @Nullable AdminOption admin) {
    RecordSink sink =
        record -> {
          if (outcome.failure() == null) {
            ProducerRecord timed = timestamp == null ? record : record.at(timestamp);
            guard.checkRecord(timed);
            var callback = outcome.of(record.value().map(value -> value.length).orElse(0));
            try {
              producer.send(placeByKey(timed, producer), callback);
            } catch (MinikafkaException e) {
              callback.failed(e);
            }
            outcome.show(progress);
          }
        };
    if (admin != null && cron != null) {
      recurring = new RecurringSink(topic, cron, zone, admin, outcome);
      sink = recurring;
    }
    return admin != null && schemas.encodes()
        ? new EncodingSink(topic, schemas, admin, sink)
        : sink;
  }

  private ProducerRecord placeByKey(ProducerRecord record, Producer producer) throws IOException {
    if (record.key().isEmpty() || record.partition().isPresent()) {
      return record;
    }
    int count = producer.partitionCount(topic);
    if (keyHash == null) {
      keyHash =
          partitioner.value != null
              ? TopicHash.of(partitioner.value)
              : TopicHash.infer(topic, count, broker.settings(), err());
    }
    return record.inPartition(
        keyHash.partition(record.key().get(), record.value().isEmpty(), count));
  }

  /** Records that are typed, or come slowly, must not wait for a full batch. */
  private static InputStream flushing(InputStream source, RecordSink sink) {
    return new FilterInputStream(source) {
      @Override
      public int read(byte[] into, int at, int length) throws IOException {
        if (source.available() == 0) {
          sink.flush();
        }
        return source.read(into, at, length);
      }
    };
  }

  private void send(Source source, RecordSink sink) throws IOException {
    try {
      ProducerRecord record = source.next();
      if (record != null) {
        warnIfPlainJson(record);
      }
      while (record != null && outcome.failure() == null) {
        sink.accept(record);
        record = source.next();
      }
    } finally {
      sink.flush();
    }
  }

  /** Other input never loads gRPC. */
  private void warnIfPlainJson(ProducerRecord first) {
    boolean json = first.value().filter(bytes -> bytes.length > 0 && bytes[0] == '{').isPresent();
    if (json && !schemas.encodes()) {
      optionalAdmin().ifPresent(admin -> SchemaWarning.print(first, admin, err()));
    }
  }

  /** For a check that the user did not ask for, no password goes to a port that nobody named. */
  private Optional<AdminOption> optionalAdmin() {
    return admin().filter(_ -> schemas.admin != null || broker.credentials.get().isEmpty());
  }

  private void summary(Progress progress) {
    progress.end();
    Optional<Instant> nextRun = Optional.ofNullable(recurring).flatMap(RecurringSink::nextRun);
    if (output.isJson()) {
      JsonObject json = outcome.json(topic);
      nextRun.ifPresent(time -> json.put("dueTime", time.toString()));
      json.print();
    } else {
      err().println(outcome.summary(progress) + nextRun.map("; next run %s"::formatted).orElse(""));
    }
  }

  /** Records dropped by an interrupt are reported only in the summary. */
  private void interrupted(Progress progress) {
    summary(progress);
    MinikafkaException failure = outcome.failure();
    if (failure != null && !(failure instanceof NotSentException)) {
      Failures.failed(failure, spec.commandLine(), output.isJson());
    }
  }

  private ProducerSettings settings() {
    // Buffers take up to twice their content, and the heap is small next to a broker.
    int bufferedBytes = (int) Math.min(MAX_BUFFERED_BYTES, Runtime.getRuntime().maxMemory() / 5);
    Path source = Objects.requireNonNullElse(namedFile(), Path.of("/dev/stdin"));
    Batching batching = Batching.of(source.toFile().length(), bufferedBytes);
    return ProducerSettings.builder(broker.settings())
        .maxBufferedBytes(bufferedBytes)
        .batchBytes(batching.bytes())
        .batchRecords(batch)
        .lingerMs(lingerMs == null ? batching.lingerMs() : lingerMs)
        .idempotence(!noIdempotence)
        .durability(durability.ofClient())
        .build();
  }

  private void checkPartition(int count) throws IOException {
    if (partition != null && partition >= count) {
      throw new IOException(
          "--partition is %d, but %s has partitions 0 to %d"
              .formatted(partition, topic, count - 1));
    }
  }

  /** Null for standard input. */
  private @Nullable Path namedFile() {
    Path named = file;
    return named == null || named.toString().equals("-") ? null : named;
  }

  private InputStream open() throws IOException {
    Path named = namedFile();
    return named == null ? System.in : TextInput.open(named);
  }

  private Header header(String text) {
    var header = KeyValues.header(text, spec);
    return Header.of(header.getKey(), header.getValue());
  }
}
