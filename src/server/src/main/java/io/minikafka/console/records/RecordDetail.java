package io.minikafka.console.records;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.Names;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.Group;
import io.minikafka.admin.v1.GroupServiceDescribeRequest;
import io.minikafka.admin.v1.GroupServiceDescribeResponse;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.JobState;
import io.minikafka.console.http.Problem;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import io.minikafka.console.view.Lag;
import io.minikafka.console.view.QueueJobs;
import io.minikafka.console.view.ScheduleViews;
import io.minikafka.console.view.SkipActions;
import io.minikafka.console.view.Urls;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** One record, as a page or as the panel of an expanded row. Used once. */
final class RecordDetail {
  static final String TOO_LARGE =
      "This record is too large for Edit and send, which takes up to 48 KiB. Resend it unchanged, or download it.";

  private final Request request;
  private final RecordAddress address;
  private final FieldFormats formats;
  private final FoundRecord record;

  /** Present if the record is a job of a schedule. */
  private final Optional<JobState> job;

  record Panel(List<Block> blocks, List<Link> actions) implements Block {
    @Override
    public String template() {
      return "record-panel";
    }
  }

  private RecordDetail(Request request) {
    this.request = request;
    this.address = RecordAddress.of(request);
    this.formats = FieldFormats.of(request.url());
    this.record = address.load(request);
    this.job =
        ScheduleViews.find(request, address.topic())
            .filter(_ -> record.hasValue() && uncommitted(record).isEmpty())
            .map(_ -> JobStates.of(request, record));
  }

  static Page show(Request request) {
    return new RecordDetail(request).page();
  }

  /** An error stays in the row, because the top of the page may be out of sight. */
  static Response showPanel(Request request) {
    try {
      return new Response.Part(new RecordDetail(request).panel());
    } catch (StatusRuntimeException e) {
      return new Response.Part(new Alert(Tone.BAD, Problem.of(e).message()));
    }
  }

  private Page page() {
    String position = "Partition %d, offset %d".formatted(address.partition(), address.offset());
    Url list = Urls.topic(address.topic(), job.isPresent() ? "/jobs" : "/records");
    Page page =
        new Page(
                job.map(_ -> "Job " + new RecordCells(RecordQuery.of(request)).key(record).value())
                    .orElse(position))
            .under("Topics", Url.of("topics"))
            .under(address.topic(), formats.addTo(list))
            .action(Link.button("Previous", address.url("/previous", request)))
            .action(Link.button("Next", address.url("/next", request)));
    actions().forEach(page::action);
    RecordRow.badges(record).forEach(page::badge);
    uncommitted(record).ifPresent(page::add);
    groupPosition().ifPresent(page::add);
    notEditable().ifPresent(page::add);
    Url here = address.url("/detail", request);
    Facts tiles = Facts.tiles();
    job.ifPresentOrElse(
        state -> describeJob(state, tiles),
        () -> tiles.add("Timestamp", RecordRow.time(record), record.getTimestampMs() + " ms"));
    tiles
        .add("Value size", Cell.bytes(record.getValue().getSizeBytes()).when(record.hasValue()))
        .add("Headers", Cell.count(record.getHeaderCount()))
        .add("Transaction", Cell.text(transaction()));
    page.add(tiles)
        .add(key().choosing(formats.keyField(), here))
        .add(value().choosing(formats.valueField(), here));
    return record.getHeaderCount() == 0 ? page : page.add(RecordHeaders.of(record));
  }

  private Facts describeJob(JobState state, Facts facts) {
    return facts.add("State", JobStates.cell(state)).add("Due", RecordRow.time(record));
  }

  private Panel panel() {
    List<Block> blocks = new ArrayList<>();
    job.ifPresent(state -> blocks.add(describeJob(state, Facts.list(""))));
    uncommitted(record).ifPresent(blocks::add);
    notEditable().ifPresent(blocks::add);
    blocks.add(value());
    if (record.hasKey()) {
      blocks.add(key());
    }
    if (record.getHeaderCount() > 0) {
      blocks.add(RecordHeaders.of(record));
    }
    List<Link> actions = actions();
    actions.addFirst(Link.button("Open", address.url("/detail", request)));
    return new Panel(blocks, actions);
  }

