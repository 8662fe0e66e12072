package io.minikafka.console.view;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.Names;
import io.minikafka.admin.v1.LogServiceGrpc;
import io.minikafka.admin.v1.LogServiceListSegmentsRequest;
import io.minikafka.admin.v1.LogServiceListSegmentsResponse;
import io.minikafka.admin.v1.Partition;
import io.minikafka.admin.v1.Schedule;
import io.minikafka.admin.v1.Segment;
import io.minikafka.admin.v1.Setting;
import io.minikafka.admin.v1.SettingSource;
import io.minikafka.admin.v1.Topic;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceDescribeResponse;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.TopicServiceListRequest;
import io.minikafka.admin.v1.TopicServiceListResponse;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Region;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import io.minikafka.text.Units;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The list of topics, and the tabs of one topic. */
public final class TopicViews {
  private static final Url TOPICS = Url.of("topics");
  private static final String UNLIMITED = "unlimited";

  private TopicViews() {}

  /** With their usage; internal topics come last. */
  static List<Topic> all(Request request) {
    var topics = TopicServiceGrpc.newBlockingStub(request.admin());
    var list =
        TopicServiceListRequest.newBuilder()
            .setPageSize(Listing.PAGE_SIZE)
            .setIncludeInternal(true)
            .setIncludeUsage(true);
    List<Topic> all =
        Listing.all(
            token -> topics.list(list.setPageToken(token).build()),
            TopicServiceListResponse::getTopicsList,
            TopicServiceListResponse::getNextPageToken);
    all.sort(Comparator.comparing(Topic::getInternal));
    return all;
  }

  /** The names of the topics that the visitor may describe. */
  public static Set<String> names(Request request) {
    return all(request).stream().map(Topic::getName).collect(Collectors.toSet());
  }

  public static TopicServiceDescribeResponse describe(Request request, String name) {
    return TopicServiceGrpc.newBlockingStub(request.admin())
        .describe(TopicServiceDescribeRequest.newBuilder().setName(name).build());
  }

  /** For {@code expected_topic_id}. Call it before reading what a dialog shows. */
  public static String id(Request request, String name) {
    return describe(request, name).getTopic().getId();
  }

