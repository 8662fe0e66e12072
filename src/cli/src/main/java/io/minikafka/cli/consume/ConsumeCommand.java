package io.minikafka.cli.consume;

import io.minikafka.Counted;
import io.minikafka.TopicPartition;
import io.minikafka.cli.option.BrokerOption;
import io.minikafka.cli.option.OutputOption;
import io.minikafka.client.Admin;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.CommittedOffset;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.GroupSettings;
import io.minikafka.client.OffsetOutOfRangeException;
import io.minikafka.client.ResetPolicy;
import io.minikafka.client.TopicDescription;
import io.minikafka.text.DisplayFormat;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints the records of topics, of all their partitions or as a member of a group. */
@Command(
    name = "consume",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Print the records of topics, in order within each partition.",
    footer = {
      "",
      "Without --follow, the command stops at the end offsets that it found at startup.",
      "",
      "With --group, members share the partitions and commit their start offsets and the output"
          + " that has been read, so the next run resumes there. If the reader closes the pipe, as head does,"
          + " the last 1 MiB of output repeats. The command exits when the whole group has committed"
          + " the end offsets. --from applies only to partitions without a committed offset."
          + " Partitions and matching topics added after the group's first run are read from"
          + " the beginning.",
      "",
      "The command exits with 1 at corrupt records. With --skip-damage it reports their offsets"
          + " on standard error and continues.",
      "",
      "Examples:",
      "  minikafka consume greetings",
      "  minikafka consume access --from 1h30m --follow",
      "  minikafka consume access --from -10 --output json",
      "  minikafka consume users --format '%%p/%%o %%k=%%v\\n'",
      "  minikafka consume counts --key-format int64 --format '%%k %%v\\n'",
      "  minikafka consume blobs --raw > any.bin",
      "  minikafka consume orders returns --group billing",
      "  minikafka consume --pattern 'log-.*' --group archive --follow"
    })
public final class ConsumeCommand implements Callable<Integer> {
  private static final int MAX_FETCH_BYTES = 4 << 20;

  @Parameters(paramLabel = "TOPIC", arity = "0..*", description = "Topics to read.")
  List<String> topics = new ArrayList<>();

  @Option(
      names = "--pattern",
      paramLabel = "REGEX",
      description = "Read all topics whose full name matches. Requires --group.")
  @Nullable String pattern;

  @Mixin GroupOption group;

  @Mixin SelectionOptions selection;

  @Option(names = "--skip-damage", description = "Skip corrupt records instead of exiting.")
  boolean skipDamage;

  @Mixin FormatOption format;

