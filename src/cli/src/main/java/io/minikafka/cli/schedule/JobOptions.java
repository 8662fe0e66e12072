package io.minikafka.cli.schedule;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.ScheduleServiceListJobsRequest;
import io.minikafka.cli.option.DueTimeConverter;
import io.minikafka.cli.option.SearchConditions;
import io.minikafka.cli.output.Formats;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Names a schedule, and selects its jobs either by key or with the conditions of a search. */
final class JobOptions {
  /** The most that one call accepts. */
  private static final int MAX_KEYS = 1_000;

  @Parameters(index = "0", paramLabel = "SCHEDULE", description = "The schedule's topic.")
  String topic = "";

  @Parameters(
      index = "1..*",
      paramLabel = "KEY",
      description = "The whole key of a job, instead of conditions.")
  List<String> keys = new ArrayList<>();

  @Mixin SearchConditions conditions = new SearchConditions();

  @Option(
      names = "--from",
      paramLabel = "TIME",
      converter = DueTimeConverter.class,
      description = "Only jobs due at or after this time (+1h, 2027-01-31T12:00:00Z).")
  @Nullable Long fromMs;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      converter = DueTimeConverter.class,
      description = "Only jobs due before this time.")
  @Nullable Long untilMs;

  /**
   * @throws ParameterException if there are both keys and conditions
   */
  boolean hasKeys(CommandSpec spec) {
    if (!keys.isEmpty() && (hasConditions(spec) || conditions.hasModifiers())) {
      throw new ParameterException(spec.commandLine(), "give either keys or conditions, not both");
    }
    return !keys.isEmpty();
  }

  boolean hasConditions(CommandSpec spec) {
    return !search(spec).build().equals(RecordServiceSearchRequest.getDefaultInstance());
  }

  /** Whether {@code --key order-1} would also select order-10. */
  boolean matchesPartOfKey(CommandSpec spec) {
    var search = search(spec);
    return search.hasKey() && !search.getKey().getWhole() && !search.getKey().hasRegex();
  }

  /** The keys without repeats, in groups for one call each. */
  List<List<String>> keyGroups() {
    return keys.stream().distinct().gather(Gatherers.windowFixed(MAX_KEYS)).toList();
  }

  static List<ByteString> bytes(List<String> keys) {
    return keys.stream().map(ByteString::copyFromUtf8).toList();
  }

  /**
   * @param maxJobs 0 for all
   */
  ScheduleServiceListJobsRequest listing(CommandSpec spec, long maxJobs, int payloadBytes) {
    return ScheduleServiceListJobsRequest.newBuilder()
        .setTopic(topic)
        .setSearch(
            search(spec).setTopic(topic).setMaxRecords(maxJobs).setMaxPayloadBytes(payloadBytes))
        .build();
  }

  private RecordServiceSearchRequest.Builder search(CommandSpec spec) {
    var search = RecordServiceSearchRequest.newBuilder();
    conditions.addTo(search, null, spec);
    if (fromMs != null) {
      search.setFromTime(Formats.toProto(Instant.ofEpochMilli(fromMs)));
    }
    if (untilMs != null) {
      search.setToTime(Formats.toProto(Instant.ofEpochMilli(untilMs)));
    }
    return search;
  }
}
