package io.minikafka.cli.produce;

import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.command.BaseCommand;
import io.minikafka.cli.command.Change;
import io.minikafka.cli.command.Failures;
import io.minikafka.cli.option.BrokerOption;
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
      "  echo remind | minikafka produce mails --id order-17 --at +30d",
      "  echo digest | minikafka produce mails --id digest --cron '0 6 * * *'",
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

  @Mixin JobOptions job;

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

  /** Null if the records go to the data port. */
  private @Nullable JobSink jobSink;

  /** Whether the records go from a queue to its schedule. */
  private boolean isForwarded;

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
    boolean hasKeys = key != null || keySeparator != null || input == OutputOption.Kind.JSON;
    Optional<String> misuse = job.usageError(hasKeys);
    if (misuse.isPresent()) {
      throw usageError(misuse.get());
    }
    ProducerSettings settings = settings();
    LineRecords records =
        new LineRecords(
            topic,
            partition,
            job.id == null ? key : job.id,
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
      var guard = new ScheduleGuard(topic, producer, job, this::optionalAdmin);
      guard.checkOptions(err());
      checkJobService(guard);
      isForwarded = guard.isForwarded();
      try (ProduceEnd end = new ProduceEnd(producer, () -> interrupted(progress))) {
        AdminOption admin =
            schemas.encodes() || guard.needsJobService() ? admin().orElseThrow() : null;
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
    jobs.reportOmitted();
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

  private void checkJobService(ScheduleGuard guard) {
    if (guard.needsJobService() && admin().isEmpty()) {
      throw usageError(
          "with --broker, --cron or a queue's --at needs --admin: the same broker's HTTP port");
    }
    if (guard.isForwarded() && (partition != null || partitioner.value != null)) {
      throw usageError(
          "a delayed job's ID chooses its partition; leave out --partition and --partitioner");
    }
  }

  private Optional<AdminOption> admin() {
    return schemas.admin(broker).map(address -> AdminOption.beside(broker, address));
  }

  private RecordSink sink(
      Producer producer, ScheduleGuard guard, Progress progress, @Nullable AdminOption admin) {
    if (admin != null && guard.needsJobService()) {
      jobSink = new JobSink(topic, job.recurrence(), admin, outcome);
    }
    RecordSink destination = jobSink != null ? jobSink : dataPort(producer, progress);
    RecordSink sink = guard.before(destination);
    return admin != null && schemas.encodes()
        ? new EncodingSink(topic, schemas, admin, sink)
        : sink;
  }

  private RecordSink dataPort(Producer producer, Progress progress) {
    return record -> {
      if (outcome.failure() == null) {
        var callback = outcome.of(record.value().map(value -> value.length).orElse(0));
        try {
          producer.send(placeByKey(record, producer), callback);
        } catch (MinikafkaException e) {
          callback.failed(e);
        }
        outcome.show(progress);
      }
    };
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
    Optional<Instant> nextRun = Optional.ofNullable(jobSink).flatMap(JobSink::nextRun);
    if (output.isJson()) {
      JsonObject json = outcome.json(topic, isForwarded);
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