  @Mixin OutputOption output;
  @Mixin BrokerOption broker;
  @Spec CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    RecordFormat layout = format.layout(format.formats(DisplayFormat.TEXT), output, spec);
    Optional<GroupSettings> member = group.settings(spec);
    var stdout = new FileOutputStream(FileDescriptor.out);
    // Only a group commits what has been written.
    RecordOutput out = member.isPresent() ? RecordOutput.exact(stdout) : new RecordOutput(stdout);
    RecordPrinter printer = new RecordPrinter(layout, out, selection.max);
    checkWhatToRead(member.isPresent());
    ClientSettings client = selection.follow ? broker.patientSettings() : broker.settings();
    // The consumer holds about three responses, and the heap is small next to a broker.
    int fetchBytes = (int) Math.min(MAX_FETCH_BYTES, Runtime.getRuntime().maxMemory() / 24);
    ConsumerSettings settings =
        ConsumerSettings.builder(client)
            .fetchMaxBytes(fetchBytes)
            .reset(ResetPolicy.FAIL)
            .losses(this::lost)
            .build();
    try (Consumer consumer = Consumer.open(settings)) {
      return consume(consumer, client, member, printer);
    }
  }

  private void lost(TopicPartition partition, long from, long to) {
    spec.commandLine()
        .getErr()
        .println(
            "%s: offsets %d to %d are lost: a repair removed them as corrupt"
                .formatted(partition, from, to - 1));
  }

  private void checkWhatToRead(boolean inGroup) {
    if (topics.isEmpty() == (pattern == null)) {
      throw wrong("specify either topics or --pattern");
    }
    if (pattern != null && !inGroup) {
      throw wrong("--pattern requires --group");
    }
    if (!selection.partitions.isEmpty() && inGroup) {
      throw wrong("--partition cannot be used with --group: the group assigns the partitions");
    }
    if (!selection.partitions.isEmpty() && topics.size() > 1) {
      throw wrong("--partition requires a single topic");
    }
  }

  private int consume(
      Consumer consumer,
      ClientSettings client,
      Optional<GroupSettings> member,
      RecordPrinter printer)
      throws IOException {
    Optional<Pattern> matching = compiled();
    List<TopicPartition> existing;
    Map<TopicPartition, CommittedOffset> committed = new HashMap<>();
    try (Admin admin = Admin.open(client)) {
      List<String> names = matching.isPresent() ? matched(admin, matching.get()) : topics;
      existing = selected(consumer, names);
      member.ifPresent(settings ->
          names.forEach(name -> committed.putAll(admin.committedOffsets(settings.group(), name))));
    }
    ConsumeRange range = new ConsumeRange(consumer, existing, committed);
    ConsumeLoop loop =
        new ConsumeLoop(
            consumer,
            member.isPresent(),
            range.starts(selection.from, matching.isPresent()),
            selection.follow ? null : range.ends(),
            new DamagePass(skipDamage, group.group, spec.commandLine().getErr()),
            printer,
            new OutputPipe());
    if (member.isEmpty()) {
      loop.assign(existing);
      loop.run(() -> loop.assign(selected(consumer, topics)));
      return 0;
    }
    range.checkCommitted(member.get().group());
    try (Interruption _ = new Interruption(consumer::wakeup)) {
      if (matching.isPresent()) {
        consumer.subscribe(matching.get(), member.get(), loop);
      } else {
        consumer.subscribe(topics, member.get(), loop);
      }
      loop.run(() -> {});
      int exitCode = reportRepeats(loop);
      // Closed here, so that an interrupted process waits until it has left the group.
      consumer.close();
      return exitCode;
    } catch (OffsetOutOfRangeException e) {
      throw ConsumeRange.committedOutOfRange(
          member.get().group(), e.partition(), e.position(), e.logStart(), e.highWatermark());
    }
  }

  /** Returns the exit code. */
  private int reportRepeats(ConsumeLoop loop) {
    PrintWriter err = spec.commandLine().getErr();
    if (loop.repeats()) {
      err.println(
          "note: the pipe was closed, so the next run repeats the last 1 MiB of output;"
              + " to consume only some records, use --max with a reader that reads to the end");
    } else if (loop.unreadCount() > 0) {
      err.println(
          "minikafka consume: the reader has left %s in the pipe, which the next run repeats;"
                  .formatted(Counted.of(loop.unreadCount(), "record"))
              + " read the output while the command runs, or redirect it to a file");
      return 1;
    }
    return 0;
  }

  private Optional<Pattern> compiled() {
    try {
      return Optional.ofNullable(pattern).map(Pattern::compile);
    } catch (PatternSyntaxException e) {
      throw wrong("--pattern: " + e.getDescription() + " at index " + e.getIndex());
    }
  }

  private List<String> matched(Admin admin, Pattern regex) throws IOException {
    List<String> names =
        admin.topics().stream()
            .filter(topic -> !topic.internal())
            .map(TopicDescription::name)
            .filter(name -> regex.matcher(name).matches())
            .toList();
    if (names.isEmpty() && !selection.follow) {
      throw new IOException("no topic matches " + pattern);
    }
    return names;
  }

  private List<TopicPartition> selected(Consumer consumer, List<String> names) {
    List<TopicPartition> selected = new ArrayList<>();
    for (String topic : names) {
      int count = consumer.partitionCount(topic);
      for (int number :
          selection.partitions.isEmpty()
              ? IntStream.range(0, count).boxed().toList()
              : selection.partitions) {
        if (number >= count) {
          throw new IllegalArgumentException(
              "--partition is %d, but %s has partitions 0 to %d"
                  .formatted(number, topic, count - 1));
        }
        selected.add(new TopicPartition(topic, number));
      }
    }
    return selected;
  }

  private ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