  private RecordContent key() {
    return RecordContent.of("Key", record.hasKey(), record.getKey(), formats.key(), address);
  }

  private RecordContent value() {
    return RecordContent.of(
        "Value", record.hasValue(), record.getValue(), formats.value(), address);
  }

  private List<Link> actions() {
    List<Link> actions = new ArrayList<>();
    actions.add(Link.button("Download as JSON", address.url("/download").with("one", "on")));
    if (mayResend(request)) {
      actions.add(Link.action("Resend", address.url("/resend", request)));
    }
    if (mayResend(request) && isEditable(record)) {
      Url edit = address.url("/produce", request);
      boolean waits = job.equals(Optional.of(JobState.JOB_STATE_WAITING));
      actions.add(waits ? Link.action("Edit", edit).primary() : Link.action("Edit and send", edit));
    }
    return actions;
  }

  private Optional<Alert> notEditable() {
    return mayResend(request) && !isEditable(record)
        ? Optional.of(new Alert(Tone.NEUTRAL, TOO_LARGE))
        : Optional.empty();
  }

  static boolean mayResend(Request request) {
    return !Names.isInternal(request.name())
        && request.offers().includes(Urls.topic(request.name(), "/records/resend"));
  }

  private String transaction() {
    return record.getTransactionValue() == 0
        ? "none"
        : record.getTransaction().name().replaceFirst(".*_", "").toLowerCase(Locale.ROOT);
  }

  static Optional<Alert> uncommitted(FoundRecord record) {
    return switch (record.getTransaction()) {
      case RECORD_TRANSACTION_ABORTED ->
          Optional.of(
              new Alert(
                  Tone.BAD, "Its transaction was aborted. read_committed consumers never see it."));
      case RECORD_TRANSACTION_PENDING ->
          Optional.of(
              new Alert(
                  Tone.WARNING,
                  "Its transaction, or an earlier one in this partition, is still open. It may be aborted."));
      default -> Optional.empty();
    };
  }

  /** Where the group is whose page led here. */
  private Optional<Block> groupPosition() {
    String group = request.query("group");
    if (group.isEmpty()) {
      return Optional.empty();
    }
    GroupServiceDescribeResponse described = describe(group);
    if (described.getGroup().hasQueue()) {
      return new QueueJobs(described)
          .at(request, address.topic(), address.partition(), address.offset());
    }
    return described.getPartitionsList().stream()
        .filter(one -> one.getTopic().equals(address.topic()))
        .filter(one -> one.getPartition() == address.partition())
        .findFirst()
        .map(one -> groupPosition(described.getGroup(), Lag.position(one)));
  }

  private Alert groupPosition(Group described, long committed) {
    String group = described.getName();
    if (committed > address.offset()) {
      return new Alert(
          Tone.NEUTRAL,
          "Group %s is past this record, at offset %d.".formatted(group, committed),
          Link.to("Open the group", Urls.group(group, "lag")));
    }
    return new Alert(
        Tone.NEUTRAL,
        "Group %s is at offset %d and has not finished this record.".formatted(group, committed),
        SkipActions.link(described, address.topic(), address.partition(), address.offset())
            .orElse(null));
  }

  /** A shared link also works for a visitor who cannot see the group. */
  private GroupServiceDescribeResponse describe(String group) {
    try {
      return GroupServiceGrpc.newBlockingStub(request.admin())
          .describe(
              GroupServiceDescribeRequest.newBuilder()
                  .setGroup(group)
                  .setIncludeActions(true)
                  .build());
    } catch (StatusRuntimeException e) {
      Status.Code code = e.getStatus().getCode();
      if (code == Status.Code.NOT_FOUND || code == Status.Code.PERMISSION_DENIED) {
        return GroupServiceDescribeResponse.getDefaultInstance();
      }
      throw e;
    }
  }

  /** Whether the form can hold the record without changing it. */
  static boolean isEditable(FoundRecord record) {
    // As a form, a byte takes up to four characters, and the form is limited to 256 KiB.
    return !record.getTruncated() && record.getSerializedSize() < 48 << 10;
  }
}