  /** Has no settings or partitions if the topic was deleted after it was listed. */
  private static TopicServiceDescribeResponse describeListed(Request request, String name) {
    try {
      return describe(request, name);
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.NOT_FOUND) {
        throw e;
      }
      return TopicServiceDescribeResponse.getDefaultInstance();
    }
  }

  /**
   * Describes the topic of the request, and counts its records below an offset if that is cheap.
   */
  static TopicServiceDescribeResponse count(Request request, long before) {
    var describe = TopicServiceDescribeRequest.newBuilder().setName(request.name());
    return TopicServiceGrpc.newBlockingStub(request.admin())
        .describe(describe.setCountRecords(true).setCountBeforeOffset(before).build());
  }

  public static Page list(Request request) {
    var page = new Page("Topics");
    page.action(Link.action("Create topic", Url.of("topics/~create")).primary());
    if (request.hasBucket()) {
      page.action(Link.button("Deleted topics", RestoreViews.POINTS));
    }
    List<Topic> topics = all(request);
    Table<Topic> table =
        new Table<>("topics", topics)
            .text("Name", topic -> Urls.topicLink(topic.getName()))
            .text("Status", TopicViews::status)
            .minor();
    Map<String, Schedule> schedules = ScheduleViews.all(request);

    table.number("Partitions", topic -> Cell.count(topic.getPartitionCount()));
    if (!schedules.isEmpty()) {
      table
          .minor()
          .text("Schedule", topic -> scheduleState(request, schedules.get(topic.getName())));
    }
    table
        .number("Segments", topic -> Cell.count(topic.getUsage().getSegmentCount()))
        .minor()
        .number("Offsets", topic -> Cell.count(topic.getUsage().getRecordCount()))
        .minor()
        .number("Size", topic -> Cell.bytes(topic.getUsage().getSizeBytes()))
        .ifEmpty("Create one, or produce to one with a Kafka client.");
    if (topics.stream().anyMatch(topic -> topic.getUsage().getRemoteBytes() > 0)) {
      table.number("Local", TopicViews::localSize).minor();
    }
    Map<String, Cleanup> shown = new HashMap<>();
    Function<Topic, Cleanup> cleanup =
        topic ->
            shown.computeIfAbsent(
                topic.getName(), name -> Cleanup.of(describeListed(request, name)));
    table.lookup("Retention", cleanup.andThen(Cleanup::retention)).minor();
    table.lookup("Cleanup", cleanup.andThen(Cleanup::policy)).minor();
    return page.refreshing().add(table.paged(request.url()));
  }

  /** A topic's cleanup policy, and its retention limits if that policy applies them. */
  private record Cleanup(Cell policy, Cell retention) {
    static Cleanup of(TopicServiceDescribeResponse topic) {
      Cell policy = setting(topic, "cleanup.policy");
      Stream<String> finished =
          limits(topic, "retention.finished.ms")
              .filter(_ -> policy.value().equals("delete"))
              .map(limit -> limit + " if finished");
      String limits =
          Stream.concat(limits(topic, "retention.ms", "retention.bytes"), finished)
              .collect(Collectors.joining(" or "));
      return new Cleanup(
          policy,
          Cell.text(limits.isEmpty() ? UNLIMITED : limits).when(policy.value().contains("delete")));
    }

    private static Stream<String> limits(TopicServiceDescribeResponse topic, String... keys) {
      return Stream.of(keys)
          .map(key -> setting(topic, key).value())
          .filter(limit -> !limit.equals(UNLIMITED));
    }
  }

  private static Cell scheduleState(Request request, @Nullable Schedule schedule) {
    return schedule == null
        ? Cell.NONE
        : ScheduleViews.state(schedule).linkedTo(ScheduleViews.home(request, schedule.getTopic()));
  }

  private static Cell localSize(Topic topic) {
    return Cell.bytes(topic.getUsage().getSizeBytes() - topic.getUsage().getRemoteBytes());
  }

  private static Cell status(Topic topic) {
    var usage = topic.getUsage();
    return status(
        usage.getOfflinePartitionCount() > 0,
        usage.getDamagedRangeCount() > 0,
        topic.getInternal()
            ? Cell.badge("internal", Tone.NEUTRAL)
            : Cell.badge("online", Tone.GOOD));
  }

  private static Cell status(boolean offline, boolean corrupt, Cell otherwise) {
    return offline || corrupt ? Cell.badge(offline ? "offline" : "corrupt", Tone.BAD) : otherwise;
  }

  /** The heading, actions and tabs that all views of a topic share. */
  public static Page page(Request request) {
    String name = request.name();
    Page page = new Page(name).under("Topics", TOPICS).tab("Partitions", Urls.topic(name, ""));
    Optional<Schedule> schedule = ScheduleViews.find(request, name);
    if (schedule.isPresent()) {
      page.badge(Cell.badge("schedule", Tone.NEUTRAL)).badge(ScheduleViews.state(schedule.get()));
      page.action(ScheduleViews.pauseOrResume(schedule.get()));
    }
    schedule.ifPresent(_ -> page.tab("Jobs", Urls.topic(name, "/jobs")));
    page.tab("Records", Urls.topic(name, "/records"));
    page.tab("Groups", Urls.topic(name, "/groups"));
    page.tab("Settings", Urls.topic(name, "/settings"));
    if (Names.isInternal(name)) {
      return page.badge(Cell.badge("internal", Tone.NEUTRAL));
    }
    if (request.hasBucket()) {
      page.action(Link.button("Recovery points", RestoreViews.POINTS.with("topic", name)));
    }
    if (schedule.isEmpty()) {
      page.action(Link.action("Add partitions", Urls.topic(name, "/add-partitions")));
    }
    Link deleteRecords = Link.action("Delete records", Urls.topic(name, "/delete-records"));
    if (request.offers().includes(deleteRecords) && hasOffsets(describeListed(request, name))) {
      page.action(deleteRecords.dangerous());
    }
    Link delete = Link.action("Delete topic", Urls.topic(name, "/delete")).dangerous();
    return request.offers().includes(delete) && isProtected(request)
        ? page.badge(Cell.badge("protected", Tone.NEUTRAL))
        : page.action(delete);
  }

  /**
   * Asks the broker, because a setting can protect all topics, and configs may be hidden. The page
   * does not wait long for other topic changes.
   */
  private static boolean isProtected(Request request) {
    var delete = TopicServiceDeleteRequest.newBuilder().setName(request.name());
    try {
      var _ =
          TopicServiceGrpc.newBlockingStub(request.admin())
              .withDeadlineAfter(2, TimeUnit.SECONDS)
              .delete(delete.setValidateOnly(true).build());
      return false;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION;
    }
  }

  private static boolean hasOffsets(TopicServiceDescribeResponse topic) {
    return topic.getPartitionsList().stream()
        .anyMatch(one -> one.getHighWatermark() > one.getLogStartOffset());
  }

  public static Page partitions(Request request) {
    String name = request.name();
    TopicServiceDescribeResponse topic = count(request, Long.MAX_VALUE);
    List<Partition> partitions = topic.getPartitionsList();
    RecordCount records = RecordCount.of(partitions);
    Url segments = Urls.topic(name, "/segments");
    long remote = partitions.stream().mapToLong(Partition::getRemoteBytes).sum();
    return page(request)
        .refreshing()
        .add(
            Facts.tiles()
                .add("Partitions", Cell.count(partitions.size()))
                .add("Records", records.cell(), records.exact() ? "" : "estimated from offsets")
                .add(
                    "Size",
                    Cell.bytes(bytes(partitions)),
                    remote == 0 ? "" : Cell.bytes(remote).label() + " of it in the bucket")
                .add("Retention", Cleanup.of(topic).retention())
                .add("Cleanup", setting(topic, "cleanup.policy")))
        .add(Region.stack("problems", Alert.first(3, problems(partitions, mayRepair(request)))))
        .add(Region.stack("schedule", schedule(request)))
        .add(
            new Table<>("partitions", partitions)
                .number("Partition", one -> Cell.id(one.getPartition()))
                .text(
                    "Status",
                    one ->
                        status(
                            !one.getOfflineReason().isEmpty(),
                            one.getDamagedRangeCount() > 0,
                            Cell.badge("online", Tone.GOOD)))
                .number("Start offset", one -> Cell.id(one.getLogStartOffset()))
                .minor()
                .number("High watermark", one -> Cell.id(one.getHighWatermark()))
                .minor()
                .number("Records", one -> RecordCount.of(List.of(one)).cell())
                .number(
                    "Segments",
                    one ->
                        Cell.count(one.getSegmentCount())
                            .linkedTo(segments.with("partition", one.getPartition())))
                .number("Size", one -> Cell.bytes(one.getSizeBytes()).when(one.hasSizeBytes()))
                .paged(request.url()));
  }

  private static List<Block> schedule(Request request) {
    List<Block> blocks = new ArrayList<>();
    ScheduleViews.find(request, request.name())
        .ifPresent(schedule -> {
          blocks.addAll(ScheduleViews.problems(schedule));
          blocks.add(ScheduleViews.describe(schedule, Facts.list("Schedule")));
        });
    return blocks;
  }

  private static List<Alert> problems(List<Partition> partitions, boolean mayRepair) {
    return partitions.stream()
        .filter(one -> !one.getOfflineReason().isEmpty() || one.getDamagedRangeCount() > 0)
        .map(one ->
            new Alert(
                Tone.BAD,
                "Partition %d %s."
                    .formatted(
                        one.getPartition(),
                        one.getOfflineReason().isEmpty()
                            ? "has corrupt records"
                            : "is offline: " + one.getOfflineReason()),
                mayRepair ? Link.to("Verify and repair", Url.of("verify")) : null))
        .toList();
  }

  static long bytes(List<Partition> partitions) {
    return partitions.stream().mapToLong(Partition::getSizeBytes).sum();
  }

  private static Cell setting(TopicServiceDescribeResponse topic, String key) {
    return topic.getSettingsList().stream()
        .filter(setting -> setting.getKey().equals(key))
        .map(setting -> Cell.text(readable(setting)))
        .findFirst()
        .orElse(Cell.NONE);
  }

  static String readable(Setting setting) {
    return readable(setting.getKey(), setting.getValue());
  }

  /** The exact value of a topic's or group's config, with a unit, if its name gives one. */
  static String readable(String key, String value) {
    boolean isTime = key.endsWith(".ms");
    if (!value.matches("-1|\\d{1,19}") || !(isTime || key.endsWith(".bytes"))) {
      return value;
    }
    long number = Long.parseLong(value);
    if (number < 0 || number == Long.MAX_VALUE) {
      return UNLIMITED;
    }
    if (isTime) {
      return Cell.exactDuration(number).label();
    }
    String rounded = Cell.bytes(number).label();
    return Units.normalize(key, rounded).equals(value) ? rounded : Units.format(key, value);
  }

  public static Page segments(Request request) {
    String name = request.name();
    int partition = Request.smallNumber("The partition", request.query("partition"));
    var logs = LogServiceGrpc.newBlockingStub(request.admin());
    var list =
        LogServiceListSegmentsRequest.newBuilder()
            .setTopic(name)
            .setPartition(partition)
            .setPageSize(Listing.PAGE_SIZE);
    List<Segment> segments =
        Listing.all(
            token -> logs.listSegments(list.setPageToken(token).build()),
            LogServiceListSegmentsResponse::getSegmentsList,
            LogServiceListSegmentsResponse::getNextPageToken);
    return new Page("Segments of partition " + partition)
        .under("Topics", TOPICS)
        .under(name, Urls.topic(name, ""))
        .refreshing()
        .add(
            new Table<>("segments", segments)
                .number("Base offset", one -> Cell.id(one.getBaseOffset()))
                .text("Status", one -> status(false, one.getDamageCount() > 0, state(one)))
                .number("Next offset", one -> Cell.id(one.getNextOffset()))
                .number("Size", one -> Cell.bytes(one.getSizeBytes()))
                .number(
                    "Newest timestamp",
                    one -> Cell.time(one.getNewestTimestamp()).when(one.hasNewestTimestamp()))
                .minor()
                .number(
                    "Last append",
                    one -> Cell.time(one.getLastAppendTime()).when(one.hasLastAppendTime()))
                .minor()
                .ifEmpty("The first record creates one.")
                .paged(request.url()));
  }

  private static Cell state(Segment segment) {
    return segment.getActive()
        ? Cell.badge("active", Tone.GOOD)
        : Cell.badge(segment.getCompacted() ? "compacted" : "sealed", Tone.NEUTRAL);
  }

  public static Page groups(Request request) {
    String name = describe(request, request.name()).getTopic().getName();
    List<Lag> groups = readers(request, name);
    return page(request)
        .refreshing()
        .add(
            GroupViews.table(groups, name)
                .ifEmpty("A group appears when it subscribes to this topic or commits an offset.")
                .paged(request.url()));
  }

  private static List<Lag> readers(Request request, String topic) {
    return Lag.ofAllGroups(request, partition -> partition.getTopic().equals(topic)).stream()
        .filter(lag -> lag.partitions() > 0)
        .toList();
  }

  public static Page settings(Request request) {
    String name = request.name();
    TopicServiceDescribeResponse topic = describe(request, name);
    Page page = page(request);
    var table =
        new Table<>("settings", topic.getSettingsList())
            .text("Setting", setting -> Cell.code(setting.getKey()))
            .text("Value", setting -> Cell.text(readable(setting)))
            .text(
                "Source",
                setting ->
                    isOwn(setting)
                        ? Cell.badge("topic", Tone.GOOD)
                        : Cell.badge("default", Tone.NEUTRAL))
            .minor()
            .text("Description", setting -> Cell.text(setting.getDescription()).toned(Tone.MUTED))
            .minor()
            .ifEmpty("You need DESCRIBE_CONFIGS on this topic to see them.");
    if (!Names.isInternal(name)) {
      Url edit = Urls.topic(name, "/configure");
      table.actions(
          setting -> Cell.actions(Link.action("Edit", edit.with("key", setting.getKey()))));
      if (topic.getPartitionsCount() == 1
          && ScheduleViews.find(request, name).isEmpty()
          && readers(request, name).isEmpty()
          && ScheduleViews.mayConvert(request, bytes(topic.getPartitionsList()))) {
        page.action(Link.action("Convert to schedule", Urls.topic(name, "/jobs/convert")));
      }
    }
    return page.add(table.paged(request.url()));
  }

  static boolean isOwn(Setting setting) {
    return setting.getSource() == SettingSource.SETTING_SOURCE_TOPIC;
  }

  static boolean mayRepair(Request request) {
    return request.offers().includes(Url.of("verify/repair"));
  }
}
